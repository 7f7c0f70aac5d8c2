/** Fits the table of a check's single replicas into a terminal, with one line for each. */
import type { ReviewedFinding } from "../../base/check/review.ts";
import { type TextTable, tableLines } from "../../base/text-table.ts";
import { nameText } from "../../base/words.ts";
import { tableOf } from "../check/single-replicas.ts";
import { fixText, locationText } from "../check/words.ts";

const GAP = 2;
const PATH_WIDTH_MIN = 16;

/** The first line is the header. Paths lose their beginning, and then the last columns are left out. */
export function singleReplicaRows(
  group: readonly ReviewedFinding[],
  rowsMax: number,
  width: number,
): string[] {
  const shown = group.length <= rowsMax + 1 ? group : group.slice(0, rowsMax);
  const free = width - (linesOf(tableOf(shown, ["File", () => ""]))[0] ?? "").indexOf("FILE");
  let table = tableOf(shown, ["File", (one) => shortPath(locationText(one), free)]);
  while (table.header.length > 1 && widthOf(table) > width)
    table = { ...table, header: table.header.slice(0, -1) };
  return [
    ...linesOf(table),
    ...(shown.length < group.length ? [`and ${group.length - shown.length} more`] : []),
  ];
}

/** The first fix stands for the others. It is empty if no fixes were searched for. */
export function sharedFixText(group: readonly ReviewedFinding[]): string {
  const safe = group.filter(({ fix }) => fix?.applicability === "safe" && fix.obstacle === undefined);
  const first = safe[0] ?? group.find(({ fix }) => fix) ?? group.find(({ noFix }) => noFix);
  if (first === undefined) return "";
  const { subject, fix, noFix } = first;
  if (fix === undefined) return `${nameText(subject)} has none. ${noFix}`;
  const others = safe.length > 1 ? ` --fix changes ${safe.length} of these workloads.` : "";
  return `For ${nameText(subject)}, at ${locationText(fix)}: ${fixText(fix)}.${others}`;
}

function linesOf(table: TextTable): string[] {
  return tableLines({ ...table, header: table.header.map((title) => title.toUpperCase()), gap: GAP });
}

function widthOf(table: TextTable): number {
  return Math.max(...linesOf(table).map(({ length }) => length));
}

function shortPath(path: string, width: number): string {
  if (path.length <= width || width < PATH_WIDTH_MIN) return path;
  return `…${path.slice(1 - width).replace(/^[^/]*(?=\/)/, "")}`;
}
