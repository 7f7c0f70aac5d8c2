/** One cell of a study of variants, simulated: its figures alone. Loaded by path in worker threads. */
import { present } from "../../base/assert.js";
import type { Replication } from "../../base/metrics/replication.js";
import type { StudyModel } from "../../cluster/model.js";
import type { Cell } from "./plan.js";
import { runCell as simulateCell } from "./run-cell.js";

export interface StudyJob {
  readonly cell: Cell;
  /** A column of the time series that is wanted too. */
  readonly column?: string;
}

export interface StudyFigures extends Pick<Replication, "metrics" | "digest" | "steps" | "warnings"> {
  readonly series: { readonly columns: readonly string[]; readonly values: readonly number[] };
}

/** `study`: the variant, compiled. */
export async function runCell(study: StudyModel, { cell, column }: StudyJob): Promise<StudyFigures> {
  const { metrics, digest, steps, warnings, series } = await simulateCell(study, cell);
  const { columns } = series;
  const place = column === undefined ? -1 : columns.indexOf(column);
  const values = place < 0 ? [] : series.rows.map((row) => present(row[place], "a row has every column"));
  return { metrics, digest, steps, warnings, series: { columns, values } };
}
