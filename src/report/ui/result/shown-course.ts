/** Chooses the recovery whose stages are shown for the selected cell. */
import type { Brief } from "../../data/run-brief.ts";
import type { Course } from "../../data/run-courses.ts";
import type { ServiceCell, ServiceTableRow } from "../../data/service-table.ts";

/**
 * The course of a runbook says more than the stages of the cluster, so it is preferred if it is about the row's Service.
 * A cell without stages, such as an RPO, gets the slowest recovery from its failure.
 */
export function shownCourse(
  brief: Pick<Brief, "courses" | "course">,
  row: Pick<ServiceTableRow, "name"> | undefined,
  cell: Pick<ServiceCell, "failure" | "stages"> | undefined,
): Course | null {
  const ofFailure = brief.courses.find(({ failure }) => failure === cell?.failure);
  if (row === undefined || cell?.stages === undefined || ofFailure?.name === row.name)
    return ofFailure ?? brief.course;
  const ofCell = { failure: cell.failure, name: row.name, tables: [cell.stages], notes: [] };
  const hasRunbook = ofFailure?.tables.some(({ rows }) => rows.some(({ kind }) => kind !== "cluster"));
  // Nothing else on the screen shows the steps of the runbook.
  return ofFailure && hasRunbook
    ? { ...ofCell, tables: [...ofCell.tables, ...ofFailure.tables], notes: ofFailure.notes }
    : ofCell;
}

export function courseLabel({ name, failure }: Course): string {
  return name === undefined ? `Under ${failure}` : `${name} under ${failure}`;
}
