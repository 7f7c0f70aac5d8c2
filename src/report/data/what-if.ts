/** Compares a scenario without and with a change, under each failure, and puts first what changed most. */

import type { MetricSummary } from "../../assessment/scenario-results.ts";
import { present } from "../../base/assert.ts";
import { isUnfinishedDrain } from "../../base/metrics/conditions.ts";
import type { MetricRef } from "../../base/metrics/ranking.ts";
import type { Replication } from "../../base/metrics/replication.ts";
import { failureOfRun } from "../../experiments/statistics/failure-runs.ts";
import { summarise } from "../../experiments/statistics/summary.ts";
import type { DifferenceData, DifferenceRow } from "./chart-types.ts";
import { differenceOf, furtherRankings, keyOf } from "./difference.ts";
import { exactEstimate } from "./estimate.ts";
import { titleUnder } from "./run-failures.ts";

/** One side of a what-if. Both sides must have had the same random seed. */
export interface Side {
  readonly name: string;
  readonly runs: readonly Pick<Replication, "replication" | "metrics" | "failures" | "conditions">[];
  readonly separateFailures?: readonly string[];
}

/** The names of one turn before and after the change. A side whose failures take no turns gives all its runs. */
export interface TurnPair {
  readonly before: string;
  readonly after: string;
}

const SIDES = ["before", "after"] as const;
/** Each further comparison makes it harder for the others to be significant. */
const CHANGED_MAX = 8;

/** `declared` are the metrics that the scenario names, which are always shown. Only the turns in `pairs` are compared. */
export function whatIfDifference(
  before: Side,
  after: Side,
  declared: readonly MetricRef[] = [],
  pairs: readonly TurnPair[] = (after.separateFailures ?? [""]).map((name) => ({
    before: name,
    after: name,
  })),
): DifferenceData {
  const hasTurns = (after.separateFailures ?? []).length > 1;
  const parts = pairs.map((pair) =>
    differenceUnder(
      hasTurns ? pair.after : undefined,
      [runsUnder(before, pair.before), runsUnder(after, pair.after)],
      declared,
    ),
  );
  const drains = drainRows(
    pairs.flatMap((pair) => runsUnder(before, pair.before)),
    pairs.flatMap((pair) => runsUnder(after, pair.after)),
  );
  const { data } = present(parts[0], "there is at least one group of runs");
  const rows = parts.flatMap((part) => part.rows).sort((a, b) => b.change - a.change);
  return {
    ...data,
    before: before.name,
    after: after.name,
    rows: [...drains, ...rows.map(({ row }) => row)],
  };
}

/** No metric shows a blocked drain, because it fails no request. */
function drainRows(...sides: readonly [Side["runs"], Side["runs"]]): DifferenceRow[] {
  const fractionOf = (runs: Side["runs"]): number =>
    runs.filter(({ conditions }) => conditions?.some(isUnfinishedDrain)).length / runs.length;
  const [before, after] = [fractionOf(sides[0]), fractionOf(sides[1])];
  if (before === after) return [];
  const row = {
    label: "Runs with an unfinished drain",
    unit: "share",
    before: exactEstimate(before),
    after: exactEstimate(after),
    difference: null,
  };
  if (before === 1 && after === 0) return [{ ...row, outcome: "better", outcomeText: "now finishes" }];
  if (before === 0 && after === 1) return [{ ...row, outcome: "worse", outcomeText: "no longer finishes" }];
  return [{ ...row, outcome: "unclear", outcomeText: "differs in some runs" }];
}

function differenceUnder(
  failure: string | undefined,
  sides: readonly Side["runs"][],
  declared: readonly MetricRef[],
) {
  const runs = sides.flatMap((side, index) => side.map((run) => ({ ...run, policy: SIDES[index] ?? "" })));
  const { rows: summary } = summarise(SIDES, runs);
  const candidates = summary.filter(
    (row) => isHarm(row) || declared.some((one) => keyOf(one) === keyOf(row)),
  );
  const obstacleTo = (name: MetricRef): string | undefined =>
    name.metric === "fullCapacity" && runs.some((run) => wasScaledDown(run, name.of))
      ? "not comparable, because it was scaled down"
      : undefined;
  // A success rate would repeat the row of the failed requests.
  const changes = relativeChanges(
    candidates.filter((row) => row.metric !== "availability" && obstacleTo(row) === undefined),
  ).slice(0, CHANGED_MAX);
  const rankings = furtherRankings(SIDES, summary, [], [...changes, ...declared]);
  const data = differenceOf(SIDES, summary, rankings, changes.length, obstacleTo);
  const rows = data.rows.map((row, index) => ({
    row: { ...row, label: titleUnder(row.label, failure) },
    change: changes[index]?.change ?? (row.outcome === "same" ? -1 : 0),
  }));
  return { data, rows };
}

/** Whether the workload stopped wanting the pods that it had lost. Its full capacity is then a smaller one, and not a recovery. */
function wasScaledDown({ failures }: Side["runs"][number], of: string): boolean {
  return failures.some(
    ({ workload, capacity }) => workload === of && capacity?.spans.some(({ stage }) => stage === "notNeeded"),
  );
}

/** Whether the users of a Service notice the metric. */
function isHarm({ metric, of }: MetricRef): boolean {
  return of !== "cluster" && ["requestsLost", "rto", "rpo", "writesLost"].includes(metric);
}

/** The runs of one round share their random numbers, so they are paired by their round. */
function runsUnder({ runs, separateFailures = [] }: Side, failure: string): Side["runs"] {
  if (separateFailures.length < 2) return runs;
  return runs
    .filter(({ replication }) => failureOfRun(replication, separateFailures) === failure)
    .map((run) => ({ ...run, replication: Math.floor(run.replication / separateFailures.length) }));
}

/** Returns the metrics that differ, the largest change first. A change is a fraction of the larger of the two values. */
function relativeChanges(summary: readonly MetricSummary[]): (MetricRef & { change: number })[] {
  return [...Map.groupBy(summary, keyOf).values()]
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
