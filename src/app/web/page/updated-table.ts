/**
 * Puts the tables that the user has dropped on a study in place of its own. The sites and the values stay. Any cell of the old
 * rows may have been typed, also before the study was saved, so each one that the new table lacks is named.
 */
import type { TextFile } from "../../../kube/read/texts.js";
import { isBlankRow, type Sheet } from "../services/sheet.js";
import type { WorkState } from "./work.js";

/** Files, with the sheets of the tables among them. */
export interface Sources {
  readonly files: readonly TextFile[];
  readonly sheets: readonly Sheet[];
}

/** A study can have several tables. If a dropped file has the name of one, the others stay. */
export function withUpdatedTables(state: WorkState, old: Sources, dropped: Sources): WorkState {
  const namesakes = old.sheets.filter((sheet) =>
    dropped.files.some((file) => nameOf(file) === nameOf(sheet)),
  );
  const replaced = namesakes.length > 0 ? namesakes : old.sheets;
  const kept = old.files.filter(({ path }) => !replaced.some((sheet) => sheet.path === path));
  const added = dropped.files.map((file) => ({
    path: namesakes.find((sheet) => nameOf(sheet) === nameOf(file))?.path ?? file.path,
    text: file.text,
  }));
  const { cells: _, ...typed } = state.typed;
  const losses = lostCells(replaced.flatMap(rowsOf), dropped.sheets.flatMap(rowsOf));
  return {
    ...state,
    typed: { ...typed, sources: [...kept, ...added] },
    losses: [...new Set([...state.losses, ...losses])],
  };
}

function nameOf({ path }: Pick<TextFile, "path">): string {
  return path.replace(/^.*\//, "");
}

/** The filled cells of a row, by the columns that are read. */
type Row = ReadonlyMap<string, string>;

function rowsOf({ rows, columns }: Sheet): Row[] {
  return rows
    .filter((row) => !isBlankRow(row))
    .map(({ cells }) => columns.map((column, index) => [column, cells[index]?.trim() ?? ""] as const))
    .map((entries) => new Map(entries.filter(([column, text]) => column !== "" && text !== "")));
}

function lostCells(before: readonly Row[], after: readonly Row[]): string[] {
  const keyOf = (row: Row): string =>
    ["name", "namespace", "environment"].map((column) => row.get(column)).join();
  const updated = new Map(after.map((row) => [keyOf(row), row]));
  return before.flatMap((row) => {
    const successor = updated.get(keyOf(row));
    if (successor === undefined) return `The new table has no row ${[...row.values()].join(", ")}`;
    return [...row]
      .filter(([column, text]) => successor.get(column) !== text)
      .map(
        ([column, text]) =>
          `${row.get("name")}, ${column}: ${text} is ${successor.get(column) ?? "empty"} in the new table`,
      );
  });
}
