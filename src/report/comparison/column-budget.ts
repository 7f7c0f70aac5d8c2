/**
 * Decides which columns of a comparison the first screen has.
 *
 * To measure the cells would give other columns on another seed. So each column gets a nominal width, and the columns are
 * taken by priority while they fit beside the names. For example, beside a name of 7 characters, a mean with its difference
 * and three further figures fit, and a fourth is left to `--details`. Cells that are wider than usual move the last
 * columns to a second block, but remove none.
 */

import { sumOf } from "../../base/units/lists.ts";
import type { ComparisonColumn } from "./types.ts";

export interface OfferedColumn {
  readonly column: ComparisonColumn;
  /** Columns with a lower number get space first. Priority 0 is always on the first screen, and Infinity never is. */
  readonly priority: number;
  /** The width of a usual cell in characters, if that is wider than a mean with its star. */
  readonly width?: number;
}

/** The width of a mean or a difference with its interval, such as `+2.49 pp ± 0.27 *`. */
export const INTERVAL_WIDTH = 16;

const SCREEN_WIDTH = 80;
const FIGURE_WIDTH = 9;
const GAP = 2;

/** Keeps the order of the columns. `namesWidth` is that of the longest name of a candidate. */
export function withinFirstScreen(offered: readonly OfferedColumn[], namesWidth: number): ComparisonColumn[] {
  const widthOf = ({ column, width = FIGURE_WIDTH }: OfferedColumn): number =>
    GAP + Math.max(width, ...column.title.split(" ").map(({ length }) => length));
  const byPriority = offered.toSorted((a, b) => a.priority - b.priority || 0);
  const markWidth = " ✓".length;
  const shown = byPriority.filter(
    ({ priority }, index) =>
      priority === 0 ||
      (Number.isFinite(priority) &&
        namesWidth + markWidth + sumOf(byPriority.slice(0, index + 1), widthOf) <= SCREEN_WIDTH),
  );
  return offered.map((entry) => (shown.includes(entry) ? entry.column : { ...entry.column, isDetail: true }));
}
