/** The table that says which parameter of a study affects its metrics most. The report draws it as a tornado chart. */

import { labelsOf } from "../../experiments/execution/study-plan.ts";
import { comparisonsAmong } from "../../experiments/statistics/clearly-better.ts";
import { isOf } from "../../experiments/statistics/study-summary.ts";
import { correctedCell } from "../comparison/variant-columns.ts";
import type { StudyDetails } from "../experiment-details.ts";
import { metricTitle } from "../summary/spread.ts";
import type { ComparisonExtra } from "./comparison.ts";
import { NONE, SIGNIFICANT } from "./estimates.ts";
import { headedBlocks } from "./wrap.ts";

/** tornado.csv has all rows. */
const ROWS_MAX = 40;
/** It gets space after all rows of the main table. */
const RANK = 8;

export function tornadoExtras({ head: plan, summary }: StudyDetails, width: number): ComparisonExtra[] {
  // With one parameter, the main table already has these differences.
  if (plan.axes.length < 2) return [];
  const metrics = [plan.primary, ...plan.also];
  const labels = labelsOf(plan);
  const comparisons = comparisonsAmong(summary.primary);
  const rows = plan.policies.flatMap((policy) => {
    const bars = summary.tornado.filter((row) => row.policy === policy);
    return [...new Set(bars.map(({ comparison }) => comparison.variant))].map((variant) => {
      const cells = bars.filter(({ comparison }) => comparison.variant === variant);
      const axis = cells[0]?.axis ?? 0;
      const change = `${plan.axes[axis]?.name} ${labels[0]?.[axis]} → ${labels[variant]?.[axis]}`;
      return [
        plan.policies.length > 1 ? `${change}  ${policy}` : change,
        ...metrics.map((name) => {
          const cell = cells.find(({ comparison }) => isOf(name, comparison));
          if (cell === undefined) return NONE;
          const { text, isClear } = correctedCell(cell.comparison, comparisons);
          return `${text} ${isClear ? SIGNIFICANT : " "}`;
        }),
      ];
    });
  });
  if (rows.length < 2) return [];
  const header = ["One change at a time, largest effect first", ...metrics.map(metricTitle)];
  return [{ rank: RANK, lines: headedBlocks({ header, rows: rows.slice(0, ROWS_MAX) }, width) }];
}
