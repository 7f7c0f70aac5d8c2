/** Prints the table of a comparison. */
import type { RankingColumn, RankingTable } from "../ranking-table.js";
import { type Line, styledLines } from "./styles.js";
import { headedLines, wrapped } from "./wrap.js";

/** Leaves out the optional columns that do not fit, from the last, then the difference, and then the worst-served user. */
export function rankingLines(
  table: RankingTable | undefined,
  width: number,
  title: string,
  rowsMax: number,
): Line[] {
  if (table === undefined) return [];
  const names = table.names.slice(0, rowsMax);
  const linesOf = (columns: readonly RankingColumn[]): string[] => {
    const rows = names.map((name, row) => [name, ...columns.map(({ cells }) => cells[row] ?? "")]);
    return headedLines({ header: [title, ...columns.map((column) => column.title)], rows, gap: 2 }, width);
  };
  let { columns } = table;
  const ofKind = (wanted: string): RankingColumn[] => columns.filter(({ kind }) => kind === wanted);
  for (const spare of [...ofKind("optional").reverse(), ...ofKind("difference"), ...ofKind("user")])
    if (linesOf(columns).some(({ length }) => length > width))
      columns = columns.filter((one) => one !== spare);
  const lines = linesOf(columns);
  const more = table.names.length - names.length;
  const notesOf = (some: readonly RankingColumn[]): string[] => some.flatMap(({ notes = [] }) => notes);
  const leftOut = notesOf(table.columns).filter((note) => !notesOf(columns).includes(note));
  const notes = [
    ...(more > 0 ? [`… and ${more} more in ${table.file}`] : []),
    ...wrapped(table.notes.filter((note) => !leftOut.includes(note)).join(" "), width),
  ];
  return [
    ...styledLines(lines.slice(0, -names.length), "dim"),
    ...lines.slice(-names.length),
    ...styledLines(notes, "dim"),
  ];
}
