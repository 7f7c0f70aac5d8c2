/** Builds margins.csv: a row for each input of each met objective. */

import { selectorsText } from "../../base/failures/failure-selectors.ts";
import type { Table, TableCell } from "../../experiments/results/columns.ts";
import type { InputValue, Margins } from "./types.ts";

export const MARGINS_FILE = "margins.csv";

const OBJECTIVE_COLUMNS = ["metric", "of", "atLeast", "atMost", "under"];
const INPUT_COLUMNS = ["input", "inputOf", "field", "assumed", "unit", "value"];
const HEADER = [...OBJECTIVE_COLUMNS, ...INPUT_COLUMNS, "holdsAt", "missedAt", "failure", "used", "note"];

export function marginsCsv(result: Margins | undefined): Table[] {
  if (result === undefined) return [];
  const rows = result.objectives.flatMap(({ objective, margins, unknown }) => {
    const { metric, of, atLeast = null, atMost = null, under } = objective;
    const cellsOf = (input: InputValue): TableCell[] => [
      ...[metric, of, atLeast, atMost, under ? selectorsText(under) : null],
      ...[input.input, input.of, input.field, input.isAssumed, input.unit, input.value],
    ];
    return [
      ...margins.map((margin) => [
        ...cellsOf(margin),
        margin.holdsAt,
        margin.missedAt,
        margin.failure,
        margin.used,
        null,
      ]),
      ...unknown.map((input) => [...cellsOf(input), null, null, null, null, input.reason]),
    ];
  });
  return [{ file: MARGINS_FILE, header: HEADER, rows }];
}
