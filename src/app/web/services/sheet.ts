/**
 * The text of a table, divided into the cells that the page edits. The page writes it back after each edit, and the engine
 * then reads that text like any other file. A row that was not edited keeps its own text, and so does a whole table.
 */
import { asTextCell } from "../../../base/csv-text.ts";
import { isDeepEqual } from "../../../base/units/plain-data.ts";
import type { TextFile } from "../../../kube/read/texts.ts";
import type { ColumnName } from "../../../scenario/init/table/columns.ts";

export interface Sheet {
  readonly path: string;
  readonly separator: string;
  readonly newline: string;
  /** The lines above the header, such as a title, and the blank ones at the end. */
  readonly above: readonly string[];
  readonly below: readonly string[];
  readonly header: SheetRow;
  readonly rows: readonly SheetRow[];
  /** What each column holds, or "". Columns that follow them have no header. */
  readonly columns: readonly (ColumnName | "")[];
  /** No two rows ever have the same id. */
  readonly nextId: number;
  /** It is undefined for a table that the page has started. */
  readonly opened: OpenedSheet | undefined;
}

interface OpenedSheet extends Pick<Sheet, "columns"> {
  readonly text: string;
  /** What {@link writtenText} gave before any edit. It differs from `text` in a header of two rows, for example. */
  readonly written: string;
  readonly headers: readonly string[];
}

export interface SheetRow {
  readonly id: number;
  readonly cells: readonly string[];
  /** The row's lines in the file, until it is edited. */
  readonly lines?: readonly string[];
}

const NEW_COLUMNS = ["name", "replicas", "cpu", "memory", "calls", "profile"] as const;
const NEW_ROWS = 3;

export function emptySheet(path: string): Sheet {
  const header = { id: 0, cells: ["Name", "Replicas", "CPU", "Memory", "Calls", "Profile"] };
  const layout = { separator: ",", newline: "\n", above: [], below: [""] };
  return withRows(
    { path, ...layout, header, rows: [], columns: NEW_COLUMNS, nextId: 1, opened: undefined },
    NEW_ROWS,
  );
}

export function isBlankRow({ cells }: SheetRow): boolean {
  return cells.every((cell) => cell.trim() === "");
}

/** Returns `files` with each sheet in place of its table. A new table is a file only once it has a row. */
export function withSheets(files: readonly TextFile[], sheets: readonly Sheet[]): TextFile[] {
  const fileOf = (sheet: Sheet): TextFile => {
    const text = writtenText(sheet);
    return { path: sheet.path, text: text === sheet.opened?.written ? sheet.opened.text : text };
  };
  const started = sheets.filter(({ opened, rows }) => opened === undefined && !rows.every(isBlankRow));
  return [
    ...files.map((file) => {
      const sheet = sheets.find(({ path }) => path === file.path);
      // A table that the page has not converted keeps its bytes until it is edited.
      const written = sheet === undefined ? file : fileOf(sheet);
      return written.text === file.text ? file : written;
    }),
    ...started.map(fileOf),
  ];
}

export function writtenText(sheet: Sheet): string {
  const records = [sheet.header, ...sheet.rows].flatMap((row) => linesOf(row, sheet));
  return [...sheet.above, ...records, ...sheet.below].join(sheet.newline);
}

/** Returns the line of the written text on which each row begins, by the row's id. */
export function firstLines(sheet: Sheet): Map<number, number> {
  const found = new Map<number, number>();
  let line = sheet.above.length + linesOf(sheet.header, sheet).length + 1;
  for (const row of sheet.rows) {
    const count = linesOf(row, sheet).length;
    if (count > 0) found.set(row.id, line);
    line += count;
  }
  return found;
}

function linesOf(row: SheetRow, { separator }: Sheet): readonly string[] {
  if (row.lines !== undefined) return row.lines;
  if (isBlankRow(row)) return [];
  const written = row.cells.map((cell) => {
    const text = asTextCell(cell.trim());
    return text.includes(separator) || /["\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
  });
  return written.join(separator).split("\n");
}

/** A row with too few cells gets the missing ones. */
export function withCell(sheet: Sheet, id: number, index: number, text: string): Sheet {
  return withCells(sheet, id, (cells) => padded(cells, sheet.columns.length).with(index, text));
}

/** Gives a row as many cells as the header has. */
export function withFittedRow(sheet: Sheet, id: number): Sheet {
  const { length } = sheet.columns;
  return withCells(sheet, id, (cells) => padded(cells, length).slice(0, length));
}

function withCells(sheet: Sheet, id: number, change: (cells: readonly string[]) => string[]): Sheet {
  return {
    ...sheet,
    rows: sheet.rows.map((row) => (row.id === id ? { id, cells: change(row.cells) } : row)),
  };
}

function padded(cells: readonly string[], length: number): string[] {
  return Array.from({ length: Math.max(length, cells.length) }, (_, index) => cells[index] ?? "");
}

export function withRows(sheet: Sheet, count: number): Sheet {
  const added = Array.from({ length: count }, (_, index) => ({ id: sheet.nextId + index, cells: [] }));
  return { ...sheet, rows: [...sheet.rows, ...added], nextId: sheet.nextId + count };
}

export function withoutRows(sheet: Sheet, ids: readonly number[]): Sheet {
  return { ...sheet, rows: sheet.rows.filter(({ id }) => !ids.includes(id)) };
}

export function withHeader(sheet: Sheet, index: number, text: string, column: ColumnName | ""): Sheet {
  const header = { id: sheet.header.id, cells: sheet.header.cells.with(index, text) };
  return { ...sheet, header, columns: sheet.columns.with(index, column) };
}

/** A row that had too few or too many cells still has, so that none of its cells gets a new meaning. */
export function withNewColumn(sheet: Sheet, text: string, column: ColumnName): Sheet {
  const { length } = sheet.columns;
  const inserted = ({ id, cells }: SheetRow, cell: string): SheetRow => ({
    id,
    cells: cells.toSpliced(length, 0, cell),
  });
  const widened = (row: SheetRow): SheetRow => {
    const { cells, lines } = row;
    // A heading may have a single cell.
    if (isBlankRow(row) || cells.length === 1 || cells[length] === "") return row;
    if (lines === undefined || cells.length > length) return inserted(row, "");
    return { ...inserted(row, ""), lines: lines.with(-1, `${lines.at(-1)}${sheet.separator}`) };
  };
  return {
    ...sheet,
    header: inserted(sheet.header, text),
    rows: sheet.rows.map(widened),
    columns: [...sheet.columns, column],
  };
}

/** Leaves out the title and the unused columns. A cell beyond the last column is an error, so a mark stays in its place. */
export function withUsedColumns(sheet: Sheet): Sheet {
  const { columns } = sheet;
  const reduced = (row: SheetRow): SheetRow => {
    const cells = row.cells.flatMap((cell, index) => {
      if (index >= columns.length) return cell && "?";
      return columns[index] === "" ? [] : cell;
    });
    return isDeepEqual(cells, row.cells) ? row : { id: row.id, cells };
  };
  return { ...sheet, above: [], header: reduced(sheet.header), rows: sheet.rows.map(reduced) };
}

export function areSameFiles(a: readonly TextFile[], b: readonly TextFile[]): boolean {
  return (
    a.length === b.length &&
    a.every(({ path, text }, index) => path === b[index]?.path && text === b[index].text)
  );
}
