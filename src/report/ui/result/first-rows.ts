/** Chooses the rows of the table of services that fit on the first screen. */
import { urgencyOf } from "../../data/service-states.ts";
import type { ServiceCell } from "../../data/service-table.ts";

interface Row {
  readonly cells: readonly (Pick<ServiceCell, "state"> | null)[];
}

/** Returns at most `max` indices in ascending order: that of the opening row, and those of the rows that most need attention. */
export function firstRows(rows: readonly Row[], opening: number | undefined, max: number): number[] {
  const urgencyOfRow = ({ cells }: Row): number =>
    Math.min(urgencyOf("met"), ...cells.flatMap((cell) => (cell ? urgencyOf(cell.state) : [])));
  return rows
    .map((row, index) => ({ index, urgency: index === opening ? -1 : urgencyOfRow(row) }))
    .sort((a, b) => a.urgency - b.urgency)
    .slice(0, max)
    .map(({ index }) => index)
    .sort((a, b) => a - b);
}
