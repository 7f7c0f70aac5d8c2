/**
 * Joins a header of two rows, in which the upper one says which failures each RTO and RPO is for. A merged cell has its text in
 * its first column, and in a CSV file also in its first row.
 *
 *     Service   Pods   HA            DR
 *                      RTO    RPO    RTO    RPO
 *
 * This becomes "Service, Pods, Local RTO, Local RPO, RTO, RPO".
 */
import { HEAD_LENGTH, missingColumns, recordsOf } from "../../../kube/read/csv.ts";
import { columnNames, isLocalGroup, isObjectiveColumn, REQUIRED_COLUMNS } from "./columns.ts";

/** Blanks the other lines of the header, so that the line numbers stay. Any other table is returned as it is. */
export function withJoinedHeader(text: string): string {
  const head = text.slice(0, HEAD_LENGTH);
  const { line, separator, missing } = missingColumns(head, REQUIRED_COLUMNS, { columnNames });
  const records = [...recordsOf(head.split(/\r\n|\n|\r/), separator)];
  const found = records.findIndex((record) => record.line === line);
  const hasObjective = (index: number): boolean =>
    columnNames(records[index]?.cells ?? []).some(isObjectiveColumn);
  // An objective whose cell spans both rows is in the upper one too.
  const lowerIndex = [found + 1, found].find(hasObjective) ?? 0;
  const [upper, lower] = [records[lowerIndex - 1], records[lowerIndex]];
  if (upper === undefined || lower === undefined) return text;
  const isComplete = lowerIndex === found && missing.length === 0;
  const cells = joinedCells(upper.cells, lower.cells, isComplete);
  const columns = columnNames(cells);
  if (!REQUIRED_COLUMNS.every((name) => columns.includes(name))) return text;
  // A row of data has a number of replicas, whatever its remarks say.
  if (/^\d/.test(lower.cells[columnNames(upper.cells).indexOf("replicas")] ?? "")) return text;
  if (isComplete && cells.every((cell, index) => cell === lower.cells[index])) return text;
  const lines = text.split(/\r\n|\n|\r/).fill("", upper.line - 1, lower.line - 1 + lower.lineCount);
  lines[lower.line - 1] = cells
    .map((cell) => `"${cell.replaceAll('"', '""').replaceAll("\n", " ")}"`)
    .join(separator);
  return lines.join("\n");
}

function joinedCells(upper: readonly string[], lower: readonly string[], isComplete: boolean): string[] {
  let group = "";
  return Array.from({ length: Math.max(lower.length, isComplete ? 0 : upper.length) }, (_, index) => {
    const [above = "", cell = ""] = [upper[index], lower[index]];
    const [column = ""] = columnNames([cell]);
    // A title, or the group of other columns, does not reach the objectives.
    group = isObjectiveColumn(column) ? above || group : "";
    const local = `Local ${cell}`;
    if (/^r[tp]o$/.test(column) && isLocalGroup(group) && columnNames([local])[0] !== "") return local;
    // Below "CPU", a cell may have only the unit.
    // Below "RTO", "Site" is the failure, and no location.
    const isOfObjective = column === "runsIn" && columnNames([`${above} ${cell}`]).some(isObjectiveColumn);
    const isUnknown = (column === "" || isOfObjective) && !isComplete && above !== cell;
    return isUnknown ? `${above} ${cell}`.trim() : cell;
  });
}
