/** Reads the user's CSV file of hourly machine prices. */
import { CURRENCY_IN_TEXT, commonCurrency } from "../machines/currencies.js";
import type { CapacityType, Price, PriceList } from "../machines/prices.js";
import { type CsvRow, firstColumnOf, HEAD_LENGTH, readCsv } from "./csv.js";
import { Problems } from "./problems.js";

/** The accepted column names. The first of each list is the documented one. */
const TYPE_COLUMNS = ["type", "instance_type", "instanceType", "machine_type", "api_name", "sku", "name"];
const PRICE_COLUMNS = ["price", "hourly_price", "price_per_hour", "hourly", "on_demand", "cost"];

/** Reads the columns `type` and `price`, and optionally `spot` (the spot price), `currency`, and `zone` or `region`. */
export function readPrices(text: string, file: string, problems: Problems): PriceList {
  const typeColumn = firstColumnOf(text, TYPE_COLUMNS);
  const columns = readCsv(text.slice(0, HEAD_LENGTH), "", [typeColumn], new Problems())[0]?.columns ?? [];
  const priceColumn = amountColumn(columns, PRICE_COLUMNS) ?? firstColumnOf(text, PRICE_COLUMNS);
  const spotColumn = amountColumn(columns, ["spot"]) ?? "spot";
  const before = problems.errorCount;
  const rows = readCsv(text, file, [typeColumn, priceColumn], problems);
  const cells = rows.flatMap((row) => [row.optionalText(priceColumn), row.optionalText(spotColumn)]);
  const hasDecimalComma = !cells.some((cell) => /^[^,]*\.[^,]*$/.test(cell));
  const prices = new Map<string, Price>();
  let currency = "";
  const add = (row: CsvRow, column: string, capacityType: CapacityType): void => {
    if (UNAVAILABLE.test(row.optionalText(column))) return;
    const type = row.text(typeColumn);
    const location = row.optionalText("zone") || row.optionalText("region");
    const hourly = amountOf(row, column, hasDecimalComma);
    for (const named of currenciesOf(row, column)) {
      const common = commonCurrency(currency, named);
      if (common === undefined)
        row.problem(column, `expected all prices in ${currency}, but this is in ${named}`);
      else currency = common;
    }
    const key = JSON.stringify([type.toLowerCase(), capacityType, location]);
    const earlier = prices.get(key)?.hourly ?? hourly;
    if (earlier !== hourly)
      row.problem(column, `expected one price for ${type}, but an earlier row has ${earlier}`);
    if (row.ok) prices.set(key, { type, capacityType, location, hourly });
  };
  for (const row of rows) {
    add(row, priceColumn, "on-demand");
    add(row, spotColumn, "spot");
  }
  if (prices.size === 0 && problems.errorCount === before)
    problems.addFileError(file, "expected at least one row with a machine type and its hourly price");
  return { prices: [...prices.values()], currency };
}

const UNAVAILABLE = /^(?:|-|n\/?a|unavailable)$/i;

const CURRENCIES = new RegExp(CURRENCY_IN_TEXT, "gi");

/** The header may add a currency to the name, as in `price (EUR)`, `price_usd` or `Price in €/hour`. */
function amountColumn(columns: readonly string[], names: readonly string[]): string | undefined {
  const unit = `[_([]+(?:in_)?(?:${CURRENCY_IN_TEXT})(?:(?:/|_per_)(?:h|hr|hour))?[)\\]]?`;
  return ["", unit]
    .flatMap((end) => names.map((name) => new RegExp(`^${name}${end}$`, "i")))
    .flatMap((pattern) => columns.filter((column) => pattern.test(column)))[0];
}

/** Returns what the header, the cell and the column `currency` say about the currency of one price. */
function currenciesOf(row: CsvRow, column: string): string[] {
  const named = `${column} ${row.optionalText(column)}`.match(CURRENCIES) ?? [];
  return [...named, row.optionalText("currency")].map((name) => name.toUpperCase());
}

/** Accepts a currency and the word "hourly", as price comparison sites export them. */
function amountOf(row: CsvRow, column: string, hasDecimalComma: boolean): number {
  const bare = row
    .optionalText(column)
    .replace(CURRENCIES, "")
    .replace(/\s|hourly$/g, "");
  const text = hasDecimalComma ? bare.replace(",", ".") : bare;
  if (/^\d*\.?\d+(?:e[-+]?\d{1,2})?$/i.test(text) && Number(text) > 0) return Number(text);
  row.problem(column, "expected an hourly price above 0, such as 0.096");
  return 0;
}
