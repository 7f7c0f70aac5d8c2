/** The cells of a heat map that shows one metric for the variants of a Study or an EtcdStudy. */

import type { MetricSummary } from "../../assessment/scenario-results.ts";
import type { MetricRef } from "../../base/metrics/ranking.ts";
import { estimateLines, meanText, spreadNote } from "./chart-text.ts";
import type { HeatCell } from "./chart-types.ts";
import { betterOf, estimateOf } from "./estimate.ts";

export interface HeatScale {
  /** Explains the colours. */
  readonly note: string;
  cellOf(row: MetricSummary): HeatCell;
}

/** The colours span the means of `rows`. The worst mean is the darkest, or the highest if neither direction is better. */
export function heatScale({ metric }: MetricRef, rows: readonly (MetricSummary | undefined)[]): HeatScale {
  const [low, high] = extent(rows.flatMap((row) => (row?.untilRepair ? [] : (row?.mean ?? []))));
  const isHighDark = betterOf(metric) !== "higher";
  return {
    note: `Darker is ${isHighDark ? "higher" : "lower"}.`,
    cellOf(row) {
      const estimate = estimateOf(row);
      const cell = { text: meanText(estimate, row), note: spreadNote(estimate, row), value: estimate.mean };
      if (estimate.mean === null) return estimate.runCount > 0 ? { ...cell, health: "down" } : cell;
      const level = (isHighDark ? estimate.mean - low : high - estimate.mean) / (high - low || 1);
      return { ...cell, level, details: estimate.runCount > 1 ? estimateLines(estimate, row) : [] };
    },
  };
}

export function extent(values: readonly number[]): [low: number, high: number] {
  return [
    values.reduce((a, b) => Math.min(a, b), Infinity),
    values.reduce((a, b) => Math.max(a, b), -Infinity),
  ];
}
