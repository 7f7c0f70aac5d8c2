/**
 * Tables as text, as people, spreadsheets and data frames save them: any of the usual separators, quotes, a title above the
 * header, emptied rows, numbers in the notation of the country. Mistakes are collected by line.
 */
import { assert } from "../../base/assert.js";
import { strayByte, strayByteMessage, withoutFence } from "../../base/units/text.js";
import { CsvLines, parseCsvRecord } from "./csv-lines.js";
import { closestOf, type Problems } from "./problems.js";
import { lineAndColumn } from "./yaml-parts.js";

/** One row; a cell that is wrong is recorded, turns `ok` false and reads as 0 or "". */
export class CsvRow {
  ok = true;
  readonly #wrong = new Set<string>();
  readonly #cells: readonly string[];
  readonly #table: Header;
  readonly #file: string;
  readonly #line: number;
  readonly #problems: Problems;

  constructor(cells: readonly string[], table: Header, file: string, line: number, problems: Problems) {
    this.#cells = cells;
    this.#table = table;
    this.#file = file;
    this.#line = line;
    this.#problems = problems;
  }

  /** Of a cell the first mistake counts: the others follow from it. */
  problem(column: string, message: string): void {
    this.ok = false;
    if (this.#wrong.has(column)) return;
    this.#wrong.add(column);
    const value = this.optionalText(column);
    this.#problems.add({
      file: this.#file,
      line: this.#line,
      path: column,
      value,
      message,
      severity: "error",
    });
  }

  /** "" where the column or the cell is empty or missing. */
  optionalText(column: string): string {
    return this.#cells[this.#table.columns.get(normalName(column)) ?? -1] ?? "";
  }

  text(column: string): string {
    const text = this.optionalText(column);
    if (text === "") this.problem(column, "expected a string");
    return text;
  }

  /** A whole number of at least 0. */
  count(column: string): number {
    const count = countOf(this.optionalText(column), this.#table.separator);
    if (typeof count === "number") return count;
    this.problem(column, `expected a whole number of at least 0${count}`);
    return 0;
  }

  optionalCount(column: string): number | undefined {
    return MISSING.test(this.optionalText(column)) ? undefined : this.count(column);
  }
}

/** What data frames and databases write for a cell without a value. */
const MISSING = /^(?:|-|na|n\/a|#n\/a|nan|null|none|\\n)$/i;

interface Header {
  readonly separator: string;
  /** Column, by its {@link normalName} → its place in a row. */
  readonly columns: ReadonlyMap<string, number>;
  /** Cells of a row, without those behind the last name. */
  readonly width: number;
}

/** The rows below the header, which must name `required` in any order. */
export function readCsv(
  text: string,
  file: string,
  required: readonly string[],
  problems: Problems,
): CsvRow[] {
  const clean = withoutFence(text.replace(/^\uFEFF/, ""));
  const stray = strayByte(clean);
  if (stray !== undefined) {
    const { line } = lineAndColumn(clean, stray.offset);
    problems.add({ file, line, path: "", message: strayByteMessage(stray.byte), severity: "error" });
    return [];
  }
  const lines = clean.split(/\r\n|\n|\r/);
  const { header, record, missing } = findHeader(lines, required);
  const add = (line: number, message: string): void =>
    problems.add({ file, line, path: "", message, severity: "error" });
  const names = record.cells.filter((cell) => cell !== "");
  for (const name of missing) {
    const suggestion = closestOf(name, names);
    add(
      record.line,
      `expected a column "${name}"${suggestion === undefined ? "" : `, found "${suggestion}"`}`,
    );
  }
  if (missing.length > 0) return [];
  const rows: CsvRow[] = [];
  const { width } = header;
  for (const { cells, line, hasUnclosedQuote } of recordsOf(lines, header.separator)) {
    if (line <= record.line) continue;
    if (hasUnclosedQuote) add(line, "expected a quote at the end of the cell that begins with one");
    if (cells.every((cell) => cell === "")) continue;
    if (TOTALS.test(cells.find((cell) => cell !== "") ?? "")) {
      add(line, "expected a row of the table, found its totals: remove them");
      continue;
    }
    const last = cells.findLastIndex((cell) => cell !== "");
    if (cells.length < width || last >= width) {
      add(line, `expected ${width} cells as in the header, got ${Math.max(cells.length, last + 1)}`);
    } else rows.push(new CsvRow(cells, header, file, line, problems));
  }
  return rows;
}

/** How spreadsheets and people name the row of sums below a table. */
const TOTALS = /^(?:grand )?total\b|^(?:sum|summe|gesamt|totaal|totale?)$/i;

/** The first of these with which a line names all columns is the table's. */
const SEPARATORS = [",", ";", "\t", "|"] as const;
/** Titles, sources and dates that people put above a header take fewer. */
const HEADER_LINE_MAX = 20;

/** The header may stand below a title; where no line has all columns, the one that has most of them. */
function findHeader(lines: readonly string[], required: readonly string[]): HeaderMatch {
  let best: HeaderMatch | undefined;
  for (const separator of SEPARATORS) {
    let count = 0;
    for (const record of recordsOf(lines, separator)) {
      const width = record.cells.findLastIndex((cell) => cell !== "") + 1;
      const header = { separator, columns: columnsOf(record.cells), width };
      const missing = required.filter((name) => !header.columns.has(normalName(name)));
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

/** Of two columns with one name the first counts. */
function columnsOf(cells: readonly string[]): Map<string, number> {
  const columns = new Map<string, number>();
  for (const [index, cell] of cells.entries()) {
    const name = normalName(cell);
    if (name !== "" && !columns.has(name)) columns.set(name, index);
  }
  return columns;
}

/** `Deletion Time` is deletion_time. */
function normalName(name: string): string {
  return name.toLowerCase().replaceAll(/[\s-]+/g, "_");
}

interface CsvRecord {
  /** Without spaces around them. */
  readonly cells: readonly string[];
  /** From 1; of its first line where a cell has several. */
  readonly line: number;
  /** If true, `cells` is empty. */
  readonly hasUnclosedQuote: boolean;
}

/** A quote that is still open after so many lines was not meant to be. */
const CELL_LINES_MAX = 50;

/** Yields the records of the text. A record spans several lines if a quoted cell contains line breaks. */
function* recordsOf(lines: readonly string[], separator: string): Generator<CsvRecord, void, undefined> {
  const csv = new CsvLines(lines, separator);
  for (let index = 0; index < lines.length; index++) {
    const line = index + 1;
    let cells = csv.cellsOf(lines[index] ?? "");
    const lastIndex = Math.min(index + CELL_LINES_MAX, lines.length - 1);
    for (let last = index + 1; cells === undefined && last <= lastIndex; last++) {
      if (!lines[last]?.includes('"')) continue;
      cells = parseCsvRecord(lines.slice(index, last + 1).join("\n"), separator);
      if (cells !== undefined) index = last;
    }
    yield { cells: cells?.map((cell) => cell.trim()) ?? [], line, hasUnclosedQuote: cells === undefined };
  }
}

const COUNT_MAX_DIGITS = 15;
const GROUPED_BY_SPACE = /^[0-9]{1,3}(?:([ \u00A0\u202F'’_])[0-9]{3})(?:\1[0-9]{3})*(?=$|[.,])/;

/**
 * The whole number that a cell means, or what else is to be said of it. Zeros behind a decimal point are nothing (a data
 * frame writes 7 as 7.0 where the column has empty cells). A table with commas between its cells is from where the point is
 * decimal; 32.000 may be both all the same, and is asked about.
 */
function countOf(text: string, separator: string): number | string {
  let plain = text.replace(GROUPED_BY_SPACE, (found) => found.replaceAll(/[^0-9]/g, ""));
  const marks = plain.match(/[.,]/g) ?? [];
  const last = marks.at(-1);
  const [first] = marks;
  if (last !== undefined) {
    const isGrouped = /^[0-9]{1,3}(?:[.,][0-9]{3})+$/.test(plain) && first === last;
    const isClear = separator === "," && last === ",";
    if (isGrouped && marks.length === 1 && !isClear && Number(plain.replace(last, "")) !== 0) {
      const [whole = "", rest = ""] = plain.split(last);
      const either = Number(rest) === 0 ? `${whole} or ` : "";
      return `, without separators: this may be ${either}${whole}${rest}`;
    }
    const groups = isGrouped && (marks.length > 1 || last === ",");
    const decimals = groups ? "" : plain.slice(plain.lastIndexOf(last) + 1);
    const whole = groups ? plain : plain.slice(0, plain.lastIndexOf(last));
    if (/[.,]/.test(whole) && !/^[0-9]{1,3}(?:([.,])[0-9]{3})(?:\1[0-9]{3})*$/.test(whole)) return "";
    if (/^0*$/.test(decimals)) plain = whole.replaceAll(/[.,]/g, "");
  }
  if (/^[0-9]+$/.test(plain) && plain.length <= COUNT_MAX_DIGITS) return Number(plain);
  const scientific = /^([0-9])(?:[.,]([0-9]+))?e\+?([0-9]{1,2})$/i.exec(text);
  if (scientific === null) return "";
  const [, leading = "", decimals = "", exponent = "0"] = scientific;
  // With fewer digits than the number has, a spreadsheet may have rounded it (1.2E+11); R writes 100000 as 1e+05.
  const isWhole = decimals.length >= Number(exponent) || text.includes("e");
  const value = Number(`${leading}.${decimals || "0"}e${exponent}`);
  if (isWhole && Number.isSafeInteger(value)) return value;
  return isWhole ? "" : ", with all its digits: a spreadsheet may have rounded this";
}
