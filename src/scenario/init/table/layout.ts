/**
 * Decides what each column of a table of services holds, where its header alone does not. "Application" can be the name
 * of a service, the group to which it belongs, or its product. The cells tell these apart:
 *
 *     Application      Service    Technology
 *     Online Banking   portal     Node.js
 *     Online Banking   accounts   PostgreSQL
 *
 * Here "Service" has the names, "Application" is not used, and "Technology" gives the profiles.
 */
import { type CsvRow, csvRows } from "../../../kube/read/csv.ts";
import { Problems } from "../../../kube/read/problems.ts";
import { hasChinese } from "./chinese-words.ts";
import {
  columnNames,
  isApplicationHeader,
  isObjectiveColumn,
  isTechnologyHeader,
  REQUIRED_COLUMNS,
  saysTechnology,
} from "./columns.ts";
import { isBlank, plainCell } from "./plain-cells.ts";
import { isGeneralKind, technologyOf } from "./technologies.ts";
import { hasCalls, hasTechnologies } from "./unknown-headers.ts";

interface TableColumn {
  readonly header: string;
  /** The cells of the rows that have amounts, and so are no headings. A dash is "". */
  readonly cells: readonly string[];
  /** It is "" if the column is not used. */
  column: string;
}

/** Returns the options with which `csvRows` reads this table. */
export function layoutOf(text: string) {
  const rows = uncheckedRows(text, { columnNames });
  const services = rows.filter((row) => row.optionalText("cpu") !== "");
  const names = rows[0]?.header.names ?? [];
  const all = columnNames(names).map((column, index) => ({
    header: names[index] ?? "",
    cells: services.map((row) => (isBlank(row.textAt(index)) ? "" : row.textAt(index))),
    column,
  }));
  chooseProfile(all);
  chooseName(all);
  chooseByCells(all);
  for (const one of all) if (isTranslation(one, all) || hasSeveralEnvironments(one)) one.column = "";
  const isHeader = (cells: readonly string[]): boolean =>
    cells.length === names.length && cells.every((cell, index) => cell === names[index]);
  return {
    columnNames: (cells: readonly string[]) =>
      isHeader(cells) ? all.map(({ column }) => column) : columnNames(cells),
    cellText: plainCell,
    hasTextCells: true,
  };
}

/** Returns the rows without a report of what is wrong with them. */
export function uncheckedRows(
  text: string,
  options: { readonly columnNames: (cells: readonly string[]) => readonly string[] },
): CsvRow[] {
  return [
    ...csvRows(text, "", REQUIRED_COLUMNS, new Problems(), {
      ...options,
      hasTextCells: true,
      onTotals: () => {},
    }),
  ];
}

/** Of "Language" and "Product", the one that knows more of its cells gives the profiles. */
function chooseProfile(all: readonly TableColumn[]): void {
  if (all.some(({ column }) => column === "profile")) return;
  const hasTwoNames = all.filter(({ column }) => column === "name").length > 1;
  const isMostlyKnown = (one: TableColumn): boolean => 2 * knownCount(one) > one.cells.filter(Boolean).length;
  const [best] = all
    .filter((one) =>
      isApplicationHeader(one.header)
        ? hasTwoNames && isMostlyKnown(one)
        : saysTechnology(one.header) || (isTechnologyHeader(one.header) && knownCount(one) > 0),
    )
    .sort((a, b) => knownCount(b) - knownCount(a));
  if (best !== undefined) best.column = "profile";
}

/** Looks among the unused columns for what no header has given. */
function chooseByCells(all: readonly TableColumn[]): void {
  const columnOf = (name: string): TableColumn | undefined => all.find(({ column }) => column === name);
  const names = columnOf("name")?.cells ?? [];
  const unused = all.filter(({ header }) => columnNames([header])[0] === "" && !isTechnologyHeader(header));
  const [best] = unused
    .filter(({ column, header, cells }) => column === "" && hasTechnologies(header, cells, names))
    .sort((a, b) => knownCount(b) - knownCount(a));
  const profile =
    best ?? all.find(({ header, cells }) => isTechnologyHeader(header) && cells.some(isGeneralKind));
  if (profile !== undefined && columnOf("profile") === undefined) profile.column = "profile";
  const calls = unused.find(({ header, cells }) => hasCalls(header, cells, names));
  if (calls !== undefined && columnOf("calls") === undefined) calls.column = "calls";
}

/** "Web" can also be the name of a service or a group, so it does not count. */
function knownCount({ cells }: TableColumn): number {
  return cells.filter((cell) => technologyOf(cell) && !isGeneralKind(cell)).length;
}

/** If several columns remain, the user has to choose. */
function chooseName(all: readonly TableColumn[]): void {
  const candidates = (): TableColumn[] => all.filter(({ column }) => column === "name");
  const prefer = (isBetter: (one: TableColumn) => boolean): TableColumn[] => {
    const others = candidates().some(isBetter) ? candidates().filter((one) => !isBetter(one)) : [];
    for (const one of others) one.column = "";
    return others;
  };
  // An English header beside a Chinese one has the names that the cluster uses.
  const translations = prefer(({ header }) => !hasChinese(header));
  prefer(isUnique);
  translations.push(...prefer(({ cells }) => !cells.some(hasChinese)));
  prefer(({ header }) => !isApplicationHeader(header));
  const display = translations.find((one) => isUnique(one) && one.cells.some(hasChinese));
  if (display !== undefined && !all.some(({ column }) => column === "displayName"))
    display.column = "displayName";
}

/** A column that groups the services repeats its cells, or leaves them empty. */
function isUnique({ cells }: TableColumn): boolean {
  const filled = cells.filter(Boolean);
  // A row of totals has amounts too, and its label is in only one of the columns.
  return new Set(filled).size === filled.length && filled.length >= Math.max(1, cells.length - 1);
}

/** A foreign header gives way to an English one for the same column. Two objectives can differ, so both are read. */
function isTranslation({ header, column }: TableColumn, all: readonly TableColumn[]): boolean {
  if (isObjectiveColumn(column)) return false;
  // The French units are Go and Mo.
  const isForeign = (text: string): boolean =>
    hasChinese(text) || (column === "memory" && /\b[kmgt]i?o\b/i.test(text));
  return isForeign(header) && all.some((other) => other.column === column && !isForeign(other.header));
}

/** `environments.ts` has left the rows of several and has said so, so the column decides nothing. */
function hasSeveralEnvironments({ column, cells }: TableColumn): boolean {
  return column === "environment" && new Set(cells.filter(Boolean)).size > 1;
}

/** What to do about two columns that have the same meaning. */
export function howToChoose(column: string): string {
  return column === "name"
    ? 'keep the header of the one with the names that calls and Kubernetes use, and rename the other to "Display name", or to "Notes" to leave it out'
    : 'rename the one that does not apply, for example to "Notes"';
}
