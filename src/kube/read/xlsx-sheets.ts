/**
 * Turns the sheets of a workbook into CSV, so that one reader serves both formats. Each row is one line, and so a
 * message's line number is the row number that the user sees.
 */

import type { Cell, Sheet } from "hucre/xlsx";
import { REPLACEMENT_CHARACTER } from "../../base/units/text.ts";
import { WORKBOOK_LIMITS } from "./size-limits.ts";
import { type ParsedWorkbook, SMALLER_WORKBOOK } from "./xlsx.ts";
import { cellText } from "./xlsx-cells.ts";
import { strikingRules } from "./xlsx-conditions.ts";
import {
  addressOf,
  conditionalProblems,
  formulaProblems,
  hiddenRowProblems,
  lacksValue,
  type PlacedCell,
  type SheetHeader,
  type SheetProblem,
  struckRows,
  withoutReplacedColumns,
  withoutStruckText,
} from "./xlsx-marks.ts";

export interface SheetTable {
  readonly name: string;
  /** The position of its tab. */
  readonly position: number;
  readonly isHidden: boolean;
  readonly text: string;
  /** They matter only if this sheet is the one that is read. */
  readonly problems: readonly SheetProblem[];
}

/** Finds the header in the text of a sheet. */
export type HeaderOf = (text: string) => SheetHeader;

/** Empty sheets and charts are left out. */
export function sheetTables({ sheets, dateSystem }: ParsedWorkbook, headerOf: HeaderOf): SheetTable[] {
  return sheets.flatMap((sheet, position) => {
    const filled = filledCells(sheet);
    const last = filled.at(-1);
    if (last === undefined) return [];
    const [height, width] = [last.row + 1, filled.reduce((max, { column }) => Math.max(max, column + 1), 0)];
    const about = {
      name: sheet.name,
      position,
      isHidden: sheet.hidden === true || sheet.veryHidden === true,
    };
    if (height * width > WORKBOOK_LIMITS.cellsPerSheet) {
      const message = `expected a sheet of at most ${WORKBOOK_LIMITS.cellsPerSheet} cells, but "${sheet.name}" reaches ${addressOf({ row: last.row, column: width - 1 })}: ${SMALLER_WORKBOOK}`;
      return { ...about, text: "", problems: [{ line: height, message, severity: "error" }] };
    }
    const textOf = (cells: readonly PlacedCell[], leftOut: ReadonlySet<number> = new Set()): string => {
      const rows: (string[] | undefined)[] = Array.from({ length: height });
      for (const cell of cells) {
        const row = rows[cell.row] ?? new Array<string>(width).fill("");
        row[cell.column] = cellText(cell, dateSystem);
        rows[cell.row] = row;
      }
      fillMergedCells(rows, sheet);
      // Such a row may have had the text of a merged cell.
      for (const row of leftOut) rows[row] = undefined;
      return rows.map((row = []) => `${row.map(quoted).join(",")}\n`).join("");
    };
    const rules = strikingRules(sheet);
    const unstruck = withoutStruckText(filled, rules);
    const header = headerOf(textOf(unstruck.cells));
    const { cells, problems } = withoutReplacedColumns(unstruck.cells, sheet, header);
    const leftOut = struckRows(filled, unstruck.cells, header);
    return {
      ...about,
      // A cell may hold a character that an earlier conversion has lost. The readers of CSV would take it for an invalid byte.
      text: textOf(cells, leftOut).replaceAll(REPLACEMENT_CHARACTER, "?"),
      problems: [
        ...formulaProblems(cells, header),
        ...conditionalProblems(cells, rules, header),
        ...problems,
        ...unstruck.problems,
        ...hiddenRowProblems(cells, sheet),
      ],
    };
  });
}

/** Returns them row by row. */
function filledCells({ cells = new Map<string, Cell>() }: Sheet): PlacedCell[] {
  return [...cells]
    .filter(([, cell]) => (cell.value ?? "") !== "" || lacksValue(cell))
    .map(([key, cell]) => {
      const [row = 0, column = 0] = key.split(",").map(Number);
      return { ...cell, row, column };
    })
    .sort((a, b) => a.row - b.row || a.column - b.column);
}

/**
 * A cell that spans rows, such as the namespace of a group, applies to each of them. One that spans columns, such as a
 * title, stays in the first. A row with no value of its own stays empty.
 */
function fillMergedCells(rows: readonly (string[] | undefined)[], { merges = [] }: Sheet): void {
  for (const { startRow, endRow, startCol } of merges) {
    const text = rows[startRow]?.[startCol] ?? "";
    if (text === "") continue;
    for (const row of rows.slice(startRow + 1, endRow + 1)) if (row !== undefined) row[startCol] = text;
  }
}

function quoted(text: string): string {
  return /[",]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
