/** Adds the display names to the tables of a result. The other columns keep the Kubernetes names. */
import { stringify } from "csv-stringify/sync";
import { asTextCell } from "../../base/csv-text.js";
import { type DisplayNames, displayNameOf } from "../../base/display-names.js";
import type { Table } from "./columns.js";

/** The first of these that a table has says what its rows are about. Each comes with the kind that its cells leave out. */
const SUBJECT_COLUMNS = [
  ["of", ""],
  ["workload", ""],
  ["centre", "centre/"],
] as const;
const RECORD = /((?:"[^"]*"|[^"\n])*)\n/g;
const CELL = /(?:^|,)((?:"[^"]*"|[^",])*)/g;

/** The column `displayName` comes last, and only if the scenario has display names. */
export function withDisplayColumn(table: Table, names: DisplayNames | undefined): Table {
  const found = SUBJECT_COLUMNS.find(([column]) => table.header.includes(column));
  if (names === undefined || found === undefined) return table;
  const [column, kind] = found;
  const index = table.header.indexOf(column);
  const nameOf = (cell: unknown): string => displayNameOf(`${kind}${cell}`, names);
  const extended = (_: string, record: string): string => {
    const name = nameOf([...record.matchAll(CELL)][index]?.[1]);
    return `${record},${name === "" ? "\n" : stringify([[asTextCell(name)]])}`;
  };
  function* rows() {
    for (const row of table.rows)
      yield typeof row === "string" ? row.replace(RECORD, extended) : [...row, nameOf(row[index])];
  }
  return { ...table, header: [...table.header, "displayName"], rows: rows() };
}
