/** Finds the undecided objectives of one node count. */

import type { Undecided } from "../assessment/judgement/certainty.ts";
import type { Verdict } from "../experiments/runner/objectives.ts";
import type { CountEvaluation, SinglePoolPlan } from "./single-pool.ts";

/**
 * Returns the objectives whose result more runs could reverse, as far as that would reverse the result of the count.
 * A count that clearly misses one objective is too small, whatever the others do.
 */
export function undecidedAt(
  { results }: SinglePoolPlan,
  evaluation: CountEvaluation,
): { verdict: Verdict; undecided: Undecided }[] {
  const deciding = (results.get(evaluation.count)?.verdicts ?? []).filter(
    ({ met }) => met === evaluation.met,
  );
  const open = deciding.flatMap((verdict) => {
    const undecided = undecidedFor(evaluation, verdict);
    return undecided === undefined ? [] : { verdict, undecided };
  });
  return evaluation.met || open.length === deciding.length ? open : [];
}

export function undecidedFor(
  { undecided = [] }: CountEvaluation,
  { objective, of, failure }: Verdict,
): Undecided | undefined {
  const bound = objective.atLeast ?? objective.atMost;
  if (objective.runsFraction !== undefined) return undefined;
  return undecided.find(
    (entry) =>
      entry.metric === objective.metric &&
      entry.of === of &&
      entry.bound === bound &&
      entry.failure === failure,
  );
}
