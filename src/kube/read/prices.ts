/** Reads the user's table of machine prices. */

import type { Assumption } from "../../base/assumption.ts";
import { commonCurrency } from "../machines/currencies.ts";
import type { Price, PriceList } from "../machines/prices.ts";
import { type CsvRow, firstColumnOf, HEAD_LENGTH, readCsv, TYPED_CELLS } from "./csv.ts";
import { hourlyPrices } from "./price-amounts.ts";
import { committedColumn, type PriceColumn, priceColumns } from "./price-columns.ts";
import { CURRENCIES, PERIOD_EXPECTED, periodHours, withEnglishPriceWords, wordsOf } from "./price-periods.ts";
import { Problems } from "./problems.ts";
import { type EncodingOption, type TableContent, type TableKind, tableText } from "./table-file.ts";

/** The accepted names of the type's column. The first is the documented one. */
const TYPE_COLUMNS = [
  "type",
  "instance_type",
  "instanceType",
  "machine_type",
  "api_name",
  "sku",
  "name",
  "实例规格",
  "实例类型",
  "规格",
  "机型",
  "型号",
];

export const PRICES: TableKind = {
  content: "the columns type and price",
  missingCount: (text) => {
    const { names } = headerOf(text);
    return names.length === 0 ? 2 : Number(priceColumns(names).onDemand === undefined);
  },
  headerOf: (text) => ({ ...headerOf(text), meaningOf }),
};

function meaningOf(header: string): string {
  const { onDemand, spot } = priceColumns([header]);
  const name = header.toLowerCase().replaceAll(/[\s-]+/g, "_");
  if ((onDemand ?? spot) !== undefined) return onDemand === undefined ? "spot" : "price";
  const isKnown =
    [...TYPE_COLUMNS, "unit", "currency", "zone", "region"].includes(name) || COMMITMENT.test(header);
  return isKnown ? name : "";
}

/** It has no names if the text has no column of types. */
function headerOf(text: string) {
  const typeColumn = firstColumnOf(text, TYPE_COLUMNS);
  const head = text.slice(0, HEAD_LENGTH);
  const { names = [], line = 1 } = readCsv(head, "", [typeColumn], new Problems())[0]?.header ?? {};
  return { typeColumn, names, line, title: head.split(/\r\n|\n|\r/, line - 1).join("\n") };
}

/**
 * Reads the columns `type` and `price`, and optionally `spot` (the spot price), `unit`, `currency`, and `zone` or
 * `region`. The result has hourly prices. With `committed`, it has only those of that column. `option` is as for `tableText`.
 */
export function readPrices(
  content: TableContent,
  file: string,
  problems: Problems,
  committed?: string,
  option?: EncodingOption,
): PriceList {
  const text = tableText(content, file, PRICES, problems, option);
  if (text === undefined) return { prices: [], currency: "" };
  const { names, ...header } = headerOf(text);
  const { onDemand = { name: "price", hours: "unstated", unitColumns: [] }, spot } = priceColumns(names);
  const table = { text, file, ...header };
  if (committed !== undefined) return readCommitted(table, committedColumn(committed, onDemand), problems);
  let reading = readColumns(table, onDemand, spot);
  const errors = reading.problems.list().filter(({ severity }) => severity === "error");
  const [error] = errors;
  // Exports have further columns about spot machines, which must not make the on-demand prices unusable.
  const isOnDemandValid = errors.every(({ path }) => path !== onDemand.name);
  if (error !== undefined && isOnDemandValid && spot !== undefined && wordsOf(spot.name).join() !== "spot") {
    const without = readColumns(table, onDemand, undefined);
    const message = `the column "${spot.name}" is not used: ${error.message}`;
    without.problems.add({ ...error, path: "", message, severity: "warning", warning: "noEffect" });
    if (!without.problems.hasErrors) reading = without;
  }
  for (const problem of reading.problems.list()) problems.add(problem);
  const commitmentColumns = names.filter((name) => COMMITMENT.test(name));
  return { ...reading.list, ...(commitmentColumns.length > 0 && { commitmentColumns }) };
}

interface PriceTable {
  readonly text: string;
  readonly file: string;
  readonly typeColumn: string;
  /** The line of the header. */
  readonly line: number;
  readonly title: string;
}

function readCommitted(table: PriceTable, column: PriceColumn, problems: Problems): PriceList {
  const { name } = column;
  const rows = readCsv(table.text, table.file, [table.typeColumn, name], problems, TYPED_CELLS);
  rows
    .find((row) => /%|discount\b/i.test(`${name} ${row.optionalText(name)}`))
    ?.problem(name, "expected a price; state a percentage in commitment.discount");
  if (problems.hasErrors) return { prices: [], currency: "" };
  const reading = readColumns(table, column, undefined);
  for (const problem of reading.problems.list()) problems.add(problem);
  return reading.list;
}

function readColumns(
  { text, file, typeColumn, line, title }: PriceTable,
  onDemand: PriceColumn,
  spot: PriceColumn | undefined,
): { readonly list: PriceList; readonly problems: Problems } {
  const problems = new Problems();
  const rows = readCsv(text, file, [typeColumn, onDemand.name], problems, TYPED_CELLS);
  const columns = [onDemand, spot ?? []].flat().filter(({ name, hours }) => {
    if (hours === "unknown")
      problems.add({ file, line, path: "", value: name, message: PERIOD_EXPECTED, severity: "error" });
    return hours !== "unknown";
  });
  const cells = rows.flatMap((row) =>
    columns
      .filter(({ name }) => !UNAVAILABLE.test(row.optionalText(name)))
      .map((column) => ({ row, column, type: row.text(typeColumn), currencies: currenciesOf(row, column) })),
  );
  const assumptions = new Map<PriceColumn, Assumption>();
  const amounts = hourlyPrices(cells, title, ({ row, column, type }, hours, reason) => {
    if (assumptions.has(column)) return;
    const period = hours === 1 ? "an hour" : `${Number(hours.toPrecision(6))} hours`;
    const reading = `${row.optionalText(column.name)} is read as the price of one ${type} for ${period}, although ${reason}`;
    assumptions.set(column, { text: reading, file, line: row.line });
    const remedy =
      column.hours === "unstated" ? '; a header such as "price per month" states the period' : "";
    const message = reading + remedy;
    problems.add({
      file,
      line: row.line,
      path: column.name,
      message,
      severity: "warning",
      warning: "completedInput",
    });
  });
  const prices = new Map<string, Price>();
  let currency = "";
  for (const [index, { row, column, type, currencies }] of cells.entries()) {
    const capacityType = column === spot ? "spot" : "on-demand";
    const location = row.optionalText("zone") || row.optionalText("region");
    const hourly = amounts[index] ?? 0;
    for (const named of currencies) {
      const common = commonCurrency(currency, named);
      if (common === undefined)
        row.problem(column.name, `expected all prices in ${currency}, but this is in ${named}`);
      else currency = common;
    }
    const key = JSON.stringify([type.toLowerCase(), capacityType, location]);
    const earlier = prices.get(key)?.hourly ?? hourly;
    if (hourly > 0 && earlier !== hourly)
      row.problem(column.name, `expected one price for ${type}, but an earlier row has ${earlier} an hour`);
    if (row.ok) prices.set(key, { type, capacityType, location, hourly });
  }
  if (prices.size === 0 && !problems.hasErrors)
    problems.addFileError(file, "expected at least one row with a machine type and its price");
  return {
    list: { prices: [...prices.values()], currency, assumptions: [...assumptions.values()] },
    problems,
  };
}

const COMMITMENT = /commit|reserv|savings|\bcud\b|\b[13] ?-?y(?:ea)?r?s?\b/i;

const UNAVAILABLE = /^(?:|-|n\/?a|unavailable)$/i;

/** Returns what the header, the cell, its unit and the column `currency` say about the currency of one price. */
function currenciesOf(row: CsvRow, { name, unitColumns }: PriceColumn): string[] {
  const units = unitColumns
    .map((one) => row.optionalText(one))
    .filter((unit) => wordsOf(unit).length === 0 || periodHours(wordsOf(unit)) !== undefined);
  const texts = [name, row.optionalText(name), ...units];
  const named = withEnglishPriceWords(texts.join(" ")).match(CURRENCIES) ?? [];
  return [...named, row.optionalText("currency")].map((one) => one.toUpperCase());
}
