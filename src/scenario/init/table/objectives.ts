/** Reads the RTOs and RPOs of a row in a table of services. */

import { sumOf } from "../../../base/units/lists.js";
import { type Micros, SECOND } from "../../../base/units/time.js";
import type { CsvRow } from "../../../kube/read/csv.js";
import { given, headerOf, type WarnOfRow } from "./cells.js";
import { COLUMNS, unitIn } from "./columns.js";

const OBJECTIVE_COLUMNS = ["rto", "rpo", "localRto", "localRpo"] as const;

export type ObjectiveColumn = (typeof OBJECTIVE_COLUMNS)[number];

/** A column is absent if the row takes the study's value. */
export type RowObjectives = Readonly<Partial<Record<ObjectiveColumn, Micros>>>;

export function objectivesIn(cells: CsvRow, warn: WarnOfRow): RowObjectives {
  const entries = OBJECTIVE_COLUMNS.flatMap((column) => {
    const us = boundIn(cells, column, warn);
    return us === undefined ? [] : [[column, us]];
  });
  return Object.fromEntries(entries);
}

/** An objective is an upper bound anyway. */
const AT_MOST = /^(?:[<≤≦]=?|max\.?|up to|within|不超过|小于)\s*|\s*(?:以内|内)$/g;
/** A comma before three digits may separate thousands. */
const AMOUNT = /(\d+(?:[.,]\d{1,2})?)\s*(\p{L}*)\s*/gu;

/** Whether a row has an objective that could not be read. */
export function hasUnreadObjective(cells: CsvRow, read: RowObjectives): boolean {
  return OBJECTIVE_COLUMNS.some((column) => read[column] === undefined && given(cells, column) !== "");
}

function boundIn(cells: CsvRow, column: ObjectiveColumn, warn: WarnOfRow): Micros | undefined {
  const [written, header] = [given(cells, column), headerOf(cells, column)];
  if (written === "") return undefined;
  const text = written.normalize("NFKC").toLowerCase().replace(AT_MOST, "");
  const seconds = text === "zero" ? 0 : secondsIn(text, unitIn(header, COLUMNS[column]));
  if (Number.isSafeInteger(Math.round(seconds * SECOND))) return Math.round(seconds * SECOND);
  const advice = /^\P{L}*\d/u.test(text) ? `; write one with its unit, such as "15 min"` : "";
  warn(
    `${JSON.stringify(written)} in the column "${header}" is no duration, so the study's objective applies${advice}`,
  );
  return undefined;
}

/** Reads texts such as "4 hours", "1h 30m" and "0". Returns NaN for any other. */
function secondsIn(text: string, headerUnit: number | undefined): number {
  const parts = [...text.matchAll(AMOUNT)];
  if (parts.length === 0 || parts.map(([whole]) => whole).join("") !== text) return Number.NaN;
  return sumOf(parts, ([, digits = "", word = ""]) => {
    const amount = Number(digits.replace(",", "."));
    if (word !== "") return amount * (unitIn(word, COLUMNS.rto) ?? Number.NaN);
    if (parts.length > 1) return Number.NaN;
    return amount === 0 ? 0 : amount * (headerUnit ?? Number.NaN);
  });
}
