/** Formats a table of a plan. */
import type { DisplayNames } from "../../base/display-names.ts";
import type { Table } from "../../experiments/results/columns.ts";
import { withDisplayColumn } from "../../experiments/results/display-column.ts";
import { type CsvCell, csvText } from "./csv.ts";

/** The first row is the header. */
export function planCsv(
  [columns = [], ...rows]: readonly (readonly CsvCell[])[],
  names: DisplayNames | undefined,
  about: NonNullable<Table["about"]>,
): string {
  const table = withDisplayColumn({ file: "", header: columns.map(String), rows, about }, names);
  return [table.header, ...table.rows]
    .map((row) => (typeof row === "string" ? row : csvText([row])))
    .join("");
}
