/** The tables of a comparison's `--details`: the metrics by policy, and each policy's difference from the first. */

import { fittedTableLines, type TextTable } from "../../base/text-table.ts";
import { type MetricLine, metricLine, shownMetrics } from "../shown-metrics.ts";
import {
  CUT_NOTE,
  cutEstimate,
  differenceText,
  estimateText,
  NONE,
  neverNotes,
  SIGNIFICANT,
} from "./estimates.ts";
import type { ResultView } from "./result-view.ts";

/** The table of means and confidence intervals by policy, with its footnotes. */
export function metricTableLines(view: ResultView, width: number): string[] {
  const lines = linesOf(view);
  const table: TextTable = {
    header: ["mean ± 95 % confidence", ...view.policies],
    rows: lines.map(({ label, metric, of }) => [
      label,
      ...view.policies.map((policy) => estimateText(view.row(policy, metric, of))),
    ]),
  };
  return [...fittedTableLines(table, width), ...footnotes(view, lines)];
}

/** The table of paired differences from the first policy. It is empty if there is only one policy. */
export function differenceLines(view: ResultView, width: number): string[] {
  const [baseline, ...others] = view.policies;
  if (baseline === undefined || others.length === 0) return [];
  const rows = linesOf(view).flatMap(({ label, metric, of }) => {
    const cells = others.map((policy) => {
      const row = view.difference(policy, metric, of);
      return row === undefined ? NONE : differenceText(row.difference, row.unit, metric);
    });
    return cells.every((cell) => cell === NONE) ? [] : [[label, ...cells]];
  });
  if (rows.length === 0) return [];
  return [
    ...fittedTableLines({ header: [`paired difference from ${baseline}`, ...others], rows }, width),
    `${SIGNIFICANT} significant: the 95 % confidence interval excludes 0; pp: percentage points`,
  ];
}

/**
 * Returns one table line for each metric and subject (a workload, a Service or the whole cluster). If a
 * metric has only one subject besides the cluster, the cluster's line would repeat it and is left out.
 */
function linesOf(view: ResultView): MetricLine[] {
  return shownMetrics("details", view.result.summary).flatMap((metric) => {
    const parts = metric.measured.filter((of) => of !== "cluster");
    return (parts.length === 1 ? parts : metric.measured).map((of) => metricLine(metric, of));
  });
}

function footnotes(view: ResultView, lines: readonly MetricLine[]): string[] {
  const rows = view.policies.flatMap((policy) => lines.map(({ metric, of }) => view.row(policy, metric, of)));
  return [
    ...neverNotes(rows),
    ...(rows.some((row) => row && cutEstimate(row)) ? [CUT_NOTE] : []),
    ...(rows.some((row) => row?.censored && !row.infinite)
      ? ["> a lower bound instead of a mean: the replications in parentheses ended before recovery"]
      : []),
  ];
}
