/**
 * Reads CSV tables as people, spreadsheets and data frames save them. It accepts the common separators,
 * quoted cells, a title above the header, blank rows and locale-specific number formats. Errors are collected
 * with their line numbers.
 */
import { assert } from "../../base/assert.ts";
import { BREAK_IN_CELL, fromTextCell } from "../../base/csv-text.ts";
import { closestOf } from "../../base/spelling.ts";
import { REPLACEMENT_CHARACTER, undecodedMessage, withoutFence } from "../../base/units/text.ts";
import { halfWidth } from "./chinese-cells.ts";
import { CsvLines, parseCsvRecord } from "./csv-lines.ts";
import { decimalMarkOf, type NumberFormat, parseAmount, parseCount } from "./csv-numbers.ts";
import { Problems } from "./problems.ts";
import { refuseWorkbook } from "./workbooks.ts";
import { lineAndColumn } from "./yaml-parts.ts";

/** One row of a table. Reading an invalid cell reports an error, sets `ok` to false and returns 0 or "". */
export class CsvRow {
  ok = true;
  #invalidColumns: Set<string> | undefined;
  readonly #cells: readonly string[];
  readonly #table: Table;
  readonly file: string;
  readonly line: number;
  /** A quoted cell can span lines. */
  readonly lineCount: number;
  readonly #problems: Problems;

  constructor(record: CsvRecord, table: Table, file: string, line: number, problems: Problems) {
    this.#cells = record.cells;
    this.lineCount = record.lineCount;
    this.#table = table;
    this.file = file;
    this.line = line;
    this.#problems = problems;
  }

  /**
   * Reports an error in one cell of this row. Only the first error for each cell is kept, because later ones
   * follow from it.
   */
  problem(column: string, message: string, inEditor?: string): void {
    this.ok = false;
    this.#invalidColumns ??= new Set();
    if (this.#invalidColumns.has(column)) return;
    this.#invalidColumns.add(column);
    const value = this.writtenText(column);
    this.#problems.add({
      file: this.file,
      line: this.line,
      path: column,
      value,
      message,
      ...(inEditor !== undefined && { inEditor }),
      severity: "error",
    });
  }

  /** The header's cells as they are written and as they are read, its line and its separator. */
  get header(): Pick<Header, "names" | "columnNames" | "line" | "separator"> {
    return this.#table;
  }

  /** Returns the text of the cell, or "" if the column is missing or the cell is empty. */
  optionalText(column: string): string {
    const { cellText } = this.#table;
    const text = this.writtenText(column);
    return cellText === undefined || text === "" ? text : cellText(column, text);
  }

  /** Like {@link optionalText}, without the table's `cellText`. */
  writtenText(column: string): string {
    return this.#cells[this.#indexOf(column)] ?? "";
  }

  #indexOf(column: string): number {
    const { columns } = this.#table;
    return columns.get(column) ?? columns.get(normaliseName(column)) ?? -1;
  }

  textAt(index: number): string {
    return this.#cells[index] ?? "";
  }

  /** Like {@link optionalText}, for a column in which an empty cell has a meaning of its own. */
  optionalValue(column: string): string {
    const text = this.optionalText(column);
    if (!PLACEHOLDER.test(text)) return text;
    this.problem(column, "expected a value, or an empty cell if there is none");
    return "";
  }

  text(column: string): string {
    const text = this.optionalText(column);
    if (text === "") this.problem(column, "expected a string");
    return text;
  }

  /** Reads a non-negative integer. */
  count(column: string): number {
    const count = parseCount(this.optionalText(column), this.#table.separator);
    if (typeof count === "number") return count;
    this.problem(column, `expected a whole number of at least 0${count}`);
    return 0;
  }

  /**
   * Reads a non-negative number, with a decimal point or comma and with or without thousands separators. `unit`
   * matches a symbol that the cell may have besides.
   */
  amount(column: string, unit: RegExp | "" = ""): number {
    const amount = parseAmount(this.optionalText(column).replace(unit, ""), this.#table);
    if (typeof amount === "number") return amount;
    this.problem(column, amount);
    return 0;
  }

  optionalAmount(column: string): number | undefined {
    return this.optionalValue(column) === "" ? undefined : this.amount(column);
  }

  /** Reads an integer that may be negative. */
  optionalInteger(column: string): number | undefined {
    const text = this.optionalValue(column);
    if (text === "") return undefined;
    const digits = text.replace(/^[-\u2212]/, "");
    const count = parseCount(digits, this.#table.separator);
    if (typeof count === "number") return digits === text ? count : 0 - count;
    this.problem(column, `expected a whole number${count}`);
    return 0;
  }

  optionalCount(column: string): number | undefined {
    return this.optionalValue(column) === "" ? undefined : this.count(column);
  }
}

/**
 * What data frames, spreadsheets and databases write for a value that is unknown or could not be computed. That is not
 * the same as an empty cell, which means, for example, that a task never ends.
 */
const PLACEHOLDER = /^(?:-|<na>|na|n\/a|#n\/a|nan|null|none|\\n)$/i;

interface Header {
  readonly separator: string;
  readonly names: readonly string[];
  readonly columnNames: readonly string[];
  readonly line: number;
  /** Maps each normalised column name to its index. */
  readonly columns: ReadonlyMap<string, number>;
  /** The number of columns, ignoring trailing columns that have no name. */
  readonly width: number;
}

type Table = Header & NumberFormat & Pick<CsvOptions, "cellText">;

interface CsvOptions {
  /** Gives the cells of the header the names by which the columns are read. */
  readonly columnNames?: (cells: readonly string[]) => readonly string[];
  /** Rewrites a cell before it is read. Messages quote it as it is written. */
  readonly cellText?: ((column: string, text: string) => string) | undefined;
  /**
   * If set, totals and headings are not errors, and the caller must tell them from data. This gets each totals row that
   * is left out because its cells do not match the header.
   */
  readonly onTotals?: (line: number, label: string) => void;
  /** Set if Seatrial may have written the table, and so has marked the cells that look like formulas as text. */
  readonly hasTextCells?: boolean;
}

/** Returns the line that comes closest to a header, and the required columns that it lacks. */
export function missingColumns(text: string, required: readonly string[], options: CsvOptions = {}) {
  const { header, missing } = findHeader(withoutFence(text).split(/\r\n|\n|\r/), required, options);
  return { line: header.line, names: header.names, separator: header.separator, missing };
}

/** Returns the rows below the header. The header must contain the `required` columns, in any order. */
export function readCsv(
  text: string,
  file: string,
  required: readonly string[],
  problems: Problems,
  options: CsvOptions = {},
): CsvRow[] {
  return [...csvRows(text, file, required, problems, options)];
}

/** For a table that people type, whose digits and signs may be full-width. */
export const TYPED_CELLS: CsvOptions = { cellText: (_column, text) => halfWidth(text) };

/** The header is within this many characters of the start. */
export const HEAD_LENGTH = 20_000;

/** Returns the first of a column's accepted names that the header has, or else the first name. */
export function firstColumnOf(text: string, names: readonly string[], options: CsvOptions = {}): string {
  const head = text.slice(0, HEAD_LENGTH);
  const isPresent = (name: string): boolean => readCsv(head, "", [name], new Problems(), options).length > 0;
  return names.find(isPresent) ?? names[0] ?? "";
}

/**
 * Like {@link readCsv}, but splits each row only when it is needed, which saves memory in a long table. The
 * text may come in parts that end with a line.
 */
export function* csvRows(
  text: string | Iterable<string>,
  file: string,
  required: readonly string[],
  problems: Problems,
  options: CsvOptions = {},
): Generator<CsvRow, void, undefined> {
  let linesBefore = 0;
  const add = (line: number, message: string): void =>
    problems.add({ file, line: linesBefore + line, path: "", message, severity: "error" });
  let match: HeaderMatch | undefined;
  let provenMark: string | undefined;
  for (const part of typeof text === "string" ? [text] : text) {
    if (match === undefined && refuseWorkbook(part, file, problems)) return;
    const clean = withoutFence(part.replace(/^\uFEFF/, ""));
    const undecodedOffset = clean.indexOf(REPLACEMENT_CHARACTER);
    if (undecodedOffset >= 0) return add(lineAndColumn(clean, undecodedOffset).line, undecodedMessage());
    const lines = clean.split(/\r\n|\n|\r/);
    match ??= findHeader(lines, required, options);
    if (match.missing.length > 0) return reportMissing(match, add);
    const { header, record } = match;
    const headerLine = record.line - linesBefore;
    function* body(): Generator<CsvRecord, void, undefined> {
      for (const one of recordsOf(lines, header.separator))
        if (one.line > headerLine)
          yield options.hasTextCells ? { ...one, cells: one.cells.map(fromTextCell) } : one;
    }
    // Without quotes, a cell of a comma-separated table cannot have a decimal comma.
    const isPlain = header.separator === "," && !clean.includes('"');
    if (!isPlain) provenMark ??= decimalMarkOf(body());
    const table = { ...header, decimalMark: isPlain ? "." : provenMark, cellText: options.cellText };
    for (const one of body())
      if (isDataRow(one, header, add, options))
        yield new CsvRow(one, table, file, linesBefore + one.line, problems);
    linesBefore += lines.length - 1;
  }
}

type AddError = (line: number, message: string) => void;

function reportMissing({ record, missing }: HeaderMatch, add: AddError): void {
  const names = record.cells.filter((cell) => cell !== "");
  for (const name of missing) {
    const suggestion = closestOf(name, names);
    add(
      record.line,
      `expected a column "${name}"${suggestion === undefined ? "" : `, found "${suggestion}"`}`,
    );
  }
}

/** Returns false for a blank record, and for an invalid one, which it reports. */
function isDataRow(
  { cells, line, hasUnclosedQuote }: CsvRecord,
  { width }: Header,
  add: AddError,
  { onTotals }: CsvOptions,
): boolean {
  if (hasUnclosedQuote) add(line, "expected a closing quote for a quoted cell");
  const last = cells.findLastIndex((cell) => cell !== "");
  if (last < 0) return false;
  const fits = cells.length >= width && last < width;
  if (fits && onTotals !== undefined) return true;
  const label = cells.find((cell) => cell !== "") ?? "";
  if (TOTALS.test(label)) {
    if (onTotals === undefined) add(line, "expected a data row, found a totals row: remove it");
    else onTotals(line, label);
    return false;
  }
  if (fits || (onTotals !== undefined && cells.length === 1)) return true;
  add(line, `expected ${width} cells as in the header, got ${Math.max(cells.length, last + 1)}`);
  return false;
}

/** Common labels of a spreadsheet's totals row. A name such as total-price is not one. */
export const TOTALS =
  /^(?:grand )?total\b(?!-)|^(?:sum|summe|gesamt|totaal|total[es]?|subtotal|[合小总總][计計]|汇总)[:：]?$/i;

/** The table's separator is the first of these that splits some line into all the required columns. */
export const SEPARATORS = [",", ";", "\t", "|", "，", "；"] as const;
/** The number of records to search for the header, which may come after a title, a source or a date. */
export const HEADER_LINE_MAX = 20;

/**
 * Finds the header, which may be below a title. If no line has all required columns, returns the line that
 * has the most.
 */
function findHeader(
  lines: readonly string[],
  required: readonly string[],
  { columnNames }: CsvOptions,
): HeaderMatch {
  let best: HeaderMatch | undefined;
  for (const separator of SEPARATORS) {
    let count = 0;
    for (const record of recordsOf(lines, separator)) {
      const width = record.cells.findLastIndex((cell) => cell !== "") + 1;
      const readNames = columnNames?.(record.cells) ?? record.cells;
      const header = {
        separator,
        names: record.cells,
        columnNames: readNames,
        line: record.line,
        columns: columnsOf(readNames),
        width,
      };
      const missing = required.filter((name) => !header.columns.has(normaliseName(name)));
      if (best === undefined || missing.length < best.missing.length) best = { header, record, missing };
      if (missing.length === 0) return best;
      if (++count === HEADER_LINE_MAX) break;
    }
  }
  assert(best !== undefined, "even an empty text has one record");
  return best;
}

interface HeaderMatch {
  readonly header: Header;
  readonly record: CsvRecord;
  /** The required columns that the header lacks. */
  readonly missing: readonly string[];
}

/**
 * Maps each normalised column name to its index. If two columns have the same name, the first one is used.
 */
function columnsOf(cells: readonly string[]): Map<string, number> {
  const columns = new Map<string, number>();
  for (const [index, cell] of cells.entries()) {
    const name = normaliseName(cell);
    if (name !== "" && !columns.has(name)) columns.set(name, index);
  }
  return columns;
}

/** Normalises a column name, so that `Deletion Time` matches `deletion_time`. */
function normaliseName(name: string): string {
  return name.toLowerCase().replaceAll(/[\s-]+/g, "_");
}

interface CsvRecord {
  /** The cells with surrounding whitespace removed. */
  readonly cells: readonly string[];
  /** The 1-based number of the record's first line. */
  readonly line: number;
  readonly lineCount: number;
  /** Whether the record has a quote that is never closed. In that case, `cells` is empty. */
  readonly hasUnclosedQuote: boolean;
}

/** A quote that is still open after this many lines is treated as an error. */
const CELL_LINES_MAX = 50;

/** Yields the records of the text. A record spans several lines if a quoted cell contains line breaks. */
export function* recordsOf(
  lines: readonly string[],
  separator: string,
): Generator<CsvRecord, void, undefined> {
  const csv = new CsvLines(lines, separator);
  for (let index = 0; index < lines.length; index++) {
    const line = index + 1;
    const hasBreak = lines[index]?.includes(BREAK_IN_CELL);
    let cells = csv.cellsOf(lines[index] ?? "");
    const lastIndex = Math.min(index + CELL_LINES_MAX, lines.length - 1);
    for (let last = index + 1; cells === undefined && last <= lastIndex; last++) {
      if (!lines[last]?.includes('"')) continue;
      cells = parseCsvRecord(lines.slice(index, last + 1).join("\n"), separator);
      if (cells !== undefined) index = last;
    }
    const trimmed =
      cells?.map((cell) => (hasBreak ? cell.replaceAll(BREAK_IN_CELL, "\n") : cell).trim()) ?? [];
    yield { cells: trimmed, line, lineCount: index + 2 - line, hasUnclosedQuote: cells === undefined };
  }
}
