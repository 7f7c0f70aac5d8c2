/** Prints the recovery table. */

import { amountText } from "../../base/metrics/metric-text.js";
import { tableBlocks, tableLines } from "../../base/text-table.js";
import { nameText } from "../../base/words.js";
import type { FailureOutcome, RecoveryRow, RecoveryTable } from "../../outages/types.js";
import {
  hasNoValues,
  hiddenText,
  lostWritesCell,
  manualActionCell,
  NOT_MEASURED,
  quorumCell,
  resultCell,
  rpoCell,
  rtoCell,
  sharedText,
  yearlyCell,
} from "../recovery-text.js";
import type { Summary } from "../summary/types.js";
import { growing, type Section } from "./screen.js";
import { joinedSections, type Line, styledLines } from "./styles.js";
import { shortened } from "./summary-tables.js";
import { wrapped } from "./wrap.js";

/** The rank of each row, for {@link growing}. */
const ROW_RANKS = [1, 1, 1, 1, 2, 2, 3, 3, 6, 6, 8, 8];
const GAP = 2;

interface Entry {
  readonly failure: FailureOutcome;
  /** The failure itself, if the line stands for all of its Services. */
  readonly row: RecoveryRow;
}

interface Column {
  readonly title: string;
  cell(entry: Entry): string;
  /** Columns with a higher number are left out first if the table is too wide. */
  readonly dispensable?: number;
}

const SERVICE: Column = { title: "SERVICE", cell: ({ row }) => nameText(row.of), dispensable: 2 };
const COLUMNS: readonly Column[] = [
  { title: "RTO", cell: ({ row }) => rtoCell(row) },
  { title: "RPO", cell: ({ row }) => rpoCell(row) },
  { title: "LOST WRITES", cell: ({ row }) => lostWritesCell(row), dispensable: 4 },
  { title: "QUORUM", cell: ({ failure }) => quorumCell(failure), dispensable: 1 },
  { title: "MANUAL", cell: ({ row }) => manualActionCell(row), dispensable: 3 },
  { title: "A YEAR", cell: ({ row }) => yearlyCell(row) },
];
const RESULT: Column = { title: "RESULT", cell: ({ row }) => resultCell(row) };

/**
 * Has a line for each failure, or for each Service if there is only one failure or `showAll` is set. It is empty if the
 * scenario has neither traffic nor data, and etcd kept its quorum.
 */
export function recoverySection(
  recovery: RecoveryTable | null,
  { objectives, rankings }: Summary,
  width: number,
  showAll: boolean,
): Section {
  const failures = recovery?.failures ?? [];
  const [first] = failures;
  if (first === undefined || failures.every(hasNoValues)) return [];
  const isByService = showAll || failures.length === 1;
  const entries = failures.flatMap((failure) =>
    (isByService ? failure.rows : [failure]).map((row) => ({ failure, row })),
  );
  const label: Column =
    failures.length === 1
      ? { title: `UNDER ${first.failure}`, cell: SERVICE.cell }
      : { title: "FAILURE", cell: ({ failure }) => failure.failure };
  const hasServices = failures.length > 1 && new Set(entries.map(({ row }) => row.of)).size > 1;
  const hasObjectives =
    objectives.some(({ status }) => status !== "none") && entries.some(({ row }) => row.result !== "none");
  const columns = [
    ...(hasServices ? [SERVICE] : []),
    ...COLUMNS.filter(({ cell }) => entries.some((entry) => cell(entry) !== NOT_MEASURED)),
    ...(hasObjectives ? [RESULT] : []),
  ];
  const runs = first.runs > 1 ? `Worst of ${first.runs} runs${failures.length > 1 ? " each" : ""}.` : "";
  return growing(ROW_RANKS, entries.length, showAll, (count) => {
    const rows = entries.map(({ row }) => row);
    const note = [
      hiddenText(rows.slice(count), isByService ? "Service" : "failure"),
      ...hiddenRecoveries(rows.slice(0, count), rows.slice(count)),
      ...(rankings.length > 0 ? [`With ${recovery?.policy}.`] : []),
      runs,
      recovery?.sharedFailures ? sharedText(recovery.sharedFailures) : "",
    ].join(" ");
    const blocks = blocksOf(label, columns, entries.slice(0, count), width, showAll);
    return [
      ...joinedSections(blocks.map(([header = "", ...rows]) => [...styledLines([header], "dim"), ...rows])),
      ...styledLines(wrapped(note, width), "dim"),
    ] satisfies Line[];
  });
}

/** The worst rows come first, so a table in which nothing recovers can hide many rows that do. */
function hiddenRecoveries(shown: readonly RecoveryRow[], hidden: readonly RecoveryRow[]): string[] {
  const timeOf = ({ rto, wasDown }: RecoveryRow) => (rto?.end === "automatic" && !wasDown ? rto.value : []);
  const times = hidden.flatMap(timeOf);
  if (times.length === 0 || shown.flatMap(timeOf).length > 0) return [];
  const verb = times.length === 1 ? "recovers" : "recover";
  return [`Of these, ${times.length} ${verb} within ${amountText(Math.max(...times), "s")}.`];
}

/** Names are shortened only after the dispensable columns have been left out. With `showAll`, none is. */
function blocksOf(
  label: Column,
  all: readonly Column[],
  entries: readonly Entry[],
  width: number,
  showAll: boolean,
): string[][] {
  const tableOf = (columns: readonly Column[], nameWidth = Number.POSITIVE_INFINITY) => ({
    header: [shortened(label.title, nameWidth), ...columns.map(({ title }) => title)],
    rows: entries.map((entry) => [
      shortened(label.cell(entry), nameWidth),
      ...columns.map(({ cell }) => cell(entry)),
    ]),
    labelColumns: columns.includes(SERVICE) ? 2 : 1,
    endsWithText: columns.includes(RESULT),
    gap: GAP,
  });
  if (showAll) return tableBlocks(tableOf(all), width);
  const excess = (columns: readonly Column[]): number =>
    Math.max(...tableLines(tableOf(columns)).map(({ length }) => length)) - width;
  let columns = all;
  for (const column of all.toSorted((a, b) => (b.dispensable ?? 0) - (a.dispensable ?? 0)))
    if (column.dispensable !== undefined && excess(columns) > 0)
      columns = columns.filter((one) => one !== column);
  const longest = Math.max(label.title.length, ...entries.map((entry) => label.cell(entry).length));
  return [tableLines(tableOf(columns, longest - excess(columns)))];
}
