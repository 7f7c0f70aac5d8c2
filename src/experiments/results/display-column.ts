/** Adds the display names to the tables of a result. The other columns keep the Kubernetes names. */
import { stringify } from "csv-stringify/sync";
import { asTextCell, unquoted, writtenCells } from "../../base/csv-text.ts";
import { type DisplayNames, displayed, displayNameOf, withDisplayNames } from "../../base/display-names.ts";
import type { CellOf, Table, TableCell } from "./columns.ts";

/** The first of these that a table has says what its rows are about. Each comes with the kind that its cells leave out. */
const SUBJECT_COLUMNS = [
  ["of", ""],
  ["workload", ""],
  ["centre", "centre/"],
  ["zone", "centre/"],
] as const;
const RECORD = /((?:"[^"]*"|[^"\n])*)\n/g;

/** The column `displayName` is added only if the scenario has display names. It comes last, unless the table has a place for it. */
export function withDisplayColumn(table: Table, names: DisplayNames | undefined): Table {
  const nameOf = names && namer(table, names);
  if (nameOf === undefined) return table;
  const { header, displayNameAfter } = table;
  const index = displayNameAfter === undefined ? header.length : header.indexOf(displayNameAfter) + 1;
  const nameIn = (cells: readonly TableCell[]): string =>
    nameOf((column) => String(cells[header.indexOf(column)] ?? ""));
  const extended = (_: string, record: string): string => {
    const cells = writtenCells(record);
    const name = nameIn(cells.map(unquoted));
    const cell = name === "" ? "" : stringify([[asTextCell(name)]], { eof: false });
    return `${cells.toSpliced(index, 0, cell).join()}\n`;
  };
  function* rows() {
    for (const row of table.rows)
      yield typeof row === "string" ? row.replace(RECORD, extended) : row.toSpliced(index, 0, nameIn(row));
  }
  return { ...table, header: header.toSpliced(index, 0, "displayName"), rows: rows() };
}

/** Returns undefined if the rows name nothing that can have a display name. */
function namer({ header, about }: Table, names: DisplayNames): ((cell: CellOf) => string) | undefined {
  if (about !== undefined) {
    const shownOf = (text: string): string | [] => {
      const shown = displayed(text);
      return shown === text ? [] : shown;
    };
    return (cell) => withDisplayNames(names, () => about(cell).flatMap(shownOf).join("; "));
  }
  const [column, kind] = SUBJECT_COLUMNS.find(([one]) => header.includes(one)) ?? [];
  return column && ((cell) => displayNameOf(`${kind}${cell(column)}`, names));
}
