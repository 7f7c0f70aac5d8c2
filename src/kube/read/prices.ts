/** Reads the user's CSV file of machine prices. */
import { commonCurrency } from "../machines/currencies.js";
import type { Price, PriceList } from "../machines/prices.js";
import { firstColumnOf, HEAD_LENGTH, readCsv } from "./csv.js";
import { hourlyPrices, type PriceCell } from "./price-amounts.js";
import { priceColumns } from "./price-columns.js";
import { CURRENCIES, PERIOD_EXPECTED } from "./price-periods.js";
import { Problems } from "./problems.js";

/** The accepted names of the type's column. The first is the documented one. */
const TYPE_COLUMNS = ["type", "instance_type", "instanceType", "machine_type", "api_name", "sku", "name"];

/**
 * Reads the columns `type` and `price`, and optionally `spot` (the spot price), `unit`, `currency`, and `zone` or
 * `region`. The result has hourly prices.
 */
export function readPrices(text: string, file: string, problems: Problems): PriceList {
  const typeColumn = firstColumnOf(text, TYPE_COLUMNS);
  const head = text.slice(0, HEAD_LENGTH);
  const { names = [], line = 1 } = readCsv(head, "", [typeColumn], new Problems())[0]?.header ?? {};
  const { onDemand = { name: "price", hours: "unstated", unitColumns: [] }, spot } = priceColumns(names);
  const before = problems.errorCount;
  const rows = readCsv(text, file, [typeColumn, onDemand.name], problems);
  const columns = [onDemand, spot ?? []].flat().filter(({ name, hours }) => {
    if (hours === "unknown")
      problems.add({ file, line, path: "", value: name, message: PERIOD_EXPECTED, severity: "error" });
    return hours !== "unknown";
  });
  const cells = rows.flatMap((row) =>
    columns
      .filter(({ name }) => !UNAVAILABLE.test(row.optionalText(name)))
      .map((column) => ({ row, column })),
  );
  const amounts = hourlyPrices(cells, head.split(/\r\n|\n|\r/, line - 1).join("\n"));
  const prices = new Map<string, Price>();
  let currency = "";
  for (const [index, { row, column }] of cells.entries()) {
    const type = row.text(typeColumn);
    const capacityType = column === spot ? "spot" : "on-demand";
    const location = row.optionalText("zone") || row.optionalText("region");
    const hourly = amounts[index] ?? 0;
    for (const named of currenciesOf({ row, column })) {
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
  if (prices.size === 0 && problems.errorCount === before)
    problems.addFileError(file, "expected at least one row with a machine type and its price");
  const commitmentColumns = names.filter((name) => COMMITMENT.test(name));
  return {
    prices: [...prices.values()],
    currency,
    ...(commitmentColumns.length > 0 && { commitmentColumns }),
  };
}

const COMMITMENT = /commit|reserv|savings|\bcud\b|\b[13] ?-?y(?:ea)?r?s?\b/i;

const UNAVAILABLE = /^(?:|-|n\/?a|unavailable)$/i;

/** Returns what the header, the cell, its unit and the column `currency` say about the currency of one price. */
function currenciesOf({ row, column: { name, unitColumns } }: PriceCell): string[] {
  const texts = [name, ...[name, ...unitColumns].map((one) => row.optionalText(one))];
  const named = texts.join(" ").match(CURRENCIES) ?? [];
  return [...named, row.optionalText("currency")].map((one) => one.toUpperCase());
}
