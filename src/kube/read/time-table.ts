/** Reads the CSV export of a Grafana panel: a column of times, and one column of values for each series. */
import { withoutFence } from "../../base/units/text.ts";
import { CsvLines } from "./csv-lines.ts";
import type { Problems } from "./problems.ts";
import { DATE_ORDERS, secondsOf } from "./timestamps.ts";

export interface TimeTable {
  /** Seconds since the first row, in ascending order. */
  readonly seconds: readonly number[];
  /** A value is undefined where its series has a gap. */
  readonly columns: readonly { readonly name: string; readonly values: readonly (number | undefined)[] }[];
}

/** Matches a header whose first column is the time, and captures the separator after it. */
const HEADER = /^\s*"?(?:time|timestamp|date|datetime)"?\s*([,;\t])/i;

export function isTimeTable(text: string): boolean {
  return linesOf(text.slice(0, 2_000)).some((line) => HEADER.test(line));
}

/**
 * Returns undefined if the table has errors. Without `needsIntervals`, the times only tell the rows apart, so the order
 * of day and month does not matter.
 */
export function readTimeTable(
  text: string,
  file: string,
  problems: Problems,
  { needsIntervals = true } = {},
): TimeTable | undefined {
  const lines = linesOf(text);
  const start = lines.findIndex((line) => HEADER.test(line));
  const separator = HEADER.exec(lines[start] ?? "")?.[1];
  if (separator === undefined) {
    problems.addFileError(file, 'expected a table whose first column is "Time"');
    return undefined;
  }
  const before = problems.errorCount;
  const csv = new CsvLines(lines, separator);
  const cellsOf = (line: string): string[] => (csv.cellsOf(line) ?? [line]).map((cell) => cell.trim());
  const [timeName = "", ...names] = cellsOf(lines[start] ?? "");
  while (names.at(-1) === "") names.pop();
  const written = lines.flatMap((line, index) => {
    const [time = "", ...cells] = index > start ? cellsOf(line) : [];
    if (time === "" && cells.every((cell) => cell === "")) return [];
    const report = (path: string, value: string, message: string): void =>
      problems.add({ file, line: index + 1, path, value, message, severity: "error" });
    if (cells.slice(names.length).some((cell) => cell !== ""))
      report("", line, `expected ${names.length + 1} cells as in the header`);
    const values = names.map((name, column) => {
      const value = numberOf(cells[column] ?? "", separator);
      if (Number.isNaN(value))
        report(
          name,
          cells[column] ?? "",
          "expected an unambiguous number of at least 0 (in Grafana, export with Formatted data turned off)",
        );
      return value;
    });
    return [{ time, values, reportTime: (message: string) => report(timeName, time, message) }];
  });
  const times = readTimes(written, needsIntervals);
  const rows = written.map((row, index) => ({ ...row, at: times[index] ?? 0 }));
  if (rows.length === 0) problems.addFileError(file, "expected rows below the header");
  rows.sort((a, b) => a.at - b.at);
  for (const [index, row] of rows.entries())
    if (row.at === rows[index - 1]?.at) row.reportTime("expected each time only once");
  if (problems.errorCount > before) return undefined;
  return {
    seconds: rows.map(({ at }) => at - (rows[0]?.at ?? 0)),
    columns: names.map((name, column) => ({ name, values: rows.map(({ values }) => values[column]) })),
  };
}

function linesOf(text: string): string[] {
  return withoutFence(text.replace(/^\uFEFF/, "")).split(/\r\n|\n|\r/);
}

interface TimeCell {
  readonly time: string;
  readonly reportTime: (message: string) => void;
}

/** Returns the seconds of each cell. All dates of a table have the same order of day and month. */
function readTimes(cells: readonly TimeCell[], needsIntervals: boolean): number[] {
  const invalidCount = (times: readonly number[]): number => times.filter(Number.isNaN).length;
  // A spreadsheet's unformatted dates count days, but such numbers could as well be seconds.
  if (!needsIntervals && cells.every(({ time }) => /^\d{5}(?:[.,]\d+)?$/.test(time)))
    return cells.map(({ time }) => Number(time.replace(",", ".")) * 86_400);
  const readings = DATE_ORDERS.map((order) => cells.map(({ time }) => secondsOf(time, order)));
  const [best = [], ...others] = readings.sort((a, b) => invalidCount(a) - invalidCount(b));
  for (const [index, { reportTime }] of cells.entries())
    if (Number.isNaN(best[index]))
      reportTime('expected a time such as "2026-03-02 08:00:00", or a Unix timestamp');
  const rivals = needsIntervals ? others.filter((times) => invalidCount(times) === 0) : [];
  const shift = (times: readonly number[], index: number): number =>
    Math.round((times[index] ?? 0) - (best[index] ?? 0));
  cells
    .find((_, index) => rivals.some((times) => shift(times, index) !== shift(times, 0)))
    ?.reportTime(
      "expected a date such as 2026-03-02, because the table does not show which number is the day",
    );
  return best;
}

/** The suffixes of Grafana's formatted values. */
const FACTORS: ReadonlyMap<string, number> = new Map(
  Object.entries({
    "": 1,
    m: 1e-3,
    K: 1e3,
    k: 1e3,
    M: 1e6,
    Mil: 1e6,
    G: 1e9,
    Ki: 1024,
    Mi: 1_048_576,
    Gi: 1_073_741_824,
  }),
);

/** Returns undefined for a gap, and NaN for an invalid cell. */
function numberOf(cell: string, separator: string): number | undefined {
  if (/^(?:|null|nan|undefined|-)$/i.test(cell)) return undefined;
  // Spreadsheets separate cells with semicolons where the comma is the decimal mark and the point groups thousands.
  if (separator === ";" && /^[1-9]\d{0,2}\.\d{3}$/.test(cell)) return Number.NaN;
  const text = separator === ";" ? cell.replace(",", ".") : cell;
  const found = /^(\d*\.?\d+(?:[eE][+-]?\d+)?)\s*(Mil|[KMG]i|[mkKMG]|)\s*(?:B|req\/s|ops\/s|c\/s)?$/.exec(
    text,
  );
  return Number(found?.[1]) * (FACTORS.get(found?.[2] ?? "") ?? 1);
}
