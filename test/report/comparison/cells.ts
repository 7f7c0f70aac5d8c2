import { present } from "../../../src/base/assert.ts";
import type { ComparisonCell, ComparisonView } from "../../../src/report/comparison/types.ts";

/** Finds a figure of a comparison by the name of its candidate and the id of its column. */
export function cellOf(
  { table }: Pick<ComparisonView, "table">,
  candidate: string,
  id: string,
): ComparisonCell {
  const { rows, columns } = present(table, "the comparison has a table");
  const { cells } = present(
    columns.find((column) => column.id === id),
    `${id} is among ${columns.map((column) => column.id).join(", ")}`,
  );
  return present(cells[rows.findIndex(({ name }) => name === candidate)], `${candidate} has a row`);
}
