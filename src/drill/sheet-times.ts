/** Parses the times that people type into a sheet, and that a spreadsheet has reformatted. */
import { DAY, HOUR, MINUTE, type Micros, parseDuration, SECOND } from "../base/units/time.ts";
import { clockSeconds, type TimeFormat } from "../kube/read/time-formats.ts";
import { DATE_ORDERS, secondsOf } from "../kube/read/timestamps.ts";

export interface ClockTime {
  readonly kind: "clock";
  /** The time of day as it is written, whatever its zone. */
  readonly dayUs: Micros;
  /** Set if it names its zone. */
  readonly offsetUs: Micros | undefined;
  /** If it has a date: the time since 1970 for each of `DATE_ORDERS`, as if it were UTC. Impossible ones are NaN. */
  readonly readingsUs: readonly Micros[];
  /** Whether it has the form in which spreadsheets also write durations, `0:22:00`. */
  readonly mayBeDuration: boolean;
  readonly hasSeconds: boolean;
  /** Whether it says AM or PM. */
  readonly hasHalfOfDay: boolean;
}

export type SheetTime =
  | ClockTime
  | { readonly kind: "duration" | "elapsed"; readonly us: Micros }
  | { readonly kind: "empty" }
  | { readonly kind: "failed" };

export const TIME_EXPECTED =
  'expected a duration with its unit ("2m 10s"), a clock time ("23:58:10"), the time since the beginning ("T+12m") or "failed"';

const CLOCK =
  /^(?:(.+?)(?:t|,?\s+))??(\d\d?:\d\d(?::\d\d(?:[.,]\d+)?)?(?:\s?[ap]\.?\s?m\.?)?)\s?(z|utc|([+-])(\d\d):?(\d\d)?)?$/;

export function parseSheetTime(cell: string, format: TimeFormat = {}): SheetTime | undefined {
  const text = cell.normalize("NFKC").trim().toLowerCase().replace(/^'/, "");
  if (/^(?:|[-–—?]|n\/a|skipped|not (?:observed|measured))$/.test(text)) return { kind: "empty" };
  if (/^(?:failed|refused|never|aborted|no end|no copy)\b/.test(text)) return { kind: "failed" };
  const elapsed = /^t?\s?\+(.+)/.exec(text)?.[1];
  // A format with hours can be that of clock times, unlike mm:ss.
  const isShort = (format.fields?.[0] ?? format.unit ?? Infinity) * SECOND < HOUR;
  const seconds = isShort ? clockSeconds(elapsed ?? text, format) : undefined;
  if (typeof seconds === "string") return undefined;
  const us = seconds === undefined ? durationIn(elapsed ?? text, format) : Math.round(seconds * SECOND);
  return us === undefined ? clockIn(text) : { kind: elapsed ? "elapsed" : "duration", us };
}

/** A number without a unit is refused, because minutes that are read as seconds would meet any objective. */
function durationIn(text: string, { unit }: TimeFormat): Micros | undefined {
  if (/^0+(?:[.,]0+)?$/.test(text)) return 0;
  if (unit !== undefined && /^\d+(?:[.,]\d\d?)?$/.test(text))
    return Math.round(Number(text.replace(",", ".")) * unit * SECOND);
  return text.includes("-") ? undefined : parseDuration(text);
}

function clockIn(text: string): ClockTime | undefined {
  // Chinese has the half of the day before the time.
  const english = text.replace(/上午\s?([\d:.]+)/, "$1 am").replace(/下午\s?([\d:.]+)/, "$1 pm");
  const [, date, time, zone, sign, hours = "0", minutes = "0"] = CLOCK.exec(english) ?? [];
  const usOf = (day: string, order: (typeof DATE_ORDERS)[number]): Micros =>
    Math.round(secondsOf(`${day} ${time}`, order) * SECOND);
  const dayUs = usOf("1970-01-01", "ymd");
  const readingsUs = date === undefined ? [] : DATE_ORDERS.map((order) => usOf(date, order));
  if (Number.isNaN(dayUs) || (date !== undefined && readingsUs.every(Number.isNaN))) return undefined;
  const offsetUs = zone
    ? (sign === "-" ? -1 : 1) * (Number(hours) * HOUR + Number(minutes) * MINUTE)
    : undefined;
  return {
    kind: "clock",
    dayUs,
    offsetUs,
    readingsUs,
    mayBeDuration: /^\d+:\d\d:[\d.,]+$/.test(text),
    hasSeconds: /:\d\d:/.test(time ?? ""),
    hasHalfOfDay: /[ap]/.test(time ?? ""),
  };
}

/** Returns the time since 1970, if the text has a zone and an unambiguous date. */
export function instantOf(time: ClockTime): Micros | undefined {
  const localUs = localInstantOf(time);
  return localUs === undefined || time.offsetUs === undefined ? undefined : localUs - time.offsetUs;
}

/** The time since 1970 as if its zone were UTC. It is undefined unless the date has exactly one reading. */
export function localInstantOf({ readingsUs }: ClockTime): Micros | undefined {
  const [only, ...others] = new Set(readingsUs.filter((us) => !Number.isNaN(us)));
  return others.length > 0 ? undefined : only;
}

/** Of the days that the times can mean, those apply that come closest to `likelyUs`. */
export function elapsedUs(from: ClockTime, to: ClockTime, likelyUs: Micros): Micros {
  const zonesUs = from.offsetUs === undefined || to.offsetUs === undefined ? 0 : from.offsetUs - to.offsetUs;
  const [datedUs] = to.readingsUs
    .map((us, order) => us - (from.readingsUs[order] ?? Number.NaN) + zonesUs)
    .filter((us) => !Number.isNaN(us))
    .sort((a, b) => Math.abs(a - likelyUs) - Math.abs(b - likelyUs));
  const sameDayUs = to.dayUs - from.dayUs + zonesUs;
  return datedUs ?? sameDayUs + Math.round((likelyUs - sameDayUs) / DAY) * DAY;
}
