/** Reads the texts, names and percentages in the cells of a table of services. */
import type { CsvRow } from "../../../kube/read/csv.ts";
import type { ColumnName } from "./columns.ts";

/** Receives a warning about a cell of the row that is being read. */
export type WarnOfRow = (column: ColumnName, message: string) => void;

/** What is read of a cell. The free text of an unused column can hold anything, so it is neither quoted nor copied. */
export interface QuotedCell {
  readonly header: string;
  readonly index: number;
  /** For a free text, it is a text of Seatrial's that is read alike. */
  readonly text: string;
  /** What was recognised in a free text, such as "a database". */
  readonly mention?: string;
}

export function cellText({ header, text, mention }: QuotedCell, row: string): string {
  const subject = mention === undefined ? `${JSON.stringify(text)} of` : `the mention of ${mention} for`;
  return `${subject} ${row} in the column ${JSON.stringify(header)}`;
}

/** A cell that does not apply often has a dash or the like. */
export const NOT_GIVEN = /^(?:[-–—]|n\/a|none)$/i;

export function given(cells: CsvRow, column: ColumnName): string {
  return cells.optionalText(column).replace(NOT_GIVEN, "");
}

export function headerOf({ header: { names, columnNames } }: CsvRow, column: ColumnName): string {
  return names[columnNames.indexOf(column)] ?? "";
}

/** Returns the cells that are not empty. */
export function textsOf(cells: CsvRow): string[] {
  return cells.header.names.map((_, index) => cells.textAt(index)).filter((text) => text !== "");
}

/** A column with such a header can also hold cores, or a text such as "production". */
const VAGUE_HEADER = /usage|^(?:target|threshold)$/i;

/** Reads a percentage of the CPU request. */
export function percentIn(cells: CsvRow, column: "busy" | "target", warn: WarnOfRow): number | undefined {
  const [text, header] = [given(cells, column), headerOf(cells, column)];
  if (text === "") return undefined;
  // A HorizontalPodAutoscaler has its target as a whole number without the sign.
  if (/[%％]|percent|pct/i.test(header + text) || (column === "target" && /^\d\d$/.test(text)))
    return cells.amount(column, /^(?:~|cpu:?)\s*|\s*%(?:\s*cpu)?$/gi);
  if (VAGUE_HEADER.test(header)) warn(column, `the cells of "${header}" that have no % sign are not used`);
  else
    cells.problem(
      column,
      `expected a % sign, in the cell ("60%") or in the header ("${header} (%)")`,
      "add a % sign",
    );
  return undefined;
}
