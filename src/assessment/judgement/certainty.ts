/**
 * Finds the objectives that the runs so far cannot decide, and estimates how many replications would.
 *
 * An objective on a mean is undecided if its bound lies inside the mean's confidence interval. The interval shrinks with the
 * square root of the number of runs. For example, ten runs give a mean wait of 28 ± 6 seconds against a bound of 30. The
 * interval must become three times narrower, which takes about 90 runs.
 */

import type { Version } from "../../experiments/input/derived-scenario.ts";
import type { Verdict } from "../../experiments/runner/objectives.ts";
import { rowsByFailure, separateFailuresOf } from "../../experiments/statistics/failure-runs.ts";
import type { SummaryRow } from "../../experiments/statistics/summary.ts";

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

export interface ObjectiveCertainty {
  /** The statistics that the verdicts rest on. */
  readonly summary: readonly FailureSummaryRow[];
  readonly undecided: readonly Undecided[];
}

/** The upper limit for the estimated number of replications. More would be impractical to run anyway. */
const ESTIMATE_MAX = 1_000_000;
/** Replications are added only up to this total. An objective that is undecided even then is reported as such. */
const REPLICATIONS_MAX = 5_000;

export function certaintyOf(
  { compiled, objectives }: Version,
  rows: readonly SummaryRow[],
  verdicts: readonly Verdict[],
): ObjectiveCertainty {
  const failures = separateFailuresOf(compiled.model);
  const summary = rows
    .filter(
      ({ metric }) => metric === "failureRto" || objectives.some((objective) => objective.metric === metric),
    )
    .flatMap((row): FailureSummaryRow[] =>
      failures.length > 1
        ? Array.from(rowsByFailure(row, failures), ([failure, ofFailure]) => ({ ...ofFailure, failure }))
        : [row],
    );
  return { summary, undecided: undecidedOf(verdicts, summary, Math.max(1, failures.length)) };
}

/**
 * Returns the total number of replications to aim for next, or 0 if every interval is narrower than `until` asks. The total
 * at most doubles in one step, because the variance of a few runs is only a rough estimate.
 */
export function replicationsNeeded(
  undecided: readonly Undecided[],
  until: number,
  replications: number,
): number {
  const wide = undecided.filter(({ low, high }) => high - low > until * Math.abs(high + low));
  if (wide.length === 0) return 0;
  const needed = Math.max(...wide.map((objective) => objective.replications));
  return Math.min(needed, 2 * replications, REPLICATIONS_MAX);
}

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
    const replications = Math.min(ESTIMATE_MAX, turns * Math.max(n + 1, Math.ceil(n * factor)));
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
