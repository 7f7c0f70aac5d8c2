/** Indexes a result by policy, metric and subject, for the terminal tables. */

import type { CompactResult } from "../../analysis/runner/experiment.js";
import type { ComparisonRow, SummaryRow } from "../../analysis/statistics/summary.js";
import { type MetricName, scenarioMetric } from "../../base/metrics/metric-table.js";

export class ResultView {
  readonly result: CompactResult;
  readonly #rows = new Map<string, SummaryRow>();
  readonly #differences = new Map<string, ComparisonRow>();
  /**
   * For metrics that some runs ended too early to measure: the lowest value that those runs had reached. It
   * is shown as a lower bound.
   */
  readonly #bounds = new Map<string, number>();

  constructor(result: CompactResult) {
    this.result = result;
    for (const row of result.summary) this.#rows.set(keyOf(row.policy, row.metric, row.of), row);
    for (const row of result.comparison) this.#differences.set(keyOf(row.policy, row.metric, row.of), row);
    for (const { policy, metrics } of result.replications) {
      for (const { metric, of, value, censored } of metrics) {
        if (censored !== true) continue;
        const key = keyOf(policy, metric, of);
        this.#bounds.set(key, Math.min(value, this.#bounds.get(key) ?? Number.POSITIVE_INFINITY));
      }
    }
  }

  get policies(): readonly string[] {
    return this.result.header.policies;
  }

  row(policy: string, metric: MetricName, of: string): SummaryRow | undefined {
    return this.#rows.get(keyOf(policy, metric, of));
  }

  bound(policy: string, metric: MetricName, of: string): number | undefined {
    return this.#bounds.get(keyOf(policy, metric, of));
  }

  difference(policy: string, metric: MetricName, of: string): ComparisonRow | undefined {
    return this.#differences.get(keyOf(policy, metric, of));
  }

  /** The number of the policy's replications that finished. */
  finished(policy: string): number {
    return this.result.replications.filter((run) => run.policy === policy).length;
  }

  /** The subjects of the metric under any policy, in order of first appearance. */
  subjects(metric: MetricName): string[] {
    return [...new Set(this.result.summary.filter((row) => row.metric === metric).map(({ of }) => of))];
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

  /** Whether the metric differs from 0 under any policy. */
  isNonZero(metric: MetricName, of: string): boolean {
    return this.policies.some((policy) => {
      const row = this.row(policy, metric, of);
      return row !== undefined && (row.mean !== 0 || row.censored > 0);
    });
  }
}

function keyOf(policy: string, metric: string, of: string): string {
  return `${policy}\n${metric}\n${of}`;
}
