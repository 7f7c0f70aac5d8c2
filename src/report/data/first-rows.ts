/** Chooses the rows of the table of services that fit on a first screen. The pages import this file. */
import { urgencyOf } from "./service-states.ts";
import type { ServiceCell, ServiceTableRow } from "./service-table.ts";

interface Row extends Pick<ServiceTableRow, "kind" | "isEntry"> {
  readonly cells: readonly (Pick<ServiceCell, "state" | "rank"> | null)[];
}

/**
 * Returns at most `max` indices in ascending order. The opening row gets room first. The first Service that users call and
 * the main store follow, because they are the answer even if they are fine. Then come the most urgent store, and the rows that
 * most need attention.
 */
export function firstRows(rows: readonly Row[], opening: number | undefined, max: number): number[] {
  const byUrgency = rows
    .map((row, index) => ({ ...row, index, ...mostUrgentCell(row) }))
    .sort(
      (a, b) =>
        urgencyOf(a.state) - urgencyOf(b.state) ||
        Number(isInternal(a)) - Number(isInternal(b)) ||
        a.rank - b.rank,
    );
  const indices = [
    opening,
    rows[0]?.isEntry ? 0 : undefined,
    rows.keys().find((index) => rows[index]?.kind === "store"),
    byUrgency.find(({ kind }) => kind === "store")?.index,
    ...byUrgency.map(({ index }) => index),
  ].filter((index) => index !== undefined);
  return [...new Set(indices)].slice(0, max).sort((a, b) => a - b);
}

/** Whether the row is about neither what users call nor data that must be kept. */
export function isInternal({ kind, isEntry }: Pick<Row, "kind" | "isEntry">): boolean {
  return !isEntry && kind !== "store";
}

function mostUrgentCell({ cells }: Row): Pick<ServiceCell, "state" | "rank"> {
  const [first] = cells.filter((cell) => cell !== null).sort((a, b) => a.rank - b.rank);
  return first ?? { state: "unjudged", rank: Number.MAX_SAFE_INTEGER };
}
