/** Layouts × failures in words: one short text a cell, and what it is made of. */

import { durationText } from "../base/units/duration-text.js";
import { SECOND } from "../base/units/time.js";
import type { CommitLatencyFigure, LayoutsView, LayoutView } from "./layouts-view.js";
import { type MeanLedger, meanLedgers } from "./ledger-means.js";
import type { StudyResult, SummaryFigures } from "./result.js";
import { countText } from "./words.js";

/** What became of the users and the data of a layout under one failure. */
export interface CellText {
  /** `48s`, `never`, `0s; 240 writes lost`. */
  readonly text: string;
  /** All users were served again without hands, and no data is gone. */
  readonly survives: boolean;
}

export const LATENCY_HEADER = "etcd write latency";

export function cellText(result: StudyResult): CellText {
  const [policy = ""] = result.policies;
  const ledgers = meanLedgers(result, policy, "users");
  const stuck = ledgers.some(({ censored }) => censored > 0);
  const slowest = Math.max(0, ...ledgers.map(({ totalUs }) => totalUs));
  const lost = dataTexts(result.summary);
  const users = stuck ? "never" : durationText(slowest);
  return { text: [users, ...lost].join("; "), survives: !stuck && lost.length === 0 };
}

/** Acknowledged writes that are lost for good, or would be if the copy took over; nothing is said of none. */
function dataTexts(summary: readonly SummaryFigures[]): string[] {
  return summary
    .filter(({ metric }) => metric === "writesLost")
    .flatMap(({ of, mean, censored }) => {
      const whose = of === "etcd" ? "etcd" : (of.split("/").at(-1) ?? of);
      if (censored > 0) return [`${whose} data lost`];
      const writes = Math.round(mean ?? 0);
      return writes === 0 ? [] : [`${whose} lost ${countText(writes, "write")}`];
    });
}

/** The names of all failures, in the order in which layouts have them. */
export function failuresOf({ layouts }: LayoutsView): string[] {
  return [...new Set(layouts.flatMap(({ cells }) => cells.map(({ failure }) => failure)))];
}

/** Header and rows of the one table; a layout without such a thing to fail has a dash. */
export function layoutsTable(
  view: LayoutsView,
  latencyHeader = LATENCY_HEADER,
): {
  readonly header: readonly string[];
  readonly rows: readonly (readonly string[])[];
} {
  const failures = failuresOf(view);
  return {
    header: ["", latencyHeader, ...failures],
    rows: view.layouts.map(({ name, latencies, cells }) => [
      name,
      latencyText(latencies),
      ...failures.map((failure) => {
        const cell = cells.find((one) => one.failure === failure);
        return cell === undefined ? "–" : cellText(cell.result).text;
      }),
    ]),
  };
}

/** Medians of the nearest and the farthest centre with a member. */
export function latencyText(latencies: readonly CommitLatencyFigure[]): string {
  const all = latencies.map(({ medianUs }) => Number(medianUs.toPrecision(2)));
  if (all.length === 0) return "–";
  const [least, most] = [durationText(Math.min(...all)), durationText(Math.max(...all))];
  return least === most ? least : `${least} to ${most}`;
}

export interface Waterfall {
  readonly title: string;
  /** The released value of the `until` column in waterfalls.csv. */
  readonly csvName: string;
  readonly ledger: MeanLedger;
}

/** The waterfalls of a cell: users and replicas, of the workload that took longest. */
export function waterfallsOf(result: StudyResult): Waterfall[] {
  const [policy = ""] = result.policies;
  const slowestOf = (which: "users" | "capacity"): MeanLedger | undefined =>
    meanLedgers(result, policy, which)
      .filter(({ runs, totalUs }) => runs > 0 && totalUs >= SECOND / 10)
      .sort((a, b) => b.totalUs - a.totalUs)[0];
  const [users, capacity] = [slowestOf("users"), slowestOf("capacity")];
  return [
    ...(users === undefined
      ? []
      : [{ title: "Time to recover", csvName: "users served as before", ledger: users }]),
    ...(capacity === undefined
      ? []
      : [{ title: "Time to full capacity", csvName: "all lost replicas back", ledger: capacity }]),
  ];
}

export type { LayoutsView, LayoutView };
