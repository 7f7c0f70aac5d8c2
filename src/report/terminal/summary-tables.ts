import { counted, tableLines } from "../../base/text-table.ts";
import { cutToWidth, widthOf } from "../../base/text-width.ts";
import { isHarmed } from "../summary/services.ts";
import { runValueText } from "../summary/spread.ts";
import type { KeyNumber, ServiceRow, Spread, Summary } from "../summary/types.ts";
import { NONE } from "./estimates.ts";
import { type Line, styledLines } from "./styles.ts";
import { wrapped } from "./wrap.ts";

const ROWS_MAX = 5;

/** Lists the most harmed Services, and counts the others. It is empty if no request failed. */
export function serviceLines({ services, failures, runs }: Summary, width: number, showAll: boolean): Line[] {
  const harmed = services.filter(isHarmed);
  if (harmed.length === 0) return [];
  const shown = showAll || services.length <= ROWS_MAX ? services : harmed.slice(0, ROWS_MAX);
  const runsEach = runs / Math.max(1, failures.length);
  const isPartial = shown.some(({ recovery }) => recovery !== null && recovery.runs < runs);
  return harmLines("SERVICE", shown, runsEach, width, [
    ...hiddenNote(services, shown, "Service"),
    ...(isPartial ? ["RECOVERY covers only the runs in which a failure affected the Service."] : []),
    ...(failures.length > 0 && runsEach > 1
      ? ["Each median covers the runs of the failure with the worst run."]
      : []),
  ]);
}

/** `runs` is the number of runs that a median covers. */
function harmLines(
  title: string,
  shown: readonly ServiceRow[],
  runs: number,
  width: number,
  notes: readonly string[],
): Line[] {
  const columns = [
    { title: "LOWEST SUCCESS", unit: "share", spread: (row: ServiceRow) => row.lowestSuccess },
    { title: "RECOVERY", unit: "s", spread: (row: ServiceRow) => row.recovery },
    { title: "FAILED REQUESTS", unit: "requests", spread: (row: ServiceRow) => row.failedRequests },
  ].filter(({ spread }) => shown.some(spread));
  // Each column holds the median and the worst run, aligned on their own.
  const pairs = columns.map(({ unit, spread }) =>
    tableLines({
      header: runs === 1 ? [""] : ["median", "worst"],
      rows: shown.map((row) => spreadCells(spread(row), unit, runs)),
      labelColumns: 0,
    }),
  );
  const nameWidth =
    width -
    pairs.reduce(
      (sum, [pair = ""], index) => sum + 3 + Math.max(pair.length, columns[index]?.title.length ?? 0),
      0,
    );
  const rows = ["", ...shown.map(({ name }) => shortened(name, nameWidth))].map((name, index) => [
    name,
    ...pairs.map((lines) => lines[index] ?? ""),
  ]);
  const lines = tableLines({
    header: [title, ...columns.map(({ title }) => title)],
    rows: rows.slice(runs === 1 ? 1 : 0),
  });
  const headerLines = lines.length - shown.length;
  return [
    ...styledLines(lines.slice(0, headerLines), "dim"),
    ...lines.slice(headerLines),
    ...styledLines(
      notes.flatMap((note) => wrapped(note, width)),
      "dim",
    ),
  ];
}

function hiddenNote(all: readonly ServiceRow[], shown: readonly ServiceRow[], noun: string): string[] {
  const hidden = all.filter((row) => !shown.includes(row));
  const harmed = hidden.filter(isHarmed).length;
  const count = counted(hidden.length, `more ${noun}`);
  return hidden.length === 0
    ? []
    : [`… and ${count}, ${harmed === 0 ? "none" : harmed} with failed requests (--details)`];
}

function spreadCells(spread: Spread | null, unit: string, runs: number): string[] {
  const values = runs === 1 ? [spread?.worst] : [spread?.median, spread?.worst];
  return values.map((value) => (value === undefined ? NONE : runValueText(value, unit)));
}

export const NAME_WIDTH_MIN = 16;

/** Cuts a name in the middle, because similar names differ at either end. */
export function shortened(name: string, width: number): string {
  const half = Math.floor((Math.max(width, NAME_WIDTH_MIN) - 1) / 2);
  return widthOf(name) <= Math.max(width, NAME_WIDTH_MIN)
    ? name
    : `${cutToWidth(name, half)}…${cutToWidth(name, half, "end")}`;
}

export function keyNumberLines(numbers: readonly KeyNumber[], runs: number): Line[] {
  if (numbers.length === 0) return [];
  const header = ["METRIC", ...(runs === 1 ? ["VALUE"] : ["MEDIAN", "WORST"])];
  const rows = numbers.map((number) => [number.label, ...spreadCells(number, number.unit, runs)]);
  const lines = tableLines({ header, rows });
  return [...styledLines(lines.slice(0, 1), "dim"), ...lines.slice(1)];
}
