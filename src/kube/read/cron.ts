/** Parses the schedule of a CronJob like robfig/cron v3, which the CronJob controller uses: five fields, or an `@` macro. */

import { MINUTE, parseCompactDuration, SECOND } from "../../base/units/time.ts";

/** Describes a valid schedule in error messages. */
export const CRON_EXPECTED =
  'a schedule such as "*/15 * * * *" or "0 2 * * MON", or a macro such as "@hourly"';

export interface CronSchedule {
  readonly minutes: ReadonlySet<number>;
  readonly hours: ReadonlySet<number>;
  readonly days: ReadonlySet<number>;
  readonly months: ReadonlySet<number>;
  readonly weekdays: ReadonlySet<number>;
  /**
   * True if both the day of the month and the day of the week are restricted. A day then has to match only
   * one of them.
   */
  readonly eitherDay: boolean;
}

/** A schedule such as `@every 90m`. It counts from the creation of the CronJob and ignores time zones. */
export interface CronInterval {
  readonly everyMinutes: number;
}

const MACROS: Readonly<Record<string, string>> = {
  "@yearly": "0 0 1 1 *",
  "@annually": "0 0 1 1 *",
  "@monthly": "0 0 1 * *",
  "@weekly": "0 0 * * 0",
  "@daily": "0 0 * * *",
  "@midnight": "0 0 * * *",
  "@hourly": "0 * * * *",
};
const MONTHS = ["JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"];
const WEEKDAYS = ["SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"];

/**
 * Parses the duration of an `@every` schedule. As in robfig/cron's ConstantDelaySchedule, it is rounded down
 * to whole seconds and is at least one second.
 */
function parseInterval(text: string): CronInterval | undefined {
  const delayUs = parseCompactDuration(text);
  if (delayUs === undefined || text.includes("d")) return undefined;
  return { everyMinutes: (Math.max(1, Math.floor(delayUs / SECOND)) * SECOND) / MINUTE };
}

const EVERY = "@every ";

/** Parses a CronJob schedule, or returns undefined if it is not valid. */
export function parseCron(text: string): CronSchedule | CronInterval | undefined {
  if (text.startsWith(EVERY)) return parseInterval(text.slice(EVERY.length));
  const fields = (MACROS[text.trim()] ?? text).trim().split(/\s+/);
  const [minute = "", hour = "", day = "", month = "", weekday = ""] = fields;
  if (fields.length !== 5) return undefined;
  const minutes = parseField(minute, 0, 59);
  const hours = parseField(hour, 0, 23);
  const days = parseField(day, 1, 31);
  const months = parseField(month, 1, 12, MONTHS, 1);
  const weekdays = parseField(weekday, 0, 6, WEEKDAYS, 0);
  if (minutes === undefined || hours === undefined || days === undefined) return undefined;
  if (months === undefined || weekdays === undefined) return undefined;
  const eitherDay = !isWildcard(day) && !isWildcard(weekday);
  return { minutes, hours, days, months, weekdays, eitherDay };
}

/**
 * Whether a schedule field is unrestricted. Like robfig/cron, and unlike traditional cron, this treats a `*`
 * with a step above 1 as a restriction.
 */
function isWildcard(field: string): boolean {
  return field.split(",").some((part) => /^[*?](?:\/0*1)?$/.test(part));
}

/** Parses a comma-separated list of `a`, `a-b` and `*`, each with an optional `/step`. */
function parseField(
  text: string,
  min: number,
  max: number,
  names: readonly string[] = [],
  firstName = 0,
): ReadonlySet<number> | undefined {
  const values = new Set<number>();
  const numberOf = (word: string): number => {
    const named = names.indexOf(word.toUpperCase());
    if (named >= 0) return named + firstName;
    return /^[0-9]+$/.test(word) ? Number(word) : Number.NaN;
  };
  // Ignore empty list items, as robfig/cron does by splitting with Go's FieldsFunc.
  for (const part of text.split(",").filter((item) => item !== "")) {
    const [range = "", step, ...rest] = part.split("/");
    const [from = "", to, ...more] = range.split("-");
    const all = range === "*" || range === "?";
    const first = all ? min : numberOf(from);
    // `5/15` runs from 5 to the field's maximum, while `5` is a single value.
    const last =
      all || (to === undefined && step !== undefined) ? max : to === undefined ? first : numberOf(to);
    const stepSize = step === undefined ? 1 : /^[0-9]+$/.test(step) ? Number(step) : 0;
    if (
      rest.length > 0 ||
      more.length > 0 ||
      !(stepSize > 0) ||
      !(first >= min && first <= last && last <= max)
    ) {
      return undefined;
    }
    for (let value = first; value <= last; value += stepSize) values.add(value);
  }
  return values.size === 0 ? undefined : values;
}
