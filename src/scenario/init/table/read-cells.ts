/**
 * Reduces a table of services to what a study reads of it, so that the table can be passed on with the study. Its other
 * columns and rows can hold anything, such as passwords in a hidden column.
 *
 * An unused column is still searched for signs of a location, of data and of an objective. Only those signs are kept, so
 * the reduced table gives the same study. For example, the remark "only in dc1; login admin" becomes "only in centre dc1".
 */
import { asTextCell } from "../../../base/csv-text.ts";
import { type CsvRow, recordsOf } from "../../../kube/read/csv.ts";
import { Problems } from "../../../kube/read/problems.ts";
import { NO_FILES, type TextFile, withTexts } from "../../../kube/read/texts.ts";
import type { Site } from "../study/sites.ts";
import type { QuotedCell } from "./cells.ts";
import { columnNames } from "./columns.ts";
import { dataSignsOf } from "./data-signs.ts";
import { namedCentres, unreadLocations } from "./locations.ts";
import { readRows } from "./rows.ts";
import { openTables } from "./table-files.ts";
import { isDuration, unusedDurationColumns } from "./unused-durations.ts";

/** Returns undefined if no row is read. A table of which everything is read keeps its text. */
export function withReadCells(table: TextFile, sites: readonly Site[]): TextFile | undefined {
  const problems = new Problems();
  const [opened] = openTables([table.path], withTexts(NO_FILES, "", [table]), {}, problems);
  const rows = opened ? readRows(opened.text, table.path, problems).map(({ cells }) => cells) : [];
  if (rows[0] === undefined) return undefined;
  const { names, separator } = rows[0].header;
  const durationColumns = unusedDurationColumns(rows);
  const body = rows.map((row) =>
    readCellsOf(row, [...unreadLocations(row, sites), ...dataSignsOf(row, rows, true)], durationColumns),
  );
  const { header } = rows[0];
  // Where each centre has a column of marks, an empty one says that no row runs there.
  const isKept = (_: string, index: number): boolean =>
    isRead(header, index) ||
    body.some((cells) => cells[index] !== "") ||
    namedCentres(names[index] ?? "", sites) !== undefined;
  const records = [names, ...body].map((cells) => cells.filter(isKept).map(asTextCell));
  const written = [...recordsOf(table.text.replace(/^\uFEFF/, "").split(/\r\n|\n|\r/), separator)];
  const keptTexts = new Set(["", ...records.flat()]);
  const isWhole = written.every(({ cells }) => cells.every((cell) => keptTexts.has(asTextCell(cell))));
  if (isWhole && filledCount(written.map(({ cells }) => cells)) === filledCount(records)) return table;
  const quoted = (cell: string): string =>
    cell.includes(separator) || /["\r\n]/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell;
  return {
    path: table.path,
    text: records.map((cells) => `${cells.map(quoted).join(separator)}\n`).join(""),
  };
}

function readCellsOf(
  row: CsvRow,
  signs: readonly QuotedCell[],
  durationColumns: readonly string[],
): string[] {
  return row.header.names.map((header, index) => {
    const text = row.textAt(index);
    if (isRead(row.header, index)) return text;
    if (durationColumns.includes(header) && isDuration(text, header)) return text;
    return signs
      .filter((sign) => sign.index === index)
      .map((sign) => sign.text)
      .toReversed()
      .join("; ");
  });
}

/** The column of the environments is read before the others, to choose the rows. */
function isRead({ names, columnNames: columns }: CsvRow["header"], index: number): boolean {
  return columns[index] !== "" || columnNames([names[index] ?? ""])[0] === "environment";
}

function filledCount(records: readonly (readonly string[])[]): number {
  return records.flat().filter((cell) => cell !== "").length;
}
