/** Builds margins.csv: a row for each input of each met objective. */
import { selectorsText } from "../../base/failures/failure-selectors.js";
import type { Table, TableCell } from "../../experiments/results/columns.js";
import type { InputValue, Margins } from "./types.js";

export const MARGINS_FILE = "margins.csv";

const OBJECTIVE_COLUMNS = ["metric", "of", "atLeast", "atMost", "under"];
const INPUT_COLUMNS = ["input", "inputOf", "field", "assumed", "unit", "value"];
const HEADER = [...OBJECTIVE_COLUMNS, ...INPUT_COLUMNS, "holdsAt", "missedAt", "failure", "used", "note"];

export function marginsCsv(result: Margins | undefined): Table[] {
  if (result === undefined) return [];
  const rows = result.objectives.flatMap(({ objective, margins, unknown }) => {
    const { metric, of, atLeast = null, atMost = null, under } = objective;
    const cellsOf = (one: InputValue): TableCell[] => [
      ...[metric, of, atLeast, atMost, under ? selectorsText(under) : null],
      ...[one.input, one.of, one.field, one.isAssumed, one.unit, one.value],
    ];
    return [
      ...margins.map((one) => [...cellsOf(one), one.holdsAt, one.missedAt, one.failure, one.used, null]),
      ...unknown.map((one) => [...cellsOf(one), null, null, null, null, one.reason]),
    ];
  });
  return [{ file: MARGINS_FILE, header: HEADER, rows }];
}
