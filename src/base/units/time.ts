/**
 * Simulated time is a whole number of microseconds in a double, which is exact up to 2^53 µs (about 285
 * years).
 */
import { unitAtStart, withDigits } from "./time-words.ts";

/** An instant or a duration of simulated time, in whole microseconds. */
export type Micros = number;

export const MILLISECOND: Micros = 1_000;
export const SECOND: Micros = 1_000_000;
export const MINUTE: Micros = 60 * SECOND;
export const HOUR: Micros = 60 * MINUTE;
export const DAY: Micros = 24 * HOUR;
/** As in Prometheus, a year has 365 days. */
export const YEAR: Micros = 365 * DAY;
/** The cloud providers' price calculators count a month as this many hours. */
export const HOURS_PER_MONTH = 730;

/** Returns Infinity for an instant beyond the exact range, which no run reaches and no event can have. */
export function instantOrNever(atUs: Micros): Micros {
  return atUs > Number.MAX_SAFE_INTEGER ? Infinity : atUs;
}

/** Describes valid input of {@link parseDuration}, for error messages. */
export const DURATION_EXPECTED = 'a duration such as "15s", "5m", "1h30m", "250ms" or "2d"';
export const DURATION_LIMIT = "a duration of at most 285 years (2501999h)";

/**
 * Reads a duration as Seatrial prints it (`1h30m`, `6m 27.3s`) or as people type it (`1 day`, `2 Hours`, `1,5 h`,
 * `十五分钟`). Returns the nearest whole µs, or undefined if the text is not a duration or {@link isTooLong}.
 */
export function parseDuration(text: string): Micros | undefined {
  const us = microsIn(text);
  return Number.isSafeInteger(us) ? us : undefined;
}

/** Whether the text is a duration beyond the range of simulated time. */
export function isTooLong(text: string): boolean {
  return Math.abs(microsIn(text)) > Number.MAX_SAFE_INTEGER;
}

/** Go's syntax, extended with `d` for 24 hours and `y` for 365 days. */
const COMPACT = /^(?:0|[-+]?(?:(?:\d+(?:\.\d*)?|\.\d+)(?:[nuµμm]?s|[mhdy]))+)$/;

/** For a value that another program reads, which knows neither spaces nor words. */
export function parseCompactDuration(text: string): Micros | undefined {
  return COMPACT.test(text) ? parseDuration(text) : undefined;
}

/** Parses a duration as programs in Go do, which know no days or years either. */
export function parseGoDuration(text: string): Micros | undefined {
  return /[dy]/.test(text) ? undefined : parseCompactDuration(text);
}

const PART =
  /(\d+(?:[.,]\d*)?|[.,]\d+)[\s-]?\s*([\p{L}\p{M}]+)\s*(?:(?:and|und|et|og|och|[iyeи])\s*(?=\d))?/guy;
/** "1.440 min" may have a thousands separator, and "6M" may be months. */
const AMBIGUOUS = /^[-+]?(?:[1-9]\d{0,2}(?:,\d{3}(?!\d)|\.\d{3}(?!\d|[µμm]?s$))|[\d.,]+\s*M$)/;

/** Returns NaN if the text is not a duration. */
function microsIn(written: string): number {
  const isCompact = COMPACT.test(written);
  const text = isCompact ? written : plainText(written);
  if (text === "0") return 0;
  const unsigned = text.replace(/^[-+]/, "");
  let [total, length, previousUnit] = [0, 0, Infinity];
  for (const [part, digits = "", word = ""] of unsigned.matchAll(PART)) {
    const unit = unitAtStart(word);
    // "15m 4h" is two durations, although Go would add up "15m4h".
    if (unit?.word !== word || (!isCompact && unit.seconds >= previousUnit)) return Number.NaN;
    total += Number(digits.replace(",", ".")) * (unit.seconds * SECOND);
    length += part.length;
    previousUnit = unit.seconds;
  }
  if (length === 0 || length < unsigned.length) return Number.NaN;
  return text.startsWith("-") ? -Math.round(total) : Math.round(total);
}

/** Returns the text in lower case, with ASCII digits and without the dots of abbreviations, or "" if it is ambiguous. */
function plainText(written: string): string {
  const text = written.normalize("NFKC").trim();
  if (AMBIGUOUS.test(text)) return "";
  return withDigits(text.toLowerCase())
    .replaceAll(/(?<=\p{L})\./gu, " ")
    .replaceAll(/(?<=[时時分天])[零又]/g, " ");
}

/**
 * Writes a duration in the syntax that {@link parseCompactDuration} reads: `1h30m`, `47.3s`, `250ms`, `0s`. From one second on
 * it is rounded to milliseconds. This is for files, flags and messages that quote them; results use `durationText`.
 */
export function formatDuration(span: Micros): string {
  if (span === 0) return "0s";
  if (span < 0) return `-${formatDuration(-span)}`;
  if (span < MILLISECOND) return `${span}µs`;
  if (span < SECOND) return `${trim(span / MILLISECOND, 3)}ms`;
  // Rounding comes before the split into units, so that 59.9996 s becomes "1m" and not "60s".
  const shown = Math.round(span / MILLISECOND) * MILLISECOND;
  const days = Math.floor(shown / DAY);
  const hours = Math.floor((shown % DAY) / HOUR);
  const minutes = Math.floor((shown % HOUR) / MINUTE);
  const seconds = (shown % MINUTE) / SECOND;
  return [
    days > 0 ? `${days}d` : "",
    hours > 0 ? `${hours}h` : "",
    minutes > 0 ? `${minutes}m` : "",
    seconds > 0 ? `${trim(seconds, 3)}s` : "",
  ].join("");
}

/** Rewrites a typed duration such as `1.5 hours` in Go's syntax. Any other text stays as it is. */
export function compactDuration(text: string): string {
  const us = COMPACT.test(text) ? undefined : parseDuration(text);
  if (us === undefined) return text;
  return parseDuration(formatDuration(us)) === us ? formatDuration(us) : `${us}us`;
}

function trim(value: number, digits: number): string {
  return String(Number(value.toFixed(digits)));
}
