/** Reads the rows of a table of services. Each cell is checked by itself; table.ts checks the names that refer to others. */

import type { Problem } from "../../../base/problem.ts";
import { type Micros, SECOND } from "../../../base/units/time.ts";
import { type CsvRow, csvRows } from "../../../kube/read/csv.ts";
import type { Problems } from "../../../kube/read/problems.ts";
import { formatExpected } from "../../../kube/read/time-formats.ts";
import { type Named, named } from "../name.ts";
import { given, headerOf, percentIn, type WarnOfRow } from "./cells.ts";
import {
  COLUMNS,
  type ColumnName,
  columnNames,
  isObjectiveColumn,
  isTechnologyHeader,
  REQUEST_AND_LIMIT,
  REQUIRED_COLUMNS,
  timeFormatOf,
  unitIn,
} from "./columns.ts";
import { durationIn } from "./durations.ts";
import { headingsAmong } from "./headings.ts";
import { howToChoose, layoutOf, uncheckedRows } from "./layout.ts";
import { objectivesIn, type RowObjectives } from "./objectives.ts";
import { type Replicas, replicasIn } from "./replicas.ts";
import { profileIn } from "./technologies.ts";
import { totalsAmong } from "./totals.ts";

/** An optional text is "" if the row does not have it. */
export interface ServiceRow extends Replicas, RowObjectives {
  readonly cells: CsvRow;
  readonly name: string;
  /** The name as people write it. */
  readonly label: string;
  readonly namespace: string;
  readonly millicores: number;
  readonly memoryBytes: number;
  /** The part of the CPU request that is in use. */
  readonly busyPercent: number | undefined;
  readonly startupUs: Micros | undefined;
  readonly calls: string;
  readonly profile: string;
  readonly pool: string;
  /** `months` is the period of the rate, if the table states it. */
  readonly growth: { readonly percent: number; readonly months: number | undefined } | undefined;
  /** All warnings about the row's cells. Of those that several rows share, only the first becomes a problem. */
  readonly warnings: readonly { readonly column: ColumnName; readonly message: string }[];
}

export function readRows(text: string, file: string, problems: Problems): ServiceRow[] {
  const report: Report = (line, wording, severity = "warning") =>
    problems.add({ file, line, path: "", ...wording, severity, warning: "otherCommand" });
  const onTotals = (line: number, label: string): void => report(line, leftOutTotals(label));
  const errorsBefore = problems.errorCount;
  const layout = layoutOf(text);
  // The cells of a heading or a row of totals need not be valid, so the first reading reports nothing.
  const leftOut = linesWithoutService(uncheckedRows(text, layout), report);
  const rows = [...csvRows(text, file, REQUIRED_COLUMNS, problems, { ...layout, onTotals })].filter(
    ({ line }) => !leftOut.has(line),
  );
  if (rows.length === 0 && problems.errorCount === errorsBefore)
    problems.add({
      file,
      path: "",
      message: "expected a row for each service below the header, found none",
      inEditor: "add at least one service",
      severity: "error",
    });
  checkColumns(rows, file, problems);
  const warned = new Set<string>();
  return rows.map((row) =>
    readRow(row, (_column, message) => {
      if (!warned.has(message)) report(row.line, { message, inEditor: "" });
      warned.add(message);
    }),
  );
}

type Wording = Pick<Problem, "message" | "inEditor">;
type Report = (line: number, wording: Wording, severity?: "warning" | "error") => void;

function linesWithoutService(rows: readonly CsvRow[], report: Report): Set<number> {
  const lines = new Set<number>();
  for (const { line, label, isCertain } of headingsAmong(rows)) {
    lines.add(line);
    const message = `expected replicas, cpu and memory for "${label}"; if it is a heading, end it with a colon`;
    if (isCertain) report(line, LEFT_OUT_NOTE);
    else
      report(line, { message, inEditor: "enter its replicas, CPU and memory, or remove the row" }, "error");
  }
  const others = rows.filter(({ line }) => !lines.has(line)).map((row) => readRow(row, () => {}));
  for (const { line, label, kind } of totalsAmong(others)) {
    if (kind === "total") {
      lines.add(line);
      report(line, leftOutTotals(label));
    } else if (kind === "service")
      report(line, { message: `"${label}" is read as a service: remove the row if it is a subtotal` });
    else {
      const message = `expected a service or a total, but "${label}" could be either: remove the row if it is a total, or else write a name with hyphens, such as "total-rewards"`;
      const inEditor =
        'remove this row if it is a total, or else write its name with hyphens, such as "total-rewards"';
      report(line, { message, inEditor }, "error");
    }
  }
  return lines;
}

/** A note can hold anything, so it is not quoted. */
const LEFT_OUT_NOTE = { message: "a heading or note is left out", inEditor: "not used: a heading or note" };

function leftOutTotals(label: string): Wording {
  return {
    message: `a row of totals is left out: "${label}"`,
    inEditor: `not used: "${label}" is a row of totals`,
  };
}

function checkColumns(rows: readonly CsvRow[], file: string, problems: Problems): void {
  const { names = [], columnNames: columns = [], line = 1 } = rows[0]?.header ?? {};
  let hint = `; the known ones are ${Object.keys(COLUMNS).join(", ")}`;
  for (const [index, column] of columns.entries()) {
    const name = names[index];
    const first = columns.indexOf(column);
    const both = `"${names[first]}" and "${name}"`;
    if (isObjectiveColumn(column) && first < index) {
      const metric = column.slice(-3).toUpperCase();
      const message = `the columns ${both} set the same objective, so the stricter value counts; "${metric}" is for a disaster, and "Local ${metric}" for a node or a centre`;
      const inEditor = `the columns ${both} set the same objective, so the stricter value counts`;
      problems.add({ file, line, path: "", message, inEditor, severity: "warning", warning: "otherCommand" });
    } else if (column !== "" && column !== "runsIn" && first < index) {
      const message = `expected one column for ${column}, got ${both}: ${howToChoose(column)}`;
      const inEditor = `the columns ${both} are read as the same thing; set one of them to "Not used"`;
      problems.add({ file, line, path: "", message, inEditor, severity: "error" });
    }
    if (column === "profile" && columnNames([name ?? ""])[0] === "" && !isTechnologyHeader(name ?? "")) {
      const message = `the column "${name}" is read as each row's technology, because it names stores; if it says what a row uses, rename it to "Notes"`;
      const inEditor = `the column "${name}" is read as each row's product; if it says what a row uses, set it to "Not used"`;
      problems.add({ file, line, path: "", message, inEditor, severity: "warning", warning: "otherCommand" });
    }
    // environments.ts says which rows are read.
    if (columnNames([name ?? ""])[0] === "environment") continue;
    if (column !== "" || (name === "" && rows.every((row) => row.textAt(index) === ""))) continue;
    const message = `the column ${name ? JSON.stringify(name) : index + 1} is not used${hint}`;
    hint = "";
    problems.add({
      file,
      line,
      path: "",
      message,
      inEditor: "",
      severity: "warning",
      warning: "otherCommand",
      isTolerated: true,
    });
  }
}

function readRow(cells: CsvRow, onWarning: WarnOfRow): ServiceRow {
  const warnings: ServiceRow["warnings"][number][] = [];
  const warn: WarnOfRow = (column, message) => {
    warnings.push({ column, message });
    onWarning(column, message);
  };
  const replicas = replicasIn(cells, warn);
  const memory = measured(cells, "memory", 'an amount such as "512Mi" or "4 GB"');
  if (memory.unit === undefined && memory.amount > 0)
    cells.problem(
      "memory",
      'expected a unit, in the cell ("4Gi") or in the header ("Memory (GiB)")',
      "add a unit, such as Gi or Mi",
    );
  if (given(cells, "name") === "") cells.problem("name", "expected the name of a service");
  const { name, label } = nameIn(cells, "name");
  return {
    cells,
    name,
    label: named(given(cells, "displayName"), "")?.label ?? label,
    namespace: nameIn(cells, "namespace").name,
    ...replicas,
    millicores: millicoresIn(cells),
    memoryBytes: Math.round(memory.amount * (memory.unit ?? 0)),
    busyPercent: percentIn(cells, "busy", warn),
    startupUs: startupIn(cells),
    calls: given(cells, "calls"),
    profile: profileIn(cells, replicas.autoscaler !== undefined, warn),
    pool: nameIn(cells, "pool").name,
    growth: growthIn(cells),
    ...objectivesIn(cells, warn),
    warnings,
  };
}

/** These begin the Kubernetes name of a text without ASCII letters. */
export const STEMS = { name: "svc", namespace: "ns", pool: "pool" } as const;

export function nameIn(cells: CsvRow, column: keyof typeof STEMS): Named {
  const text = given(cells, column);
  const found = named(text, STEMS[column]);
  if (found === undefined && text !== "")
    cells.problem(
      column,
      "expected a name with letters or digits, and no trace of a formula's error or a wrong encoding",
    );
  return found ?? { name: text, label: text };
}

/** Reads a number without its sign. The unit is the cell's own, or else that of the header. */
function measured(cells: CsvRow, column: ColumnName, expected: string) {
  const header = headerOf(cells, column);
  const hasLimit = REQUEST_AND_LIMIT.test(header);
  const text = cells.optionalText(column).replace(hasLimit ? /\/.*/ : "", "");
  const suffix = /\D*$/.exec(text)?.[0] ?? "";
  const cellUnit = unitIn(suffix, COLUMNS[column]);
  if (suffix === text || text.includes(":") || Number.isNaN(cellUnit))
    cells.problem(column, `expected ${expected}`);
  const rest = hasLimit ? /[^\d/]*(?:\/.*)?$/ : /\D*$/;
  const amount = cells.amount(column, column === "growth" ? /^[-+−]\s*|\D*$/g : rest);
  return { amount, cellUnit, unit: cellUnit ?? unitIn(header, COLUMNS[column]), header };
}

/** Without a unit, a number of at least this size is more likely to be millicores than cores. */
const BARE_CORES_MAX = 100;

function millicoresIn(cells: CsvRow): number {
  const { amount, unit } = measured(cells, "cpu", 'an amount such as "2", "0.5" or "500m"');
  if (unit === undefined && amount >= BARE_CORES_MAX)
    cells.problem(
      "cpu",
      'expected a unit for so large a number, in the cell ("500m") or in the header ("CPU (m)")',
      'add a unit: "m" for millicores, or "cores"',
    );
  return Math.round(amount * (unit ?? 1000));
}

function startupIn(cells: CsvRow): Micros | undefined {
  const text = given(cells, "startup").toLowerCase();
  if (text === "") return undefined;
  const header = headerOf(cells, "startup");
  const format = timeFormatOf(header, "startup");
  // A bare number has the decimal mark of its table.
  const seconds = durationIn(text, /^[\d.,]+$/.test(text) ? {} : format);
  if (typeof seconds === "number") return Math.round(seconds * SECOND);
  if (seconds === "contradictory") cells.problem("startup", formatExpected(header));
  const orHeader = text.includes(":") ? ', or the header "Start-up (mm:ss)"' : "";
  const { amount, cellUnit } = measured(cells, "startup", `a time such as "45s" or "2 min"${orHeader}`);
  const unit = cellUnit ?? format.unit;
  if (unit === undefined && amount > 0)
    cells.problem(
      "startup",
      'expected a unit, in the cell ("45s") or in the header ("Start-up (s)")',
      "add a unit, such as s or min",
    );
  return Math.round(amount * (unit ?? 0) * SECOND);
}

function growthIn(cells: CsvRow): ServiceRow["growth"] {
  const text = given(cells, "growth");
  if (text === "") return undefined;
  const { amount, unit, header } = measured(cells, "growth", 'a rate such as "4%" or "30% per year"');
  const percent = /^[-−]/.test(text) ? -amount : amount;
  if (amount > 0 && !/[%％]|percent|pct/i.test(header + text))
    cells.problem(
      "growth",
      'expected a % sign, in the cell ("4%") or in the header ("Growth (%)")',
      "add a % sign",
    );
  if (percent <= -100) cells.problem("growth", "expected a rate above -100%");
  return { percent, months: unit };
}
