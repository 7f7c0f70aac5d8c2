/** Finds the objectives that the runs so far cannot decide, and estimates how many replications would. */

import type { Verdict } from "../experiments/runner/objectives.js";
import type { SummaryRow } from "../experiments/statistics/summary.js";
import type { CountEvaluation, SinglePoolPlan } from "./single-pool.js";

/** If the failures take turns, a row describes the runs of one of them. */
export type FailureSummaryRow = SummaryRow & Pick<Verdict, "failure">;

export interface Undecided extends Pick<Verdict, "failure"> {
  readonly metric: string;
  readonly of: string;
  /** The objective's limit: its `atLeast` or `atMost` value. */
  readonly bound: number;
  /** The 95 % confidence interval of the mean, which contains the bound. */
  readonly low: number;
  readonly high: number;
  /**
   * The number of replications at which the interval would exclude the bound, if the mean and the variance
   * stayed the same.
   */
  readonly replications: number;
}

/** The upper limit for the estimated number of replications. More would be impractical to run anyway. */
const REPLICATIONS_MAX = 1_000_000;

/**
 * Returns the objectives for which the confidence interval of the metric's mean contains the objective's
 * limit. Whether such an objective was met or missed could be due to chance. An objective on the worst run or
 * on a fraction of the runs is decided by the runs that were made. `turns` is the number of failures that share the
 * replications.
 */
export function undecidedOf(
  verdicts: readonly Verdict[],
  summary: readonly FailureSummaryRow[],
  turns = 1,
): Undecided[] {
  return verdicts.flatMap((verdict) => {
    const { objective, of, failure } = verdict;
    const row = rowOf(verdict, summary);
    const bound = objective.atLeast ?? objective.atMost;
    if (row === undefined || bound === undefined || objective.runsFraction !== undefined) return [];
    const { mean, ci95Low: low, ci95High: high, n } = row;
    if (mean === null || low === null || high === null || low === high) return [];
    if (bound < low || bound > high) return [];
    const distance = Math.abs(mean - bound);
    const halfWidth = (high - low) / 2;
    const factor =
      distance === 0 ? Number.POSITIVE_INFINITY : (halfWidth / distance) * (halfWidth / distance);
    const replications = Math.min(REPLICATIONS_MAX, turns * Math.max(n + 1, Math.ceil(n * factor)));
    return [{ metric: objective.metric, of, bound, low, high, replications, ...(failure && { failure }) }];
  });
}

export function rowOf(
  { objective, policy, of, failure }: Verdict,
  summary: readonly FailureSummaryRow[],
): SummaryRow | undefined {
  return summary.find(
    (row) =>
      row.policy === policy && row.metric === objective.metric && row.of === of && row.failure === failure,
  );
}

/**
 * Returns the objectives whose result more runs could reverse, as far as that would reverse the result of the count.
 * A count that clearly misses one objective is too small, whatever the others do.
 */
export function doubtsAt(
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
    (one) =>
      one.metric === objective.metric && one.of === of && one.bound === bound && one.failure === failure,
  );
}
