/** Prints the report's table of services against kinds of failure. It chooses the rows and columns; service-columns.ts lays them out. */

import { listText } from "../../base/words.ts";
import { firstRows, isInternal } from "../data/first-rows.ts";
import { CELL_STATES, resultMark, resultWord } from "../data/service-states.ts";
import type { ServiceCell, ServiceTable, ServiceTableRow } from "../data/service-table.ts";
import { growing, type Section } from "./screen.ts";
import { fittedColumns, type ShownCells, shortName, uncutLines } from "./service-columns.ts";
import { type Line, styledLines } from "./styles.ts";
import { proseWidth, wrapped } from "./wrap.ts";

/** The rank of each row, for {@link growing}. */
const ROW_RANKS = [0, 0, 0.1, 0.4, 0.4, 1, 1, 1, 2, 2, 3, 3, 6, 6, 8, 8];
const NOTES_RANK_MIN = 1;
const NAMED_MAX = 3;
/** More internal Services without an objective get one sentence instead of their rows. */
const UNBOUNDED_ROWS_MAX = 2;

/** The sentences that follow those about the table itself. */
export interface TableNotes {
  readonly required: readonly string[];
  /** They give way to the rows. */
  readonly optional: readonly string[];
}

export function serviceSection(
  table: ServiceTable,
  { required, optional }: TableNotes,
  width: number,
): Section {
  const columns = coveredColumns(table);
  const candidates = rowCandidates(table);
  const opening = candidates.findIndex(([index]) => index === table.opening?.row);
  const linesOf = (count: number, notes: readonly string[]): Line[] => {
    const chosen = firstRows(
      candidates.map(([, row]) => row),
      opening < 0 ? undefined : opening,
      count,
    );
    const rows = candidates.filter((_, place) => chosen.includes(place)).map(([index]) => index);
    const { lines, shown } = fittedColumns(table, { rows, columns }, width);
    const sentences = [
      keySentence(table, shown),
      riskSentence(table, shown),
      hiddenRowSentence(table, { rows, columns }),
      hiddenColumnSentence(table, columns, shown),
      ...notes,
    ];
    return [...lines, ...styledLines(wrapped(sentences.join(" "), proseWidth(width)), "dim")];
  };
  const forms = growing(ROW_RANKS, candidates.length, false, (count) => linesOf(count, required));
  const rank = Math.max(NOTES_RANK_MIN, ...forms.map((form) => form.rank));
  return [...forms, { rank, lines: linesOf(forms.length, [...required, ...optional]) }];
}

/** The whole table, for `--details`. */
export function allServiceLines(table: ServiceTable, width: number): Line[] {
  const all = { rows: [...table.rows.keys()], columns: [...table.columns.keys()] };
  const sentences = [keySentence(table, all), table.limit ?? ""];
  return [
    ...uncutLines(table, all, width),
    ...styledLines(wrapped(sentences.join(" "), proseWidth(width)), "dim"),
  ];
}

/** The failures that no objective covers have a sentence of their own (uncovered-text.ts), unless they count against a PASS. */
function coveredColumns({ columns, rows, uncoveredColumns }: ServiceTable): number[] {
  const hasMark = (column: number): boolean =>
    rows.some(({ cells }) => resultMark(cells[column]?.state ?? "unjudged") !== "");
  const covered = [...columns.keys()].filter(
    (column) => !uncoveredColumns.includes(column) || hasMark(column),
  );
  return covered.length > 0 ? covered : [...columns.keys()];
}

/** Returns the rows that may get a line, with their indices. */
function rowCandidates({ rows, opening }: ServiceTable): [index: number, row: ServiceTableRow][] {
  const all = [...rows.entries()];
  const others = all.filter(
    ([index, row]) => index === opening?.row || !(isInternal(row) && isUnbounded(row)),
  );
  const hasObjectives = rows.some(({ objectives }) => objectives.length > 0);
  return hasObjectives && all.length - others.length > UNBOUNDED_ROWS_MAX ? others : all;
}

/** A row without an objective can still miss a requirement. */
function isUnbounded({ objectives, cells }: ServiceTableRow): boolean {
  return objectives.length === 0 && cells.every((cell) => cell?.state !== "missed");
}

/** The most urgent cell comes first. */
function cellsIn({ rows: all }: ServiceTable, { rows, columns }: ShownCells): ServiceCell[] {
  return rows
    .flatMap((row) => columns.flatMap((column) => all[row]?.cells[column] ?? []))
    .sort((a, b) => a.rank - b.rank);
}

/** For example `✕ = missed, ? = at risk.` */
function keySentence(table: ServiceTable, shown: ShownCells): string {
  const cells = cellsIn(table, shown);
  const marked = CELL_STATES.filter(
    (state) => resultMark(state) !== "" && cells.some((cell) => cell.state === state),
  );
  const keys = new Set(marked.map((state) => `${resultMark(state)} = ${resultWord(state)}`));
  return keys.size === 0 ? "" : `${[...keys].join(", ")}.`;
}

/** A FAIL explains only its miss, so this says why the first Service that users call is at risk of missing its objective. */
function riskSentence(table: ServiceTable, { rows, columns }: ShownCells): string {
  const { opening } = table;
  if (opening === null || table.rows[opening.row]?.cells[opening.column]?.state !== "missed") return "";
  for (const index of rows) {
    const [row, [cell]] = [table.rows[index], cellsIn(table, { rows: [index], columns })];
    if (row?.isEntry && !isUnbounded(row) && cell?.state === "atRisk")
      return `${shortName(table, row)} is at risk: ${cell.note}.`;
  }
  return "";
}

/** For example `Not shown: 5 missed (api, wiki and 3 more), 9 without an objective (db: until repair).` */
function hiddenRowSentence(table: ServiceTable, { rows, columns }: ShownCells): string {
  const hidden = table.rows.flatMap((row, index) => {
    const [cell] = cellsIn(table, { rows: [index], columns });
    return rows.includes(index) || cell === undefined ? [] : { row, cell };
  });
  const bounded = hidden
    .filter(({ row }) => !isUnbounded(row))
    .sort((a, b) => CELL_STATES.indexOf(a.cell.state) - CELL_STATES.indexOf(b.cell.state));
  const parts = Array.from(
    Map.groupBy(bounded, ({ cell }) => resultWord(cell.state)),
    ([word, members]) => {
      const subjects = [...new Map(members.map(({ row }) => [row.name, row])).values()];
      const names = subjects.map((row, index) => (index < NAMED_MAX ? shortName(table, row) : row.name));
      const isMissed = members.some(({ cell }) => cell.state === "missed");
      return `${members.length} ${word || "not judged"}${isMissed ? ` (${listText(names, NAMED_MAX)})` : ""}`;
    },
  );
  const unbounded = hidden.filter(({ row }) => isUnbounded(row));
  const outages = unbounded.filter(({ row, cell }) => row.metric === "rto" && cell.harm !== "none");
  // The row of a store has only its lost writes, and so looks fine while the store is down.
  const slowest =
    outages.find(({ row, cell }) => row.servesStore && cell.harm === "lasting") ??
    outages.toSorted((a, b) => a.cell.rank - b.cell.rank)[0];
  const example = slowest ? ` (${shortName(table, slowest.row)}: ${slowest.cell.text})` : "";
  if (unbounded.length > 0) parts.push(`${unbounded.length} without an objective${example}`);
  return parts.length === 0 ? "" : `Not shown: ${parts.join(", ")}.`;
}

/** For example `--details also has "Node lost" (missed), "Link down" (met).` */
function hiddenColumnSentence(table: ServiceTable, columns: readonly number[], shown: ShownCells): string {
  const texts = columns
    .filter((column) => !shown.columns.includes(column))
    .map((column) => {
      const [worst] = cellsIn(table, { rows: [...table.rows.keys()], columns: [column] });
      const word = worst ? resultWord(worst.state) : "";
      return `"${table.columns[column]}"${word && ` (${word})`}`;
    });
  return texts.length === 0 ? "" : `--details also has ${texts.join(", ")}.`;
}
