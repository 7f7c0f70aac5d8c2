/** Looks up the rows of summary.csv. The `owner` of a row is its policy, or in an EtcdStudy its variant. */

import type { SummaryRow } from "../experiments/statistics/summary.ts";

export class SummaryIndex {
  readonly #byMetric: ReadonlyMap<string, readonly SummaryRow[]>;
  readonly #rows: ReadonlyMap<string, SummaryRow>;

  constructor(rows: readonly SummaryRow[]) {
    this.#byMetric = Map.groupBy(rows, ({ metric }) => metric);
    this.#rows = new Map(rows.map((row) => [rowKey(row.policy, row.metric, row.of), row]));
  }

  row(owner: string, metric: string, of: string): SummaryRow | undefined {
    return this.#rows.get(rowKey(owner, metric, of));
  }

  /** The subjects of the metric under any owner, in order of first appearance. */
  subjects(metric: string): string[] {
    return [...new Set(this.#byMetric.get(metric)?.map(({ of }) => of))];
  }

  /** Whether the metric differs from 0 under any owner. */
  isNonZero(metric: string, of: string): boolean {
    return (
      this.#byMetric.get(metric)?.some((row) => row.of === of && (row.mean !== 0 || row.censored > 0)) ??
      false
    );
  }
}

export function rowKey(owner: string, metric: string, of: string): string {
  return `${owner}\n${metric}\n${of}`;
}
