/**
 * Reads a sheet as a person does, who skips what is struck out and sees no hidden column. Where a person could read it in two
 * ways, or a cell shows what the file does not hold, the sheet is refused. No message quotes such a cell.
 */
import type { Cell, Sheet } from "hucre/xlsx";
import { listText } from "../../base/words.ts";
import type { Place, StrikingRule } from "./xlsx-conditions.ts";

export interface SheetProblem {
  readonly line: number;
  readonly message: string;
  readonly severity: "error" | "warning";
}

export type PlacedCell = Cell & Place;

export interface SheetHeader {
  readonly line: number;
  readonly names: readonly string[];
  /** Returns what a column with this header holds, or "" if it is not known. */
  readonly meaningOf: (name: string) => string;
  /** The meanings of the columns without which a row is nothing. By default, that is all known ones. */
  readonly required?: readonly string[];
  /** Finds the words that make a column hold something else than a header without them, as "limit" does in "CPU limit". */
  readonly distinguishingWords?: RegExp;
}

/** The cells that remain, and what the user is told about the others. */
export interface SeenCells {
  readonly cells: readonly PlacedCell[];
  readonly problems: readonly SheetProblem[];
}

export function withoutStruckText(all: readonly PlacedCell[], rules: readonly StrikingRule[]): SeenCells {
  const seen = all.map((cell) => (rules.some(({ strikes }) => strikes(cell)) ? undefined : unstruck(cell)));
  const cells = seen.filter((cell) => cell !== undefined);
  const struck = all.filter((cell, index) => seen[index] !== cell);
  const keptRows = new Set(cells.map(({ row }) => row));
  const inKeptRows = struck.filter(({ row }) => keptRows.has(row));
  const places = [...rowsText(struck.filter(({ row }) => !keptRows.has(row))), ...inKeptRows.map(addressOf)];
  const message = `the struck-out text in ${listText(places)} does not count`;
  return { cells, problems: problemAt(struck, message, "warning") };
}

/** Returns the same cell if none of it is struck out, and undefined if all of it is. */
function unstruck(cell: PlacedCell): PlacedCell | undefined {
  const cellFont = cell.style?.font;
  if (cell.richText === undefined) return cellFont?.strikethrough ? undefined : cell;
  // A run without a font has that of its cell.
  const runs = cell.richText.filter(({ font = cellFont }) => !font?.strikethrough);
  if (runs.length === cell.richText.length) return cell;
  const value = runs.map(({ text }) => text).join("");
  return value.trim() === "" ? undefined : { ...cell, value };
}

/** People strike out the name and the amounts, and leave the row's number, its group or the reason as they are. */
export function struckRows(
  all: readonly PlacedCell[],
  unstruckCells: readonly PlacedCell[],
  header: SheetHeader,
): Set<number> {
  const isRequired = header.names
    .map(header.meaningOf)
    .map((meaning) => header.required?.includes(meaning) ?? meaning !== "");
  const rowsOf = (cells: readonly PlacedCell[]): Set<number> =>
    new Set(
      cells.filter(({ row, column }) => row >= header.line && isRequired[column]).map(({ row }) => row),
    );
  const kept = rowsOf(unstruckCells);
  return new Set([...rowsOf(all)].filter((row) => !kept.has(row)));
}

/** A rule that cannot be evaluated matters only for the cells that are read. */
export function conditionalProblems(
  cells: readonly PlacedCell[],
  rules: readonly StrikingRule[],
  header: SheetHeader,
): SheetProblem[] {
  const read = inReadColumns(cells, header);
  return rules.flatMap(({ range, strikes }) => {
    const undecided = read.filter((cell) => strikes(cell) === undefined);
    const message = `the conditional format of ${range} strikes out text by a rule that cannot be evaluated: compare one cell with a constant, as in $G2="Retired", or delete the struck-out rows and the rule`;
    return problemAt(undecided, message, "error");
  });
}

function inReadColumns(cells: readonly PlacedCell[], { names, meaningOf }: SheetHeader): PlacedCell[] {
  const isRead = names.map((name) => meaningOf(name) !== "");
  return cells.filter(({ column }) => isRead[column]);
}

/** A hidden column gives way to a visible one of the same meaning. People also hide a column only to save space. */
export function withoutReplacedColumns(
  cells: readonly PlacedCell[],
  { columns = [] }: Sheet,
  { line, names, meaningOf, distinguishingWords }: SheetHeader,
): SeenCells {
  const isHidden = (column: number): boolean =>
    columns[column]?.hidden === true || columns[column]?.width === 0;
  const wordsOf = (name: string): string[] =>
    (distinguishingWords && name.toLowerCase().match(distinguishingWords)) ?? [];
  const visible = names.filter((_, column) => !isHidden(column));
  const replaced = new Set<number>();
  const problems = names.flatMap((name, column): SheetProblem | [] => {
    const meaning = isHidden(column) ? meaningOf(name) : "";
    if (meaning === "") return [];
    const hidden = `the hidden column ${columnLetters(column)} (${JSON.stringify(name)})`;
    const rivals = visible.filter((other) => wordsOf(other).every((word) => wordsOf(name).includes(word)));
    const same = rivals.find((other) => meaningOf(other) === meaning);
    if (same !== undefined) {
      replaced.add(column);
      return {
        line,
        severity: "warning",
        message: `${JSON.stringify(same)} is read in place of ${hidden}`,
      };
    }
    const similar = rivals.find((other) => resembles(other, name, meaningOf));
    if (similar === undefined)
      return {
        line,
        severity: "warning",
        message: `${hidden} is read like the others, so delete it if it does not belong to the table`,
      };
    const message = `expected one of ${hidden} and ${JSON.stringify(similar)}: give the visible one the same header if it replaces the hidden one, or else unhide that`;
    return { line, severity: "error", message };
  });
  return { cells: cells.filter(({ row, column }) => row < line - 1 || !replaced.has(column)), problems };
}

/** As "Replicas 2027" and "Pods (new)" resemble "Replicas", unlike "Max replicas", which is known to be something else. */
function resembles(header: string, name: string, meaningOf: SheetHeader["meaningOf"]): boolean {
  const words = header.match(/[\p{L}\p{M}]+/gu) ?? [];
  const isAlike =
    header.toLowerCase().includes(name.toLowerCase()) || words.map(meaningOf).includes(meaningOf(name));
  return isAlike && meaningOf(header) === "";
}

export function lacksValue({ type, value }: Cell): boolean {
  return type === "formula" && value === null;
}

const RECALCULATE = "open the workbook in a spreadsheet program, recalculate it and save it";

/** A library that writes a workbook does not calculate. It leaves a formula without a value, or gives each the value 0. */
export function formulaProblems(cells: readonly PlacedCell[], header: SheetHeader): SheetProblem[] {
  const formulas = cells.filter(({ type }) => type === "formula");
  const lacking = formulas.filter(lacksValue);
  if (lacking.length > 0) {
    const message = `expected a saved value for the formula in ${listText(lacking.map(addressOf))}: ${RECALCULATE}`;
    return problemAt(lacking, message, "error");
  }
  if (!formulas.every(({ value }) => value === "" || isZero(value))) return [];
  const zeros = inReadColumns(formulas, header).filter(
    (cell) => isZero(cell.value) && !isColumnTotal(cell, cells),
  );
  const message = `expected calculated formulas, but each has the saved value 0 (${listText(zeros.map(addressOf))}): ${RECALCULATE}, or type 0 where that is right`;
  return problemAt(zeros, message, "error");
}

/** A row of totals is left out, whatever its values are. */
function isColumnTotal({ formula = "", row, column }: PlacedCell, cells: readonly PlacedCell[]): boolean {
  const cell = `\\$?${columnLetters(column)}\\$?\\d+`;
  const isSum = new RegExp(`^(?:SUM\\(${cell}:${cell}\\)|SUBTOTAL\\(.*)$`, "i").test(formula);
  return isSum && !cells.some((other) => other.column === column && other.row > row);
}

/** With a format for times, 0 is the start of one of the two systems of dates. */
function isZero(value: Cell["value"]): boolean {
  return (
    value === 0 || (value instanceof Date && /^(?:1899-12-3.|1904-01-01)T00:00:00/.test(value.toJSON() ?? ""))
  );
}

/** A filter hides rows too, and a spreadsheet saves them in CSV. A missing service would make a plan too small. */
export function hiddenRowProblems(cells: readonly PlacedCell[], { rowDefs }: Sheet): SheetProblem[] {
  const hidden = cells.filter(({ row }) => rowDefs?.get(row)?.hidden === true);
  const message = `${rowsText(hidden)}: hidden rows are read like the others, so delete those that do not belong to the table`;
  return problemAt(hidden, message, "warning");
}

/** Returns no problem if there is no cell. */
function problemAt(
  [first]: readonly PlacedCell[],
  message: string,
  severity: SheetProblem["severity"],
): SheetProblem[] {
  return first === undefined ? [] : [{ line: first.row + 1, message, severity }];
}

function rowsText(cells: readonly PlacedCell[]): string[] {
  const lines = [...new Set(cells.map(({ row }) => String(row + 1)))];
  return lines.length === 0 ? [] : [`${lines.length > 1 ? "rows" : "row"} ${listText(lines)}`];
}

export function addressOf({ row, column }: Place): string {
  return `${columnLetters(column)}${row + 1}`;
}

function columnLetters(index: number): string {
  return `${index < 26 ? "" : columnLetters(Math.floor(index / 26) - 1)}${String.fromCharCode(65 + (index % 26))}`;
}
