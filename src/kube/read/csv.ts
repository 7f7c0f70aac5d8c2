/**
 * Tables as text, as people, spreadsheets and data frames save them: any of the usual separators, quotes, a title above the
 * header, emptied rows, numbers in the notation of the country. Mistakes are collected by line.
 */
import { strayByte, strayByteMessage, withoutFence } from "../../base/units/text.js";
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
  const { header, at, missing, lines } = findHeader(clean, required);
  const add = (line: number, message: string): void =>
    problems.add({ file, line, path: "", message, severity: "error" });
  const names = lines[at]?.cells.filter((cell) => cell !== "") ?? [];
  for (const name of missing) {
    const suggestion = closestOf(name, names);
    add(
      lines[at]?.line ?? 1,
      `expected a column "${name}"${suggestion === undefined ? "" : `, found "${suggestion}"`}`,
    );
  }
  if (missing.length > 0) return [];
  const rows: CsvRow[] = [];
  const { width } = header;
  for (const { cells, line, isOpen } of lines.slice(at + 1)) {
    if (cells.every((cell) => cell === "")) continue;
    if (TOTALS.test(cells.find((cell) => cell !== "") ?? "")) {
      add(line, "expected a row of the table, found its totals: remove them");
      continue;
    }
    const last = cells.findLastIndex((cell) => cell !== "");
    if (isOpen) add(line, "expected a quote at the end of the cell that begins with one");
    else if (cells.length < width || last >= width) {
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
function findHeader(text: string, required: readonly string[]) {
  let best: { header: Header; at: number; missing: readonly string[]; lines: readonly Line[] } | undefined;
  for (const separator of SEPARATORS) {
    const lines = linesOf(text, separator);
    for (const [at, { cells }] of lines.slice(0, HEADER_LINE_MAX).entries()) {
      const width = cells.findLastIndex((cell) => cell !== "") + 1;
      const header = { separator, columns: columnsOf(cells), width };
      const missing = required.filter((name) => !header.columns.has(normalName(name)));
      if (best === undefined || missing.length < best.missing.length) best = { header, at, missing, lines };
      if (missing.length === 0) return best;
    }
  }
  const header = { separator: ",", columns: new Map<string, number>(), width: 0 };
  return best ?? { header, at: 0, missing: required, lines: [] };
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

interface Line {
  /** Without spaces around them. */
  readonly cells: readonly string[];
  /** From 1; of its first line where a cell has several. */
  readonly line: number;
  /** A quote was not closed. */
  readonly isOpen: boolean;
}

/** A quote that is still open after so many lines was not meant to be. */
const CELL_LINES_MAX = 50;

/** RFC 4180, with any separator and any line ends. */
function linesOf(text: string, separator: string): Line[] {
  const lines: Line[] = [];
  const written = text.split(/\r\n|\n|\r/);
  for (let index = 0; index < written.length; index++) {
    const line = index + 1;
    let whole = written[index] ?? "";
    if (!whole.includes('"')) {
      lines.push({ cells: whole.split(separator).map((cell) => cell.trim()), line, isOpen: false });
      continue;
    }
    let read = quotedCells(whole, separator);
    let more = 0;
    while (read.isOpen && more < CELL_LINES_MAX && index + more + 1 < written.length) {
      more += 1;
      whole += `\n${written[index + more] ?? ""}`;
      read = quotedCells(whole, separator);
    }
    if (!read.isOpen) index += more;
    lines.push({ ...read, line });
  }
  return lines;
}

function quotedCells(
  text: string,
  separator: string,
): { readonly cells: string[]; readonly isOpen: boolean } {
  const cells: string[] = [];
  for (let at = 0; at <= text.length; at++) {
    const start = at + (/^[ \u00A0]*/.exec(text.slice(at, at + 100))?.[0].length ?? 0);
    let cell = "";
    if (text[start] === '"') {
      at = start + 1;
      for (;;) {
        const end = text.indexOf('"', at);
        if (end < 0) return { cells, isOpen: true };
        cell += text.slice(at, end);
        at = end + 1;
        if (text[at] !== '"') break;
        cell += '"';
        at += 1;
      }
    }
    const end = text.indexOf(separator, at);
    cell += text.slice(at, end < 0 ? text.length : end);
    cells.push(cell.trim());
    if (end < 0) break;
    at = end;
  }
  return { cells, isOpen: false };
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
