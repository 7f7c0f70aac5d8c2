/** What `run` and `compare` have in common: simulate, write, show, and say how it went by the exit code. */

import { BadInput } from "../../analysis/input/bad-input.js";
import {
  type CompiledStudy,
  compileStudy,
  type OpenedScenario,
  openScenario,
  repeatCommand,
  resultsFolder,
} from "../../analysis/input/open-scenario.js";
import { openVariant } from "../../analysis/input/open-study.js";
import { studyInputs } from "../../analysis/input/provenance.js";
import { writeResult } from "../../analysis/results/csv.js";
import { runRenderer } from "../../analysis/results/rendered-runs.js";
import { studyResultOf } from "../../analysis/results/report-input.js";
import { reportPage } from "../../analysis/results/report-page.js";
import {
  completeReplications,
  folderFor,
  makeFolder,
  writeKept,
} from "../../analysis/results/results-folder.js";
import { type FailedCell, type ResultFigures, resultOf } from "../../analysis/runner/experiment.js";
import { evaluateObjectives, type Verdict } from "../../analysis/runner/objectives.js";
import { type Cell, planCells } from "../../analysis/runner/plan.js";
import { type ExpectCells, runCellsInto } from "../../analysis/runner/pool.js";
import { constantWarnings } from "../../analysis/statistics/summary.js";
import { SECOND } from "../../base/units/time.js";
import { VERSION } from "../../base/version.js";
import type { StudyResult } from "../../report/result.js";
import { reportLines } from "../../report/terminal/report.js";
import { STUDY_DEFAULTS } from "../../scenario/defaults.js";
import { EXIT } from "./exit.js";
import { interruptible } from "./interrupt.js";
import { poolOf, type RunOptions } from "./options.js";
import { progressLine } from "./progress.js";
import type { Terminal } from "./terminal.js";

/** Runs the scenario and returns the exit code. */
export async function runStudy(
  file: string,
  options: RunOptions,
  which: "first" | "all",
  terminal: Terminal,
  expect: ExpectCells,
): Promise<number> {
  const { variant } = options;
  const opened =
    variant === undefined
      ? await openScenario(file, options, which)
      : await openVariant(file, variant, options);
  const replications =
    options.replications ?? opened.parsed.scenario.spec.replications ?? STUDY_DEFAULTS.replications;
  expect(opened.policies.length * (options.replication === undefined ? replications : 1));
  return runOpened(opened, options, terminal);
}

async function runOpened(opened: OpenedScenario, options: RunOptions, terminal: Terminal): Promise<number> {
  const compiled = await compileStudy(opened, options.nodes);
  const study = narrowed(compiled, options);
  const inputs = studyInputs(opened, study, options);
  const home = resultsFolder(options, study.model.name);
  makeFolder(home, terminal.err);
  if (options.quiet !== true) for (const line of compiled.warnings) terminal.err(line);
  return interruptible(async ({ signal, exitCode }) => {
    const cells = cellsOf(study, options);
    const progress = options.quiet === true ? undefined : progressLine(terminal, study.model.name);
    let finished = 0;
    const outcomes = await runCellsInto(runRenderer(), study, cells, {
      ...poolOf(options),
      signal,
      onOutcome: () => progress?.({ finished: ++finished, total: cells.length }),
    });
    const result = resultOf(study, outcomes, (cell) => repeatCommand(opened, cell, options.nodes));
    terminal.status("");
    const events = study.eventsOf !== undefined;
    const folder = folderFor(home, besideOf(home, result, options));
    const verdicts = evaluateObjectives(compiled.objectives, result.study.policies, result.summary);
    const told = studyResultOf(result, verdicts, opened.question);
    const { files, complaints } =
      result.replications.length === 0
        ? { files: [], complaints: [] }
        : writeKept(folder, () =>
            writeResult(folder, result, { version: VERSION, events, inputs }, [
              reportPage(told, result.replications, study.model, compiled.warnings),
            ]),
          );
    show({ result, verdicts, compiled, told, folder, files }, options, terminal);
    for (const line of complaints) terminal.err(line);
    reportFailures(result.failed, terminal);
    const interrupted = exitCode();
    if (interrupted !== undefined) {
      const kept = folder === home ? "" : `, the complete results in ${home} stay`;
      const what =
        files.length === 0
          ? "nothing was finished, nothing is written"
          : `what was finished is in ${folder}${kept}`;
      terminal.err(`Stopped after ${result.replications.length} of ${result.outcomes.length} runs; ${what}.`);
      return interrupted;
    }
    if (result.failed.length > 0) return EXIT.internal;
    if (complaints.length > 0) return EXIT.badInput;
    return verdicts.every(({ met }) => met) ? EXIT.fine : EXIT.missed;
  });
}

type Study = CompiledStudy["study"];

function narrowed({ study }: CompiledStudy, { replication, events }: RunOptions): Study {
  const eventsOf = events === undefined ? undefined : (replication ?? events);
  if (replication === undefined && eventsOf !== undefined && eventsOf >= study.replications) {
    const last = study.replications - 1;
    throw new BadInput([`--events: expected a replication from 0 to ${last}, got ${eventsOf}`]);
  }
  return {
    ...study,
    ...(replication === undefined ? {} : { replications: 1 }),
    ...(eventsOf === undefined ? {} : { eventsOf }),
  };
}

/** All of them, or one replication under every policy, whatever its number. */
function cellsOf({ policies, replications }: Study, { replication }: RunOptions): Cell[] {
  return replication === undefined
    ? planCells(policies.length, replications)
    : policies.map((_, policyIndex) => ({ policyIndex, replication }));
}

/**
 * The folder inside `home` for what is less than the complete results there: a study that was stopped or had failures,
 * or one replication of many, unless it was sent there by name.
 */
function besideOf(home: string, { complete }: ResultFigures, options: RunOptions): string | undefined {
  const { replication, out } = options;
  if (!complete) return "stopped";
  if (replication === undefined || out !== undefined) return undefined;
  return (completeReplications(home) ?? 0) > 1 ? `replication-${replication}` : undefined;
}

interface Shown {
  readonly result: ResultFigures;
  readonly verdicts: readonly Verdict[];
  readonly compiled: CompiledStudy;
  readonly told: StudyResult;
  readonly folder: string;
  readonly files: readonly string[];
}

function show(
  { result, verdicts, compiled, told, folder, files }: Shown,
  options: RunOptions,
  terminal: Terminal,
): void {
  if (options.json === true) {
    const { study, complete, failed, summary, comparison } = result;
    const document = {
      seatrial: VERSION,
      ...study,
      warmUpSeconds: study.warmUpUs / SECOND,
      horizonSeconds: study.horizonUs / SECOND,
      complete,
      objectives: verdicts,
      summary,
      comparison,
      failed,
    };
    terminal.out(JSON.stringify({ ...document, folder, files }, undefined, 2));
  } else if (options.quiet !== true) {
    const { model } = compiled.study;
    const lines = reportLines({
      result,
      model,
      verdicts,
      told,
      details: options.details === true,
      folder,
      files,
      width: terminal.width,
    });
    const own = result.replications.flatMap((run) => run.warnings);
    const warnings = new Set([...own, ...constantWarnings(result.comparison)]);
    for (const warning of warnings) terminal.err(`warning: ${warning}`);
    terminal.out(lines.join("\n"));
  }
}

/** What failed, why, and the exact command that shows it again. */
export function reportFailures(failed: readonly FailedCell[], terminal: Terminal): void {
  for (const { policy, replication, error, repeat, policyFile } of failed) {
    const where =
      policyFile === undefined
        ? `internal error in policy ${policy}`
        : `error in the policy file ${policyFile}, policy ${policy}`;
    terminal.err(`${where}, replication ${replication}: ${error}`);
    terminal.err(`repeat it with: ${repeat}`);
  }
}
