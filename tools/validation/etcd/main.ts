/**
 * `npm run validate:etcd -- [options] DIR…` compares the simulator with experiments that were measured on a
 * real etcd. It rebuilds each experiment's cluster, timers, clients and failure, simulates at least a
 * thousand trials by default, and prints the measured and simulated statistics.
 *
 * The exit code is 0 if all checks pass, 1 if a check failed or an experiment is not supported, and 2 for an
 * invalid file or argument.
 */

import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { basename, join } from "node:path";
import { parseArgs } from "node:util";
import picomatch from "picomatch";
import { EXIT } from "../../../src/app/cli/exit.ts";
import { processTerminal, type Terminal } from "../../../src/app/cli/terminal.ts";
import { runJobs } from "../../../src/experiments/runner/pool.ts";
import { checkKnownMisses, KNOWN_MISSES_FLAG, KNOWN_MISSES_HELP, type Misses } from "../known-misses.ts";
import type { MeasuredCase } from "./case.ts";
import { evaluate } from "./evaluate.ts";
import { UnusableFile } from "./fields.ts";
import { readFile } from "./files.ts";
import { type FileReport, labelOf, markdownOf, missed, tableOf } from "./report.ts";
import type { Columns } from "./statistic.ts";
import { type CasePlan, type RunJob, runJob } from "./task.ts";

const TRIALS = 1000;
/** The list of known misses holds for this number of trials, which keeps the comparison short enough for CI. */
const KNOWN_MISSES_TRIALS = 200;

const USAGE = `Usage: npm run validate:etcd -- [options] DIR|FILE…

Compares failure experiments measured on a real etcd (*.json) with simulations of the same cluster.

  --trials N     minimum number of simulated trials per statistic (default ${TRIALS}; fewer are only indicative)
  --only GLOB    use only files whose name matches, such as "leader-kill-*"
  --workers N    worker threads, or 0 to use the main thread (default: one per core)
  --quiet        print one line per file, with the failed checks
  --json         print the results as one JSON document
  --write FILE   write the tables as Markdown to FILE, below the line "<!-- table -->"
  ${KNOWN_MISSES_FLAG} ${KNOWN_MISSES_HELP}
  --help`;

interface Options {
  readonly paths: readonly string[];
  readonly trials: number;
  readonly only: string | undefined;
  readonly workers: number;
  readonly quiet: boolean;
  readonly json: boolean;
  readonly knownMisses: boolean;
  readonly write: string | undefined;
}

export interface CaseFile {
  readonly file: string;
  readonly measured: MeasuredCase;
}

interface Reading {
  readonly cases: CaseFile[];
  /** Messages about files that are not about etcd. */
  readonly skipped: string[];
  /** Messages about etcd recordings whose kind of experiment is not supported. */
  readonly unknown: string[];
  readonly errors: string[];
}

/** Reads the files in order and collects all their validation errors. */
export function readCases(files: readonly string[]): Reading {
  const reading: Reading = { cases: [], skipped: [], unknown: [], errors: [] };
  for (const path of files) {
    const file = basename(path);
    try {
      const content = readFile(readFileSync(path, "utf8"));
      if (content.type === "case") reading.cases.push({ file, measured: content.measured });
      else if (content.type === "other")
        reading.skipped.push(`${file}: not etcd (${content.about}), skipped`);
      else reading.unknown.push(`${file}: case "${content.about}" is not supported`);
    } catch (error) {
      if (error instanceof UnusableFile)
        reading.errors.push(...error.lines.map((line) => `${path}: ${line}`));
      else if (isFileError(error)) reading.errors.push(`${path}: ${error.message}`);
      else throw error;
    }
  }
  return reading;
}

/** Returns the number of runs needed for at least `trials` trials. */
function runCountOf({ trialsPerRun }: MeasuredCase, trials: number): number {
  return Math.max(1, Math.ceil(trials / Math.max(1, trialsPerRun)));
}

/** Simulates all cases on worker threads, and evaluates each case as soon as its runs have finished. */
export async function compareCases(
  cases: readonly CaseFile[],
  options: { readonly trials: number; readonly workers: number },
  listener: {
    readonly progress?: (finished: number, total: number) => void;
    readonly report?: (report: FileReport) => void;
  } = {},
): Promise<FileReport[]> {
  const jobs = cases.flatMap(({ measured }, file) =>
    Array.from({ length: runCountOf(measured, options.trials) }, (_, run): RunJob => ({ file, run })),
  );
  const runs = cases.map(
    ({ measured }) => new Array<Columns | undefined>(runCountOf(measured, options.trials)),
  );
  const left = cases.map(({ measured }) => runCountOf(measured, options.trials));
  const reports = new Array<FileReport | undefined>(cases.length);
  const errors = cases.map((): string[] => []);
  let finished = 0;
  let next = 0;
  const finishCase = (file: number): void => {
    reports[file] = reportOf(cases[file] as CaseFile, runs[file] as Columns[], errors[file] as string[]);
    for (; reports[next] !== undefined; next++) listener.report?.(reports[next] as FileReport);
  };
  const plans = cases.map(({ measured }): CasePlan => ({ kind: measured.kind, plan: measured.plan }));
  await runJobs<readonly CasePlan[], RunJob, Columns>(
    {
      common: plans,
      jobs,
      order: jobs.map((_, index) => index),
      task: new URL("./task.ts", import.meta.url).href,
      load: async () => ({ runJob }),
      onOutcome: (index, outcome) => {
        const job = jobs[index] as RunJob;
        listener.progress?.(++finished, jobs.length);
        if (outcome.status === "done") (runs[job.file] as Columns[])[job.run] = outcome.result;
        if (outcome.status === "failed")
          (errors[job.file] as string[]).push(`run ${job.run}: ${outcome.error}`);
        left[job.file] = (left[job.file] as number) - 1;
        if (left[job.file] === 0) finishCase(job.file);
      },
    },
    { workers: options.workers },
  );
  return reports as FileReport[];
}

function reportOf(
  { file, measured }: CaseFile,
  results: readonly (Columns | undefined)[],
  errors: readonly string[],
): FileReport {
  const runs = [...results].filter((run) => run !== undefined);
  const simulated: Columns = {};
  for (const { name } of measured.statistics) simulated[name] = runs.flatMap((run) => run[name] ?? []);
  return {
    file,
    summary: measured.summary,
    simulatedTrials: runs.length * measured.trialsPerRun,
    judgements: evaluate(measured.statistics, simulated, file),
    errors,
  };
}

async function main(args: readonly string[]): Promise<number> {
  const terminal = processTerminal();
  if (args.includes("--help")) {
    terminal.out(USAGE);
    return EXIT.success;
  }
  const options = optionsOf(args);
  if (typeof options === "string") {
    terminal.err(`${options}\n\n${USAGE}`);
    return EXIT.badInput;
  }
  const files = filesOf(options, terminal);
  if (files === undefined) return EXIT.badInput;
  const reading = readCases(files);
  for (const line of reading.errors) terminal.err(line);
  if (reading.errors.length > 0) return EXIT.badInput;
  for (const line of [...reading.skipped, ...reading.unknown])
    (options.json ? terminal.err : terminal.out)(line);
  if (options.trials < TRIALS)
    terminal.err(`With fewer than ${TRIALS} trials the results are only indicative.`);
  const reports = await compareCases(reading.cases, options, {
    progress: (finished, total) =>
      terminal.status(finished === total ? "" : `validate:etcd: ${finished} of ${total} runs simulated`),
    report: (report) => {
      if (!options.json) terminal.out(options.quiet ? briefOf(report) : longOf(report));
    },
  });
  if (options.json) terminal.out(JSON.stringify(reports, null, 1));
  if (options.write !== undefined) writeTables(options.write, reports);
  const all = reports.reduce((sum, report) => sum + missed(report), 0);
  const checks = reports.flatMap(({ judgements }) => judgements.flatMap((one) => one.checks)).length;
  const verdict = all === 0 ? `All ${checks} passed` : `${all} of ${checks} MISSED`;
  if (!options.json)
    terminal.out(
      `${verdict}, ${reports.length} files${reading.unknown.length > 0 ? `, ${reading.unknown.length} not supported` : ""}`,
    );
  if (reading.unknown.length > 0) return EXIT.missed;
  if (!options.knownMisses) return all === 0 ? EXIT.success : EXIT.missed;
  const pathOf = (name: string): string => files.find((path) => basename(path) === name) ?? name;
  const found = new Map(reports.map((report) => [pathOf(report.file), sizesOf(report)]));
  return checkKnownMisses(found, options.json ? terminal.err : terminal.out);
}

function optionsOf(args: readonly string[]): Options | string {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        trials: { type: "string" },
        only: { type: "string" },
        workers: { type: "string", default: String(availableParallelism()) },
        quiet: { type: "boolean", default: false },
        json: { type: "boolean", default: false },
        write: { type: "string" },
        "known-misses": { type: "boolean", default: false },
      },
    });
    const defaultTrials = values["known-misses"] ? KNOWN_MISSES_TRIALS : TRIALS;
    const [trials, workers] = [Number(values.trials ?? defaultTrials), Number(values.workers)];
    if (!Number.isInteger(trials) || trials < 1) return "--trials: expected a whole number of at least 1";
    if (!Number.isInteger(workers) || workers < 0) return "--workers: expected a whole number of at least 0";
    if (positionals.length === 0) return "expected a folder or a file";
    const { only, quiet, json, write } = values;
    return {
      paths: positionals,
      trials,
      only,
      workers,
      quiet,
      json,
      write,
      knownMisses: values["known-misses"],
    };
  } catch (error) {
    return error instanceof Error ? error.message : "invalid arguments";
  }
}

/**
 * Expands folders to their JSON files in name order. Returns undefined if a path is unreadable or no file
 * matches.
 */
function filesOf({ paths, only }: Options, terminal: Terminal): string[] | undefined {
  const files: string[] = [];
  try {
    for (const path of paths) {
      if (!statSync(path).isDirectory()) files.push(path);
      else
        files.push(
          ...readdirSync(path)
            .filter((name) => name.endsWith(".json"))
            .sort(bytewise)
            .map((name) => join(path, name)),
        );
    }
  } catch (error) {
    if (!isFileError(error)) throw error;
    terminal.err(error.message);
    return undefined;
  }
  const chosen =
    only === undefined ? files : files.filter((file) => picomatch.isMatch(basename(file), `${only}{,.json}`));
  if (chosen.length > 0) return chosen;
  terminal.err(only === undefined ? "no *.json files found" : `no file matches "${only}"`);
  return undefined;
}

function bytewise(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

function longOf(report: FileReport): string {
  return `${report.file}: ${report.summary}; ${report.simulatedTrials} trials simulated. Times in ms.\n${tableOf(report)}\n${briefOf(report)}\n`;
}

function missesOf(report: FileReport): string[] {
  const misses = report.judgements
    .filter((one) => one.checks.some(({ pass }) => !pass))
    .map(({ name }) => labelOf(name));
  if (report.errors.length > 0)
    misses.push(`${report.errors.length} runs failed with an error. The first was: ${report.errors[0]}`);
  return misses;
}

/** The size of a miss is the distance from the measured value to the range that the simulation allows. */
function sizesOf({ judgements, errors }: FileReport): Misses {
  const sizes = judgements.flatMap(({ name, checks }) =>
    checks
      .filter(({ pass }) => !pass)
      .map(({ figure, measured, low, high }) => {
        const size = Math.max(low - measured, measured - high);
        // If the measured value is within the range, simulated values have violated an invariant.
        return [`${labelOf(name)} (${figure})`, size > 0 ? size : Number.POSITIVE_INFINITY];
      }),
  );
  return Object.fromEntries([...sizes, ...errors.map((error) => [error, Number.POSITIVE_INFINITY])]);
}

function briefOf(report: FileReport): string {
  const checks = report.judgements.flatMap((one) => one.checks).length;
  const misses = missesOf(report);
  return misses.length === 0
    ? `${report.file}: all ${checks} passed`
    : `${report.file}: ${missed(report)} of ${checks} MISSED: ${misses.join("; ")}`;
}

const TABLE_MARK = "<!-- table -->";

function writeTables(path: string, reports: readonly FileReport[]): void {
  const before = fileOr(path, "");
  const mark = before.indexOf(TABLE_MARK);
  const head = mark < 0 ? before : before.slice(0, mark);
  writeFileSync(path, `${head}${TABLE_MARK}\n\n${reports.map(markdownOf).join("\n")}`);
}

function fileOr(path: string, fallback: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if (isFileError(error)) return fallback;
    throw error;
  }
}

function isFileError(error: unknown): error is Error {
  return error instanceof Error && "code" in error && "syscall" in error;
}

if (import.meta.main) {
  process.exitCode = await main(process.argv.slice(2));
}
