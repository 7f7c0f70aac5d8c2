/** Draws the table of a comparison. Columns that do not fit continue in a second block, so none depends on the width. */

import { present } from "../../base/assert.ts";
import { counted } from "../../base/text-table.ts";
import { markedNames, markedText, tableNotes } from "../comparison/marks.ts";
import type { ComparisonColumn, ComparisonTable } from "../comparison/types.ts";
import { type Form, type Section, whole } from "./screen.ts";
import { joinedSections, type Line, styledLines } from "./styles.ts";
import { columnBlocks, proseWidth, wrapped } from "./wrap.ts";

/** The ranks of the successive rows, apart from those that are kept anyway. The last is that of all further rows. */
const ROW_RANKS = [0, 0, 1, 1, 1, 1, 3, 3, 3, 3, 7];
/** The first rows precede the notes that say why candidates fail, and the further figures of those candidates follow them. */
const EXPLAINED_ROWS_RANK = 0.5;
const EXPLAINED_FIGURES_RANK = 1.22;
const FIRST_SCREEN_ROWS_MAX = 30;
/** A title is wrapped down to this width before a second block is started. */
const TITLE_WIDTH_MIN = 8;

export function comparisonTableSection(
  table: ComparisonTable,
  width: number,
  showAll: boolean,
  restIn = "--details",
): Section {
  const { rows } = table;
  if (showAll) return whole(0, comparisonTableLines(table, table.columns, [...rows.keys()], width, restIn));
  const columns = table.columns.filter(({ isDetail }) => !isDetail);
  const forms = rows.slice(0, FIRST_SCREEN_ROWS_MAX).map((_, last) => ({
    rank: present(ROW_RANKS[Math.min(last, ROW_RANKS.length - 1)], "the index is in the list"),
    shown: [...rows.keys()].filter((index) => index <= last || rows[index]?.isKept),
  }));
  const formsOf = (some: readonly ComparisonColumn[], rankMin: number): Section =>
    forms.map(({ rank, shown }) => ({
      rank: Math.max(rank, rankMin),
      lines: comparisonTableLines(table, some, shown, width, restIn),
    }));
  if (!rows.some(({ isExplained }) => isExplained)) return formsOf(columns, 0);
  const brief = columns.map((column) => withBriefCells(column, table));
  const isEarly = ({ rank }: Form): boolean => rank < EXPLAINED_FIGURES_RANK;
  const early = formsOf(brief, 0)
    .filter(isEarly)
    .map((form) => ({ ...form, rank: Math.min(form.rank, EXPLAINED_ROWS_RANK) }));
  // No later form may trade a row for the further figures.
  return [...early, ...formsOf(columns, EXPLAINED_FIGURES_RANK).slice(early.length - 1)];
}

function withBriefCells(column: ComparisonColumn, { rows }: ComparisonTable): ComparisonColumn {
  const cells = column.cells.map((cell, index) =>
    rows[index]?.isExplained ? { ...cell, below: cell.below?.filter(({ isMiss }) => isMiss) } : cell,
  );
  return { ...column, cells };
}

/** `shown` has the indices of the rows to draw. */
function comparisonTableLines(
  table: ComparisonTable,
  columns: readonly ComparisonColumn[],
  shown: readonly number[],
  width: number,
  restIn: string,
): Line[] {
  const [singular, plural] = table.noun;
  const { heading = singular.toUpperCase(), parameters = [heading] } = table;
  const blocksOf = (some: readonly ComparisonColumn[]): Line[][] => {
    const header = [...parameters, ...some.map(({ title }) => title)];
    const rows = shown.flatMap((index) => textRows(table, some, index));
    const text = { header, rows, labelColumns: parameters.length, gap: 2 };
    return columnBlocks(text, width, TITLE_WIDTH_MIN).map((block) => [
      ...styledLines(block.slice(0, -rows.length), "dim"),
      // The further line of a cell is empty in the other blocks.
      ...block.slice(-rows.length).filter((line) => line !== ""),
    ]);
  };
  const together = blocksOf(columns);
  const details = columns.filter(({ isDetail }) => isDetail);
  // The table of the first screen stays as it is, and the further columns follow it.
  const blocks =
    together.length === 1 || details.length === 0
      ? together
      : [...blocksOf(columns.filter(({ isDetail }) => !isDetail)), ...blocksOf(details)];
  const hidden = table.rows.length - shown.length;
  const more = `… and ${counted(hidden, `more ${singular}`, `more ${plural}`)} (${restIn})`;
  return [
    ...joinedSections(blocks),
    ...styledLines(hidden > 0 ? [more] : [], "dim"),
    ...styledLines(wrapped(tableNotes(table, columns).join(" "), proseWidth(width)), "dim"),
  ];
}

/** A candidate takes several lines if a cell has further figures below it. */
function textRows(
  { rows }: ComparisonTable,
  columns: readonly ComparisonColumn[],
  index: number,
): string[][] {
  const names = markedNames(present(rows[index], "the row is in the table"));
  const stacks = columns.map((column) => {
    const cell = present(column.cells[index], "a column has a cell for each row");
    // The figures stay aligned whether or not a star follows them.
    const padding = column.cells.some(({ isClear }) => isClear) && !cell.isClear ? "  " : "";
    return [
      markedText(cell, column) + padding,
      ...(cell.below ?? []).map((line) => markedText(line, column)),
    ];
  });
  return Array.from({ length: Math.max(1, ...stacks.map(({ length }) => length)) }, (_, line) => [
    ...names.map((text) => (line > 0 ? "" : text)),
    ...stacks.map((stack) => stack[line] ?? ""),
  ]);
}
