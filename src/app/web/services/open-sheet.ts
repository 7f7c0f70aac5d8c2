/** Divides the text of a table into a sheet, with the reader's own parser. It also does so if the reader refuses the table. */
import { fromTextCell } from "../../../base/csv-text.ts";
import { withoutFence } from "../../../base/units/text.ts";
import { HEADER_LINE_MAX, recordsOf, SEPARATORS } from "../../../kube/read/csv.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import { COLUMNS, type ColumnName, columnNames } from "../../../scenario/init/table/columns.ts";
import { layoutOf } from "../../../scenario/init/table/layout.ts";
import { serviceHeaderOf } from "../../../scenario/init/table/table-files.ts";
import { withJoinedHeader } from "../../../scenario/init/table/two-row-header.ts";
import { emptySheet, isBlankRow, type Sheet, type SheetRow, writtenText } from "./sheet.ts";

const LINE_END = /\r\n|\n|\r/;

/** A workbook or a table in a code page, which the page has not converted, has no columns. */
export function openedSheet({ path, text, bytes }: TextFile): Sheet {
  const sheet =
    bytes !== undefined
      ? { ...emptySheet(path), header: { id: 0, cells: [] }, rows: [], columns: [] }
      : text.trim() === ""
        ? emptySheet(path)
        : { ...dividedSheet(path, withJoinedHeader(text)), newline: LINE_END.exec(text)?.[0] ?? "\n" };
  const { header, columns } = sheet;
  return { ...sheet, opened: { text, written: writtenText(sheet), headers: header.cells, columns } };
}

function dividedSheet(path: string, text: string): Omit<Sheet, "newline"> {
  const lines = text.split(LINE_END);
  const { line: headerLine, separator, isData } = headerPlace(text);
  const records = [...recordsOf(cleanLines(text), separator)].filter(({ line }) => line >= headerLine);
  const all = records.map(({ cells, line, lineCount, hasUnclosedQuote }): SheetRow => {
    const rowLines = lines.slice(line - 1, line - 1 + lineCount);
    const texts = hasUnclosedQuote ? rowLines.join("").replaceAll('"', "").split(separator) : cells;
    return { id: line, cells: texts.map(fromTextCell), lines: rowLines };
  });
  const [first = { id: 0, cells: [] }] = all;
  const header = isData ? { id: 0, cells: first.cells.map((_, index) => `Column ${index + 1}`) } : first;
  const end = Math.max(1, all.findLastIndex((row) => !isBlankRow(row)) + 1);
  return {
    path,
    separator,
    above: lines.slice(0, headerLine - 1),
    below: all.slice(end).flatMap((row) => row.lines ?? []),
    header,
    rows: all.slice(isData ? 0 : 1, end),
    columns: columnsOf(text, header.cells),
    nextId: lines.length + 1,
    opened: undefined,
  };
}

/** Returns what each column of a header holds, by the rows of `text`. */
export function columnsOf(text: string, headers: readonly string[]): (ColumnName | "")[] {
  const alone = columnNames(headers);
  return layoutOf(text)
    .columnNames(headers)
    .slice(0, headers.findLastIndex((header) => header !== "") + 1)
    .map((column, index) => {
      // The layout leaves out a column of several environments, which has chosen the rows before.
      if (alone[index] === "environment") return "environment";
      return Object.hasOwn(COLUMNS, column) ? (column as ColumnName) : "";
    });
}

interface HeaderPlace {
  readonly line: number;
  readonly separator: string;
  /** True if the table has no header, and this is its first row. */
  readonly isData: boolean;
}

/** A title such as "Services" has one of the required columns too. Without a better header, the first of the widest rows is taken. */
function headerPlace(text: string): HeaderPlace {
  const { line, separator, missing } = serviceHeaderOf(text);
  if (missing.length <= 2) return { line, separator, isData: false };
  const head = cleanLines(text).slice(0, HEADER_LINE_MAX);
  let widest = { line, separator, cells: [] as readonly string[] };
  for (const candidate of SEPARATORS) {
    const records = [...recordsOf(head, candidate)];
    for (const record of records) {
      const cells = record.cells.filter(Boolean);
      if (cells.length > widest.cells.length) widest = { line: record.line, separator: candidate, cells };
    }
  }
  // In a table without a header, an earlier row can have empty cells.
  const isData = hasAmounts(widest.cells);
  const firstRow = [...recordsOf(head, widest.separator)].find(({ cells }) => hasAmounts(cells));
  return {
    line: isData ? (firstRow?.line ?? widest.line) : widest.line,
    separator: widest.separator,
    isData,
  };
}

function hasAmounts(cells: readonly string[]): boolean {
  return cells.filter((cell) => /^\d/.test(cell)).length >= 3;
}

function cleanLines(text: string): string[] {
  return withoutFence(text.replace(/^\uFEFF/, "")).split(LINE_END);
}
