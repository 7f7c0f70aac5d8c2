/**
 * The logic that the commands for running experiments share. It shows progress, prints the results and
 * returns the exit code.
 */

import { join } from "node:path";
import { type ExperimentEnd, experimentFails } from "../../assessment/exit-code.ts";
import { displayed, withDisplayNames } from "../../base/display-names.ts";
import { listText } from "../../base/words.ts";
import { type Execution, executeExperiment } from "../../experiments/execution/execute.ts";
import type { Experiment, MainRunListener, ResultSoFar } from "../../experiments/execution/kind.ts";
import { leftResultsText, RESUME_HINT } from "../../experiments/results/complete-results.ts";
import { REPORT_FILE } from "../../report/report-file-name.ts";
import type { ExperimentDetails } from "../experiments/open.ts";
import { EXIT } from "./exit.ts";
import { jsonDocument, resultLines } from "./experiment-output.ts";
import { reportFailures } from "./failed-runs.ts";
import { withGroupedWarnings } from "./held-warnings.ts";
import { interruptible } from "./interrupt.ts";
import { openReport } from "./open-page.ts";
import { type ExecutionOptions, type OutputOptions, poolOf } from "./options.ts";
import { type ProgressDisplay, withProgress } from "./progress.ts";
import { quietPeriod } from "./quiet-period.ts";
import { type Terminal, warningsTo } from "./terminal.ts";

type RunSelection = Pick<ExecutionOptions, "shard"> & { readonly failure?: string };

/** Opens and runs the experiment, prints its results and returns the exit code. */
export function runAndShow(
  open: () => Experiment<ExperimentDetails> | Promise<Experiment<ExperimentDetails>>,
  options: ExecutionOptions,
  terminal: Terminal,
): Promise<number> {
  return withGroupedWarnings(terminal, { details: options.details }, (grouping) =>
    withProgress(grouping, options, "preparing the runs", async (display) =>
      runOpened(await open(), options, grouping, display),
    ),
  );
}

async function runOpened(
  experiment: Experiment<ExperimentDetails>,
  options: ExecutionOptions,
  terminal: Terminal,
  display: ProgressDisplay,
): Promise<number> {
  const { out, resume = false, shard, quiet } = options;
  // Only the command line does this, because the library lists failed runs and does not throw. The trial comes before
  // the signal handlers, which could not interrupt a policy that loops for ever.
  const first = experiment.plan.simulation(0);
  if ("policies" in first && first.policies.some(({ file }) => file !== undefined))
    await (await import("../../experiments/input/policy-trial.ts")).stopOnPolicyError(first);
  const printEarly = (line: string): void =>
    terminal.err(withDisplayNames(experiment.head.displayNames, () => displayed(line)));
  return interruptible(async ({ signal }) => {
    const execution = await executeExperiment(experiment, {
      ...poolOf(options),
      signal,
      resume,
      onSearching: () => new Promise((resolve) => setImmediate(resolve)),
      onSetAside: terminal.err,
      ...(out !== undefined && { out }),
      ...(shard !== undefined && { shard }),
      ...(quiet !== true && {
        onWarning: warningsTo(terminal),
        onProgress: display.countdown(experiment.head.name),
        progressOf: (step: string) => display.progressOf(step),
        onResultSoFar: (result: ResultSoFar) => printEarly(soFarLine(result)),
        onRowSoFar: rowPrinter(terminal, printEarly),
      }),
    });
    display.end();
    const code = await show(execution, options, terminal);
    if (execution.runs.skipped > 0 || execution.isFollowUpStopped) terminal.err(stoppedLine(execution));
    if (execution.canResume) terminal.err(RESUME_HINT);
    return code;
  });
}

/** Prints the results and the errors, opens the report if asked to, and returns the exit code. */
export async function show(
  execution: Execution<ExperimentDetails>,
  options: OutputOptions & RunSelection,
  terminal: Terminal,
): Promise<number> {
  const { details, runs, warnings, writeErrors, failed, folder, files } = execution;
  if (details !== undefined || runs.skipped === 0) {
    terminal.onJson?.(JSON.stringify(jsonDocument(execution)));
    terminal.onDetails?.(resultLines(execution, true, terminal));
    if (options.json === true) terminal.out(JSON.stringify(jsonDocument(execution), undefined, 2));
    else if (options.quiet !== true) {
      for (const warning of warnings) warningsTo(terminal)(`warning: ${warning}`);
      terminal.styled(resultLines(execution, options.details === true, terminal));
    }
  }
  for (const line of writeErrors) terminal.err(line);
  reportFailures(failed, terminal);
  await openReport(options, files.includes(REPORT_FILE) ? join(folder, REPORT_FILE) : undefined, terminal);
  if (failed.length > 0) return EXIT.internal;
  if (writeErrors.length > 0) return EXIT.badInput;
  return experimentFails(endOf(execution, options), options.failOnRisk === true) ? EXIT.missed : EXIT.success;
}

function endOf(
  { details, verdicts }: Execution<ExperimentDetails>,
  { shard, failure }: RunSelection,
): ExperimentEnd {
  const layouts =
    details?.kind === "Layouts"
      ? { isAdvisory: details.isAdvisory === true, bestPasses: details.answer.choice?.passes !== false }
      : undefined;
  // `merge` knows of `--failure` only from the shards.
  const hasOneFailure = details?.kind === "Scenario" && details.model.onlyFailure !== undefined;
  const isPartial = shard !== undefined || failure !== undefined || hasOneFailure;
  return { judgement: details?.answer.judgement, verdicts, layouts, isPartial };
}

/** The rows of runs that take longer than this are printed as they end. */
const ROWS_AFTER_MS = 1_000;

function rowPrinter(terminal: Terminal, print: (line: string) => void): MainRunListener["onRow"] {
  const isDue = quietPeriod(terminal, ROWS_AFTER_MS);
  const waiting: Parameters<MainRunListener["onRow"]>[0][] = [];
  return (row) => {
    waiting.push(row);
    if (!isDue()) return;
    for (const text of waiting.splice(0).flatMap((textOf) => textOf() ?? [])) print(`So far, ${text}.`);
  };
}

/** It has no label unless something is wrong, because only the whole result can be a PASS. */
export function soFarLine({
  verdict: { status, label: own, headline },
  isFinal,
  pending,
}: ResultSoFar): string {
  const label = status === "fail" || status === "warn" ? ` (${own ?? status.toUpperCase()})` : "";
  return isFinal
    ? `Verdict${label}: ${headline} Still working on ${listText(pending)}.`
    : `So far${label}: ${headline} Still trying ${listText(pending)}.`;
}

function stoppedLine({
  runs,
  missing = [],
  files,
  folder,
  mainFolder,
}: Execution<ExperimentDetails>): string {
  const left = leftResultsText(
    files.length === 0 ? undefined : folder,
    folder === mainFolder ? undefined : mainFolder,
  );
  const when =
    runs.skipped === 0
      ? `after the main runs${missing.length > 0 ? `, before finishing ${listText(missing)}` : ""}`
      : `after ${runs.completed} of ${runs.planned} runs`;
  return `Stopped ${when}; ${left}.`;
}
