/**
 * Simulated time is a whole number of microseconds in a double, which is exact up to 2^53 µs (about 285
 * years).
 */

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

const UNIT_MICROS: Readonly<Record<string, number>> = {
  ns: 1e-3,
  us: 1,
  µs: 1,
  μs: 1,
  ms: MILLISECOND,
  s: SECOND,
  m: MINUTE,
  h: HOUR,
  d: DAY,
  y: YEAR,
};

/** Describes valid input of {@link parseDuration}, for error messages. */
export const DURATION_EXPECTED = 'a duration such as "15s", "5m", "1h30m", "250ms" or "2d"';

/**
 * Parses a duration in Go's syntax (`1h30m`, `250ms`, `1.5s`), extended with `d` for 24 hours and `y` for 365 days.
 * Returns the nearest whole µs, or undefined if the text is not a duration.
 */
export function parseDuration(text: string): Micros | undefined {
  if (text === "0") return 0;
  const part = /([0-9]+(?:\.[0-9]*)?|\.[0-9]+)(ns|us|µs|μs|ms|s|m|h|d|y)/y;
  const negative = text.startsWith("-");
  part.lastIndex = negative || text.startsWith("+") ? 1 : 0;
  if (part.lastIndex >= text.length) return undefined;
  let total = 0;
  while (part.lastIndex < text.length) {
    const found = part.exec(text);
    if (found === null) return undefined;
    total += Number(found[1]) * (UNIT_MICROS[found[2] ?? ""] ?? Number.NaN);
  }
  const micros = Math.round(total);
  if (!Number.isSafeInteger(micros)) return undefined;
  return negative ? -micros : micros;
}

/** Parses a duration as programs in Go do, which know no days or years. */
export function parseGoDuration(text: string): Micros | undefined {
  return /[dy]/.test(text) ? undefined : parseDuration(text);
}

/**
 * Writes a duration in the syntax that {@link parseDuration} reads: `1h30m`, `47.3s`, `250ms`, `0s`. From one second on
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

function trim(value: number, digits: number): string {
  return String(Number(value.toFixed(digits)));
}
