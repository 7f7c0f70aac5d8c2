/**
 * Schedules of CronJobs: five fields as robfig/cron v3 reads them (the parser of the CronJob controller), and its
 * `@` words. Minutes count from 1970-01-01 UTC.
 */

import { MINUTE, parseDuration, SECOND } from "../../base/units/time.js";
import { zoneSpans } from "./time-zones.js";

/** What a schedule looks like, for messages. */
export const CRON_EXPECTED =
  'a schedule such as "*/15 * * * *" or "0 2 * * MON", or a word such as "@hourly"';

export interface CronSchedule {
  readonly minutes: ReadonlySet<number>;
  readonly hours: ReadonlySet<number>;
  readonly days: ReadonlySet<number>;
  readonly months: ReadonlySet<number>;
  readonly weekdays: ReadonlySet<number>;
  /** Both days of the month and of the week are restricted: either is enough. */
  readonly eitherDay: boolean;
}

/** `@every 90m`: counted from the CronJob's creation, whatever the clocks say. */
export interface CronInterval {
  readonly everyMinutes: number;
}

const WORDS: Readonly<Record<string, string>> = {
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

/** robfig/cron's ConstantDelaySchedule: whole seconds, at least one. */
function parseInterval(text: string): CronInterval | undefined {
  const delayUs = parseDuration(text);
  if (delayUs === undefined || text.includes("d")) return undefined;
  return { everyMinutes: (Math.max(1, Math.floor(delayUs / SECOND)) * SECOND) / MINUTE };
}

const EVERY = "@every ";

/** undefined where the text is no schedule. */
export function parseCron(text: string): CronSchedule | CronInterval | undefined {
  if (text.startsWith(EVERY)) return parseInterval(text.slice(EVERY.length));
  const fields = (WORDS[text.trim()] ?? text).trim().split(/\s+/);
  const [minute = "", hour = "", day = "", month = "", weekday = ""] = fields;
  if (fields.length !== 5) return undefined;
  const minutes = parseField(minute, 0, 59);
  const hours = parseField(hour, 0, 23);
  const days = parseField(day, 1, 31);
  const months = parseField(month, 1, 12, MONTHS, 1);
  const weekdays = parseField(weekday, 0, 6, WEEKDAYS, 0);
  if (minutes === undefined || hours === undefined || days === undefined) return undefined;
  if (months === undefined || weekdays === undefined) return undefined;
  const eitherDay = !/^[*?]/.test(day) && !/^[*?]/.test(weekday);
  return { minutes, hours, days, months, weekdays, eitherDay };
}

/** `a`, `a-b`, `*`, each with an optional `/step`, and lists of them. */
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
  // Go's FieldsFunc knows no empty parts.
  for (const part of text.split(",").filter((one) => one !== "")) {
    const [range = "", step, ...rest] = part.split("/");
    const [from = "", to, ...more] = range.split("-");
    const all = range === "*" || range === "?";
    const first = all ? min : numberOf(from);
    // `5/15` runs to the end of the field, `5` is only itself.
    const last =
      all || (to === undefined && step !== undefined) ? max : to === undefined ? first : numberOf(to);
    const by = step === undefined ? 1 : /^[0-9]+$/.test(step) ? Number(step) : 0;
    if (rest.length > 0 || more.length > 0 || !(by > 0) || !(first >= min && first <= last && last <= max)) {
      return undefined;
    }
    for (let value = first; value <= last; value += by) values.add(value);
  }
  return values.size === 0 ? undefined : values;
}

/** As {@link cronMinutes}, by the clocks of a time zone: what they skip is skipped, what they show twice comes twice. */
export function cronMinutesIn(
  schedule: CronSchedule | CronInterval,
  zone: string,
  from: number,
  to: number,
): number[] {
  if ("everyMinutes" in schedule) return cronMinutes(schedule, from, to);
  return (zoneSpans(zone, from, to) ?? []).flatMap((span) =>
    cronMinutes(schedule, span.from + span.offset, span.to + span.offset).map(
      (minute) => minute - span.offset,
    ),
  );
}

/** All minutes from `from`, when the CronJob is created, up to and without `to` at which the schedule is due, ascending. */
export function cronMinutes(schedule: CronSchedule | CronInterval, from: number, to: number): number[] {
  const due: number[] = [];
  if ("everyMinutes" in schedule) {
    const { everyMinutes } = schedule;
    for (let nth = 1; from + nth * everyMinutes < to; nth++) due.push(from + nth * everyMinutes);
    return due;
  }
  for (let minute = Math.ceil(from); minute < to; minute++) {
    const dayNumber = Math.floor(minute / 1_440);
    if (!isDueDay(schedule, dayNumber)) {
      minute = (dayNumber + 1) * 1_440 - 1;
      continue;
    }
    const inDay = minute - dayNumber * 1_440;
    if (schedule.hours.has(Math.floor(inDay / 60)) && schedule.minutes.has(inDay % 60)) due.push(minute);
  }
  return due;
}

function isDueDay({ days, months, weekdays, eitherDay }: CronSchedule, dayNumber: number): boolean {
  const { month, day } = dateOf(dayNumber);
  // 1970-01-01 was a Thursday.
  const byWeek = weekdays.has((((dayNumber + 4) % 7) + 7) % 7);
  const byMonth = days.has(day);
  return months.has(month) && (eitherDay ? byMonth || byWeek : byMonth && byWeek);
}

/** Month (from 1) and day of a day since 1970-01-01, in the Gregorian calendar; years begin in March here. */
function dateOf(dayNumber: number): { month: number; day: number } {
  const sinceYear0 = dayNumber + 719_468;
  const inEra = sinceYear0 - Math.floor(sinceYear0 / 146_097) * 146_097;
  const year = Math.floor(
    (inEra - Math.floor(inEra / 1_460) + Math.floor(inEra / 36_524) - Math.floor(inEra / 146_096)) / 365,
  );
  const inYear = inEra - (365 * year + Math.floor(year / 4) - Math.floor(year / 100));
  const shifted = Math.floor((5 * inYear + 2) / 153);
  return {
    month: shifted < 10 ? shifted + 3 : shifted - 9,
    day: inYear - Math.floor((153 * shifted + 2) / 5) + 1,
  };
}
