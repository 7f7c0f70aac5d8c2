/** `seatrial run` of a study: every variant and policy, kept as it ends, and the table that decides. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { BadInput } from "../../analysis/input/bad-input.js";
import { resultsFolder } from "../../analysis/input/open-scenario.js";
import { type OpenedStudy, openStudyFile, unknownName } from "../../analysis/input/open-study.js";
import { variantInputs } from "../../analysis/input/provenance.js";
import { makeFolder, writeKept } from "../../analysis/results/results-folder.js";
import { namesOf, type StudyHead, writeStudyResults } from "../../analysis/results/study-tables.js";
import { keepingWorkers } from "../../analysis/runner/idle-workers.js";
import type { ExpectCells } from "../../analysis/runner/pool.js";
import {
  type CellLine,
  removeUnfinished,
  StudyJournal,
  storedCells,
  unfinishedHead,
} from "../../analysis/runner/study-files.js";
import type { Shard } from "../../analysis/runner/study-plan.js";
import { NoSuchColumnError, NoSuchMetricError, runVariants } from "../../analysis/runner/study-run.js";
import { present } from "../../base/assert.js";
import { quoted } from "../../base/shell-word.js";
import { counted } from "../../base/text-table.js";
import { formatDuration } from "../../base/units/time.js";
import { VERSION } from "../../base/version.js";
import { studyLines } from "../../report/terminal/study.js";
import { EXIT } from "./exit.js";
import { interruptible } from "./interrupt.js";
import { poolOf, type RunOptions } from "./options.js";
import { progressLine } from "./progress.js";
import type { Terminal } from "./terminal.js";

/** What `run` understands besides where the file is a study. */
export interface VariantsOptions extends RunOptions {
  readonly resume?: boolean;
  readonly shard?: Shard;
}

export async function runStudyFile(
  file: string,
  options: VariantsOptions,
  terminal: Terminal,
  expect: ExpectCells,
): Promise<number> {
  refuseScenarioOptions(options);
  const opened = await openStudyFile(file, options);
  const { plan } = opened;
  const { shard } = options;
  // Whichever way it is cut, a shard that has anything to do has each policy.
  expect(plan.policies.length);
  const head = headOf(opened, options);
  const suffix = shard === undefined ? "" : `/shard-${shard.index + 1}-of-${shard.count}`;
  const folder = resultsFolder(options, plan.name, suffix);
  makeFolder(folder);
  if (options.quiet !== true) for (const line of opened.warnings) terminal.err(line);
  if (options.resume === true && isFinished(folder, head)) {
    return finish(folder, head, [], { ...options, study: file }, terminal);
  }
  const journal = openJournal(folder, head, options);
  return interruptible(async ({ signal, exitCode }) => {
    const { complete, warnings } = await keepingWorkers(() =>
      runVariants(plan, journal, {
        ...poolOf(options),
        signal,
        studyOf: opened.studyOf,
        shard: shard ?? { index: 0, count: 1 },
        ...(options.quiet === true ? {} : { onProgress: progressLine(terminal, plan.name) }),
      }),
    ).catch((error: unknown) => {
      journal.close();
      throw mistakeOf(error, opened);
    });
    terminal.status("");
    const stored = journal.close();
    if (!complete) {
      terminal.err(`Stopped after ${stored.length} runs: the same command with --resume goes on with them.`);
      return exitCode() ?? EXIT.internal;
    }
    return finish(folder, head, warnings, { ...options, study: file }, terminal, stored);
  });
}

/** Writes the finished tables and shows the answer. */
export function finish(
  folder: string,
  head: StudyHead,
  warnings: readonly string[],
  options: Pick<RunOptions, "json" | "quiet"> & { readonly study?: string },
  terminal: Terminal,
  stored = storedCells(folder, namesOf(head)).cells,
): number {
  let results: ReturnType<typeof writeStudyResults> | undefined;
  const { complaints } = writeKept(folder, () => {
    results = writeStudyResults(folder, head, stored);
    return results.files;
  });
  for (const line of complaints) terminal.err(line);
  if (results === undefined) return EXIT.badInput;
  removeUnfinished(folder);
  const { summary, cells, files } = results;
  if (options.json === true) {
    const { inputs: _, ...plan } = head;
    const { rows, comparison, primary, tornado } = summary;
    const tables = { summary: rows, primaryComparison: primary, comparison, tornado };
    terminal.out(JSON.stringify({ ...plan, cells, ...tables, folder, files }, undefined, 2));
  } else if (options.quiet !== true) {
    for (const warning of warnings) terminal.err(`warning: ${warning}`);
    terminal.out(studyLines(head, results, folder, terminal.width).join("\n"));
  }
  const failed = cells.filter(({ status }) => status === "failed");
  reportFailures(failed, head, options.study, terminal);
  return failed.length > 0 ? EXIT.internal : EXIT.fine;
}

/** Each error once, with how many runs it ended and the command that shows the first of them again. */
function reportFailures(
  failed: readonly CellLine[],
  { policies, seed }: StudyHead,
  study: string | undefined,
  terminal: Terminal,
): void {
  const groups = new Map<string, CellLine[]>();
  for (const cell of failed) {
    const key = `${cell.policyIndex}/${cell.message}`;
    groups.set(key, [...(groups.get(key) ?? []), cell]);
  }
  for (const cells of groups.values()) {
    const { variant, policyIndex, replication, message } = present(cells[0], "a group has a cell");
    const policy = policies[policyIndex] ?? "";
    terminal.err(`${counted(cells.length, "run")} of policy ${policy} ended in an error: ${message}`);
    if (study === undefined) continue;
    const words = ["npx", "seatrial", "run", study, "--variant", String(variant), "--policy", policy];
    const all = [...words, "--replication", String(replication), "--seed", seed, "--workers", "0"];
    terminal.err(`repeat it with: ${all.map(quoted).join(" ")}`);
  }
}

function headOf(opened: OpenedStudy, options: VariantsOptions): StudyHead {
  const { study, plan, files, studyOf } = opened;
  const { seed, replications, horizon, warmUp, traces, shard } = options;
  const given = {
    seed,
    replications: replications?.toString(),
    horizon: horizon === undefined ? undefined : formatDuration(horizon),
    "warm-up": warmUp === undefined ? undefined : formatDuration(warmUp),
    traces,
  };
  return {
    seatrial: VERSION,
    kind: "Study",
    ...plan,
    ...(shard === undefined ? {} : { shard: `${shard.index + 1}/${shard.count}` }),
    inputs: variantInputs(study.file, given, files, studyOf(0)),
  };
}

/** Whether the folder holds the complete results of this very study. */
function isFinished(folder: string, head: StudyHead): boolean {
  return unfinishedHead(folder) === undefined && textOf(finishedHead(folder)) === textOf(head);
}

/** The head of the complete results in a folder; undefined where it has none of a study. */
export function finishedHead(folder: string): StudyHead | undefined {
  const file = join(folder, "manifest.json");
  if (!existsSync(file)) return undefined;
  try {
    const manifest = JSON.parse(readFileSync(file, "utf8")) as Partial<StudyHead> & Record<string, unknown>;
    if (manifest.kind !== "Study") return undefined;
    const { complete: _, files: _files, failed: _failed, notWritten, ...head } = manifest;
    return notWritten === undefined ? (head as unknown as StudyHead) : undefined;
  } catch {
    return undefined; // no manifest of ours, or cut short
  }
}

function textOf(head: StudyHead | undefined): string {
  return `${JSON.stringify(head, undefined, 2)}\n`;
}

function openJournal(folder: string, head: StudyHead, { resume = false }: VariantsOptions): StudyJournal {
  const text = textOf(head);
  const there = unfinishedHead(folder);
  if (resume && there !== undefined && there !== text) {
    const message = `--resume: ${folder} holds the runs of another study, or of these files as they were before a change`;
    throw new BadInput([`${message}; without --resume it begins anew`]);
  }
  return new StudyJournal(folder, text, namesOf(head), resume);
}

/** What only a run can show. */
function mistakeOf(error: unknown, opened: OpenedStudy): unknown {
  const { primary, mser5 } = opened.plan;
  if (error instanceof NoSuchMetricError) {
    return unknownName(opened, ["primary"], `${primary.metric} of ${primary.of}`, error.known);
  }
  if (error instanceof NoSuchColumnError) {
    return unknownName(opened, ["warmUp", "mser5"], mser5 ?? "", error.known);
  }
  return error;
}

/** Options that ask for a single scenario's results. */
function refuseScenarioOptions(options: VariantsOptions): void {
  const given = (["policy", "nodes", "replication", "events", "details"] as const).filter(
    (name) => options[name] !== undefined,
  );
  if (given.length === 0) return;
  throw new BadInput(
    given.map((name) => `--${name}: expected with a scenario, or with one --variant of a study`),
  );
}
