/** Formats the results for the terminal and for the documentation. */
import { tableLines } from "../../../src/base/text-table.ts";
import type { Check, Evaluation, Summary } from "./evaluate.ts";

/** The result for one file. This type is the --json output, so the field names must not change. */
export interface FileReport {
  readonly file: string;
  readonly summary: string;
  readonly simulatedTrials: number;
  readonly judgements: readonly Evaluation[];
  /** The errors of runs that did not finish. Each counts as a failed check. */
  readonly errors: readonly string[];
}

export function missed(report: FileReport): number {
  const checks = report.judgements.flatMap((one) => one.checks);
  return checks.filter(({ pass }) => !pass).length + report.errors.length;
}

/** Printed labels of statistics whose names are fixed by the --json output. Other names are printed unchanged. */
const LABELS: ReadonlyMap<string, string> = new Map([
  ["old leader hears the new one, after the heal", "heal → old leader learns of the new leader"],
  ["old leader follows for good, after the cut", "partition → old leader rejoins permanently"],
  ["all members back and equal", "heal → all members healthy and caught up"],
  ["oldest lost acknowledgement, before the cut", "age of the oldest lost acknowledgement"],
  ["first write, dense client", "first write, open-loop client"],
]);

export function labelOf(name: string): string {
  return LABELS.get(name) ?? name;
}

const HEAD = [
  "",
  "statistic",
  "measured: n",
  "median",
  "p5",
  "p95",
  "mean",
  "simulated: n",
  "median",
  "p5",
  "p95",
  "mean",
  "test: measured value in simulated band (p)",
];

/** Formats one file's results as a text table. */
export function tableOf({ judgements }: FileReport): string {
  const rows = judgements.map((one) => rowOf(one));
  return tableLines({ header: HEAD, rows, labelColumns: 2, endsWithText: true }).join("\n");
}

/** Formats one file's results as a Markdown table. */
export function markdownOf(report: FileReport): string {
  const rows = report.judgements.map((one) => `| ${rowOf(one).join(" | ")} |`);
  const head = HEAD.map((cell) => (cell === "" ? " " : cell));
  return [
    `### ${report.file}`,
    "",
    `${report.summary}; ${report.simulatedTrials} trials simulated.`,
    "",
    `| ${head.join(" | ")} |`,
    `|${head.map((_, index) => (index < 2 || index === head.length - 1 ? "---" : "--:")).join("|")}|`,
    ...rows,
    "",
  ].join("\n");
}

function rowOf({ name, rule, measured, simulated, checks }: Evaluation): string[] {
  const verdict = checks.length === 0 ? "" : checks.every(({ pass }) => pass) ? "ok" : "MISSED";
  const checksText = rule === "printed" ? "not tested" : checks.map(checkText).join("; ");
  return [verdict, labelOf(name), ...summaryColumns(measured), ...summaryColumns(simulated), checksText];
}

function summaryColumns(summary: Summary): string[] {
  const count = summary.nulls === 0 ? String(summary.n) : `${summary.n} of ${summary.n + summary.nulls}`;
  return [count, ...[summary.median, summary.p5, summary.p95, summary.mean].map(number)];
}

function checkText({ figure, measured, low, high, p, pass, note }: Check): string {
  if (figure === "law") return note ?? "";
  const aggregate = figure === "share" ? "fraction" : figure;
  const mark = pass ? "" : " MISSED";
  const suffix = note === undefined ? "" : `, ${note}`;
  if (Number.isNaN(low)) return `${aggregate}${suffix}${mark}`;
  return `${aggregate} ${number(measured)} in ${number(low)} to ${number(high)} (${pText(p)}${suffix})${mark}`;
}

function pText(p: number): string {
  return p < 0.001 ? "p < 0.001" : `p ${p.toFixed(3)}`;
}

/** Formats a number with about three significant digits, or as a dash if it is not finite. */
export function number(value: number): string {
  if (!Number.isFinite(value)) return "-";
  const size = Math.abs(value);
  if (size >= 100 || Number.isInteger(value)) return value.toFixed(0);
  return size >= 10 ? value.toFixed(1) : value.toFixed(2);
}
