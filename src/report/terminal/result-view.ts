/** Indexes a result by policy, metric and subject, for the terminal tables. */

import { type MetricName, scenarioMetric } from "../../base/metrics/metric-table.js";
import type { CompactResult } from "../../experiments/runner/experiment.js";
import type { ComparisonRow } from "../../experiments/statistics/summary.js";
import { rowKey, SummaryIndex } from "../summary-index.js";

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

  /** The number of the policy's replications that finished. */
  finished(policy: string): number {
    return this.result.replications.filter((run) => run.policy === policy).length;
  }

  /**
   * Returns the subjects of the metric (such as workloads), sorted by their worst mean under any policy,
   * worst first. A value that a run ended too early to measure counts as the worst. Subjects that no failure
   * affected are left out.
   */
  worstFirst(metric: MetricName): string[] {
    const sign = scenarioMetric(metric).better === "higher" ? -1 : 1;
    return this.subjects(metric)
      .flatMap((of) => {
        const scores = this.policies.flatMap((policy) => {
          const row = this.row(policy, metric, of);
          if (row === undefined || row.n + row.censored === 0) return [];
          return [row.mean === null ? Number.POSITIVE_INFINITY : sign * row.mean];
        });
        return scores.length === 0 ? [] : [{ of, score: Math.max(...scores) }];
      })
      .sort((a, b) => (a.score === b.score ? 0 : b.score - a.score))
      .map(({ of }) => of);
  }
}
