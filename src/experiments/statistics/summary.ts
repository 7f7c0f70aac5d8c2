/** Summarises replications by policy and metric, and compares each policy with the first. */

import { assert } from "../../base/assert.ts";
import { wholeRunMetric } from "../../base/metrics/before-failure.ts";
import type { MetricValue, Replication, RunValue } from "../../base/metrics/replication.ts";
import { isInfinite } from "../../base/metrics/run-values.ts";
import {
  CONFIDENCE,
  type Difference,
  holmCorrected,
  type Observation,
  pairedDifference,
  type SampleStatistics,
  statisticsOf,
  zeroFailureUpper95,
} from "./statistics.ts";

/** One metric of one policy over its replications. */
export interface SummaryRow extends SampleStatistics {
  readonly policy: string;
  readonly metric: string;
  readonly of: string;
  readonly unit: string;
  /**
   * Set if the measured event occurred in no replication: the metric is always 0, or it is a fraction such as
   * availability and is always 1. The value is the 95 % upper confidence bound for the probability that a
   * replication has such an event.
   */
  readonly zeroFailureUpper95: number | null;
  /**
   * The value of each run. It is not part of the JSON output, and a study keeps it only for the metrics
   * that it names.
   */
  readonly runs?: readonly RunValue[];
  /** The values of the runs on chosen placements, which are in none of the statistics. */
  readonly chosenRuns?: readonly RunValue[];
}

/** One metric of one policy against the first policy. */
export interface ComparisonRow {
  readonly metric: string;
  readonly of: string;
  readonly unit: string;
  readonly baseline: string;
  readonly policy: string;
  readonly difference: Difference;
  /** The p-value with Holm's correction over all rows of the comparison, or null if no test was possible. */
  readonly pCorrected: number | null;
  /**
   * Whether the difference is significant after the correction for multiple tests. It is null if no
   * conclusion is possible, for example with too few replications.
   */
  readonly significantCorrected: boolean | null;
}

export interface Summary {
  readonly rows: readonly SummaryRow[];
  readonly comparison: readonly ComparisonRow[];
}

/**
 * The part of a run that the statistics need. `policy` can name anything that is compared, such as a variant.
 */
export type MeasuredRun = Pick<Replication, "policy" | "replication" | "metrics"> &
  Pick<RunValue, "round"> & {
    /** A study keeps few of them, or none. */
    readonly facts?: Partial<Replication["facts"]>;
  };

/** The first of `policies` is the baseline. */
export function summarise(policies: readonly string[], replications: readonly MeasuredRun[]): Summary {
  const columns = collect(replications.filter(({ facts }) => !facts?.hasChosenPlacement));
  const rows: SummaryRow[] = [];
  for (const policy of policies) {
    for (const column of columns) {
      const values = column.byPolicy.get(policy);
      if (values !== undefined) rows.push(summaryRow(policy, column, values));
    }
  }
  const [baseline, ...others] = policies;
  const compared = columns.flatMap((column) =>
    baseline === undefined ? [] : others.flatMap((policy) => comparisonRow(column, baseline, policy)),
  );
  return { rows: withChosenRuns(rows, replications), comparison: corrected(compared) };
}

/** Adds the values of those runs that had a chosen placement. */
export function withChosenRuns(rows: readonly SummaryRow[], runs: readonly MeasuredRun[]): SummaryRow[] {
  const all = [...rows];
  for (const column of collect(runs.filter(({ facts }) => facts?.hasChosenPlacement)))
    for (const [policy, values] of column.byPolicy) {
      const index = all.findIndex(
        (row) => row.policy === policy && row.metric === column.metric && row.of === column.of,
      );
      const chosenRuns = Array.from(values, ([replication, value]) => ({ replication, ...value }));
      all[index < 0 ? all.length : index] = {
        ...(all[index] ?? summaryRow(policy, column, new Map())),
        chosenRuns,
      };
    }
  return all;
}

type UncorrectedRow = Omit<ComparisonRow, "pCorrected" | "significantCorrected">;

/**
 * Adds p-values that are corrected for multiple testing with Holm's method. The correction covers all rows,
 * because a reader who looks for a significant difference scans the whole table.
 */
export function corrected<Row extends UncorrectedRow>(rows: readonly Row[]): (Row & ComparisonRow)[] {
  const probabilities = holmCorrected(rows.map(({ difference }) => difference.pValue));
  return rows.map((row, index) => {
    const pCorrected = probabilities[index] ?? null;
    // There is no p-value if all differences are equal or there are too few pairs. The uncorrected
    // significance is used in that case.
    const significantCorrected =
      pCorrected === null ? row.difference.significant : pCorrected < 1 - CONFIDENCE;
    return { ...row, pCorrected, significantCorrected };
  });
}

/** Even independent runs often agree in these: they count a few nodes or pods, or depend on the last arrival alone. */
const COARSE_METRICS: ReadonlySet<string> = new Set([
  "nodesUsed",
  "nodesUsedMax",
  "nodesUsedAtEnd",
  "nodeSkew",
  "zoneSkew",
  "makespan",
]);

/**
 * Warns if policies differ by the same amount in every replication, which happens when all replications
 * replay the same trace. Little or nothing is random then, so the other differences also hold only for these
 * inputs.
 */
export function constantWarnings(
  comparison: readonly ComparisonRow[],
  rows: readonly SummaryRow[],
  runs: readonly MeasuredRun[] = [],
): string[] {
  if (runs.some(({ facts }) => facts?.randomness === "arrivals")) return [];
  // Pods also differ between replications if failures or autoscalers create them.
  if (rows.some(({ metric, sd }) => metric === "podsCreated" && (sd ?? 0) > 0)) return [];
  const constant = comparison.filter(
    ({ metric, difference }) =>
      difference.constant && !COARSE_METRICS.has(metric) && wholeRunMetric(metric) === metric,
  );
  const metrics = [...new Set(constant.map(({ metric }) => metric))];
  if (metrics.length === 0) return [];
  return [
    `the policies differ by the same amount in every replication (${metrics.join(", ")}): replications that replay the same pods in the same order are not independent, so the differences may not hold for other inputs`,
  ];
}

/**
 * The values of one metric for one subject (such as a workload or the whole cluster), by policy and
 * replication. Runs that have a `round` are stored under that, and their values name the replication.
 */
export interface Column {
  readonly metric: string;
  readonly of: string;
  readonly unit: string;
  readonly byPolicy: Map<string, Map<number, Observation>>;
}

/** Only a workload of jobs is reported as exact. */
export function isExactRun({ metrics, facts }: Pick<MeasuredRun, "metrics" | "facts">): boolean {
  return facts?.randomness === "none" && metrics.some(({ metric }) => metric === "jobWaitMean");
}

/** Groups the runs' values by metric and subject. The groups are in the order in which they first occur. */
export function collect(replications: readonly MeasuredRun[]): Column[] {
  const columns = new Map<string, Column>();
  for (const run of replications) {
    const { policy, replication, round, metrics } = run;
    const isExact = isExactRun(run);
    const state = run.facts?.state;
    const failureRtos = metrics.filter(({ metric }) => metric === "failureRto");
    for (const value of metrics) {
      const own = value.metric === "rto" && failureRtos.find(({ of }) => of === value.of);
      const column = columnOf(columns, value);
      const values = column.byPolicy.getOrInsertComputed(policy, () => new Map<number, Observation>());
      assert(
        !values.has(round ?? replication),
        `metric ${value.metric} of ${value.of} occurs twice in replication ${replication} of ${policy}`,
      );
      if (value.untouched !== true)
        values.set(round ?? replication, {
          ...(round !== undefined && { replication, round }),
          value: value.value,
          censored: value.censored === true,
          ...(isInfinite(value) && { infinite: true }),
          ...(value.untilRepair && { untilRepair: true }),
          ...(isExact && { isExact }),
          ...(state && { state }),
          ...(own && { ofFailures: { value: own.value, censored: own.censored === true } }),
          ...(value.byFailure && { byFailure: value.byFailure }),
        });
    }
  }
  return [...columns.values()];
}

function columnOf(columns: Map<string, Column>, { metric, of, unit }: MetricValue): Column {
  const key = `${metric}\n${of}`;
  const column = columns.getOrInsertComputed(key, () => ({ metric, of, unit, byPolicy: new Map() }));
  assert(column.unit === unit, `metric ${metric} of ${of} is given in ${column.unit} and in ${unit}`);
  return column;
}

/** The statistics of one policy's values in a column. */
export function summaryRow(
  policy: string,
  { metric, of, unit }: Omit<Column, "byPolicy">,
  byReplication: ReadonlyMap<number, Observation>,
): SummaryRow {
  const values = [...byReplication.values()];
  const isUneventful = (value: Observation): boolean =>
    !value.censored && (value.value === 0 || (unit === "share" && value.value === 1));
  const isAllUneventful =
    values.length > 0 && values.every((value) => isUneventful(value) && value.value === values[0]?.value);
  return {
    policy,
    metric,
    of,
    unit,
    ...statisticsOf(values),
    zeroFailureUpper95: isAllUneventful ? zeroFailureUpper95(values.length) : null,
    runs: [...byReplication].map(([replication, value]) => ({ replication, ...value })),
  };
}

/** Returns the row without the values of its runs. */
export function withoutRuns<Row extends SummaryRow>({ runs: _, ...row }: Row): Omit<Row, "runs"> {
  return row;
}

/** Returns no row if either policy has no values. */
export function comparisonRow(
  { metric, of, unit, byPolicy }: Column,
  baseline: string,
  policy: string,
): UncorrectedRow[] {
  const [base, other] = [byPolicy.get(baseline), byPolicy.get(policy)];
  if (base === undefined || other === undefined) return [];
  return [{ metric, of, unit, baseline, policy, difference: pairedDifference(base, other) }];
}
