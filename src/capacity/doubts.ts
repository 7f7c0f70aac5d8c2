/** Finds what keeps a plan that passed its trials from a plain PASS. Doubts never change which nodes are chosen. */

import { fails, type PolicyOutcome } from "../assessment/judgement/judge.js";
import { judgeOutcomes } from "../assessment/judgement/outcomes.js";
import { REASONS, type Reason, ranked } from "../assessment/judgement/reasons.js";
import { present } from "../base/assert.js";
import { groupedBy } from "../base/units/lists.js";
import { NO_CONTEXT } from "../experiments/runner/objective-context.js";
import { untestedVerdicts } from "../experiments/runner/objectives.js";
import type { RequiredRecovery } from "../outages/trial-facts.js";
import { objectiveKey } from "./set-aside.js";

/**
 * Judges the trials as one run of `planned.yaml`. Each trial had only one failure, so it cannot tell alone which
 * objectives were left untested.
 */
export function doubtsOf(
  outcomes: readonly PolicyOutcome[],
  recovery: RequiredRecovery | undefined,
): Reason[] {
  const all = outcomes.flatMap(({ failure, verdicts }) =>
    verdicts.map((one) => ({ ...one, ...(failure !== undefined && { failure }) })),
  );
  const context = { ...NO_CONTEXT, failures: outcomes.flatMap(({ occurred = [] }) => occurred) };
  const verdicts = [...groupedBy(all, ({ objective }) => objectiveKey(objective)).values()].flatMap((own) => {
    const { objective, policy } = present(own[0], "a group has a member");
    const tried = own.flatMap((one) => (one.untested ? [] : { ...one, objective }));
    return [...tried, ...untestedVerdicts(objective, policy, context)];
  });
  const { reasons } = judgeOutcomes(
    outcomes.map((one) => ({ ...one, hasOwnRuns: true })),
    verdicts,
    { objectives: [...new Set(verdicts.map(({ objective }) => objective))], recovery },
  );
  return distinctDoubts(reasons);
}

/** Keeps one failure of each doubt. It drops the misses, which in a plan that passed are those that it sets aside. */
export function distinctDoubts(reasons: readonly Reason[]): Reason[] {
  const doubts = ranked(reasons).filter(({ kind }) => !fails(REASONS[kind]));
  const groups = groupedBy(doubts, (one) => [one.kind, one.of, "name" in one && one.name].join());
  return [...groups.values()].flatMap((same) => same.slice(0, 1));
}
