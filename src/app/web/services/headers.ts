/**
 * Says what a column holds by changing its header, because `seatrial init` gets nothing but the file. A column that the user
 * sets to "Memory" is headed so, and one that they leave out is headed "Notes: " and its former header.
 */
import { TIME_UNITS } from "../../../base/units/time-words.ts";
import { clockFormatIn, splitHeader } from "../../../kube/read/time-formats.ts";
import {
  COLUMNS,
  type Column,
  type ColumnName,
  columnNames,
  isTechnologyHeader,
  OBJECTIVE_COLUMNS,
  unitIn,
} from "../../../scenario/init/table/columns.ts";
import { type Sheet, withCell, withHeader, withNewColumn } from "./sheet.ts";

interface ColumnWords {
  /** What the page calls the column. */
  readonly label: string;
  /** What the file calls it, if that differs. */
  readonly header?: string;
  /** The units that a header can give to bare numbers. */
  readonly units?: readonly string[];
}

const TIMES = ["s", "min", "h"];

/** In the order in which the page shows them. */
export const COLUMN_WORDS: Readonly<Record<ColumnName, ColumnWords>> = {
  name: { label: "Name" },
  displayName: { label: "Display name" },
  namespace: { label: "Namespace" },
  environment: { label: "Environment" },
  replicas: { label: "Replicas" },
  minReplicas: { label: "Min replicas" },
  maxReplicas: { label: "Max replicas" },
  range: { label: "Replica range" },
  target: { label: "CPU target", units: ["%"] },
  cpu: { label: "CPU", units: ["millicores", "cores"] },
  memory: { label: "Memory", units: ["GiB", "MiB"] },
  busy: { label: "CPU utilisation", units: ["%"] },
  startup: { label: "Start-up time", units: ["s", "min"] },
  pool: { label: "Node pool" },
  runsIn: { label: "Runs in" },
  growth: { label: "Growth", units: ["%"] },
  calls: { label: "Calls" },
  profile: { label: "Product", header: "Profile" },
  localRto: { label: "Local RTO", units: TIMES },
  localRpo: { label: "Local RPO", units: TIMES },
  rto: { label: "Disaster RTO", units: TIMES },
  rpo: { label: "Disaster RPO", units: TIMES },
};

export const COLUMN_ORDER = Object.keys(COLUMN_WORDS) as ColumnName[];

/** The page shows these even if the table lacks them. */
export const OFFERED_COLUMNS: readonly ColumnName[] = ["calls", "profile", ...OBJECTIVE_COLUMNS];

const NOTES = "Notes: ";

/** Adds the column if the table lacks it. */
export function withColumn(sheet: Sheet, column: ColumnName): Sheet {
  const { label, header = label } = COLUMN_WORDS[column];
  return sheet.columns.includes(column) ? sheet : withNewColumn(sheet, header, column);
}

/** Writes a cell. `index` is -1 if the table lacks the column. */
export function withEntry(sheet: Sheet, id: number, column: ColumnName, index: number, text: string): Sheet {
  const wide = withColumn(sheet, column);
  const at = index < 0 ? wide.columns.indexOf(column) : index;
  const header = wide.header.cells[at] ?? "";
  // A column that is recognised only by its cells could lose its meaning with this one.
  const isSettled =
    columnNames(wide.header.cells)[at] === column || (column === "profile" && isTechnologyHeader(header));
  return withCell(isSettled ? wide : withExplicitMeaning(wide, at, column), id, at, text);
}

/** Any other column that holds the same, or that could be taken for it, is left out. */
export function withMeaning(sheet: Sheet, index: number, column: ColumnName | ""): Sheet {
  if (sheet.columns[index] === column) return sheet;
  return withExplicitMeaning(sheet, index, column);
}

function withExplicitMeaning(sheet: Sheet, index: number, column: ColumnName | ""): Sheet {
  const isRival = (other: number): boolean => {
    const header = sheet.header.cells[other] ?? "";
    const meanings = [sheet.columns[other], columnNames([header])[0]];
    const mayBeProduct = column === "profile" && sheet.columns[other] === "" && isTechnologyHeader(header);
    return mayBeProduct || meanings[0] === column || (meanings[0] === "" && meanings[1] === column);
  };
  const rivals =
    column === "" ? [] : [...sheet.columns.keys()].filter((other) => other !== index && isRival(other));
  const alone = rivals.reduce((changed, other) => withExplicitMeaning(changed, other, ""), sheet);
  return withHeader(alone, index, headerFor(ownHeader(sheet, index), column), column);
}

/** The header that the user gave the column. */
export function ownHeader({ opened, header }: Sheet, index: number): string {
  const text = opened?.headers[index] ?? header.cells[index] ?? "";
  return isLeftOutHeader(text) ? text.slice(NOTES.length) : text;
}

function headerFor(own: string, column: ColumnName | ""): string {
  if (column === "") return `${NOTES}${own}`;
  if (columnNames([own])[0] === column) return own;
  // Under "Profile", a cell such as "Cobol" would be an error.
  if (column === "profile") return "Technology";
  const { label } = COLUMN_WORDS[column];
  const { units = [] }: Column = COLUMNS[column];
  const isUnit = (word: string): boolean =>
    units.some(([unit]) => unit.test(word.toLowerCase())) ||
    (word === "%" && COLUMN_WORDS[column].units?.[0] === "%");
  const clock = units === TIME_UNITS ? clockFormatIn(own) : undefined;
  if (clock !== undefined) return `${label} (${clock})`;
  const kept = (own.match(/[\p{L}\p{M}]+|%/gu) ?? []).filter(isUnit);
  return kept.length === 0 ? label : `${label} (${kept.join(" ")})`;
}

/** Returns the units that the header can still be given. */
export function missingUnits({ header, columns }: Sheet, index: number): readonly string[] {
  const [text = "", column = ""] = [header.cells[index], columns[index]];
  if (column === "") return [];
  const { units = [] } = COLUMN_WORDS[column];
  const { unit, fields } = splitHeader(text).format;
  const hasTimeFormat = (COLUMNS[column] as Column).units === TIME_UNITS && (unit ?? fields) !== undefined;
  const hasUnit = units[0] === "%" ? text.includes("%") : (unitIn(text, COLUMNS[column]) ?? 0) > 0;
  return hasUnit || hasTimeFormat ? [] : units;
}

export function withUnit(sheet: Sheet, index: number, unit: string): Sheet {
  const [text = "", column = ""] = [sheet.header.cells[index], sheet.columns[index]];
  if (column === "") return sheet;
  // The reader takes no unit from a header with a word that it does not know.
  const known = Number.isNaN(unitIn(text, COLUMNS[column])) ? COLUMN_WORDS[column].label : text;
  return withHeader(sheet, index, `${known} (${unit})`, column);
}

/** Whether the user has left the column out. */
export function isLeftOutHeader(header: string): boolean {
  return header.startsWith(NOTES);
}
