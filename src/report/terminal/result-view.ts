/** Indexes a result by policy, metric and subject, for the terminal tables. */

import { roundsUnder } from "../../assessment/choice/policies/worst-failures.ts";
import type { MetricName } from "../../base/metrics/metric-table.ts";
import type { CompactResult } from "../../experiments/runner/experiment.ts";
import { type ComparisonRow, summarise } from "../../experiments/statistics/summary.ts";
import { rowKey, SummaryIndex } from "../summary-index.ts";

export class ResultView extends SummaryIndex {
  readonly result: CompactResult;
  readonly #differences: ReadonlyMap<string, ComparisonRow>;

  constructor(result: CompactResult) {
    super(result.summary);
    this.result = result;
    this.#differences = new Map(
      result.comparison.map((row) => [rowKey(row.policy, row.metric, row.of), row]),
    );
  }

  get policies(): readonly string[] {
    return this.result.header.policies;
  }

  difference(policy: string, metric: MetricName, of: string): ComparisonRow | undefined {
    return this.#differences.get(rowKey(policy, metric, of));
  }
}

/** A mean over failures that take turns would describe none of them. */
export function underFailures(
  result: CompactResult,
  separateFailures: readonly string[],
  failures: readonly { readonly policy: string; readonly failure: string }[],
): CompactResult {
  const turns = { runs: result.replications, separateFailures };
  const replications = failures.flatMap(({ policy, failure }) => roundsUnder(turns, policy, failure));
  const { rows, comparison } = summarise(result.header.policies, replications);
  return { ...result, replications, summary: rows, comparison };
}
