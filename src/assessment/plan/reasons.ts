/**
 * Finds what keeps a plan that passed its trials from a plain PASS. These reasons never change which nodes are chosen.
 *
 * Each trial had only one failure, so it cannot tell alone which objectives were left untested. The trials are therefore
 * judged again as if they were one run of `planned.yaml`. For example, an objective `under: anySite` is untested in the
 * trial of each centre. It is a reason only if no trial has lost a site.
 */

import { present } from "../../base/assert.ts";
import { NO_CONTEXT } from "../../experiments/runner/objective-context.ts";
import { untestedVerdicts } from "../../experiments/runner/objectives.ts";
import type { Survival } from "../../outages/survivals.ts";
import type { RequiredRecovery } from "../../outages/trial-facts.ts";
import type { CalleeOutage } from "../../outages/types.ts";
import { objectiveKey } from "../../scenario/objectives.ts";
import type { RequirementsInput } from "../../scenario/schema/requirements.ts";
import type { PolicyOutcome } from "../judgement/judge.ts";
import { longCalleeOutages } from "../judgement/long-outages.ts";
import { judgeOutcomes } from "../judgement/outcomes.ts";
import { fullKindOf, REASONS, type Reason, ranked } from "../judgement/reasons.ts";
import { untriedRecoveries } from "../judgement/required-recovery.ts";
import { fails } from "../label.ts";
import type { JudgedLoss } from "./loss.ts";

/** `passed` are the cases that have confirmed some node counts, and `required` is what the user's file requires. */
export function reasonsAgainstCounts(
  passed: readonly JudgedLoss[],
  required: RequirementsInput | undefined,
  survive: readonly Survival[],
): Reason[] {
  const outcomes = passed.flatMap((loss) => loss.outcomes);
  const recovery = passed[0]?.recovery;
  // A trial requires a recovery from whatever it loses. The whole plan requires one from the file's failures and its own losses.
  const listed = required?.recoverFrom;
  const recoverFrom = listed && [...listed, ...survive.filter((loss) => !listed.includes(loss))];
  return distinctWarnings([
    ...reasonsOfTrials(outcomes, recovery && { ...recovery, recoverFrom }),
    // The topology can lack a kind of place that the plan must survive, such as racks.
    ...untriedRecoveries(outcomes, survive),
  ]);
}

/** A trial has no verdict on a subject that its loss did not affect, so the objectives of all trials say what is long. */
export function calleeOutagesOfTrials(passed: readonly Pick<JudgedLoss, "outcomes">[]): CalleeOutage[] {
  const outcomes = passed.flatMap((loss) => loss.outcomes);
  const objectives = outcomes.flatMap(({ verdicts }) => verdicts.map(({ objective }) => objective));
  return outcomes.flatMap((outcome) => longCalleeOutages(outcome, objectives));
}

export function reasonsOfTrials(
  outcomes: readonly PolicyOutcome[],
  recovery: RequiredRecovery | undefined,
): Reason[] {
  const ofTrials = outcomes.flatMap(({ failure, verdicts }) =>
    verdicts.map((verdict) => ({ ...verdict, ...(failure !== undefined && { failure }) })),
  );
  const context = { ...NO_CONTEXT, failures: outcomes.flatMap(({ occurred = [] }) => occurred) };
  const byObjective = Map.groupBy(ofTrials, ({ objective }) => objectiveKey(objective));
  const verdicts = [...byObjective.values()].flatMap((ofObjective) => {
    // Each trial was compiled alone, and the judgement tells objectives apart by their identity.
    const { objective, policy } = present(ofObjective[0], "a group has a member");
    const tested = ofObjective.flatMap((verdict) => (verdict.untested ? [] : { ...verdict, objective }));
    return [...tested, ...untestedVerdicts(objective, policy, context)];
  });
  const { reasons } = judgeOutcomes(
    outcomes.map((outcome) => ({ ...outcome, hasOwnRuns: true })),
    verdicts,
    { objectives: [...new Set(verdicts.map(({ objective }) => objective))], recovery },
  );
  return distinctWarnings(reasons);
}

/** Keeps each reason once, with its first failure. It drops the misses, which in a plan that passed are those that it sets aside. */
export function distinctWarnings(reasons: readonly Reason[]): Reason[] {
  const warnings = ranked(reasons).filter(({ kind }) => !fails(REASONS[kind]));
  const alike = Map.groupBy(warnings, (reason) =>
    [fullKindOf(reason), reason.of, "name" in reason && reason.name].join(),
  );
  return [...alike.values()].flatMap((group) => group.slice(0, 1));
}
