/** Reads the tables as `seatrial init` does, and puts each of its problems beside the cell, the row or the table that it is about. */
import { present } from "../../../base/assert.ts";
import type { Problem } from "../../../base/problem.ts";
import { RETURN_RATIO_MAX, returnRatios } from "../../../cluster/discovery/rules/call-cycles.ts";
import type { KubernetesObject } from "../../../kube/api/objects.ts";
import { Problems } from "../../../kube/read/problems.ts";
import { NO_FILES, type TextFile, withTexts } from "../../../kube/read/texts.ts";
import { columnNames } from "../../../scenario/init/table/columns.ts";
import { environmentsOf } from "../../../scenario/init/table/environments.ts";
import { uncheckedRows } from "../../../scenario/init/table/layout.ts";
import { readTables, type TableService } from "../../../scenario/init/table/table.ts";
import { openTables, serviceHeaderOf } from "../../../scenario/init/table/table-files.ts";
import { withJoinedHeader } from "../../../scenario/init/table/two-row-header.ts";
import { unusedDurationColumns } from "../../../scenario/init/table/unused-durations.ts";
import { COLUMN_ORDER, isLeftOutHeader } from "./headers.ts";
import type { Note, RowNote, RowReview, TableReview } from "./messages.ts";
import { columnsOf, openedSheet } from "./open-sheet.ts";
import { reviewOfService } from "./service-review.ts";
import { isBlankRow, type SheetRow } from "./sheet.ts";

/** `objects` are those of the manifests. */
export function reviewTables(
  tables: readonly TextFile[],
  objects: readonly KubernetesObject[],
): TableReview[] {
  const problems = new Problems();
  const paths = tables.map(({ path }) => path);
  const read = openTables(paths, withTexts(NO_FILES, "", tables), {}, problems);
  const services = readTables(read, objects, problems);
  refuseEndlessCalls(services);
  const [first] = services;
  if (first !== undefined && objects.length === 0 && services.every(({ replicas }) => replicas === 0))
    first.cells.problem("replicas", "a study needs a service with at least one replica");
  const shown = problems.list().filter(({ inEditor }) => inEditor !== "");
  return tables.map((table) =>
    reviewOfTable(
      table,
      read.find(({ path }) => path === table.path)?.text,
      services.filter(({ cells }) => cells.file === table.path),
      shown.filter(({ file }) => file === table.path),
    ),
  );
}

/** `init` finds such a cycle only when it compiles the scenario, which no longer knows the row. */
function refuseEndlessCalls(services: readonly TableService[]): void {
  const edges = services.flatMap(({ key, calls }) =>
    calls.map(({ to, fraction = "100%" }) => ({ from: key, to, calls: Number.parseFloat(fraction) / 100 })),
  );
  const callers = [...new Set(edges.map(({ from }) => from))].reverse();
  for (const [key, ratio] of returnRatios(callers, edges)) {
    if (ratio <= RETURN_RATIO_MAX + 1e-9) continue;
    const { cells } = present(
      services.find((row) => row.key === key),
      "a caller is a row",
    );
    cells.problem(
      "calls",
      'these calls lead back to this service; remove one of them, or give it a share of the requests, as in "orders:20%"',
    );
  }
}

/** `readText` has the rows of one environment. It is undefined if the table could not be opened. */
function reviewOfTable(
  table: TextFile,
  readText: string | undefined,
  services: readonly TableService[],
  problems: readonly Problem[],
): TableReview {
  const sheet = openedSheet(table);
  const rows = sheet.rows.filter((row) => !isBlankRow(row));
  const isRead = readText !== undefined && serviceHeaderOf(readText).missing.length === 0;
  const readLines = readText?.split(/\r\n|\n|\r/) ?? [];
  const rowLines = new Set(isRead ? rows.map(({ id }) => id) : []);
  const byLine = Map.groupBy(problems, ({ line = 0 }) => (rowLines.has(line) ? line : 0));
  const serviceAt = new Map(services.map((row) => [row.cells.line, row]));
  const environmentsAt = new Map(
    uncheckedRows(withJoinedHeader(table.text), { columnNames }).map((row) => [
      row.line,
      environmentsOf(row),
    ]),
  );
  const reviewOfRow = (row: SheetRow): RowReview => {
    // The id of a row that has just been opened is its line.
    const line = row.id;
    const place = { line, environments: environmentsAt.get(line) ?? [] };
    const notes = (byLine.get(line) ?? []).map(noteOf);
    const read = serviceAt.get(line);
    if (read !== undefined) {
      const review = reviewOfService(read, notes);
      return { ...place, use: "service", service: review.service, notes: [...notes, ...review.notes] };
    }
    if (!isRead) return { ...place, use: "unread", notes };
    if (readLines[line - 1] === "")
      return {
        ...place,
        use: "otherEnvironment",
        notes: [{ severity: "info", text: "not used: another environment" }],
      };
    if (notes.every(({ severity }) => severity !== "error"))
      return { ...place, use: "leftOut", notes: notes.map((note) => ({ ...note, severity: "info" })) };
    if (environmentsAt.has(line)) return { ...place, use: "unread", notes };
    return {
      ...place,
      use: "malformed",
      notes: [{ severity: "error", text: malformedText(row, sheet.columns.length) }],
    };
  };
  const environments = [...new Set([...environmentsAt.values()].flat())];
  return {
    path: table.path,
    columns: readText === undefined ? sheet.columns : columnsOf(readText, sheet.header.cells),
    notes: [...(byLine.get(0) ?? []).map(noteOf), ...possibleObjectives(services)],
    environments: environments.length > 1 ? environments : [],
    rows: rows.map(reviewOfRow),
  };
}

function noteOf({ severity, path, message, inEditor = message }: Problem): RowNote {
  const column = COLUMN_ORDER.find((name) => name === path);
  return { severity, text: inEditor, ...(column !== undefined && { column }) };
}

function malformedText({ cells }: SheetRow, width: number): string {
  const extra = cells.slice(width).filter(Boolean);
  if (extra.length > 0) return `this row has cells beyond the last column: "${extra.join('", "')}"`;
  const fault = cells.length < width ? "fewer cells than the header" : "a quote that is not closed";
  return `this row has ${fault}; check that each value is in its column`;
}

function possibleObjectives(services: readonly TableService[]): Note[] {
  return unusedDurationColumns(services.map(({ cells }) => cells))
    .filter((header) => !isLeftOutHeader(header))
    .map((header) => ({
      severity: "warning",
      text: `the column "${header}" has durations, and is not used; if it is an RTO or an RPO, say so under "Columns"`,
    }));
}
