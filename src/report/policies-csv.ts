/**
 * Builds policies.csv, which is the table of a comparison with a row for each policy. Its columns depend on the input, and not
 * on the seed, so that the files of several seeds can be stacked.
 */

import type { CsvMetrics } from "../assessment/choice/policies/csv-metrics.ts";
import type { PolicyRow, PolicyTable } from "../assessment/choice/policies/policy-table.ts";
import { present } from "../base/assert.ts";
import { METRICS } from "../base/metrics/metric-table.ts";
import type { MetricRef, RankedRow } from "../base/metrics/ranking.ts";
import { REPAIR_METRICS } from "../base/metrics/repair-waits.ts";
import { capitalised } from "../base/words.ts";
import { derived, type Table, type TableCell } from "../experiments/results/columns.ts";

export const POLICIES_FILE = "policies.csv";

type PolicyColumn<Row> = readonly [name: string, cellOf: (row: Row) => TableCell | undefined];

export function policiesCsv(table: PolicyTable, seed: string, listed?: CsvMetrics): Table[] {
  const { rows } = table;
  const metrics = listed?.metrics ?? table.metrics.map((ranking) => ({ ...ranking, ranking }));
  const [deciding] = table.metrics;
  const baseline = deciding?.rows.find(({ isBaseline }) => isBaseline)?.name;
  const columns: PolicyColumn<PolicyRow>[] = [
    ["policy", ({ policy }) => policy],
    ["chosen", ({ isChosen }) => isChosen],
    ["result", ({ result }) => result],
    ["missedObjectives", ({ missedObjectives }) => missedObjectives],
    ["reason", ({ reason }) => reason],
    ["brokenIsolationRules", ({ brokenRules }) => brokenRules?.join(" ")],
    ["baseline", () => baseline],
    ["failure", ({ failure }) => failure],
    [
      "worstRecoverySeconds",
      ({ slowest }) => (slowest?.rto?.course === "recovers" ? slowest.rto.value : null),
    ],
    ["worstRecoveryCourse", ({ slowest }) => (slowest?.wasDown ? "wasDown" : slowest?.rto?.course)],
    ["worstRecoveryOf", ({ slowest }) => slowest?.of],
    ["worstRecoveryFailure", ({ slowest }) => slowest?.failure],
    ...(rows.some(({ need }) => need) ? NEED_COLUMNS : []),
    ...(listed?.hasJobs || rows.some(({ worstUser }) => worstUser) ? USER_COLUMNS : []),
    ...metrics.flatMap(metricColumns),
    ["seed", () => seed],
    ["firstMetric", () => deciding && metricName(deciding)],
    ["runs", ({ runs }) => runs],
    ["sampledRuns", ({ sampledRuns }) => sampledRuns],
  ];
  const cellsOf = (row: PolicyRow): TableCell[] =>
    columns
      .map(([, cellOf]) => cellOf(row) ?? null)
      .map((cell) => (typeof cell === "number" ? derived(cell) : cell));
  return [{ file: POLICIES_FILE, header: columns.map(([name]) => name), rows: rows.map(cellsOf) }];
}

const NEED_COLUMNS: readonly PolicyColumn<PolicyRow>[] = [
  ["neededNodes", ({ need }) => need?.nodes],
  ["neededNodesConfirmed", ({ need }) => need && !need.isUnconfirmed],
  ["price", ({ need }) => need?.price?.sum],
  ["pricePerMonth", ({ need }) => need?.price?.perMonth],
  ["atRisk", ({ planned }) => planned?.risks.map(({ of }) => of).join(" ")],
];

const USER_COLUMNS: readonly PolicyColumn<PolicyRow>[] = [
  ["worstUser", ({ worstUser }) => worstUser?.user],
  ["worstUserWaitSeconds", ({ worstUser }) => worstUser?.seconds],
  ["worstUserCensored", ({ worstUser }) => worstUser && worstUser.censored === true],
];

/** A column is named like `rto:deployment/shop/web.meanSeconds`. The part before the dot is what `--primary` takes. */
function metricColumns({ metric, of, ranking }: CsvMetrics["metrics"][number]): PolicyColumn<PolicyRow>[] {
  const { unit } = present(METRICS.Scenario.find(metric), "a listed metric is defined");
  const suffix = unit === "s" ? "Seconds" : capitalised(unit);
  const intervalEnd = ({ mean, halfWidth }: RankedRow, sign: number): TableCell =>
    mean === null || halfWidth === undefined ? null : mean + sign * halfWidth;
  const waits: PolicyColumn<RankedRow> = ["untilRepair", ({ untilRepair = 0 }) => untilRepair];
  const columns: PolicyColumn<RankedRow>[] = [
    [`mean${suffix}`, ({ mean }) => mean],
    [`ci95Low${suffix}`, (row) => intervalEnd(row, -1)],
    [`ci95High${suffix}`, (row) => intervalEnd(row, 1)],
    [`worst${suffix}`, ({ worst }) => (worst?.censored || worst?.untilRepair ? null : worst?.value)],
    [`difference${suffix}`, ({ difference }) => difference?.mean],
    [`margin${suffix}`, ({ difference }) => difference?.margin],
    ["clear", ({ difference }) => difference?.significant],
    ["runs", ({ runs }) => runs],
    ["censored", ({ censored }) => censored],
    ...(REPAIR_METRICS.includes(metric) ? [waits] : []),
  ];
  return columns.map(([name, cellOf]) => [
    `${metricName({ metric, of })}.${name}`,
    ({ policy }) => {
      const row = ranking?.rows.find((ranked) => ranked.name === policy);
      return row && cellOf(row);
    },
  ]);
}

function metricName({ metric, of }: MetricRef): string {
  return of === "cluster" ? metric : `${metric}:${of}`;
}
