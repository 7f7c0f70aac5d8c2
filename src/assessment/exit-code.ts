/**
 * Decides whether `run`, `compare`, `merge` and `plan` exit with 1.
 *
 * A pipeline reads the exit code instead of the label, so the code is 1 for a FAIL and 0 for a PASS. A WARN is 0 as well,
 * unless `--fail-on-risk` makes a risk count as a miss. That option does not count a WARN for a doubt, whose worse reading
 * is a guess. The code is also 1 if no objective could be tested. The functions below have the exceptions. Errors come first:
 * the command line exits with 3 if a run ended in an error, and with 2 if a result could not be written.
 *
 * For example, a scenario meets its objective in its own runs, and misses it on a placement that an upgrade can leave. Its
 * label is WARN, with the reason `atRisk`. `seatrial run` exits with 0, and with `--fail-on-risk` it exits with 1.
 */

import type { Verdict } from "../experiments/runner/objectives.ts";
import type { Judgement } from "./judgement/judge.ts";
import { hasTestedNothing } from "./judgement/judge-scenario.ts";
import { fails } from "./label.ts";
import type { PlanChallenge } from "./plan/refutation.ts";
import { isRefuted } from "./plan/refutation.ts";

export interface ExperimentEnd {
  /** It is undefined if nothing was judged, as in a shard that only stores its runs. */
  readonly judgement: Judgement | undefined;
  /** The verdict on each objective. */
  readonly verdicts: readonly Pick<Verdict, "met" | "runs" | "unharmed" | "failure">[];
  /** Set under `--failure` and `--shard`, whose runs need not be those that test an objective. */
  readonly isPartial?: boolean;
  /** Set for a comparison of layouts. */
  readonly layouts?: LayoutsEnd | undefined;
}

interface LayoutsEnd {
  /**
   * True without `--objectives`. The objectives then guide the choice and the label, but the exit code only with
   * `--fail-on-risk`.
   */
  readonly isAdvisory: boolean;
  readonly bestPasses: boolean;
}

/** Whether `run`, `compare` or `merge` exits with 1. */
export function experimentFails(
  { judgement, verdicts, layouts, isPartial = false }: ExperimentEnd,
  failOnRisk: boolean,
): boolean {
  // An objective without a finished run is not missed, but neither is it met.
  if (verdicts.some(({ met }) => !met)) return true;
  if (judgement === undefined) return false;
  if (!isPartial && hasTestedNothing(judgement, verdicts)) return true;

  // A drill has measured the real cluster, so its miss counts even in a comparison that only advises.
  const isMissed = layouts?.isAdvisory
    ? judgement.reasons.some(({ kind }) => kind === "missedInDrill")
    : fails(judgement);
  // A miss is worse than a risk. `--fail-on-risk` therefore also fails a comparison that only advises if its best layout misses.
  const hasRisk = isAtRisk(judgement) || layouts?.bestPasses === false;
  return isMissed || (failOnRisk && hasRisk);
}

export interface PlanEnd {
  /** Whether the search has found node counts, or a design, that pass their trials. */
  readonly isFeasible: boolean;
  /** It is undefined if the plan was not challenged. */
  readonly placements?: PlanChallenge | undefined;
}

/**
 * Whether `plan` exits with 1. It reads the same facts as plan/judge.ts, and not the judgement that is made of them. A new
 * reason that fails a plan therefore needs a condition here too.
 */
export function planFails(plan: PlanEnd, failOnRisk: boolean): boolean {
  const hasRisk = plan.placements !== undefined && plan.placements.risks.length > 0;
  return !plan.isFeasible || isRefuted(plan) || (failOnRisk && hasRisk);
}

/** A challenge that was stopped or skipped for a variant counts too, because it could have found a risk. */
export function isAtRisk({ reasons }: Judgement): boolean {
  return reasons.some(({ kind }) => kind === "atRisk" || kind === "unchallenged");
}
