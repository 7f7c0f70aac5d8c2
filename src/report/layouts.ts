/**
 * Describes how each cluster layout (an arrangement across centres and sites) fares under each failure, for
 * the table that compares layouts and for its details.
 */

import { parseSubject } from "../base/metrics/subject.js";
import { durationText } from "../base/units/duration-text.js";
import { SECOND } from "../base/units/time.js";
import { boundsText, countText } from "../base/words.js";
import type { CommitLatency, LayoutsView, LayoutView } from "./layouts-view.js";
import { type MeanBreakdown, meanBreakdowns } from "./mean-breakdowns.js";
import type { MetricSummary, ReportInput } from "./report-input.js";

/**
 * The effect of one failure on one cluster layout: how long the success rate took to recover, and whether
 * data was lost.
 */
export interface OutcomeText {
  /** For example `48s`, `never` or `0s; db lost 240 writes`. */
  readonly text: string;
  /** True if the request success rate recovered in every run before the run ended, and no data was lost. */
  readonly survives: boolean;
  /** The first part of `text`. */
  readonly time: string;
  /** The mean recovery time of the slowest workload. It is null unless every workload recovered in every run. */
  readonly recoveryUs: number | null;
  readonly unrecoveredRuns: number;
  /** The other parts of `text`. */
  readonly lost: readonly string[];
}

export interface RatedLayout extends LayoutView {
  /** The names of the failures that the layout does not survive. */
  readonly fatal: readonly string[];
  readonly survived: number;
}

export const LATENCY_HEADER = "etcd write latency";

export function outcomeText(result: ReportInput): OutcomeText {
  const [policy = ""] = result.policies;
  const breakdowns = meanBreakdowns(result, policy, "users");
  const unrecoveredRuns = Math.max(0, ...breakdowns.map(({ censored }) => censored));
  const hasRuns = result.runs.length > 0;
  const recoveryUs =
    hasRuns && unrecoveredRuns === 0 ? Math.max(0, ...breakdowns.map(({ totalUs }) => totalUs)) : null;
  const lost = dataTexts(result.summary);
  const time = recoveryUs !== null ? durationText(recoveryUs) : hasRuns ? "never" : "not run";
  const survives = recoveryUs !== null && lost.length === 0;
  return { text: [time, ...lost].join("; "), survives, time, recoveryUs, unrecoveredRuns, lost };
}

/** Whether requests failed until the failure itself ended, so that the layout did not work around it. */
export function waitsForRepair({ runs }: ReportInput): boolean {
  return runs.some(({ failures }) =>
    failures.some(({ users = [] }) => users.some(({ stage }) => stage === "repaired")),
  );
}

/** Returns the layouts that have a run of each of their failures. Those that survive the most come first. */
export function ratedLayouts({ layouts }: LayoutsView): RatedLayout[] {
  return layouts
    .filter(({ cells }) => cells.every(({ result }) => result.runs.length > 0))
    .map((layout) => {
      const fatal = layout.cells
        .filter(({ result }) => !outcomeText(result).survives)
        .map(({ failure }) => failure);
      return { ...layout, fatal, survived: layout.cells.length - fatal.length };
    })
    .sort((a, b) => b.survived - a.survived || a.fatal.length - b.fatal.length);
}

/**
 * Describes, for etcd and for each replicated data store, the acknowledged writes that were lost or that a
 * failover to its replica would lose. Stores that lost nothing are omitted.
 */
function dataTexts(summary: readonly MetricSummary[]): string[] {
  return summary
    .filter(({ metric }) => metric === "writesLost")
    .flatMap(({ of, mean, censored }) => {
      const owner = of === "etcd" ? "etcd" : parseSubject(of).name;
      if (censored > 0) return [`${owner} data lost`];
      const writes = Math.round(mean ?? 0);
      return writes === 0 ? [] : [`${owner} lost ${countText(writes, "write")}`];
    });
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
  const applications = applicationLatencies(view);
  return {
    header: ["", latencyHeader, ...applications.map(({ header }) => header), ...failures],
    rows: view.layouts.map(({ name, latencies, cells }, index) => [
      name,
      latencyText(latencies),
      ...applications.map(({ texts }) => texts[index] ?? ""),
      ...failures.map((failure) => {
        const outcome = cells.find((one) => one.failure === failure);
        return outcome === undefined ? "–" : outcomeText(outcome.result).text;
      }),
    ]),
  };
}

/** Returns a column for each application that reports its write latency, with one text for each layout. */
export function applicationLatencies({ layouts }: LayoutsView): { header: string; texts: string[] }[] {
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

export type { LayoutsView, LayoutView };
