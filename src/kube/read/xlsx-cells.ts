/**
 * Writes the value of a workbook's cell as text. A number keeps all its digits, whatever its format shows, but it gets
 * the format's unit: 0.125 in the format `0%` is `12.5%`, and 4 in the format `0.0" GB"` is `4 GB`.
 *
 * ECMA-376 part 1 defines number formats in §18.8.31, and the two systems of dates in §18.17.4.
 */
import type { Cell } from "hucre/xlsx";
import { BREAK_IN_CELL } from "../../base/csv-text.ts";
import { formatDuration, MILLISECOND } from "../../base/units/time.ts";
import type { ParsedWorkbook } from "./xlsx.ts";

const DAY_MS = 86_400_000;
const EPOCHS_MS = { "1900": Date.UTC(1899, 11, 31), "1904": Date.UTC(1904, 0, 1) };
/** A cell before this year counts from the epoch, and so is a time of day or a duration. */
const DATE_YEAR_MIN = 1910;

/** A quoted text, an escaped character, padding, a part in brackets, or any other character. */
const FORMAT_TOKEN = /"[^"]*"|[\\_*].|\[[^\]]*\]|general|./giu;
/** As in `[h]:mm`, whose hours do not start again after a day. */
const ELAPSED = /\[(?:h+|m+|s+)\]/i;

export function cellText({ value, style }: Cell, dateSystem: ParsedWorkbook["dateSystem"] = "1900"): string {
  const format = style?.numFmt ?? "";
  if (value === null) return "";
  if (typeof value === "boolean") return value ? "TRUE" : "FALSE";
  if (typeof value === "string") return value.trim().replaceAll(/\s*[\r\n]\s*/g, BREAK_IN_CELL);
  if (typeof value === "number")
    return ELAPSED.test(format) ? timeText(value * DAY_MS, format) : numberText(value, format);
  if (Number.isNaN(value.getTime())) return "#NUM!";
  if (value.getUTCFullYear() < DATE_YEAR_MIN)
    return timeText(value.getTime() - EPOCHS_MS[dateSystem], format);
  const [date, dayMs] = [value.toISOString().slice(0, 10), value.getTime() % DAY_MS];
  return dayMs === 0 && !/h/i.test(codesOf(format)) ? date : `${date} ${timeText(dayMs, format)}`;
}

/** A time keeps its AM or PM and gains no seconds, because both show how it was typed. */
function timeText(totalMs: number, format: string): string {
  if (totalMs < 0) return `-${timeText(-totalMs, format)}`;
  const codes = codesOf(format);
  const ms = Math.round(totalMs);
  const [hours, minutes, seconds] = [
    Math.floor(ms / 3_600_000),
    Math.floor(ms / 60_000) % 60,
    (ms % 60_000) / 1000,
  ];
  // [mm]:ss shows 90:00, so under a header with "mm:ss", 1:30:00 would seem to be a typing error.
  if (hours > 0 && /\[(?:m+|s+)\]/i.test(format)) return formatDuration(ms * MILLISECOND);
  const padded = (number: number): string => `${number < 10 ? "0" : ""}${number}`;
  const hasSeconds = seconds > 0 || /s/i.test(codes) || ELAPSED.test(format);
  const rest = `:${padded(minutes)}${hasSeconds ? `:${padded(seconds)}` : ""}`;
  if (hours >= 24 || !/am\/pm|a\/p|上午\/下午/i.test(codes)) return `${hours}${rest}`;
  return `${hours % 12 || 12}${rest} ${hours < 12 ? "AM" : "PM"}`;
}

function numberText(value: number, format: string): string {
  const tokens = tokensOf(format);
  const isNumber = (token: string): boolean => /^(?:[0#?]|general)$/i.test(token);
  const [first, last] = [tokens.findIndex(isNumber), tokens.findLastIndex(isNumber)];
  // A comma after the digits divides by 1,000, and a condition chooses among units. The value has neither unit.
  if (first < 0 || tokens[last + 1] === "," || /\[[<>=]/.test(format)) return digitsOf(value);
  const digits = digitsOf(tokens.includes("%") ? 100 * value : value);
  const [before, after] = [tokens.slice(0, first), tokens.slice(last + 1)];
  return `${before.map(literalOf).join("")}${digits}${after.map(literalOf).join("")}`.trim();
}

/** A spreadsheet has 15 significant digits. A further zero keeps 1.125 from looking like 1125 with a separator. */
function digitsOf(value: number): string {
  return String(Number(value.toPrecision(15))).replace(/^[1-9]\d{0,2}\.\d{3}$/, "$&0");
}

/** Returns the tokens of the format's first section, which is that of positive numbers. */
function tokensOf(format: string): string[] {
  const tokens: string[] = format.match(FORMAT_TOKEN) ?? [];
  return tokens.includes(";") ? tokens.slice(0, tokens.indexOf(";")) : tokens;
}

function codesOf(format: string): string {
  return tokensOf(format)
    .filter((token) => token.length === 1)
    .join("");
}

function literalOf(token: string): string {
  if (token.startsWith('"')) return token.slice(1, -1);
  if (token.startsWith("\\")) return token.slice(1);
  // Brackets hold a currency with its locale, as in [$€-407], or a colour.
  if (token.startsWith("[")) return /^\[\$([^\]-]*)/.exec(token)?.[1] ?? "";
  return /^[_*.]/.test(token) ? "" : token;
}
