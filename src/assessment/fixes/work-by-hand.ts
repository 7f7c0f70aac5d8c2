/**
 * Divides a solution into its patch and its work by hand, and measures both.
 *
 * The search has simulated all changes together. A user applies the patch today, however, and may replicate the database
 * months later. The patch alone is therefore simulated too. If it is invalid or does harm, a change is taken out of it, and
 * is listed with the work by hand. Each change by hand is then left out in turn, which shows what it gains.
 *
 * For example, a PASS needs a second replica of `api`, and a standby of `db` (test/answers/run/database-is-replicated-by-hand).
 * With only the replica, the loss of the database's zone still lasts until the repair. That is no worse than before, so the
 * patch has the replica. The standby gains the difference between that outage and a failover.
 */

import { present } from "../../base/assert.ts";
import { nameText } from "../../base/words.ts";
import type { ChangeSet, ShownChange } from "../../remedies/fixes/change-set.ts";
import type { Effect } from "../../remedies/improvements/types.ts";
import { asRendered } from "../../repository/fixes/scenario-writer.ts";
import { harmKindOf } from "../judgement/harm-kind.ts";
import { REASONS } from "../judgement/reasons.ts";
import { fails } from "../label.ts";
import { effectsBetween } from "./effects.ts";
import { type Flaw, isClearlySmaller } from "./flaws.ts";
import { harmNameOf } from "./scenario-flaws.ts";
import type { ScenarioEvidence } from "./scenario-trials.ts";
import { ALL_OWN_RUNS, type EvaluateFix, type FixTrial, FULL_ASSESSMENT, TrialLog } from "./trials.ts";

type ScenarioTrial = FixTrial<ScenarioEvidence>;

export interface MeasuredWorkByHand {
  /** The changes that enter the patch. */
  readonly patched: ChangeSet;
  /** The trial of the patch alone. It is absent if the patch has no changes. */
  readonly patchAlone?: ScenarioTrial | undefined;
  /** All changes of the solution, those of the patch first. */
  readonly changes: readonly MeasuredChange[];
}

interface MeasuredChange {
  readonly change: ShownChange;
  /** For work by hand: the trial of all other changes, if they are valid without it. */
  readonly without?: ScenarioTrial;
  readonly gain?: Effect | undefined;
}

/** `trials` are those of the search. Throws `ChallengeStopped` if it was interrupted. */
export async function measureWorkByHand(
  solution: ChangeSet,
  trials: readonly ScenarioTrial[],
  evaluate: EvaluateFix<ScenarioEvidence>,
): Promise<MeasuredWorkByHand> {
  const log = new TrialLog(evaluate, trials);
  const patched = await harmlessPatch(solution.withoutWorkByHand(), log);
  const patchAlone = patched.moves.length > 0 ? await decidingTrial(patched, log) : undefined;
  const changes: MeasuredChange[] = [];
  for (const change of solution.shown(patched))
    changes.push(change.isWorkByHand ? await measured(change, solution, log) : { change });
  return { patched, patchAlone, changes };
}

/** Tries all changes, and then all but one, the latest first. If each of these does harm, there is no patch. */
async function harmlessPatch(patchable: ChangeSet, log: TrialLog<ScenarioEvidence>): Promise<ChangeSet> {
  const latestFirst = patchable.moves.toReversed();
  const unchanged = latestFirst.reduce((changes, move) => changes.without(move), patchable);
  const flawsBefore = log.trialsOf(unchanged).flatMap(({ evidence }) => evidence.flaws);
  const harmsIn = ({ evidence }: FixTrial): Flaw[] =>
    evidence.flaws.filter((flaw) => isHarm(flaw, flawsBefore));
  for (const leftOut of [undefined, ...latestFirst]) {
    const candidate = await asRendered(patchable.keeping(({ move }) => move !== leftOut));
    if (candidate.hasWorkByHand() || !candidate.isPatchable(patchable)) continue;
    if (harmsIn(await log.test(candidate, [ALL_OWN_RUNS], harmsIn)).length === 0) return candidate;
  }
  return unchanged;
}

/**
 * A flaw without a reason is a blocked operation or an invalid scenario. Other flaws are compared whatever their failure,
 * because further pods move a database to another zone in a simulation, but not in a running cluster.
 */
function isHarm(flaw: Flaw, flawsBefore: readonly Flaw[]): boolean {
  const { reason } = flaw;
  if (reason === undefined) return true;
  const kind = harmKindOf(reason);
  if (kind === undefined) return false;
  // The same outage can have another reason, or be that of a Service instead of its workload.
  const known = flawsBefore.filter(
    ({ reason: earlier }) =>
      earlier &&
      nameText(earlier.of) === nameText(reason.of) &&
      (earlier.kind === "atRisk" || harmKindOf(earlier) === kind),
  );
  const alike = known.filter(({ reason: earlier }) => earlier && harmNameOf(earlier) === harmNameOf(reason));
  const isLarger = ({ size, reason: earlier }: Flaw): boolean =>
    earlier?.kind !== "atRisk" && isClearlySmaller(size, flaw.size, flaw);
  return known.length === 0 || (alike.length > 0 && alike.every(isLarger));
}

async function measured(
  change: ShownChange,
  solution: ChangeSet,
  log: TrialLog<ScenarioEvidence>,
): Promise<MeasuredChange> {
  const others = await asRendered(change.moves.reduce((changes, move) => changes.without(move), solution));
  const without = await decidingTrial(others, log);
  if (without.evidence.results === undefined) return { change };
  const { evidence } = await log.test(solution, [FULL_ASSESSMENT], () => []);
  const after = present(evidence.results, "a solution was simulated");
  const { better } = effectsBetween(without.evidence.results, after, solution.files.renames);
  return { change, without, gain: better.find(({ measure }) => measure !== "objective") ?? better[0] };
}

/** A miss in the scenario's own runs decides the label, so the challenge is skipped unless its result exists already. */
function decidingTrial(candidate: ChangeSet, log: TrialLog<ScenarioEvidence>): Promise<ScenarioTrial> {
  const isAssessed = log
    .trialsOf(candidate)
    .some(({ scope }) => scope.kind === "assessment" && !scope.failures);
  return log.test(
    candidate,
    isAssessed ? [FULL_ASSESSMENT] : [ALL_OWN_RUNS, FULL_ASSESSMENT],
    ({ evidence }) =>
      evidence.flaws.filter(({ reason }) => reason === undefined || fails(REASONS[reason.kind])),
  );
}
