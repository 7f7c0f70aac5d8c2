/** The marks in the table of a comparison, and the notes below it. The terminal and the page use the same ones. */

import { resultMark } from "../data/service-states.ts";
import type { ComparisonCandidate, ComparisonCell, ComparisonColumn, ComparisonTable } from "./types.ts";

const CHOICE_MARK = "✓";
const MISS_MARK = resultMark("missed");
const CLEAR_MARK = "*";

/** The cells that name a row. */
export function markedNames({ name, values = [name], isChosen }: ComparisonCandidate): string[] {
  return values.map((text, index) => (isChosen && index === 0 ? `${text} ${CHOICE_MARK}` : text));
}

export function markedText(
  { text, isMiss, isClear }: ComparisonCell,
  { isResult }: Pick<ComparisonColumn, "isResult">,
): string {
  return `${isMiss && !isResult ? `${MISS_MARK} ` : ""}${text}${isClear ? ` ${CLEAR_MARK}` : ""}`;
}

/** Explains the marks and the figures of the columns that are `shown`. */
export function tableNotes({ rows, notes }: ComparisonTable, shown: readonly ComparisonColumn[]): string[] {
  const figures = shown.flatMap(({ isResult, cells }) => (isResult ? [] : cells));
  const hasMiss = figures.some(({ isMiss, below = [] }) => isMiss || below.some((line) => line.isMiss));
  return [
    ...new Set([
      ...(rows.some(({ isChosen }) => isChosen) ? [`${CHOICE_MARK} marks the choice.`] : []),
      ...(hasMiss ? [`${MISS_MARK} marks a missed objective.`] : []),
      ...notes,
      ...shown.flatMap((column) => column.notes ?? []),
    ]),
  ];
}

/** The note of a column in which some cell `isClear`. */
export function clearNote(baseline: string): string {
  return `A star (${CLEAR_MARK}) marks a clear difference from ${baseline}.`;
}
