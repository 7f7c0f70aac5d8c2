/** Keeps a choice of fixes complete. */

import type { FixItem } from "../../../report/fix-list.ts";

/** Choosing a fix also chooses those that it needs. Leaving one out also leaves out those that need it. The result is sorted. */
export function toggled(
  chosen: readonly number[],
  index: number,
  fixes: readonly Pick<FixItem, "needs">[],
): number[] {
  const needs = (fix: number, other: number): boolean =>
    fix === other || fixes[fix]?.needs.includes(other) === true;
  return chosen.includes(index)
    ? chosen.filter((fix) => !needs(fix, index))
    : [...fixes.keys()].filter((fix) => chosen.includes(fix) || needs(index, fix));
}
