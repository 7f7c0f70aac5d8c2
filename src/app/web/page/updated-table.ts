/**
 * Puts the tables that the user has dropped on a study in place of its own. The sites and the values stay. Any cell of the old
 * rows may have been typed, also before the study was saved, so each one that the new table lacks is named.
 *
 * The page asks for columns that few tables have, such as the product and the RTO. A new table without such a column says nothing
 * about it, so each row keeps its cell. Otherwise every update would turn the databases into stateless services.
 */
import type { TextFile } from "../../../kube/read/texts.ts";
import type { ColumnName } from "../../../scenario/init/table/columns.ts";
import { COLUMN_WORDS, OFFERED_COLUMNS, withEntry } from "../services/headers.ts";
import { isBlankRow, type Sheet, type SheetRow, withNewColumn, withSheets } from "../services/sheet.ts";
import type { WorkState } from "./work.ts";

/** Files, with the sheets of the tables among them. */
export interface Sources {
  readonly files: readonly TextFile[];
  readonly sheets: readonly Sheet[];
}

const KEPT_COLUMNS: readonly ColumnName[] = [...OFFERED_COLUMNS, "runsIn"];

/** A study can have several tables. If a dropped file has the name of one, the others stay. */
export function withUpdatedTables(state: WorkState, old: Sources, dropped: Sources): WorkState {
  const namesakes = old.sheets.filter((sheet) =>
    dropped.files.some((file) => nameOf(file) === nameOf(sheet)),
  );
  const replaced = namesakes.length > 0 ? namesakes : old.sheets;
  const kept = old.files.filter(({ path }) => !replaced.some((sheet) => sheet.path === path));
  const sheets = dropped.sheets.map((sheet) => withKeptColumns(sheet, replaced));
  const added = withSheets(dropped.files, sheets).map((file) => ({
    path: namesakes.find((sheet) => nameOf(sheet) === nameOf(file))?.path ?? file.path,
    text: file.text,
  }));
  const { cells: _, ...typed } = state.typed;
  const losses = lostCells(replaced.flatMap(rowsOf), sheets.flatMap(rowsOf));
  return {
    ...state,
    typed: { ...typed, sources: [...kept, ...added] },
    losses: [...new Set([...state.losses, ...losses])],
  };
}

function nameOf({ path }: Pick<TextFile, "path">): string {
  return path.replace(/^.*\//, "");
}

/** A kept column has its old header, which can give the unit of its cells. */
function withKeptColumns(updated: Sheet, replaced: readonly Sheet[]): Sheet {
  const named = updated.rows.filter((row) => cellsOf(updated, row).has("name"));
  const successors = new Map(named.map((row) => [keyOf(cellsOf(updated, row)), row.id]));
  let sheet = updated;
  for (const old of replaced)
    for (const [index, column] of old.columns.entries()) {
      if (column === "" || !KEPT_COLUMNS.includes(column) || updated.columns.includes(column)) continue;
      const entries = old.rows.flatMap((row) => {
        const [id, text] = [successors.get(keyOf(cellsOf(old, row))), row.cells[index]?.trim()];
        return id === undefined || !text ? [] : { id, text };
      });
      if (entries.length === 0) continue;
      const header = old.header.cells[index] ?? "";
      const isAdded = sheet.header.cells.slice(updated.columns.length).includes(header);
      if (!isAdded) sheet = withNewColumn(sheet, header, column);
      const at = sheet.header.cells.lastIndexOf(header);
      for (const { id, text } of entries) sheet = withEntry(sheet, id, column, at, text);
    }
  return sheet;
}

/** The filled cells of a row, by the columns that are read. */
type Row = ReadonlyMap<ColumnName, string>;

function rowsOf(sheet: Sheet): Row[] {
  return sheet.rows.filter((row) => !isBlankRow(row)).map((row) => cellsOf(sheet, row));
}

function cellsOf({ columns }: Sheet, { cells }: SheetRow): Row {
  return new Map(
    columns.flatMap((column, index) => {
      const text = cells[index]?.trim();
      return column === "" || !text ? [] : [[column, text] as const];
    }),
  );
}

function keyOf(row: Row): string {
  return [row.get("name"), row.get("namespace"), row.get("environment")].join();
}

/** The lines stay until the user dismisses them, so they must still be true after the next table. */
function lostCells(before: readonly Row[], after: readonly Row[]): string[] {
  const updated = new Map(after.map((row) => [keyOf(row), row]));
  return before.flatMap((row) => {
    const successor = updated.get(keyOf(row));
    if (successor === undefined) return `This row was removed: ${[...row.values()].join(", ")}`;
    return [...row].flatMap(([column, text]) => {
      const replacement = successor.get(column);
      if (replacement === text) return [];
      const change = replacement === undefined ? "removed" : `replaced by ${replacement}`;
      return `${row.get("name")}, ${COLUMN_WORDS[column].label}: ${text} was ${change}`;
    });
  });
}
