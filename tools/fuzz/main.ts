/**
 * `npm run fuzz:etcd` simulates random etcd clusters under random faults, and checks each run after every
 * event and at its end. It prints how often each kind of fault and each protocol transition occurred, and
 * shrinks the first failing run to a short plan.
 *
 * The exit code is 0 on success, 2 for invalid arguments and 3 if a worker failed. It is 1 if a violation was
 * found, or if some fault or transition never occurred in 5,000 or more runs.
 */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { dirname } from "node:path";
import { Command, CommanderError, InvalidArgumentError, Option } from "commander";
import { EXIT } from "../../src/app/cli/exit.ts";
import { interruptible } from "../../src/app/cli/interrupt.ts";
import { processTerminal, type Terminal } from "../../src/app/cli/terminal.ts";
import { SECOND } from "../../src/base/units/time.ts";
import { runJobs } from "../../src/experiments/runner/pool.ts";
import { labelOf, missingOf } from "./counts.ts";
import { randomPlan } from "./generate.ts";
import { BUG_NAMES, type BugName, type FuzzPlan } from "./plan.ts";
import { executePlan } from "./run.ts";
import { shrink } from "./shrink.ts";
import { addResults, EMPTY_RESULT, type FuzzBatch, type FuzzOptions, type FuzzResult } from "./task.ts";

const DEFAULT_RUNS = 10_000;
/** With at least this many runs, every kind of fault and every transition must occur. */
const FULL_COVERAGE_RUNS = 5_000;
const BATCH = 20;

interface Arguments {
  readonly runs?: number;
  readonly seed?: number;
  readonly workers: number;
  readonly injectBug?: BugName;
  readonly replay?: string;
  readonly json?: boolean;
  readonly quiet?: boolean;
  readonly shrink: boolean;
  readonly save?: string;
}

const program = new Command("npm run fuzz:etcd --")
  .description("Simulates random etcd clusters under random faults and checks their guarantees.")
  .addHelpText(
    "after",
    "\nExit codes: 0 no violation, 1 a violation or a coverage gap, 2 invalid arguments, 3 a worker failed.",
  )
  .option("--runs <n>", `number of runs (default: ${DEFAULT_RUNS}, or 1 with --seed)`, wholeNumber)
  .option("--seed <n>", "seed of the first run; each further run adds 1 (default: 1)", wholeNumber)
  .option("--workers <n>", "worker threads, or 0 to use the main thread", wholeNumber, availableParallelism())
  .addOption(new Option("--inject-bug <name>", "inject a bug that the fuzzer should find").choices(BUG_NAMES))
  .option("--replay <file>", "run a saved plan")
  .option("--no-shrink", "do not shrink the plan of the first failing run")
  .option("--save <file>", "file for the shrunk plan (default: results/fuzz-etcd-SEED.json)")
  .option("--json", "print the result as JSON")
  .option("--quiet", "print only failures")
  .exitOverride();

async function main(args: readonly string[]): Promise<number> {
  let options: Arguments;
  try {
    options = program.parse(args, { from: "user" }).opts<Arguments>();
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.success : EXIT.badInput;
    throw error;
  }
  const terminal = processTerminal();
  if (options.replay !== undefined) return replay(options.replay, terminal);
  const startedMs = Date.now();
  const { result, error, interrupted } = await runCampaign(options, terminal);
  if (options.json === true) terminal.out(JSON.stringify(result, null, 2));
  else if (options.quiet !== true) showResult(result, (Date.now() - startedMs) / 1000, terminal);
  if (error !== undefined) {
    terminal.err(error);
    return EXIT.internal;
  }
  const passed = reportProblems(result, options, terminal);
  return interrupted ?? (passed ? EXIT.success : EXIT.missed);
}

interface Campaign {
  readonly result: FuzzResult;
  readonly error: string | undefined;
  readonly interrupted: number | undefined;
}

/** Executes all runs in batches on the workers. */
async function runCampaign(options: Arguments, terminal: Terminal): Promise<Campaign> {
  const first = options.seed ?? 1;
  const runs = options.runs ?? (options.seed === undefined ? DEFAULT_RUNS : 1);
  const jobs: FuzzBatch[] = [];
  for (let from = first; from < first + runs; from += BATCH)
    jobs.push({ from, to: Math.min(from + BATCH, first + runs) });
  const common: FuzzOptions = options.injectBug === undefined ? {} : { bug: options.injectBug };
  let result = EMPTY_RESULT;
  let error: string | undefined;
  const code = await interruptible(async ({ signal }) => {
    await runJobs<FuzzOptions, FuzzBatch, FuzzResult>(
      {
        common,
        jobs,
        order: jobs.map((_, i) => i),
        task: new URL("./task.ts", import.meta.url).href,
        onOutcome: (_, outcome) => {
          if (outcome.status === "done") result = addResults(result, outcome.result);
          else if (outcome.status === "failed") error ??= outcome.error;
          const failed = result.findings.length;
          if (options.quiet !== true) terminal.status(`${result.lives} of ${runs} runs, ${failed} failed`);
        },
      },
      { workers: options.workers, signal },
    );
    if (options.quiet !== true) terminal.status("");
    return 0;
  });
  return { result, error, interrupted: code === 0 ? undefined : code };
}

/** Prints the violations and coverage gaps, and returns true if there are none. */
function reportProblems(result: FuzzResult, options: Arguments, terminal: Terminal): boolean {
  const missing = result.lives >= FULL_COVERAGE_RUNS ? missingOf(result.counts) : [];
  if (missing.length > 0) terminal.err(`Never occurred: ${missing.map(labelOf).join(", ")}`);
  const first = result.findings[0];
  if (first === undefined) return missing.length === 0;
  for (const { seed, rule, text } of result.findings.slice(0, 10))
    terminal.err(`Seed ${seed}: ${rule}\n${indented(text)}`);
  if (result.findings.length > 10) terminal.err(`... and ${result.findings.length - 10} more`);
  const plan = randomPlan(String(first.seed), options.injectBug);
  const bugFlag = options.injectBug === undefined ? "" : ` --inject-bug ${options.injectBug}`;
  terminal.err(`To reproduce: npm run fuzz:etcd -- --seed ${first.seed}${bugFlag} --no-shrink`);
  if (options.shrink) showShrunk(plan, first.rule, options.save, terminal);
  return false;
}

function showShrunk(plan: FuzzPlan, rule: string, save: string | undefined, terminal: Terminal): void {
  terminal.status("shrinking the plan …");
  const { plan: short, tries } = shrink(plan, (candidate) => executePlan(candidate).finding?.rule === rule);
  const file = save ?? `results/fuzz-etcd-${plan.seed}.json`;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify(short, null, 2)}\n`);
  const { faults, clients, model } = short;
  terminal.err(
    `Shrunk in ${tries} runs from ${plan.faults.length} faults, ${plan.clients.length} clients and ` +
      `${plan.model.members.length} members to ${faults.length}, ${clients.length} and ${model.members.length}:`,
  );
  for (const fault of faults) terminal.err(`  ${JSON.stringify(fault)}`);
  const finding = executePlan(short).finding;
  if (finding !== undefined) terminal.err(indented(finding.text));
  terminal.err(`To replay the shrunk plan: npm run fuzz:etcd -- --replay ${file}`);
}

function replay(file: string, terminal: Terminal): number {
  let plan: FuzzPlan;
  try {
    plan = JSON.parse(readFileSync(file, "utf8")) as FuzzPlan;
  } catch (error) {
    terminal.err(`${file}: ${error instanceof Error ? error.message : String(error)}`);
    return EXIT.badInput;
  }
  const { finding, operations, events, lastedUs } = executePlan(plan);
  terminal.out(`${operations} operations, ${events} events in ${(lastedUs / SECOND).toFixed(3)} s`);
  if (finding === undefined) {
    terminal.out("No violation found.");
    return EXIT.success;
  }
  terminal.out(`${finding.rule}, at ${(finding.atUs / SECOND).toFixed(6)} s\n${indented(finding.text)}`);
  return EXIT.missed;
}

function showResult(result: FuzzResult, seconds: number, terminal: Terminal): void {
  const { lives, counts, operations, operationsFewest, events, simulatedUs, healedAfterMostUs, undecided } =
    result;
  const part = (title: string, rows: Readonly<Record<string, number>>): void => {
    terminal.out(title);
    for (const [name, count] of Object.entries(rows))
      terminal.out(`${String(count).padStart(12)}  ${labelOf(name)}`);
  };
  part("Faults", counts.faults);
  part("Transitions", counts.turns);
  terminal.out(
    `${lives} runs, ${result.findings.length} failed. ` +
      `Simulated ${Math.round(simulatedUs / SECOND)} s in ${seconds.toFixed(1)} s with ${events} events and ` +
      `${operations} operations (at least ${operationsFewest} per run). ` +
      `The slowest recovery took ${(healedAfterMostUs / SECOND).toFixed(1)} s. ` +
      `The linearizability check was inconclusive for ${undecided} histories.`,
  );
}

function indented(text: string): string {
  return text.replace(/^/gm, "  ");
}

function wholeNumber(text: string): number {
  const value = Number(text);
  if (!/^\d+$/.test(text) || !Number.isSafeInteger(value))
    throw new InvalidArgumentError("Expected a whole number.");
  return value;
}

if (import.meta.main) {
  process.exitCode = await main(process.argv.slice(2));
}
