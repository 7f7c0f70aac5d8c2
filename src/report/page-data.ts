/** The data behind the charts of the HTML report, downsampled to what a screen can show. */

import { scenarioMetric } from "../base/metrics/metric-table.js";
import type { StageSpan } from "../base/metrics/recovery-breakdown.js";
import type { PodRow, SeriesTable } from "../base/metrics/replication.js";
import { subjectOf } from "../base/metrics/subject.js";
import { type Micros, SECOND } from "../base/units/time.js";
import { incidentsOf } from "./incidents.js";
import { type BreakdownKind, meanBreakdowns } from "./mean-breakdowns.js";
import type { NodePlace } from "./node-place.js";
import { type PlacementChart, placementOf } from "./placement-chart.js";
import type { ReportInput } from "./report-input.js";
import { metricLine, shownMetrics } from "./shown-metrics.js";
import { nameText, subjectText } from "./words.js";

/** A run with the tables that the charts need. */
export interface ChartedRun {
  readonly policy: string;
  readonly series: SeriesTable;
  /** The run's pods, for the placement chart. They are needed only for the first run of the first policy. */
  readonly pods?: readonly PodRow[];
}

export interface PageData {
  readonly policies: readonly string[];
  readonly startSeconds: number;
  readonly endSeconds: number;
  readonly incidents: readonly { readonly name: string; readonly from: number; readonly to: number | null }[];
  readonly series: readonly SeriesChart[];
  /** The number of Services without a chart. None of them has a lower success rate than those shown. */
  readonly furtherServices: number;
  readonly breakdowns: readonly BreakdownChart[];
  readonly comparison: readonly ComparisonChart[];
  readonly placement: PlacementChart | null;
}

/** One metric over time. `values` holds the mean of the replications for each policy. */
export interface SeriesChart {
  readonly title: string;
  readonly isFraction: boolean;
  readonly stepSeconds: number;
  readonly values: readonly (readonly number[])[];
}

export interface BreakdownChart {
  readonly kind: BreakdownKind;
  readonly policy: string;
  readonly workload: string;
  readonly totalSeconds: number;
  readonly censored: number;
  readonly stages: readonly { readonly stage: StageSpan["stage"]; readonly seconds: number }[];
}

export interface ComparisonChart {
  readonly title: string;
  readonly unit: string;
  /** In the order of the policies. An entry is null if that policy has no value for the metric. */
  readonly estimates: readonly ({
    readonly mean: number;
    readonly low: number;
    readonly high: number;
  } | null)[];
}

/** The maximum number of points in one line of a chart. Even a wide screen would not show more detail. */
const POINTS_MAX = 400;
const SERVICES_MAX = 6;
/**
 * The additional time series that are charted if the runs have them, from the load model and the autoscalers.
 * Each entry gives the prefix of the column names, the chart title, and the maximum number of charts.
 */
const EXTRA_SERIES: readonly (readonly [prefix: string, title: string, most: number])[] = [
  ["responseTime/", "Response time in seconds", 3],
  ["capacity/", "Capacity in requests per second", 3],
  ["replicas/", "Replicas", 3],
  ["nodes/", "Nodes", 6],
];
const WORKLOADS_MAX = 5;

export function pageDataOf(
  result: ReportInput,
  runs: readonly ChartedRun[],
  nodes: readonly NodePlace[],
): PageData {
  const { policies, warmUpUs, horizonUs } = result;
  const incidents = incidentsOf(result);
  const services = worstServices(result, runs);
  const pods = runs.find(({ policy }) => policy === policies[0])?.pods;
  return {
    policies,
    startSeconds: warmUpUs / SECOND,
    endSeconds: horizonUs / SECOND,
    incidents: incidents.map(({ name, atUs, endedUs }) => ({
      name,
      from: atUs / SECOND,
      to: endedUs === null ? null : endedUs / SECOND,
    })),
    series: seriesOf(result, runs, services.slice(0, SERVICES_MAX)),
    furtherServices: Math.max(0, services.length - SERVICES_MAX),
    breakdowns: policies.flatMap((policy) =>
      (["users", "capacity"] as const).flatMap((kind) => breakdownCharts(result, policy, kind)),
    ),
    comparison: comparisonOf(result),
    placement: pods === undefined ? null : placementOf(pods, nodes, incidents, horizonUs),
  };
}

/** Returns the availability columns of the Services, the lowest success rate first. */
function worstServices({ summary }: ReportInput, runs: readonly ChartedRun[]): string[] {
  const successRates = new Map<string, number>();
  for (const { metric, of, mean } of summary) {
    if (metric !== "availability") continue;
    const column = of.replace("service/", "availability/");
    successRates.set(column, Math.min(mean ?? 1, successRates.get(column) ?? 1));
  }
  const columns = [...new Set(runs.flatMap(({ series }) => series.columns))];
  return columns
    .filter((column) => column.startsWith("availability/"))
    .sort((a, b) => (successRates.get(a) ?? 1) - (successRates.get(b) ?? 1));
}

function seriesOf(
  { policies, warmUpUs }: ReportInput,
  runs: readonly ChartedRun[],
  services: readonly string[],
): SeriesChart[] {
  const columns = [...new Set(runs.flatMap(({ series }) => series.columns))];
  const [first] = runs;
  const intervalUs = first?.series.intervalUs ?? SECOND;
  const skipped = Math.ceil(warmUpUs / intervalUs);
  const size = Math.max(1, Math.ceil(((first?.series.rows.length ?? 0) - skipped) / POINTS_MAX));
  const chart = (column: string, title: string, isFraction: boolean, lowest = false): SeriesChart => ({
    title,
    isFraction,
    stepSeconds: (size * intervalUs) / SECOND,
    values: policies.map((policy) => meanSeries(runs, policy, column, skipped, size, lowest)),
  });
  const nameIn = (column: string): string => subjectOf(column).name;
  const extraCharts = EXTRA_SERIES.flatMap(([prefix, title, max]) =>
    columns
      .filter((column) => column.startsWith(prefix))
      .slice(0, max)
      .map((column) => {
        // A `replicas/` column also contains the workload's kind before its name.
        const of = prefix === "replicas/" ? nameIn(column) : column;
        return chart(column, `${title}, ${nameText(of)}`, false);
      }),
  );
  if (services.length > 0) {
    // If the success rate charts are the only charts, the section heading already names the metric, so their
    // titles leave it out.
    const what = extraCharts.length === 0 ? "" : `${scenarioMetric("availability").label}, `;
    const successCharts = services.map((column) =>
      chart(column, `${what}${nameText(`service/${nameIn(column)}`)}`, true, true),
    );
    return [...successCharts, ...extraCharts];
  }
  const requested = columns.flatMap((column) => {
    if (column === "podsPending") return [chart(column, "Pending pods", false)];
    return column.startsWith("utilisation/") ? [chart(column, `Requested ${nameIn(column)}`, true)] : [];
  });
  return [...requested, ...extraCharts];
}

/**
 * Returns the mean of one time series column over the policy's runs, downsampled into bins of `size`
 * intervals. With `lowest`, each bin takes its minimum instead of its mean, so that short dips stay visible.
 */
function meanSeries(
  runs: readonly ChartedRun[],
  policy: string,
  column: string,
  skipped: number,
  size: number,
  lowest: boolean,
): number[] {
  const own = runs.filter((run) => run.policy === policy && run.series.columns.includes(column));
  const [first] = own;
  if (first === undefined) return [];
  const columnIndexes = own.map(({ series }) => series.columns.indexOf(column));
  const values: number[] = [];
  for (let row = skipped; row < first.series.rows.length; row += size) {
    const bin: number[] = [];
    for (let at = row; at < Math.min(row + size, first.series.rows.length); at++) {
      let sum = 0;
      own.forEach(({ series }, index) => {
        sum += series.rows[at]?.[columnIndexes[index] ?? 0] ?? 0;
      });
      bin.push(sum / own.length);
    }
    const value = lowest ? Math.min(...bin) : bin.reduce((sum, one) => sum + one, 0) / bin.length;
    values.push(Number(value.toPrecision(4)));
  }
  return values;
}

function breakdownCharts(result: ReportInput, policy: string, kind: BreakdownKind): BreakdownChart[] {
  return meanBreakdowns(result, policy, kind)
    .filter(({ runs }) => runs > 0)
    .slice(0, WORKLOADS_MAX)
    .map(({ workload, totalUs, censored, stages }) => ({
      kind,
      policy,
      workload: subjectText(workload),
      totalSeconds: inSeconds(totalUs),
      censored,
      stages: stages.map(({ stage, us }) => ({ stage, seconds: inSeconds(us) })),
    }));
}

function inSeconds(us: Micros): number {
  return Number((us / SECOND).toPrecision(6));
}

/**
 * Returns the charts that compare the policies, for the metrics whose definition has `show.report`. A metric
 * is shown for the whole cluster if it is measured there, and otherwise for its first three subjects, such as
 * workloads.
 */
function comparisonOf({ policies, summary }: ReportInput): ComparisonChart[] {
  if (policies.length < 2) return [];
  return shownMetrics("report", summary).flatMap((metric) => {
    const { name, unit, measured } = metric;
    const rows = summary.filter((row) => row.metric === name);
    const shown = measured.includes("cluster") ? ["cluster"] : measured.slice(0, 3);
    return shown.flatMap((of) => {
      const estimates = policies.map((policy) => {
        const row = rows.find((one) => one.policy === policy && one.of === of);
        if (row?.mean == null) return null;
        return { mean: row.mean, low: row.ci95Low ?? row.mean, high: row.ci95High ?? row.mean };
      });
      if (estimates.every((estimate) => estimate === null || estimate.mean === 0)) return [];
      return [{ title: metricLine(metric, of).label, unit, estimates }];
    });
  });
}
