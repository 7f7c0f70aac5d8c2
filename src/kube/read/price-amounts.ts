/**
 * Converts the cells of a price list to hourly prices. The period of a price may be in its column's name, in the cell or
 * in a unit column. A price without one is hourly. If anything else in the file suggests another period, there is a
 * warning, because a wrong period makes every cost wrong by a factor such as 730.
 */
import type { CsvRow } from "./csv.js";
import { decimalMarkOf, parseAmount } from "./csv-numbers.js";
import type { PriceColumn } from "./price-columns.js";
import { CURRENCIES, PERIOD_EXPECTED, periodHours, wordsOf } from "./price-periods.js";

export interface PriceCell {
  readonly row: CsvRow;
  readonly column: PriceColumn;
}

/** Receives a price that is read as hourly, and the reason to doubt that. */
type OnDoubt = (cell: PriceCell, reason: string) => void;

/** Returns the hourly price of each cell, and reports the invalid ones to their rows. `title` is the text above the header. */
export function hourlyPrices(cells: readonly PriceCell[], title: string, onDoubt: OnDoubt): number[] {
  const parts = cells.map((cell) => {
    const text = cell.row.optionalText(cell.column.name).replace(CURRENCIES, "").trim();
    const [, digits = "", unit = ""] = AMOUNT_AND_UNIT.exec(text) ?? [];
    return { ...cell, digits: digits.replace(/\s/g, ""), period: statedPeriod(cell, unit, onDoubt) };
  });
  const decimalMark = decimalMarkOf([{ cells: parts.map(({ digits }) => digits) }]);
  const other = parts.find(({ period }) => period !== undefined && period.hours !== 1);
  const doubt = other ? `other prices have ${other.period?.source}` : periodInTitle(title);
  return parts.map(({ row, column, digits, period }) => {
    const hours = period?.hours ?? 1;
    // An hourly price is rarely in the thousands, so its only mark is a decimal mark.
    const usualMark = hours <= 1 ? /[.,](?=\d*$)/.exec(digits)?.[0] : undefined;
    const amount = parseAmount(digits, {
      separator: row.header.separator,
      decimalMark: decimalMark ?? usualMark,
    });
    if (typeof amount === "string" && /^\d{1,3}[.,]\d{3}$/.test(digits)) row.problem(column.name, amount);
    else if (typeof amount === "string" || amount === 0)
      row.problem(column.name, "expected a price above 0, such as 0.096");
    // Rounding removes the error of the division, so that 70.08 a month equals 0.096 an hour.
    else if (period !== undefined) return hours === 1 ? amount : Number((amount / hours).toPrecision(12));
    // Only the period of a spot column says too little about the other prices to refuse them.
    else if (other === undefined || (other.column !== column && /spot/i.test(other.column.name))) {
      const reason = periodInOtherColumn(row) ?? doubt;
      if (reason !== undefined && row.ok) onDoubt({ row, column }, reason);
      return amount;
    } else if (row.ok)
      row.problem(
        column.name,
        `expected a price with its period (in the header, the cell or a column "unit"), because ${doubt}`,
      );
    return 0;
  });
}

const AMOUNT_AND_UNIT = /^([\d.,\s'’]*\d(?:e[-+]?\d{1,2})?)(.*)$/is;

interface Period {
  readonly hours: number;
  /** Where the file states the period, for messages. */
  readonly source: string;
}

/** `unit` is the text that follows the amount in the cell. */
function statedPeriod({ row, column }: PriceCell, unit: string, onDoubt: OnDoubt): Period | undefined {
  let period =
    typeof column.hours === "number"
      ? { hours: column.hours, source: `the header "${column.name}"` }
      : undefined;
  const statements = [
    [column.name, unit.trim()],
    ...column.unitColumns.map((name) => [name, row.optionalText(name)]),
  ] as const;
  for (const [name, text] of statements) {
    const words = wordsOf(text);
    if (words.length === 0) continue;
    const hours = periodHours(words);
    // A column with such a name can also hold a department, a quarter or the term of a contract.
    const isUnrelated = period === undefined ? hours === undefined : period.hours === 1 && hours !== 1;
    if (isUnrelated && name !== column.name) onDoubt({ row, column }, `the column "${name}" says "${text}"`);
    else if (hours === undefined)
      row.problem(
        name,
        name === column.name ? `${PERIOD_EXPECTED}, or nothing, after the price` : PERIOD_EXPECTED,
      );
    else if (period === undefined) period = { hours, source: `the period "${text}"` };
    else if (period.hours !== hours) row.problem(name, `expected a period that agrees with ${period.source}`);
  }
  return period;
}

/** Looks for a unit column under a name that is not known. */
function periodInOtherColumn(row: CsvRow): string | undefined {
  const name = row.header.names.find((one) => {
    const text = row.optionalText(one);
    if (NAME_COLUMN.test(one)) return false;
    if (TERM_COLUMN.test(one) && RESERVATION_LENGTH.test(text)) return false;
    // The unit of a number is in its header, as in `hours` with 730.
    if (/^[1-9][\d.,]*$/.test(text))
      return LONG_UNITS.test(one) || (HOURS.test(one) && !/^1(?:[.,]0+)?$/.test(text));
    const words = wordsOf(text);
    const phrases = [words, ...words.filter((word) => word.length > 3).map((word) => [word])];
    // A single letter is more often a name.
    return !/^[a-z]$/i.test(text) && phrases.some((phrase) => (periodHours(phrase) ?? 1) !== 1);
  });
  return name && `the column "${name}" says "${row.optionalText(name)}"`;
}

const HOURS = /hours|hrs|stunden|heures|horas/i;
const LONG_UNITS = /days|months|years|monate/i;
const NAME_COLUMN = /^(?:zone|region|sku)$|(?:name|(?:^|instance|machine)[ _-]?type)$/i;
const TERM_COLUMN = /term|commit|contract|lease|reserv|warrant/i;
/** `3 years` and `36 months` are reservations, but `1 month` is as likely to be the period of the price. */
const RESERVATION_LENGTH = /\d\W*y|\d\d/i;

function periodInTitle(title: string): string | undefined {
  const found = TITLE_PHRASES.flatMap((phrase) => [...title.matchAll(phrase)]).find(
    ([, word = ""]) => (periodHours(wordsOf(word)) ?? 1) !== 1,
  );
  return found && `the title says "${found[0]}"`;
}

/** These capture the period in `EUR per month`, `Monthly list prices` and `Prices (monthly)`, but not in `updated monthly`. */
const TITLE_PHRASES = [
  /(?:\b(?:per|pro|par|por) |\/ ?)([a-z]{2,})/gi,
  /\b([a-z]+) (?:\S+ )?(?:price|pricing|cost|rate)/gi,
  /(?<=(?:[(,:;-]|\b(?:prices?|are)) *)\b([a-z]+ly)\b/gi,
];
