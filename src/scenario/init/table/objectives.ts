/** Reads the RTOs and RPOs of a row in a table of services. */

import { HOUR, MINUTE, type Micros, SECOND } from "../../../base/units/time.ts";
import type { CsvRow } from "../../../kube/read/csv.ts";
import { formatExpected, type TimeFormat } from "../../../kube/read/time-formats.ts";
import type { WarnOfRow } from "./cells.ts";
import { statesNoObjective } from "./classes.ts";
import { OBJECTIVE_COLUMNS, type ObjectiveColumn, timeFormatOf } from "./columns.ts";
import { durationIn } from "./durations.ts";
import { plainCell } from "./plain-cells.ts";

export interface RowObjectives {
  /** A column is absent if the row takes the study's value. */
  readonly objectives: Readonly<Partial<Record<ObjectiveColumn, Micros>>>;
  readonly unreadObjectives: readonly UnreadObjective[];
}

interface UnreadObjective {
  readonly column: ObjectiveColumn;
  readonly text: string;
  readonly header: string;
  /** True if it may be a duration, and so stricter than the study's objective. */
  readonly isUnclear: boolean;
}

/** Of two columns for one objective, the stricter counts. */
export function objectivesIn(cells: CsvRow, warn: WarnOfRow): RowObjectives {
  const objectives: Partial<Record<ObjectiveColumn, Micros>> = {};
  const unreadObjectives: UnreadObjective[] = [];
  for (const [index, header] of cells.header.names.entries()) {
    const column = OBJECTIVE_COLUMNS.find((name) => name === cells.header.columnNames[index]);
    const text = cells.textAt(index);
    if (column === undefined || statesNoObjective(text)) continue;
    const plain = plainCell(column, text);
    const format = timeFormatOf(header, column);
    let seconds = isMinutesOrSeconds(plain, format) ? "contradictory" : durationIn(plain, format);
    if (seconds === "unstated") {
      // A spreadsheet shows four hours as 4:00.
      seconds = durationIn(plain, { unit: HOUR / SECOND });
      warn(column, `times with one colon in "${header}" are read as hours and minutes`);
    }
    if (seconds === "contradictory") {
      cells.problem(column, formatExpected(header));
      continue;
    }
    const us = typeof seconds === "number" ? Math.round(seconds * SECOND) : Number.NaN;
    if (Number.isSafeInteger(us)) objectives[column] = Math.min(us, objectives[column] ?? us);
    else unreadObjectives.push({ column, text, header, isUnclear: seconds !== "none" });
  }
  for (const { column, text, header, isUnclear } of unreadObjectives) {
    const problem = isUnclear
      ? 'cannot be read, so a study cannot pass; write one duration with its unit, such as "15 min" or "0", or leave the cell empty'
      : "is no duration, so the study's objective applies";
    warn(column, `${JSON.stringify(text)} in the column "${header}" ${problem}`);
  }
  return { objectives, unreadObjectives };
}

/** People write a quarter of an hour as 0:15, also under "RTO (min)", where it would be 15 seconds. */
function isMinutesOrSeconds(text: string, { unit, fields }: TimeFormat): boolean {
  return unit === MINUTE / SECOND && fields === undefined && /^0+:(?!00)\d\d$/.test(text);
}
