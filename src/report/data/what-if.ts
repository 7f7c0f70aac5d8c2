/** Compares a scenario without and with a change, under each failure, and puts first what changed most. */

import type { MetricSummary } from "../../assessment/scenario-results.js";
import { present } from "../../base/assert.js";
import type { MetricRef } from "../../base/metrics/ranking.js";
import { groupedBy } from "../../base/units/lists.js";
import { failureOfRun } from "../../experiments/statistics/failure-runs.js";
import { type MeasuredRun, summarise } from "../../experiments/statistics/summary.js";
import type { DifferenceData } from "./chart-types.js";
import { differenceOf, furtherRankings, keyOf } from "./difference.js";
import { titleUnder } from "./run-failures.js";

/** One side of a what-if. Both sides must have had the same random seed. */
export interface Side {
  readonly name: string;
  readonly runs: readonly Pick<MeasuredRun, "replication" | "metrics">[];
  readonly separateFailures?: readonly string[];
}

const SIDES = ["before", "after"] as const;
/** Each further comparison makes it harder for the others to be significant. */
const CHANGED_MAX = 8;

/** `declared` are the metrics that the scenario names, which are always shown. */
export function whatIfDifference(
  before: Side,
  after: Side,
  declared: readonly MetricRef[] = [],
): DifferenceData {
  const { separateFailures: names = [] } = after;
  const parts = (names.length > 1 ? names : [undefined]).map((failure) =>
    differenceUnder(failure, [before, after], declared),
  );
  const { data } = present(parts[0], "there is at least one group of runs");
  const rows = parts.flatMap((part) => part.rows).sort((a, b) => b.change - a.change);
  return { ...data, before: before.name, after: after.name, rows: rows.map(({ row }) => row) };
}

function differenceUnder(
  failure: string | undefined,
  sides: readonly Side[],
  declared: readonly MetricRef[],
) {
  const runs = sides.flatMap((side, index) =>
    runsUnder(side, failure).map((run) => ({ ...run, policy: SIDES[index] ?? "" })),
  );
  const { rows: summary } = summarise(SIDES, runs);
  const candidates = summary.filter(
    (row) => isHarm(row) || declared.some((one) => keyOf(one) === keyOf(row)),
  );
  // A success rate would repeat the row of the failed requests.
  const changes = relativeChanges(candidates.filter(({ metric }) => metric !== "availability")).slice(
    0,
    CHANGED_MAX,
  );
  const rankings = furtherRankings(SIDES, summary, [], [...changes, ...declared]);
  const data = differenceOf(SIDES, summary, rankings, changes.length);
  const rows = data.rows.map((row, index) => ({
    row: { ...row, label: titleUnder(row.label, failure) },
    change: changes[index]?.change ?? (row.outcome === "same" ? -1 : 0),
  }));
  return { data, rows };
}

/** Whether the users of a Service notice the metric. */
function isHarm({ metric, of }: MetricRef): boolean {
  return of !== "cluster" && ["requestsLost", "rto", "rpo", "writesLost"].includes(metric);
}

/** The runs of one round share their random numbers, so they are paired by their round. */
function runsUnder({ runs, separateFailures = [] }: Side, failure: string | undefined): Side["runs"] {
  if (separateFailures.length < 2) return runs;
  return runs
    .filter(({ replication }) => failureOfRun(replication, separateFailures) === failure)
    .map((run) => ({ ...run, replication: Math.floor(run.replication / separateFailures.length) }));
}

/** Returns the metrics that differ, the largest change first. A change is a fraction of the larger of the two values. */
function relativeChanges(summary: readonly MetricSummary[]): (MetricRef & { change: number })[] {
  return [...groupedBy(summary, keyOf).values()]
    .flatMap((rows) => {
      const [before = 0, after = 0] = SIDES.map((side) => sizeOf(rows.find(({ policy }) => policy === side)));
      const change = Math.abs(after - before) / Math.max(before, after);
      return change > 0 ? rows.slice(0, 1).map(({ metric, of }) => ({ metric, of, change })) : [];
    })
    .sort((a, b) => b.change - a.change);
}

/** A lower bound counts with its value. */
function sizeOf(row: MetricSummary | undefined): number {
  const values = row?.runs ?? [];
  return values.reduce((sum, { value }) => sum + value, 0) / Math.max(1, values.length);
}
