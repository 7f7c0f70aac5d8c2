/** Formats a table of a plan. */
import type { DisplayNames } from "../../base/display-names.js";
import type { Table } from "../../experiments/results/columns.js";
import { withDisplayColumn } from "../../experiments/results/display-column.js";
import { type CsvCell, csvText } from "./csv.js";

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
