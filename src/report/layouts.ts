/**
 * Describes how each cluster layout (an arrangement across centres and sites) fares under each failure, for
 * the table that compares layouts and for its details.
 */

import { parseSubject } from "../base/metrics/subject.js";
import { durationText } from "../base/units/duration-text.js";
import { SECOND } from "../base/units/time.js";
import { boundsText, countText } from "../base/words.js";
import { hasLostData } from "../outages/recovery-table.js";
import type { FailureOutcome, RecoveryRow } from "../outages/types.js";
import type { RatedLayout } from "./layout-ranking.js";
import type { CommitLatency, LayoutCell, LayoutsView, LayoutView } from "./layouts-view.js";
import { type MeanBreakdown, meanBreakdowns } from "./mean-breakdowns.js";
import { rpoCell, rtoCell, yearlyCell } from "./recovery-text.js";
import type { ReportInput } from "./report-input.js";

export const LATENCY_HEADER = "etcd write latency";

/** Why a layout does not survive a failure. */
export type Shortfall =
  | "notRun"
  | "wasDown"
  | "none"
  | "repair"
  | "manual"
  | "noQuorum"
  | "dataLoss"
  | "noTraffic";

/** It is undefined if no run finished, or if the runs ended before the failure. */
export function outcomeOf({ result, hasStandby }: LayoutCell): FailureOutcome | undefined {
  const outcome = result.recovery?.[0]?.failures[0];
  // A standby cluster has its own etcd, so it does not need the quorum of the simulated one.
  return outcome !== undefined && hasStandby ? { ...outcome, noQuorum: null } : outcome;
}

/** Returns null if every Service recovered by itself in every run, etcd has a quorum, and no data was lost. */
export function shortfallOf(outcome: FailureOutcome | undefined): Shortfall | null {
  if (outcome === undefined || outcome.didNotOccur) return "notRun";
  const { rto, wasDown, noQuorum, rows } = outcome;
  if (wasDown) return "wasDown";
  if (rto?.end === "none" || rto?.end === "repair") return rto.end;
  if (rto?.end === "operator") return "manual";
  if (noQuorum?.censored) return "noQuorum";
  if (rows.some(hasLostData)) return "dataLoss";
  return rto === null ? "noTraffic" : null;
}

/** The recovery time of the worst run, such as `48s`, `never` or `8m (manual)`. */
export function timeText(outcome: FailureOutcome | undefined): string {
  if (outcome === undefined || outcome.didNotOccur) return "not run";
  const shortfall = shortfallOf(outcome);
  if (shortfall === "wasDown") return "was down";
  if (shortfall === "none") return "never";
  const time = outcome.rto === null ? "no traffic" : rtoCell(outcome);
  if (shortfall === "noQuorum") return `${time} (no quorum)`;
  return shortfall === "manual" ? `${time} (manual)` : time;
}

/** Describes what each data store lost in its worst run, such as `db lost 240 writes (RPO 2s)`. */
export function lossTexts(outcome: FailureOutcome | undefined): string[] {
  const textOf = (row: RecoveryRow): string => {
    const owner = row.store === "etcd" ? "etcd" : parseSubject(row.store ?? "").name;
    if (row.rpo?.censored) return `${owner} data lost`;
    const writes = row.lostWrites === null ? "writes" : countText(Math.round(row.lostWrites.value), "write");
    return `${owner} lost ${writes} (RPO ${rpoCell(row)})`;
  };
  return [...new Set(outcome?.rows.filter(hasLostData).map(textOf))];
}

export function cellOf({ cells }: LayoutView, failure: string): LayoutCell | undefined {
  return cells.find((cell) => cell.failure === failure);
}

/** Returns the distinct failure names, in the order in which the layouts list them. */
export function failuresOf({ layouts }: LayoutsView): string[] {
  return [...new Set(layouts.flatMap(({ cells }) => cells.map(({ failure }) => failure)))];
}

/** Returns the comparison table. A dash means that the layout does not define that failure. */
export function layoutsTable(
  view: LayoutsView,
  latencyHeader = LATENCY_HEADER,
): {
  readonly header: readonly string[];
  readonly rows: readonly (readonly string[])[];
} {
  const failures = failuresOf(view);
  const applications = applicationLatencies(view.layouts);
  return {
    header: ["", latencyHeader, ...applications.map(({ header }) => header), ...failures],
    rows: view.layouts.map((layout, index) => [
      layout.name,
      latencyText(layout.latencies),
      ...applications.map(({ texts }) => texts[index] ?? ""),
      ...failures.map((failure) => {
        const cell = cellOf(layout, failure);
        return cell === undefined
          ? "–"
          : [timeText(outcomeOf(cell)), ...lossTexts(outcomeOf(cell))].join("; ");
      }),
    ]),
  };
}

/** Returns a column for each application that reports its write latency, with one text for each layout. */
export function applicationLatencies(layouts: readonly LayoutView[]): { header: string; texts: string[] }[] {
  const rows = layouts.map(({ cells }) =>
    cells.flatMap(({ result }) => result.summary.filter(({ metric }) => metric === "writeLatency")),
  );
  return [...new Set(rows.flat().map(({ of }) => of))].map((application) => ({
    header: `${parseSubject(application).name} write latency`,
    texts: rows.map((own) => {
      const ms = own.find(({ of }) => of === application)?.mean ?? undefined;
      return ms === undefined ? "–" : `+${Number(ms.toPrecision(2))}ms`;
    }),
  }));
}

/** Returns the columns of the layouts' expected downtime and of their cost, as far as any layout has a value. */
export function valueColumns(layouts: readonly RatedLayout[]): { header: string; texts: string[] }[] {
  const columns: Record<string, (layout: RatedLayout) => string | number | undefined> = {
    "downtime per year": ({ year }) => year && yearlyCell({ downtimePerYear: year.downtime }),
    nodes: ({ sketch }) =>
      sketch?.sites.flatMap(({ centres }) => centres).reduce((sum, { nodes }) => sum + nodes, 0),
    "price per hour": ({ sketch }) => sketch?.pricePerHour?.toFixed(2),
  };
  return Object.entries(columns)
    .map(([header, valueFor]) => ({
      header,
      texts: layouts.map((layout) => String(valueFor(layout) ?? "–")),
    }))
    .filter(({ texts }) => texts.some((text) => text !== "–"));
}

/**
 * Formats the range of the median etcd write latencies over the centres that have a voting member, from the
 * lowest to the highest.
 */
export function latencyText(latencies: readonly CommitLatency[]): string {
  const all = latencies.map(({ medianUs }) => Number(medianUs.toPrecision(2)));
  return all.length === 0 ? "–" : boundsText(all, durationText);
}

export interface Waterfall {
  /**
   * The text that identifies this breakdown in the `until` column of waterfalls.csv. It is part of a released
   * file format, so it must not change.
   */
  readonly csvName: string;
  readonly breakdown: MeanBreakdown;
}

/**
 * Returns the stages of up to two recoveries: that of the request success rate, and that of the replica
 * count. Each is given for the workload that took longest.
 */
export function waterfallsOf(result: ReportInput): Waterfall[] {
  const [policy = ""] = result.policies;
  const slowestOf = (which: "users" | "capacity"): MeanBreakdown | undefined =>
    meanBreakdowns(result, policy, which)
      .filter(({ runs, totalUs }) => runs > 0 && totalUs >= SECOND / 10)
      .sort((a, b) => b.totalUs - a.totalUs)[0];
  const [users, capacity] = [slowestOf("users"), slowestOf("capacity")];
  return [
    ...(users === undefined ? [] : [{ csvName: "users served as before", breakdown: users }]),
    ...(capacity === undefined ? [] : [{ csvName: "all lost replicas back", breakdown: capacity }]),
  ];
}
