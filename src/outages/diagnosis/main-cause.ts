/** Selects and groups the rows of causes.csv by the requests that they failed. */
import { type CauseRow, failedIn } from "../../base/metrics/causes.ts";

/** Returns the largest row of the kind, object, cluster and effect that failed the most requests. */
export function mainCause<Row extends CauseRow>(rows: readonly Row[]): Row | undefined {
  const largest = (["kind", "object", "cluster", "effect"] as const).reduce(
    (group, key) => largestFirst(group, (row) => row[key])[0] ?? [],
    rows,
  );
  return largest.toSorted((a, b) => b.failedRequests - a.failedRequests)[0];
}

/** Groups rows by a key, in descending order of failed requests. Ties keep the order of the rows. */
export function largestFirst<Row extends CauseRow>(
  rows: readonly Row[],
  keyOf: (row: Row) => unknown,
): Row[][] {
  return [...Map.groupBy(rows, keyOf).values()]
    .map((group) => ({ group, failed: failedIn(group) }))
    .sort((a, b) => b.failed - a.failed)
    .map(({ group }) => group);
}
