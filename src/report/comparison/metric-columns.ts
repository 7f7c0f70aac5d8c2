/** The columns of a comparison that show one ranked metric: its mean, its difference from the baseline and its worst run. */

import { NODES_IN_USE } from "../../assessment/choice/policies/screen-metrics.ts";
import { beforeFailure, wholeRunMetric } from "../../base/metrics/before-failure.ts";
import { isJobMetric } from "../../base/metrics/job-metrics.ts";
import type { MetricRef, RankedRow, Ranking } from "../../base/metrics/ranking.ts";
import { infiniteText, untilRepairText } from "../../base/metrics/run-values.ts";
import { cutDifference } from "../../base/metrics/value-bounds.ts";
import { closeAmountText, metricTitle, runValueText } from "../summary/spread.ts";
import { CUT_NOTE, differenceText, endsText, NONE } from "../terminal/estimates.ts";
import { clearNote } from "./marks.ts";
import type { ComparisonCell, ComparisonColumn } from "./types.ts";

export const REPAIR_NOTE = '"until repair" means no recovery while the failure lasts.';
const COST_NOTE = "The cost is price × node-hours, in the currency of the prices.";
export const POINTS_NOTE = "pp is percentage points.";
export const CENSORED_NOTE = "> is a lower bound: the runs in parentheses ended too early.";

/**
 * `names` are those of the table's rows. The means get the stars, unless a {@link differenceColumn} has them. A metric that no
 * run has measured has no ranking, and keeps its column.
 */
export function meanColumn(
  ranking: Ranking | MetricRef,
  names: readonly string[],
  hasStars = true,
): ComparisonColumn {
  const { metric, of } = ranking;
  const isBeforeFailure = metric === beforeFailure(NODES_IN_USE).metric && of === NODES_IN_USE.of;
  const column = { id: `mean:${metric}:${of}`, title: metricTitle(isBeforeFailure ? NODES_IN_USE : ranking) };
  const notes = [
    ...(isBeforeFailure ? ["The nodes in use are counted before the failure."] : []),
    ...(wholeRunMetric(metric) === "cost" ? [COST_NOTE] : []),
  ];
  if (!("rows" in ranking)) return { ...column, cells: names.map(() => ({ text: NONE })), notes };
  const cells = cellsOf(ranking, names, (row) => ({
    text: meanText(row, ranking),
    ...(hasStars && isClear(row, ranking) && { isClear: true }),
  }));
  return {
    ...column,
    cells,
    notes: [
      ...notes,
      ...starNotes(cells, ranking),
      ...(ranking.rows.some(({ meanAtLeast, infinite }) => meanAtLeast !== undefined && !infinite)
        ? [CENSORED_NOTE]
        : []),
      ...(ranking.rows.some(({ untilRepair }) => untilRepair) ? [REPAIR_NOTE] : []),
    ],
  };
}

export function intervalNote(comparisons: number): string {
  return `± is the 95 % confidence interval${comparisons > 1 ? ", widened for several comparisons" : ""}.`;
}

export function differenceColumn(ranking: Ranking, names: readonly string[]): ComparisonColumn {
  const { metric, of, unit, rows, comparisons } = ranking;
  const cells = cellsOf(ranking, names, (row) => ({
    text: differenceCellText(row, ranking),
    ...(isClear(row, ranking) && { isClear: true }),
  }));
  return {
    id: `difference:${metric}:${of}`,
    title: `vs ${baselineOf(ranking)}`,
    cells,
    notes: [
      ...(unit === "share" ? [POINTS_NOTE] : []),
      ...(rows.some(({ difference }) => difference?.margin != null) ? [intervalNote(comparisons)] : []),
      ...(rows.some(({ difference }) => difference && cutDifference(difference, ranking)) ? [CUT_NOTE] : []),
      ...starNotes(cells, ranking),
    ],
  };
}

export function worstRunColumn(ranking: Ranking, names: readonly string[]): ComparisonColumn {
  const cells = cellsOf(ranking, names, (row) => ({ text: worstText(row, ranking) }));
  return { id: `worst:${ranking.metric}:${ranking.of}`, title: "Worst run", cells };
}

function cellsOf(
  { rows }: Ranking,
  names: readonly string[],
  cellOf: (row: RankedRow) => ComparisonCell,
): ComparisonCell[] {
  const byName = new Map(rows.filter(({ runs }) => runs > 0).map((row) => [row.name, cellOf(row)]));
  return names.map((name) => byName.get(name) ?? { text: NONE });
}

function baselineOf({ rows }: Ranking): string {
  return rows.find(({ isBaseline }) => isBaseline)?.name ?? "the baseline";
}

/** Policies that fill the same nodes still differ by the milliseconds until each node gets its first pod. */
const NODES_RESOLUTION = 0.05;

/** Without randomness, every difference is certain, so none gets a star. */
function isClear({ difference }: RankedRow, { isExact, unit }: Ranking): boolean {
  if (isExact || difference?.significant !== true) return false;
  return unit !== "nodes" || Math.abs(difference.mean) >= NODES_RESOLUTION;
}

function starNotes(cells: readonly ComparisonCell[], ranking: Ranking): string[] {
  return cells.some((cell) => cell.isClear) ? [clearNote(baselineOf(ranking))] : [];
}

function meanText(
  { mean, meanAtLeast = 0, censored, infinite, untilRepair, runs }: RankedRow,
  { metric, unit }: Ranking,
): string {
  if (infinite) return infiniteText(metric, infinite, runs);
  if (untilRepair) return untilRepairText(untilRepair, runs);
  const text = closeAmountText(mean ?? meanAtLeast, unit);
  return mean === null ? `> ${text} (${censored} of ${runs})` : text;
}

function worstText({ worst }: RankedRow, { metric, unit }: Ranking): string {
  if (worst === null) return NONE;
  if (worst.infinite) return infiniteText(metric);
  if (worst.untilRepair) return untilRepairText();
  return worst.censored ? runValueText(worst, unit) : closeAmountText(worst.value, unit);
}

/** Waits, nodes and costs are usually compared relative to the baseline's mean, unless one is a multiple of it. */
function differenceCellText(row: RankedRow, { metric, unit, rows }: Ranking): string {
  if (row.difference === null) return row.isBaseline ? "" : NONE;
  const { mean, margin, baselineMean } = row.difference;
  const base = rows.find(({ isBaseline }) => isBaseline)?.mean ?? 0;
  const isRelative = isJobMetric(metric) || unit === "nodes" || unit === "money";
  if (isRelative && base > 0 && rows.every((other) => (other.mean ?? 0) < 3 * base)) {
    const percent = (value: number): number => {
      const size = (100 * Math.abs(value)) / base;
      return Number(size.toFixed(size < 10 ? 1 : 0));
    };
    const sign = percent(mean) === 0 ? "" : mean > 0 ? "+" : "−";
    const change = `${sign}${percent(mean)} %`;
    const cut = cutDifference(row.difference, { metric, unit });
    if (cut) return `${change} ${endsText({ ...cut, isSigned: true }, (size) => String(percent(size)))}`;
    return margin === null ? change : `${change} ± ${percent(margin)}`;
  }
  const ci95High = margin === null ? null : mean + margin;
  const difference = { mean, baselineMean, ci95High, significant: false, censored: 0, n: 0 };
  return differenceText(difference, unit, metric).trimEnd();
}
