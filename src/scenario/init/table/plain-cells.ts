/**
 * Rewrites the cells of a table of services into the plain forms that the readers of its columns know, such as `2～4个`
 * into `2~4`, and `0:01:30` into `90s`. Names keep their text, also in the calls that refer to them.
 */
import { parseDuration, SECOND } from "../../../base/units/time.js";
import { halfWidth } from "../../../kube/read/chinese-cells.js";
import type { CsvRow } from "../../../kube/read/csv.js";
import { headerOf, NOT_GIVEN, type WarnOfRow } from "./cells.js";
import { COLUMNS, type ColumnName, OBJECTIVE_COLUMNS, unitIn } from "./columns.js";

const DOES_NOT_APPLY = /^(?:[无無－/／]|不涉及|不适用|暂无|——)$/;

export function isBlank(text: string): boolean {
  return text === "" || NOT_GIVEN.test(text) || DOES_NOT_APPLY.test(text);
}

/** Whether the cell says "no", or has an amount of 0. */
export function isNegative(text: string): boolean {
  return /^(?:no?|false|nein|non|否|[✗✘]|0 ?(?:[mgt]i?[bo]?)?)$/i.test(text);
}

export function plainCell(column: string, text: string, header: string): string {
  if (column === "name" || column === "displayName") return text;
  if (DOES_NOT_APPLY.test(text)) return "-";
  switch (column as ColumnName) {
    case "namespace":
    case "pool":
    case "environment":
      return text;
    case "calls":
      return text
        .replaceAll(/[、，；]/g, ",")
        .replaceAll(/[：（(]?[\d０-９.．]+\s*[%％]）?/g, halfWidth)
        .replaceAll("：", ":");
    case "replicas":
    case "minReplicas":
    case "maxReplicas":
    case "range":
      return plainCount(halfWidth(text));
    case "growth":
      return halfWidth(text).replace(/^(每?(?:月|季度?|年))(.+)/, "$2 $1");
    case "startup":
      return plainStartup(halfWidth(text), header);
    case "rto":
    case "rpo":
    case "localRto":
    case "localRpo":
      return plainObjective(halfWidth(text), header);
    default:
      return halfWidth(text);
  }
}

function plainCount(text: string): string {
  return text
    .replace(/^是$/, "yes")
    .replace(/^否$/, "no")
    .replaceAll(/(?<=\d)\s*(?:[个個台]?(?:副本|实例)|[个個台])/g, "")
    .replace(/[至到]/, "-");
}

/** A spreadsheet shows four hours as 4:00. In a start-up time, or under "RTO (min)", that is more likely 4 minutes. */
const HOURS_AND_MINUTES = /^\d+:[0-5]\d(?= ?[ap]m$|$)/i;

function plainStartup(text: string, header: string): string {
  const isInMinutes = /mm:ss/i.test(header) || unitIn(header, COLUMNS.startup) === 60;
  const isShort = isInMinutes && /^\d\d?:\d\d$/.test(text);
  return durationText(isShort ? `0:${text.padStart(5, "0")}` : text) ?? text;
}

function plainObjective(text: string, header: string): string {
  const isInMinutes = (unitIn(header, COLUMNS.localRto) || unitIn(header, COLUMNS.rto) || 3600) < 3600;
  return durationText(isInMinutes ? text : text.replace(HOURS_AND_MINUTES, "$&:00")) ?? text;
}

/** Some spreadsheets show a duration of five minutes as 12:05:00 AM. */
const STORED_TIME = /^(\d+):([0-5]\d):([0-5]\d(?:\.\d+)?)(?: ?([ap])m)?$/i;

/** Returns a duration that a spreadsheet stores as a time, in seconds. */
function durationText(text: string): string | undefined {
  const [, hours, minutes, seconds, half] = STORED_TIME.exec(text) ?? [];
  const dayHours = half === undefined ? Number(hours) : (Number(hours) % 12) + (/p/i.test(half) ? 12 : 0);
  const us = parseDuration(`${dayHours}h${minutes}m${seconds}s`);
  return us === undefined ? undefined : `${us / SECOND}s`;
}

export function warnOfShortTimes(cells: CsvRow, warn: WarnOfRow): void {
  for (const column of OBJECTIVE_COLUMNS) {
    const written = halfWidth(cells.writtenText(column));
    if (HOURS_AND_MINUTES.test(written) && cells.optionalText(column) !== written)
      warn(column, `times with one colon in "${headerOf(cells, column)}" are read as hours and minutes`);
  }
}
