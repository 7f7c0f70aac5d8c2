/**
 * The timeline of `--details`: a sparkline for each metric and policy, with the scheduled failures marked
 * below.
 */

import { scenarioMetric } from "../../base/metrics/metric-table.js";
import type { CompactRun } from "../../base/metrics/replication.js";
import { parseSubject, qualifiedName } from "../../base/metrics/subject.js";
import { durationText } from "../../base/units/duration-text.js";
import type { Micros } from "../../base/units/time.js";
import type { Model } from "../../cluster/model/model.js";
import type { CompactResult } from "../../experiments/runner/experiment.js";
import { metricLine } from "../shown-metrics.js";
import { shortest } from "./estimates.js";
import { binned, sparkline } from "./sparkline.js";

const WIDTH_MAX = 72;
/** The maximum number of Services that get a sparkline. timeseries.csv has all of them. */
const SHOWN_MAX = 3;
/**
 * The possible lower ends of a success rate chart's scale. The chart uses the highest one that is at or below
 * all of its values.
 */
const FLOORS = [0.999, 0.99, 0.9, 0.5, 0];

interface Chart {
  readonly column: string;
  readonly title: string;
  /** Reduces the values of one bin to the value that is drawn. */
  readonly pick: (bin: readonly number[]) => number;
  readonly scale: (values: readonly number[]) => readonly [low: number, high: number];
  readonly percent: boolean;
}

/**
 * Draws the success rate of up to `SHOWN_MAX` Services over time. Without Services, it draws the number of
 * Pending pods and the resource with the highest utilisation instead.
 */
export function timelineLines(result: CompactResult, model: Model, width: number): string[] {
  const columns = [...new Set(result.replications.flatMap(({ series }) => series.columns))];
  const charts = chartsOf(columns, result);
  if (charts.length === 0) return [];
  const label = Math.max(...result.header.policies.map((policy) => policy.length)) + 4;
  const bins = Math.max(20, Math.min(WIDTH_MAX, width - label));
  const lines = charts.flatMap((chart) => chartLines(chart, result, label, bins));
  return [...lines, ...axisLines(model, result.replications, label, bins)];
}

function chartsOf(columns: readonly string[], result: CompactResult): Chart[] {
  const services = columns.filter((column) => parseSubject(column).kind === "availability");
  if (services.length > 0) {
    return services.slice(0, SHOWN_MAX).map((column) => ({
      column,
      title: metricLine(scenarioMetric("availability"), column).label,
      pick: (bin) => Math.min(...bin),
      scale: (values) => {
        const lowest = Math.min(1, ...values);
        return [FLOORS.find((floor) => floor <= lowest) ?? 0, 1];
      },
      percent: true,
    }));
  }
  const [scarce] = columns
    .filter((column) => parseSubject(column).kind === "utilisation")
    .map((column) => ({ column, top: Math.max(0, ...valuesOf(column, result)) }))
    .sort((a, b) => b.top - a.top);
  const last = (bin: readonly number[]): number => bin[bin.length - 1] ?? 0;
  const charts: Chart[] = [];
  if (scarce !== undefined) {
    const title = `Requested ${qualifiedName(scarce.column)}`;
    charts.push({ column: scarce.column, title, pick: last, scale: () => [0, 1], percent: true });
  }
  if (columns.includes("podsPending")) {
    const scale = (values: readonly number[]): readonly [number, number] => [0, Math.max(1, ...values)];
    charts.push({ column: "podsPending", title: "Pending pods", pick: last, scale, percent: false });
  }
  return charts;
}

function valuesOf(column: string, result: CompactResult): number[] {
  return result.header.policies.flatMap((policy) => meanSeries(column, policy, result));
}

function chartLines(chart: Chart, result: CompactResult, label: number, bins: number): string[] {
  const binnedSeries = result.header.policies.map((policy) =>
    binned(meanSeries(chart.column, policy, result), bins, chart.pick),
  );
  const [low, high] = chart.scale(binnedSeries.flat());
  const shown = (value: number): string => (chart.percent ? `${shortest(100 * value)} %` : shortest(value));
  return [
    `${chart.title} (▁ ${shown(low)} to █ ${shown(high)}; mean of the replications)`,
    ...result.header.policies.map((policy, index) =>
      `  ${policy.padEnd(label - 4)}  ${sparkline(binnedSeries[index] ?? [], low, high)}`.trimEnd(),
    ),
  ];
}

/** The mean of the column over the policy's replications, for each interval after the warm-up. */
function meanSeries(column: string, policy: string, { replications, header }: CompactResult): number[] {
  const runs = replications.filter((run) => run.policy === policy && run.series.columns.includes(column));
  const [first] = runs;
  if (first === undefined) return [];
  const { rows, intervalUs } = first.series;
  const skipped = firstShown(header.warmUpUs, intervalUs);
  return rows.slice(skipped).map((_, index) => {
    let sum = 0;
    for (const { series } of runs) sum += series.rows[skipped + index]?.[series.columns.indexOf(column)] ?? 0;
    return sum / runs.length;
  });
}

/** The index of the first interval after the warm-up. */
function firstShown(warmUpUs: Micros, intervalUs: Micros): number {
  return Math.ceil(warmUpUs / intervalUs);
}

/**
 * The time axis, followed by a line for each scheduled failure that marks its start (x) and its repair (o).
 */
function axisLines(model: Model, replications: readonly CompactRun[], label: number, bins: number): string[] {
  const series = replications[0]?.series;
  if (series === undefined) return [];
  const skipped = firstShown(model.warmUpUs, series.intervalUs);
  const rows = series.rows.length - skipped;
  const size = Math.max(1, Math.ceil(rows / bins));
  const columns = Math.ceil(rows / size);
  const startUs = skipped * series.intervalUs;
  const binOf = (atUs: Micros): number => Math.floor((atUs - startUs) / (series.intervalUs * size));
  const start = durationText(startUs);
  const end = durationText(model.horizonUs);
  const axis = `${" ".repeat(label)}${start}${end.padStart(Math.max(columns - start.length, end.length + 1))}`;
  return [
    axis,
    ...scheduledFailures(model).flatMap((failure) => failureLine(failure, binOf, columns, label)),
  ];
}

interface TimelineFailure {
  readonly name: string;
  readonly atUs: Micros;
  readonly repairedUs: Micros | undefined;
}

function scheduledFailures(model: Model): TimelineFailure[] {
  return model.failures.flatMap(({ name, occurrence, repairUs }) => {
    if (occurrence.kind !== "at") return [];
    return occurrence.timesUs
      .filter((atUs) => atUs < model.horizonUs)
      .map((atUs) => ({
        name,
        atUs,
        repairedUs: repairUs?.kind === "constant" ? atUs + repairUs.value : undefined,
      }));
  });
}

function failureLine(
  { name, atUs, repairedUs }: TimelineFailure,
  binOf: (atUs: Micros) => number,
  columns: number,
  label: number,
): string[] {
  const line = Array.from({ length: columns }, () => " ");
  const startBin = binOf(atUs);
  if (startBin < 0 || startBin >= columns) return [];
  const repair = repairedUs === undefined ? undefined : binOf(repairedUs);
  const until = repair === undefined ? startBin : Math.min(repair, columns - 1);
  for (let bin = startBin; bin <= until; bin++) line[bin] = "-";
  if (repair !== undefined && repair < columns) line[repair] = "o";
  line[startBin] = "x";
  const repaired = repairedUs === undefined ? "" : `, repaired at ${durationText(repairedUs)}`;
  return [`${" ".repeat(label)}${line.join("")}  ${name} at ${durationText(atUs)}${repaired}`];
}
