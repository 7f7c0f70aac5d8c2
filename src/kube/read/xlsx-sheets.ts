/**
 * Turns the sheets of a workbook into CSV, so that one reader serves both formats. Each row is one line, and so a
 * message's line number is the row number that the user sees.
 */
import type { Cell, Sheet } from "hucre/xlsx";
import { listText } from "../../base/words.js";
import { WORKBOOK_LIMITS } from "./size-limits.js";
import { type ParsedWorkbook, SMALLER_WORKBOOK } from "./xlsx.js";
import { cellText } from "./xlsx-cells.js";

export interface SheetTable {
  readonly name: string;
  readonly isHidden: boolean;
  readonly text: string;
  /** They matter only if this sheet is the one that is read. */
  readonly problems: readonly SheetProblem[];
}

interface SheetProblem {
  readonly line: number;
  readonly message: string;
  readonly severity: "error" | "warning";
}

/** Both indices start at 0. */
interface PlacedCell extends Cell {
  readonly row: number;
  readonly column: number;
}

/** Empty sheets and charts are left out. */
export function sheetTables({ sheets, dateSystem }: ParsedWorkbook): SheetTable[] {
  return sheets.flatMap((sheet) => {
    const cells = filledCells(sheet);
    const last = cells.at(-1);
    if (last === undefined) return [];
    const [height, width] = [last.row + 1, cells.reduce((max, { column }) => Math.max(max, column + 1), 0)];
    const about = { name: sheet.name, isHidden: sheet.hidden === true || sheet.veryHidden === true };
    if (height * width > WORKBOOK_LIMITS.cellsPerSheet) {
      const message = `expected a sheet of at most ${WORKBOOK_LIMITS.cellsPerSheet} cells, but "${sheet.name}" reaches ${columnLetters(width - 1)}${height}: ${SMALLER_WORKBOOK}`;
      return { ...about, text: "", problems: [{ line: height, message, severity: "error" }] };
    }
    const rows: (string[] | undefined)[] = Array.from({ length: height });
    for (const cell of cells) {
      const row = rows[cell.row] ?? new Array<string>(width).fill("");
      row[cell.column] = cellText(cell, dateSystem);
      rows[cell.row] = row;
    }
    fillMergedCells(rows, sheet);
    const text = rows.map((row = []) => `${row.map(quoted).join(",")}\n`).join("");
    return { ...about, text, problems: [...formulaProblems(cells), ...hiddenRowProblems(cells, sheet)] };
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

function lacksValue({ type, value }: Cell): boolean {
  return type === "formula" && value === null;
}

const RECALCULATE = "open the workbook in a spreadsheet program, recalculate it and save it";

/** A library that writes a workbook does not calculate. It leaves a formula without a value, or gives each the value 0. */
function formulaProblems(cells: readonly PlacedCell[]): SheetProblem[] {
  const formulas = cells.filter(({ type }) => type === "formula");
  const lacking = formulas.filter(lacksValue);
  if (lacking[0] !== undefined) {
    const message = `expected a saved value for the formula in ${listText(lacking.map(addressOf))}: ${RECALCULATE}`;
    return [{ line: lacking[0].row + 1, message, severity: "error" }];
  }
  if (formulas[0] === undefined || formulas.some(({ value }) => value !== 0)) return [];
  const message = `every formula has the saved value 0 (${listText(formulas.map(addressOf))}); if that is wrong, ${RECALCULATE}`;
  return [{ line: formulas[0].row + 1, message, severity: "warning" }];
}

/** A filter hides rows too, and a spreadsheet saves them in CSV. A missing service would make a plan too small. */
function hiddenRowProblems(cells: readonly PlacedCell[], { rowDefs }: Sheet): SheetProblem[] {
  const hidden = cells.filter(({ row }) => rowDefs?.get(row)?.hidden === true);
  const lines = [...new Set(hidden.map(({ row }) => row + 1))];
  if (lines[0] === undefined) return [];
  const message = `${lines.length > 1 ? "rows" : "row"} ${listText(lines.map(String))}: hidden rows are read like the others, so delete those that do not belong to the table`;
  return [{ line: lines[0], message, severity: "warning" }];
}

function addressOf({ row, column }: PlacedCell): string {
  return `${columnLetters(column)}${row + 1}`;
}

function columnLetters(index: number): string {
  return `${index < 26 ? "" : columnLetters(Math.floor(index / 26) - 1)}${String.fromCharCode(65 + (index % 26))}`;
}
