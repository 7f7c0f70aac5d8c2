/**
 * Converts the cells of a price list to hourly prices. A period in the column's name or in the cell is certain. Any
 * other is a hint, because "monthly" beside a price can also be the term of a contract or the billing cycle. The size of
 * the amounts then decides: those that look hourly are read so, with a warning. The others are converted if the hint is
 * in a unit column, and are otherwise refused, because a wrong period makes every cost wrong by a factor such as 730.
 */
import { HOURS_PER_MONTH } from "../../base/units/time.ts";
import type { CsvRow } from "./csv.ts";
import { decimalMarkOf, parseAmount } from "./csv-numbers.ts";
import type { PriceColumn } from "./price-columns.ts";
import { type LikelyPeriod, likelyPeriod } from "./price-levels.ts";
import { CURRENCIES, PERIOD_EXPECTED, periodHours, wordsOf } from "./price-periods.ts";

export interface PriceCell {
  readonly row: CsvRow;
  readonly column: PriceColumn;
  readonly type: string;
  readonly currencies: readonly string[];
}

/** Receives a price, the period in hours for which it is read, and what speaks against that period. */
type OnUncertainPeriod = (cell: PriceCell, hours: number, reason: string) => void;

interface Period {
  readonly hours: number;
  /** Where the file names the period, for messages. */
  readonly source: string;
}

interface Hint extends Period {
  /** A `unit` is a period in a unit column, and a `period` is one elsewhere. A `mention` may be no period at all. */
  readonly kind: "unit" | "period" | "mention";
}

interface ParsedCell extends PriceCell {
  readonly digits: string;
  readonly stated: Period | undefined;
  readonly hint: Hint | undefined;
}

/** Returns the hourly price of each cell, and reports the invalid ones to their rows. `title` is the text above the header. */
export function hourlyPrices(
  cells: readonly PriceCell[],
  title: string,
  onUncertain: OnUncertainPeriod,
): number[] {
  const parsed = withHints(cells.map(parseCell), title);
  const decimalMark = decimalMarkOf([{ cells: parsed.map(({ digits }) => digits) }]);
  const likely = likelyPeriods(parsed, decimalMark);
  return parsed.map((cell) => {
    const { row, column, digits } = cell;
    const hours = hoursOf(cell, likely.get(cell), onUncertain);
    const amount = amountOf(cell, hours, decimalMark);
    // Rounding removes the error of the division, so that 70.08 a month equals 0.096 an hour.
    if (typeof amount === "number" && amount > 0)
      return hours === 1 ? amount : Number((amount / hours).toPrecision(12));
    const isAmbiguous = typeof amount === "string" && /^\d{1,3}[.,]\d{3}$/.test(digits);
    row.problem(column.name, isAmbiguous ? amount : "expected a price above 0, such as 0.096");
    return 0;
  });
}

function hoursOf(cell: ParsedCell, likely: LikelyPeriod | undefined, onUncertain: OnUncertainPeriod): number {
  const { row, column, stated, hint } = cell;
  const hours = stated?.hours ?? 1;
  if (hint === undefined || !row.ok) return hours;
  // No contract has a term of less than a month.
  if (hint.kind === "unit" && hint.hours < HOURS_PER_MONTH) return hint.hours;
  if (hint.kind === "unit" && likely !== "hour") {
    if (likely === "unclear") onUncertain(cell, hint.hours, "a large machine can cost that in an hour");
    return hint.hours;
  }
  if (likely === "hour" || (hint.kind === "mention" && (likely === "unclear" || stated !== undefined)))
    onUncertain(cell, hours, hint.source);
  else if (stated !== undefined)
    row.problem(column.name, `expected a period that agrees with ${stated.source}, but ${hint.source}`);
  else
    row.problem(
      column.name,
      `expected a price with its period (in a header such as "${column.name} per month" or "${column.name} per hour"), because ${hint.source}`,
    );
  return hours;
}

/** The cells with the same hint are evaluated together, so that no single price decides. */
function likelyPeriods(
  cells: readonly ParsedCell[],
  decimalMark: string | undefined,
): Map<ParsedCell, LikelyPeriod> {
  const result = new Map<ParsedCell, LikelyPeriod>();
  for (const group of Map.groupBy(cells, ({ hint }) => `${hint?.kind} ${hint?.hours}`).values()) {
    const hint = group[0]?.hint;
    if (hint === undefined) continue;
    const amounts = group.map((cell) => {
      const read = amountOf(cell, hint.kind === "mention" ? 1 : hint.hours, decimalMark);
      // An ambiguous 1.460 must not pass as hourly.
      const amount = typeof read === "number" ? read : Number(cell.digits.replace(/\D/g, ""));
      return { type: cell.type, amount, currency: cell.currencies.join() };
    });
    const likely = likelyPeriod(amounts, hint.hours);
    for (const cell of group) result.set(cell, likely);
  }
  return result;
}

function amountOf(
  { row, digits }: ParsedCell,
  hours: number,
  decimalMark: string | undefined,
): number | string {
  // An hourly price is rarely in the thousands, so its only mark is a decimal mark.
  const usualMark = hours <= 1 ? /[.,](?=\d*$)/.exec(digits)?.[0] : undefined;
  return parseAmount(digits, { separator: row.header.separator, decimalMark: decimalMark ?? usualMark });
}

const AMOUNT_AND_UNIT = /^([\d.,\s'’]*\d(?:e[-+]?\d{1,2})?)(.*)$/is;

function parseCell(cell: PriceCell): ParsedCell {
  const text = cell.row.optionalText(cell.column.name).replace(CURRENCIES, "").trim();
  const [, digits = "", unit = ""] = AMOUNT_AND_UNIT.exec(text) ?? [];
  const stated = statedPeriod(cell, unit.trim());
  return { ...cell, digits: digits.replace(/\s/g, ""), stated, hint: hintInUnits(cell, stated) };
}

/** `unit` is the text that follows the amount in the cell. */
function statedPeriod({ row, column }: PriceCell, unit: string): Period | undefined {
  const header =
    typeof column.hours === "number"
      ? { hours: column.hours, source: `the header "${column.name}"` }
      : undefined;
  if (wordsOf(unit).length === 0) return header;
  const hours = periodHours(wordsOf(unit));
  if (hours === undefined) row.problem(column.name, `${PERIOD_EXPECTED}, or nothing, after the price`);
  else if (header === undefined) return { hours, source: `the period "${unit}"` };
  else if (header.hours !== hours)
    row.problem(column.name, `expected a period that agrees with ${header.source}`);
  return header;
}

/** The price of a core or a gigabyte is small too, so its size does not give it away. */
const PART_OF_MACHINE = /(?<![a-z])(?:[vo]?(?:cpu|core)|gpu|[gmt]i?b)/i;

/** A unit column can also hold a department, a quarter, a number of pieces or the term of a contract. */
function hintInUnits({ row, column }: PriceCell, stated: Period | undefined): Hint | undefined {
  let unit: Hint | undefined;
  let other: Hint | undefined;
  for (const name of column.unitColumns) {
    const text = row.optionalText(name);
    const words = wordsOf(text);
    if (words.length === 0) continue;
    const [hours, source] = [periodHours(words), `the column "${name}" says "${text}"`];
    const earlier = stated ?? unit;
    if (PART_OF_MACHINE.test(text.replace(CURRENCIES, "")))
      row.problem(name, `${PERIOD_EXPECTED}, with the price of a whole machine`);
    else if (hours === undefined) {
      const within = stated === undefined ? periodAmong(words) : undefined;
      // An unknown word may be any period, of which a day is the hardest to tell from an hour.
      other ??= { kind: within === undefined ? "mention" : "period", hours: within ?? 24, source };
    } else if (earlier === undefined) unit = { kind: "unit", hours, source };
    else if (earlier.hours === hours) continue;
    else if (earlier.hours === 1 || (stated === undefined && hours === 1))
      return { kind: "period", hours: hours === 1 ? earlier.hours : hours, source };
    else row.problem(name, `expected a period that agrees with ${stated?.source ?? "the other unit"}`);
  }
  return unit ?? other;
}

/** Gives each price that has no period the strongest hint of its row and of the whole file. */
function withHints(cells: readonly ParsedCell[], title: string): ParsedCell[] {
  const periodOf = ({ stated, hint }: ParsedCell) => stated ?? (hint?.kind === "unit" ? hint : undefined);
  const other = cells.find((cell) => (periodOf(cell)?.hours ?? 1) !== 1);
  const period = other && periodOf(other);
  const inFile: Hint | undefined = period
    ? {
        kind: "period",
        hours: period.hours,
        source: `${other.stated ? "other prices have" : "for other prices"} ${period.source}`,
      }
    : periodInTitle(title);
  return cells.map((cell) => {
    if (periodOf(cell) !== undefined) return cell;
    const hints = [cell.hint, ...cell.row.header.names.map((name) => hintInColumn(cell.row, name)), inFile];
    return { ...cell, hint: hints.find((hint) => hint?.kind === "period") ?? hints.find(Boolean) };
  });
}

/** Any column may be a unit column under a name that is not known. */
function hintInColumn(row: CsvRow, name: string): Hint | undefined {
  const text = row.optionalText(name);
  // A single letter is more often a name.
  if (NAME_COLUMN.test(name) || /^[a-z]$/i.test(text)) return undefined;
  if (TERM_COLUMN.test(name) && RESERVATION_LENGTH.test(text)) return undefined;
  const source = `the column "${name}" says "${text}"`;
  // The unit of a number is in its header, as in `hours` with 730.
  if (/^[1-9][\d.,]*$/.test(text)) {
    const isLong = LONG_UNITS.test(name) || (HOURS.test(name) && !/^1(?:[.,]0+)?$/.test(text));
    return isLong ? { kind: "mention", hours: HOURS_PER_MONTH, source } : undefined;
  }
  const words = wordsOf(text);
  const whole = periodHours(words);
  const hours = whole ?? periodAmong(words.filter((word) => word.length > 3)) ?? 1;
  return hours === 1 ? undefined : { kind: whole === undefined ? "mention" : "period", hours, source };
}

/** Returns the hours of the first word that is a period other than an hour. */
function periodAmong(words: readonly string[]): number | undefined {
  return words.map((word) => (word.length > 1 && periodHours([word])) || 1).find((hours) => hours !== 1);
}

const HOURS = /hours|hrs|stunden|heures|horas/i;
const LONG_UNITS = /days|months|years|monate/i;
const NAME_COLUMN = /^(?:zone|region|sku)$|(?:name|(?:^|instance|machine)[ _-]?type)$/i;
const TERM_COLUMN = /term|commit|contract|lease|reserv|warrant/i;
/** `3 years` and `36 months` are reservations, but `1 month` is as likely to be the period of the price. */
const RESERVATION_LENGTH = /\d\W*y|\d\d/i;

function periodInTitle(title: string): Hint | undefined {
  for (const [phrase, word = ""] of TITLE_PHRASES.flatMap((one) => [...title.matchAll(one)])) {
    const hours = periodAmong(wordsOf(word));
    if (hours !== undefined) return { kind: "period", hours, source: `the title says "${phrase}"` };
  }
  return undefined;
}

/** These capture the period in `EUR per month`, `Monthly list prices` and `Prices (monthly)`, but not in `updated monthly`. */
const TITLE_PHRASES = [
  /(?:\b(?:per|pro|par|por) |\/ ?)([a-z]{2,})/gi,
  /\b([a-z]+) (?:\S+ )?(?:price|pricing|cost|rate)/gi,
  /(?<=(?:[(,:;-]|\b(?:prices?|are)) *)\b([a-z]+ly)\b/gi,
];
