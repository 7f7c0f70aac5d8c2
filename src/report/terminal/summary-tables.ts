/** The tables of the summary: the Services, the key numbers and the ranking of the policies. */
import { isJobMetric } from "../../base/metrics/job-metrics.js";
import type { RankedRow, Ranking } from "../../base/metrics/ranking.js";
import { counted, type TextTable, tableLines } from "../../base/text-table.js";
import { tieSentences } from "../summary/ranking-text.js";
import { isHarmed } from "../summary/services.js";
import { closeAmountText, metricTitle, runValueText } from "../summary/spread.js";
import type { KeyNumber, ServiceRow, Spread, Summary } from "../summary/types.js";
import { differenceText, NONE, SIGNIFICANT } from "./estimates.js";
import { type Line, styledLines } from "./styles.js";
import { headedLines, wrapped } from "./wrap.js";

const ROWS_MAX = 5;
const TIES_MAX = 2;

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

const NAME_WIDTH_MIN = 16;

/** Cuts a name in the middle, because similar names differ at either end. */
export function shortened(name: string, width: number): string {
  const half = Math.floor((Math.max(width, NAME_WIDTH_MIN) - 1) / 2);
  return name.length <= Math.max(width, NAME_WIDTH_MIN)
    ? name
    : `${name.slice(0, half)}…${name.slice(-half)}`;
}

export function keyNumberLines(numbers: readonly KeyNumber[], runs: number): Line[] {
  if (numbers.length === 0) return [];
  const header = ["METRIC", ...(runs === 1 ? ["VALUE"] : ["MEDIAN", "WORST"])];
  const rows = numbers.map((number) => [number.label, ...spreadCells(number, number.unit, runs)]);
  const lines = tableLines({ header, rows });
  return [...styledLines(lines.slice(0, 1), "dim"), ...lines.slice(1)];
}

/** The policies in the order of the first ranking. The other rankings add a column each while they fit. */
export function rankingLines(
  [first, ...others]: readonly Ranking[],
  width: number,
  title: string,
  rowsMax: number,
): Line[] {
  if (first === undefined) return [];
  const baseline = first.rows.find(({ isBaseline }) => isBaseline)?.name;
  const rows = first.rows.slice(0, rowsMax);
  // For jobs, the p95 of the wait and the makespan say more.
  const hasWorst = !isJobMetric(first.metric) || others.length === 0;
  const tableOf = (more: readonly Ranking[]): TextTable => ({
    header: [
      title,
      titleOf(first),
      `vs ${baseline}`,
      ...(hasWorst ? ["worst run"] : []),
      ...more.map(titleOf),
    ],
    rows: rows.map((row) => [
      row.name,
      meanCell(row, first.unit),
      differenceCell(row, first),
      ...(hasWorst ? [worstCell(row, first.unit)] : []),
      ...more.map(({ rows: own, unit }) => {
        const cell = own.find(({ name }) => name === row.name);
        return `${meanCell(cell, unit)} ${cell?.difference?.significant === true ? SIGNIFICANT : " "}`;
      }),
    ]),
  });
  const shown = [...others];
  const fits = (): boolean => headedLines(tableOf(shown), width).every((line) => line.length <= width);
  while (shown.length > 0 && !fits()) shown.pop();
  const lines = headedLines(tableOf(shown), width);
  const more = first.rows.length - rows.length;
  const note = `Means of ${counted(Math.max(...first.rows.map(({ runs }) => runs)), "run")}. ${SIGNIFICANT} differs from ${baseline} at 95 % confidence${first.comparisons > 1 ? `, corrected for ${first.comparisons} comparisons` : ""}`;
  const isCensored = [first, ...shown].some((ranking) => ranking.rows.some(({ censored }) => censored > 0));
  const notes = [
    `${note}.`,
    ...(isCensored ? ["> is a lower bound: the runs in parentheses ended too early."] : []),
    ...tieSentences({ ...first, rows }).slice(0, TIES_MAX),
  ];
  return [
    ...styledLines(lines.slice(0, -rows.length), "dim"),
    ...lines.slice(-rows.length),
    ...styledLines(
      [...(more > 0 ? [`… and ${more} more in summary.csv`] : []), ...wrapped(notes.join(" "), width)],
      "dim",
    ),
  ];
}

function titleOf({ label, of }: Ranking): string {
  return metricTitle(label, of);
}

function meanCell(row: RankedRow | undefined, unit: string): string {
  if (row === undefined || row.runs === 0) return NONE;
  const text = closeAmountText(row.mean ?? row.meanAtLeast ?? 0, unit);
  return row.mean === null ? `> ${text} (${row.censored} of ${row.runs})` : text;
}

function worstCell({ worst }: RankedRow, unit: string): string {
  if (worst === null) return NONE;
  return worst.censored ? runValueText(worst, unit) : closeAmountText(worst.value, unit);
}

/** Papers on batch scheduling give differences relative to the baseline's mean, unless one is a multiple of it. */
function differenceCell({ difference }: RankedRow, { metric, unit, rows }: Ranking): string {
  if (difference === null) return "";
  const { mean, halfWidth, significant } = difference;
  const base = rows.find(({ isBaseline }) => isBaseline)?.mean ?? 0;
  if (isJobMetric(metric) && base > 0 && rows.every((row) => (row.mean ?? 0) < 3 * base)) {
    const percent = (value: number): string => {
      const size = (100 * Math.abs(value)) / base;
      return `${Number(size.toFixed(size < 10 ? 1 : 0))} %`;
    };
    const sign = percent(mean) === percent(0) ? "" : mean > 0 ? "+" : "−";
    return `${sign}${percent(mean)}${halfWidth === null ? "" : ` ± ${percent(halfWidth)}`} ${significant ? SIGNIFICANT : " "}`;
  }
  return differenceText(
    { mean, ci95High: halfWidth === null ? null : mean + halfWidth, significant, censored: 0, n: 0 },
    unit,
  );
}
