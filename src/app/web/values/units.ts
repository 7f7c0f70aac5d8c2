/** Converts between the values of a scenario and the text of a field, which shows its unit beside it. */
import { compactDuration, parseDuration } from "../../../base/units/time.ts";
import { type Placeholder, UNITS } from "../../../scenario/init/study/placeholder-table.ts";

export const PLAIN_NUMBER = /^-?(?:\d+\.?\d*|\.\d+)$/;

/** A value keeps its own unit if it has no short form in that of the field. */
export function shownText(written: string, unit: Placeholder["unit"]): string {
  const suffix = typeof unit === "string" ? UNITS[unit] : undefined;
  if (!suffix) return written;
  const number = written.slice(0, -suffix.length);
  if (written.endsWith(suffix) && PLAIN_NUMBER.test(number)) return number;
  const [us, unitUs] = [parseDuration(written), parseDuration(`1${suffix}`)];
  const converted = us === undefined || unitUs === undefined ? "" : String(us / unitUs);
  return /^\d+(?:\.\d{1,3})?$/.test(converted) ? converted : written;
}

/** A number may be followed by the field's unit, or by another one such as in `2 TB`. The schema checks the result. */
export function writtenValue(typed: string, unit: Placeholder["unit"]): string | number | boolean {
  if (typeof unit !== "string") return typed === "true" || typed === "false" ? typed === "true" : typed;
  const text = typed
    .trim()
    // A comma before three digits may separate thousands.
    .replace(/^(\d+),(\d{1,2})(?![\d,])/, "$1.$2")
    // As in a table of services, GB of memory are GiB.
    .replace(/GB$/, unit === "GiB" ? unit : "GB");
  const number = text.endsWith(unit) ? text.slice(0, -unit.length).trimEnd() : text;
  const suffix = UNITS[unit];
  if (PLAIN_NUMBER.test(number)) return suffix === undefined ? Number(number) : `${Number(number)}${suffix}`;
  const isTime = parseDuration(`1${suffix}`) !== undefined;
  if (isTime && parseDuration(text) !== undefined) return compactDuration(text);
  return text.replace(/(?<=\d)\s+(?=[a-z%])/gi, "");
}
