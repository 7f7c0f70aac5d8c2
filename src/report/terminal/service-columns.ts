/**
 * Fits the table of services into the width of the terminal. A name is the last thing to be cut. If the table is too wide, the
 * names lose their namespaces, then the titles wrap, then the bounds of a row get a line each, and then the least urgent
 * columns go.
 */

import { present } from "../../base/assert.ts";
import { displayed } from "../../base/display-names.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { alignedLeft, alignedRight, widestOf } from "../../base/text-width.ts";
import { type CellState, resultMark } from "../data/service-states.ts";
import type { ServiceTable, ServiceTableRow } from "../data/service-table.ts";
import { NOT_MEASURED } from "../recovery-text.ts";
import { joinedSections, type Line, plainText, type Span, type Style } from "./styles.ts";
import { shortened } from "./summary-tables.ts";
import { wrapped } from "./wrap.ts";

/** Indices into a table, in ascending order. */
export interface ShownCells {
  readonly rows: readonly number[];
  readonly columns: readonly number[];
}

interface Form {
  readonly wrapsTitles?: boolean;
  readonly omitsNamespaces?: boolean;
  readonly stacksBounds?: boolean;
  readonly nameWidth?: number;
}

const NARROWEST: Form = { wrapsTitles: true, omitsNamespaces: true, stacksBounds: true };
const FORMS: readonly Form[] = [
  {},
  { omitsNamespaces: true },
  { ...NARROWEST, stacksBounds: false },
  NARROWEST,
];
const UNCUT_FORMS: readonly Form[] = [{}, { wrapsTitles: true }];
const GAP = "  ";
const STATE_STYLES: Readonly<Partial<Record<CellState, Style>>> = {
  missed: "bad",
  undecided: "warning",
  atRisk: "warning",
};

/** `shown` in the result lacks the columns that have no room. */
export function fittedColumns(
  table: ServiceTable,
  shown: ShownCells,
  width: number,
): { lines: Line[]; shown: ShownCells } {
  const lines = fittingLines(table, shown, FORMS, width);
  if (lines !== undefined) return { lines, shown };
  if (shown.columns.length === 1) return { lines: linesWithCutNames(table, shown, width), shown };
  const rankOf = (column: number): number =>
    column === table.opening?.column
      ? -1
      : Math.min(Number.MAX_SAFE_INTEGER, ...table.rows.flatMap(({ cells }) => cells[column]?.rank ?? []));
  const leastUrgent = shown.columns.toSorted((a, b) => rankOf(a) - rankOf(b)).at(-1);
  const columns = shown.columns.filter((column) => column !== leastUrgent);
  return fittedColumns(table, { ...shown, columns }, width);
}

/** The columns that do not fit continue in further tables. */
export function uncutLines(table: ServiceTable, { rows, columns }: ShownCells, width: number): Line[] {
  if (columns.length === 0) return [];
  for (let count = columns.length; ; count--) {
    const first = { rows, columns: columns.slice(0, count) };
    const lines =
      fittingLines(table, first, UNCUT_FORMS, width) ?? (count === 1 && tableLines(table, first, NARROWEST));
    if (lines)
      return joinedSections([lines, uncutLines(table, { rows, columns: columns.slice(count) }, width)]);
  }
}

function fittingLines(
  table: ServiceTable,
  shown: ShownCells,
  forms: readonly Form[],
  width: number,
): Line[] | undefined {
  return forms
    .values()
    .map((form) => tableLines(table, shown, form))
    .find((lines) => widestOf(lines.map(plainText)) <= width);
}

function linesWithCutNames(table: ServiceTable, shown: ShownCells, width: number): Line[] {
  const excess = widestOf(tableLines(table, shown, NARROWEST).map(plainText)) - width;
  const nameWidth = widestOf(namesOf(table, shown, NARROWEST)) - excess;
  return tableLines(table, shown, { ...NARROWEST, nameWidth });
}

interface Column {
  /** The lines of the header. */
  readonly title: readonly string[];
  /** The lines of each row. */
  readonly cells: readonly (readonly Span[])[];
  readonly isLeft?: boolean;
}

function tableLines(table: ServiceTable, shown: ShownCells, form: Form): Line[] {
  const rows = shown.rows.map((index) => present(table.rows[index], "a shown row is in the table"));
  const hasObjectives = table.rows.some(({ objectives }) => objectives.length > 0);
  const columns: Column[] = [
    { title: ["SERVICE"], cells: namesOf(table, shown, form).map((text) => [{ text }]), isLeft: true },
    {
      title: [hasObjectives ? "OBJECTIVE" : "METRIC"],
      cells: rows.map((row) => boundLines(row, hasObjectives, form).map((text) => ({ text }))),
      isLeft: true,
    },
    ...shown.columns.map((column) => valueColumn(table, rows, column, form)),
  ];
  const headerHeight = Math.max(...columns.map(({ title }) => title.length));
  const stacks = columns.map(({ title, cells, isLeft }) => {
    const header = [...Array<string>(headerHeight - title.length).fill(""), ...title];
    const body = cells.flatMap((spans, row) => {
      const height = Math.max(...columns.map((column) => column.cells[row]?.length ?? 0));
      return Array.from({ length: height }, (_, line): Span => spans[line] ?? { text: "" });
    });
    const spans = [...header.map((text): Span => ({ text, style: "dim" })), ...body];
    const width = widestOf(spans.map(({ text }) => text));
    return spans.map((span) => ({ ...span, text: (isLeft ? alignedLeft : alignedRight)(span.text, width) }));
  });
  return present(stacks[0], "a table has names").map((_, line) =>
    joinedCells(stacks.flatMap((stack) => stack[line] ?? [])),
  );
}

function joinedCells(cells: readonly Span[]): Span[] {
  const last = cells.findLastIndex(({ text }) => text.trim() !== "");
  return cells
    .slice(0, last + 1)
    .map((cell, index) => ({ ...cell, text: index === last ? cell.text.trimEnd() : cell.text + GAP }));
}

/** The values stay aligned whether or not they have a mark. */
function valueColumn(
  table: ServiceTable,
  rows: readonly ServiceTableRow[],
  column: number,
  form: Form,
): Column {
  const cells = rows.map((row) => row.cells[column]);
  const markWidth = widestOf(cells.map((cell) => (cell ? resultMark(cell.state) : "")));
  const spans = cells.map((cell): Span => {
    const mark = markWidth === 0 ? "" : ` ${alignedLeft(cell ? resultMark(cell.state) : "", markWidth)}`;
    return {
      text: displayed(cell?.text ?? NOT_MEASURED) + mark,
      style: cell ? STATE_STYLES[cell.state] : undefined,
    };
  });
  const title = present(table.columns[column], "a shown column is in the table");
  const titleWidth = form.wrapsTitles ? widestOf(spans.map(({ text }) => text)) : Infinity;
  return { title: wrapped(title, titleWidth), cells: spans.map((span) => [span]) };
}

/** For example `RTO 3m, site 45m`. A row without an objective still says which metric it has. */
function boundLines(
  { kind, metric, objectives }: ServiceTableRow,
  hasObjectives: boolean,
  form: Form,
): string[] {
  if (kind === "cache" && objectives.length === 0) return [hasObjectives ? "none (cache)" : "RPO, cache"];
  const title = metric.toUpperCase();
  const [first, ...others] = objectives;
  if (first === undefined) return [hasObjectives ? `none (${title})` : title];
  const bounds = [`${title} ${first}`, ...others.map(displayed)];
  return form.stacksBounds ? bounds : [bounds.join(", ")];
}

/** No name is cut if two would then look alike. */
function namesOf(table: ServiceTable, shown: ShownCells, { omitsNamespaces, nameWidth }: Form): string[] {
  const names = shown.rows
    .flatMap((index) => table.rows[index] ?? [])
    .map((row) => displayed(omitsNamespaces ? shortName(table, row) : row.name));
  const cut = names.map((name) => shortened(name, nameWidth ?? Infinity));
  return new Set(cut).size === new Set(names).size ? cut : names;
}

/** The name without its namespace, unless it would then look like that of another subject, or it has a display name. */
export function shortName({ rows }: ServiceTable, row: ServiceTableRow): string {
  const isDistinct = rows.every((other) => other.name === row.name || bareName(other) !== bareName(row));
  return isDistinct && displayed(row.name) === row.name ? bareName(row) : row.name;
}

function bareName({ of, name }: ServiceTableRow): string {
  const prefix = `${parseSubject(of).namespace}/`;
  return name.startsWith(prefix) ? name.slice(prefix.length) : name;
}
