/**
 * Rewrites the cells of a table of services into the plain forms that the readers of its columns know, such as `2～4个`
 * into `2~4`. Names keep their text, also in the calls that refer to them.
 */
import { halfWidth } from "../../../kube/read/chinese-cells.ts";
import { NOT_GIVEN } from "./cells.ts";
import type { ColumnName } from "./columns.ts";

const DOES_NOT_APPLY = /^(?:[无無－/／]|不涉及|不适用|暂无|——)$/;

export function isBlank(text: string): boolean {
  return text === "" || NOT_GIVEN.test(text) || DOES_NOT_APPLY.test(text);
}

/** Whether the cell says "no", or has an amount of 0. */
export function isNegative(text: string): boolean {
  return /^(?:no?|false|nein|non|否|[✗✘]|0 ?(?:[mgt]i?[bo]?)?)$/i.test(text);
}

export function plainCell(column: string, text: string): string {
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
