/**
 * Decides whether a user can rely on the choice of a policy. If not, the comparison gets at best a WARN.
 *
 * policy-choice.ts always names a winner. That choice is unreliable if the comparison itself is misleading, if the winner
 * was not shown to be safe, or if its advantage has a catch that the user has not accepted.
 *
 * For example, a new policy has a significantly better success rate than the baseline. Its slowest recovery takes
 * 400 seconds, and that of the baseline 40 seconds. Without an RTO objective, the choice is unreliable. With one, the user has
 * said which recovery is acceptable, so the slower recovery causes no WARN.
 */

import type { Ranking } from "../../../base/metrics/ranking.ts";
import {
  isClearlyLower,
  WORST_RTO_RESOLUTION_SECONDS,
} from "../../../experiments/statistics/clearly-better.ts";
import type { Judgement } from "../../judgement/judge.ts";
import { judgeResults } from "../../judgement/judge-scenario.ts";
import type { ScenarioResults } from "../../scenario-results.ts";
import { reservationsAbout } from "./policy-advice.ts";
import type { PolicyChoice } from "./policy-choice.ts";
import { figuresOf } from "./policy-figures.ts";
import { decidingGainOf, isLessWork, lastFault } from "./policy-gain.ts";
import { recoverySeconds, type SlowestRecovery } from "./policy-harms.ts";

/**
 * Makes the judgement of `seatrial run` and `seatrial compare`. A single policy has no `choice`. With `--survive`, the choice
 * was made among the `planned` clusters, but the label still comes from the file's own.
 */
export function judgeWithChoice(
  results: ScenarioResults,
  choice: PolicyChoice | undefined,
  planned: ScenarioResults = results,
): Judgement {
  if (choice === undefined) return judgeResults(results);
  return judgeResults(results, isChoiceUnreliable(choice, planned), choice.chosen);
}

export function isChoiceUnreliable(choice: PolicyChoice, results: ScenarioResults): boolean {
  if (isSafetyUnproven(choice, results) || isComparisonMisleading(choice, results)) return true;

  const gain = decidingGainOf(choice, results.rankings ?? []);
  // If the policies tie, the answer prefers none, so there is nothing to rely on.
  const isTie = choice.passes && gain === undefined && lastFault(choice) === undefined;
  if (isTie) return false;

  const hasRtoObjective = results.objectives.some(({ objective }) => objective.metric === "rto");
  if (!hasRtoObjective && slowerThanRival(choice) !== undefined) return true;
  return choice.passes && reservationsAbout(choice, gain).length > 0;
}

function isSafetyUnproven({ challenge, figures, passes }: PolicyChoice, results: ScenarioResults): boolean {
  if (challenge?.weakness || challenge?.untried) return true;
  // The rest concerns `--survive`, with which each policy has a planned cluster.
  const winnerNeed = figures[0]?.need;
  if (winnerNeed !== undefined && winnerNeed.result !== "confirmed") return true;
  // The label comes from the file's own cluster, so it would not otherwise show that no planned cluster passes.
  return results.apart !== undefined && !passes;
}

function isComparisonMisleading(
  choice: PolicyChoice,
  { rankings = [], lenientPolicies = [] }: ScenarioResults,
): boolean {
  return (
    lenientPolicies.length > 0 || choice.isFairByDelay === true || idleLeader(choice, rankings) !== undefined
  );
}

/** Returns a policy that leads by the first metric, but is ruled out because it does less of the work. */
export function idleLeader({ steps }: PolicyChoice, rankings: readonly Ranking[]): string | undefined {
  const idlePolicies = steps.filter(({ merit }) => isLessWork(merit)).flatMap(({ removed }) => removed);
  return rankings[0]?.rows.find(({ name, isBehindBest }) => !isBehindBest && idlePolicies.includes(name))
    ?.name;
}

export interface SlowerThanRival {
  readonly slowest: SlowestRecovery;
  /** The policy whose slowest recovery is the shortest. */
  readonly fastest: { readonly policy: string; readonly seconds: number };
}

/** Returns the slowest recovery of a policy, if that of another is clearly shorter. The default is the winner. */
export function slowerThanRival(choice: PolicyChoice, name = choice.chosen[0]): SlowerThanRival | undefined {
  const slowest = figuresOf(name, choice)?.slowest;
  // A policy without finished runs, or without a planned cluster, has no outage only because it has no results.
  const unfinished = choice.steps.find(({ merit }) => merit === "finished")?.removed ?? [];
  const [fastest] = choice.figures
    .filter(({ policy, need }) => !unfinished.includes(policy) && need?.nodes !== null)
    .map((figures) => ({ policy: figures.policy, seconds: recoverySeconds(figures.slowest) }))
    // The difference of two infinite times is NaN, and they count as equal.
    .sort((a, b) => a.seconds - b.seconds || 0);
  if (!slowest || fastest === undefined) return undefined;
  const isSlower = isClearlyLower(fastest.seconds, recoverySeconds(slowest), WORST_RTO_RESOLUTION_SECONDS);
  return isSlower ? { slowest, fastest } : undefined;
}
