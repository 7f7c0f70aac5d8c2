/** Reads a forecast of the load from a table: one row for each month, starting with today, in any unit. */
import { type CalendarMonth, hasYear, monthReadings, monthText } from "../../base/units/calendar.ts";
import { type CsvRow, firstColumnOf, HEAD_LENGTH, missingColumns, readCsv, TYPED_CELLS } from "./csv.ts";
import type { Problems } from "./problems.ts";
import { type EncodingOption, type TableContent, type TableKind, tableText } from "./table-file.ts";

export interface Forecast {
  /** The month of the second row, which is month 1 of a plan. It is undefined if the rows are numbered. */
  readonly start: CalendarMonth | undefined;
  /** The number of rows after today's. */
  readonly months: number;
  readonly headerLine: number;
  /** By column name, the load of each row as a multiple of the first row's. */
  readonly factors: ReadonlyMap<string, readonly number[]>;
}

const MONTH_COLUMNS = [
  "month",
  "date",
  "period",
  "monat",
  "datum",
  "mois",
  "mes",
  "mese",
  "maand",
  "月份",
  "月",
  "年月",
  "日期",
  "时间",
];

export const FORECAST: TableKind = {
  content: 'a column "month"',
  missingCount: (text) => headerOf(text).missing.length,
  headerOf: (text) => ({
    ...headerOf(text),
    meaningOf: (header) => (MONTH_COLUMNS.includes(titleOf(header)) ? "month" : header.toLowerCase()),
  }),
};

/** A format of dates, as in "Month (YYYY-MM)", does not change the column. The order of the months shows which it is. */
function titleOf(header: string): string {
  return header
    .toLowerCase()
    .replace(/\s*[([（][-/. dmyjta]+[)\]）]$/, (format) => (/yy|jj|aa/.test(format) ? "" : format));
}

function columnNames(headers: readonly string[]): string[] {
  return headers.map((header) => (MONTH_COLUMNS.includes(titleOf(header)) ? titleOf(header) : header));
}

function headerOf(text: string) {
  const monthColumn = firstColumnOf(text, MONTH_COLUMNS, { columnNames });
  return { monthColumn, ...missingColumns(text.slice(0, HEAD_LENGTH), [monthColumn], { columnNames }) };
}

/** A larger change from one month to the next is taken for a misread separator or a change of unit. */
const STEP_MAX = 100;

/** Returns undefined if the file has errors. */
export function readForecast(
  content: TableContent,
  file: string,
  problems: Problems,
  option: EncodingOption = {},
): Forecast | undefined {
  const text = tableText(content, file, FORECAST, problems, option);
  if (text === undefined) return undefined;
  const { monthColumn } = headerOf(text);
  const rows = readCsv(text, file, [monthColumn], problems, { ...TYPED_CELLS, columnNames });
  const [today] = rows;
  if (today === undefined || rows.length < 2) {
    if (!problems.hasErrors)
      problems.addFileError(file, "expected a row for today and one for each later month");
    return undefined;
  }
  const { names, line } = today.header;
  const factors = new Map<string, number[]>();
  for (const name of names.filter((one) => one !== "" && titleOf(one) !== monthColumn)) {
    const at = { file, line, path: "", value: name };
    if (factors.has(name.toLowerCase()))
      problems.add({ ...at, message: "expected each column once", severity: "error" });
    else if (rows.some((row) => /^[^a-z]*\d/i.test(row.optionalText(name))))
      factors.set(name.toLowerCase(), factorsOf(rows, name));
    else
      problems.add({
        ...at,
        message: "a column without numbers is not used",
        severity: "warning",
        warning: "noEffect",
      });
  }
  if (factors.size === 0) problems.addFileError(file, 'expected a column of numbers, such as "load"');
  const start = startOf(rows, monthColumn);
  return problems.hasErrors ? undefined : { start, months: rows.length - 1, headerLine: line, factors };
}

function factorsOf(rows: readonly CsvRow[], column: string): number[] {
  const values = rows.map((row) => row.amount(column, /^[$€£¥₹]\s*|\s*[%$€£¥₹]$/));
  const [today = 0] = values;
  const hasPercentages = rows.some((row) => row.optionalText(column).endsWith("%"));
  if (hasPercentages && today !== 100)
    rows[0]?.problem(column, "expected 100% for today, because each cell is a load and not a rate of growth");
  if (today === 0) rows[0]?.problem(column, "expected today's load, above 0");
  for (const [index, value] of values.entries()) {
    const before = values[index - 1] ?? 0;
    if (before > 0 && value > 0 && Math.max(value / before, before / value) > STEP_MAX)
      rows[index]?.problem(column, `expected a load in the same unit as the ${before} of the row above`);
  }
  return values.map((value) => value / today);
}

/** Of the two readings of a date such as 01/02/2027, only one gives consecutive months. */
function startOf(rows: readonly CsvRow[], column: string): CalendarMonth | undefined {
  const texts = rows.map((row) => row.optionalText(column));
  const isToday = /^(?:today|now|0|今天|当前|现在|本月)$/i.test(texts[0] ?? "");
  if (/^\d{1,3}$/.test(texts[1] ?? "")) {
    const wrong = texts.findIndex((text, index) => (index === 0 ? !isToday : text !== String(index)));
    rows[wrong]?.problem(column, `expected ${wrong}, because numbered months count from 0, which is today`);
    return undefined;
  }
  const readings = texts.map(monthReadings);
  const firstWrong = (start: CalendarMonth): number =>
    readings.findIndex((own, index) => {
      const expected = start + index - 1;
      return !(index === 0 && isToday) && !own.includes(hasYear(start) ? expected : expected % 12);
    });
  // Without a year, the plan starts in the year 1, so that today's month is not negative.
  const starts = (isToday ? (readings[1] ?? []) : (readings[0] ?? []).map((month) => month + 1)).map(
    (month) => (hasYear(month) ? month : month + 12),
  );
  const start = starts.find((one) => firstWrong(one) < 0);
  if (start !== undefined) return start;
  const [likely] = starts.toSorted((a, b) => firstWrong(b) - firstWrong(a));
  if (likely === undefined) {
    rows[isToday ? 1 : 0]?.problem(column, "expected a month, such as 2027-01 or January 2027");
    return undefined;
  }
  const wrong = firstWrong(likely);
  rows[wrong]?.problem(
    column,
    `expected ${monthText(likely + wrong - 1)}, with one row for each month in order`,
  );
  return undefined;
}
