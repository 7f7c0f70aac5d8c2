/**
 * The unit or the format of times that a header states, such as `(min)` or `(mm:ss)`. It is split off the header, so that it
 * never decides which column that is, and is then applied to the cells: `15:00` under "Local RTO (mm:ss)" is 15 minutes
 * in the column "Local RTO".
 */
import { sumOf } from "../../base/units/lists.ts";
import { TIME_UNITS, unitAtStart } from "../../base/units/time-words.ts";
import { halfWidth } from "./chinese-cells.ts";

const [DAY, HOUR, MINUTE] = [86_400, 3600, 60];

/** All units are in seconds. */
export interface TimeFormat {
  /** The unit of a bare number. */
  readonly unit?: number | undefined;
  /** The units of the fields between colons. */
  readonly fields?: readonly number[] | undefined;
}

/** Swedish has tt for hours, and German for days. */
const FIELD_WORDS = [
  [DAY, "d+|days?|tt|jj|дд|[天日]"],
  [HOUR, "\\[?h+\\]?|hrs?|hours?|std|tt|uu?|gg|чч?|час|小?[时時]間?|시간?"],
  [MINUTE, "\\[?m+\\]?|mi|nn|min\\p{L}*|мм?|мин|分[钟鐘]?|분"],
  [1, "ss?|se[cgk]\\p{L}*|сс?|сек|秒|초"],
] as const;
const [DAYS, HOURS, MINUTES, SECONDS] = FIELD_WORDS.map(([, words]) => `(${words})`);
const COLON = "\\s*:\\s*";
const CLOCK_FORMAT = new RegExp(
  `(?<![a-zа-я])(?:(?:${DAYS}[:. ])?${HOURS}${COLON})?${MINUTES}(?:${COLON}${SECONDS}(?:[.,][0fs]+)?)?(?![a-zа-я])`,
  "giu",
);
/** The words that introduce a unit or a format, as in "RTO (in Minuten)". */
const INTRODUCTION = /^(?:in|en|em|w|v|в|as|format|unit|einheit|单位|單位|単位|格式)$/;
/** A part in brackets, or the last word, which may be introduced. */
const NOTE = /[([【][^()[\]【】]*[)\]】]|(?:\s\p{L}{1,2}(?= ))?[\s_/,-]+[\p{L}\p{M}]+\.?$/gu;

/** A unit can also be a word of the title, as in "Replicas (min)", so the caller decides whether the column has times. */
export function splitHeader(header: string): { readonly title: string; readonly format: TimeFormat } {
  let fields: number[] | undefined;
  let unit: number | undefined;
  const title = halfWidth(header)
    .replace(CLOCK_FORMAT, (whole: string, ...groups: unknown[]) => {
      if (!whole.includes(":")) return whole;
      fields = FIELD_WORDS.flatMap(([seconds], index) => (groups[index] === undefined ? [] : seconds));
      return "";
    })
    .replace(NOTE, (note) => {
      const words = note.toLowerCase().match(/[\p{L}\p{M}\d%]+/gu) ?? [];
      const [word, ...others] = words.filter(
        (each, index) => index === words.length - 1 || !INTRODUCTION.test(each),
      );
      if (word === undefined || (fields && INTRODUCTION.test(word) && others.length === 0)) return "";
      const seconds = TIME_UNITS.find(([pattern]) => pattern.test(word))?.[1];
      if (seconds === undefined || others.length > 0) return note;
      unit ??= seconds;
      return "";
    });
  return { title: title.trim(), format: { unit, fields } };
}

/** Returns the format with colons as the header has it, such as `mm:ss`. */
export function clockFormatIn(header: string): string | undefined {
  return halfWidth(header)
    .match(CLOCK_FORMAT)
    ?.find((found) => found.includes(":"));
}

/** Some spreadsheets show a duration of five minutes as 12:05:00 AM. */
const CLOCK = /^(\d+(?::[0-5]\d){1,3}(?:[.,]\d+)?)\s*(?:([ap])m|(\p{L}+)\.?)?$/iu;

/**
 * Reads a duration with colons, and returns seconds. It is "unstated" if the text has one colon and nothing says what is
 * before it, and "contradictory" if it does not fit the format. Any other text gives undefined.
 */
export function clockSeconds(
  text: string,
  format: TimeFormat,
): number | "unstated" | "contradictory" | undefined {
  const [, digits, halfOfDay, word] = CLOCK.exec(text) ?? [];
  const cellUnit = word === undefined ? undefined : unitAtStart(word.toLowerCase())?.seconds;
  if (digits === undefined || (word !== undefined && cellUnit === undefined)) return undefined;
  const [first = 0, ...rest] = digits.replace(",", ".").split(":").map(Number);
  const values = [halfOfDay === undefined ? first : (first % 12) + (/p/i.test(halfOfDay) ? 12 : 0), ...rest];
  const units = unitsOf(values, cellUnit === undefined ? format : { unit: cellUnit });
  return typeof units === "string"
    ? units
    : sumOf([...units.entries()], ([index, unit]) => unit * Number(values[index]));
}

function unitsOf(
  values: readonly number[],
  { unit, fields }: TimeFormat,
): readonly number[] | "unstated" | "contradictory" {
  if (fields?.length === values.length) return fields;
  if (values.length === 2) {
    if (fields !== undefined || unit === undefined || unit > HOUR) return "unstated";
    return unit === HOUR ? [HOUR, MINUTE] : [MINUTE, 1];
  }
  // A spreadsheet turns a typed 30:00 into 30:00:00, which cannot be told from 30 hours.
  const mayBeShifted = fields?.[0] === MINUTE && values[0] !== 0 && values[2] === 0;
  return values.length > 3 || mayBeShifted ? "contradictory" : [HOUR, MINUTE, 1];
}

/** The message for a cell that is "contradictory". */
export function formatExpected(header: string): string {
  return `expected a time in the format of the header ${JSON.stringify(header)}, or with its unit, such as "30 min" or "4 h"`;
}
