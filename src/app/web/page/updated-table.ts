/** Puts the tables that the user has dropped on a study in place of its own. The sites and the values stay. */
import { listText } from "../../../base/words.js";
import type { TextFile } from "../../../kube/read/texts.js";
import type { WorkState } from "./work.js";

interface Update {
  /** The study's tables and manifests as they are now. */
  readonly sources: readonly TextFile[];
  /** The paths of the tables among them. */
  readonly tables: readonly string[];
  readonly dropped: readonly TextFile[];
}

/** A study can have several tables. If a dropped file has the name of one, the others stay. */
export function withUpdatedTables(state: WorkState, { sources, tables, dropped }: Update): WorkState {
  const old = sources.filter(({ path }) => tables.includes(path));
  const namesakes = old.filter((table) => dropped.some((file) => nameOf(file) === nameOf(table)));
  const replaced = namesakes.length > 0 ? namesakes : old;
  const added = dropped.map(({ path, text }) => ({
    path: namesakes.find((table) => nameOf(table) === nameOf({ path, text }))?.path ?? path,
    text,
  }));
  const kept = sources.filter((file) => !replaced.includes(file));
  const uploaded = state.uploaded ?? sources;
  const untyped = new Set([...uploaded, ...dropped].flatMap(rowsOf));
  const names = listText(dropped.map(nameOf));
  const losses = replaced
    .flatMap(rowsOf)
    .filter((row) => !untyped.has(row))
    .map((row) => `${names} has replaced the row that you had edited: ${row}`);
  const { cells: _, ...typed } = state.typed;
  return {
    ...state,
    typed: { ...typed, sources: [...kept, ...added] },
    uploaded: [...uploaded.filter(({ path }) => kept.some((file) => file.path === path)), ...added],
    losses: [...new Set([...state.losses, ...losses])],
  };
}

function nameOf({ path }: TextFile): string {
  return path.replace(/^.*\//, "");
}

/** The first line is a title or the header. */
function rowsOf({ text }: TextFile): string[] {
  return text
    .split(/\r\n|\n|\r/)
    .filter((line) => line.trim() !== "")
    .slice(1);
}
