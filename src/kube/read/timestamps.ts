/** Reads times as programs and spreadsheets write them, without a locale. */
import { monthsNamed } from "../../base/units/calendar.ts";

/** The orders of the year, the month and the day that a date such as 11/02/26 can have. */
export const DATE_ORDERS = ["mdy", "dmy", "ymd"] as const;
type DateOrder = (typeof DATE_ORDERS)[number];

/** A Unix timestamp from this value on is in milliseconds. In seconds, it would be in the year 5138. */
const MILLISECONDS_FROM = 1e11;

const CLOCK =
  /(?:t|,?\s+)(\d\d?)(:\d\d(?::\d\d(?:[.,]\d+)?)?)\s?(?:([ap])\.?\s?m\.?)?\s?(?:z|utc|([+-]\d\d):?(\d\d)?)?$/;

/**
 * Returns the seconds since 1970, or NaN. `order` applies only to a date that does not show its own. A time without an
 * offset is read as UTC, and a date without a time as midnight.
 */
export function secondsOf(text: string, order: DateOrder): number {
  if (/^\d{9,}(?:\.\d+)?$/.test(text)) return Number(text) / (Number(text) >= MILLISECONDS_FROM ? 1000 : 1);
  const plain = text.normalize("NFKD").replaceAll(/\p{M}/gu, "").toLowerCase();
  const clock = CLOCK.exec(plain);
  const [, hour = "0", rest = ":00", half, offsetHours = "+00", offsetMinutes = "00"] = clock ?? [];
  const date = isoDate(plain.slice(0, clock?.index), order);
  if (date === undefined || (half !== undefined && Number(hour) > 12)) return Number.NaN;
  const hours = half === undefined ? hour : String((Number(hour) % 12) + (half === "p" ? 12 : 0));
  const time = `${hours.padStart(2, "0")}${rest.replace(",", ".")}`;
  return Date.parse(`${date}T${time}${offsetHours}:${offsetMinutes}`) / 1000;
}

function isoDate(text: string, assumed: DateOrder): string | undefined {
  const parts = text.split(/[\s,./-]+/);
  // Every locale that separates by points and ends with the year starts with the day.
  const order = /^\d{4}/.test(text) ? "ymd" : /^\d+\.|^\d+\W+[a-z]/.test(text) ? "dmy" : assumed;
  const [year = "", month = "", day = ""] = [..."ymd"].map((part) => parts[order.indexOf(part)]);
  const number = /^\d/.test(month)
    ? month
    : monthsNamed(month)
        .map((index) => index + 1)
        .join();
  const iso = `${year.length === 2 ? "20" : ""}${year}-${number.padStart(2, "0")}-${day.padStart(2, "0")}`;
  return parts.length === 3 && /^\d{4}-\d\d-\d\d$/.test(iso) ? iso : undefined;
}
