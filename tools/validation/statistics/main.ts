/**
 * `npm run validate:statistics -- [--studies N] [--first N]` simulates studies with known answers and counts
 * how often the statistical tests are correct.
 *
 * Exit codes: 0 the rates are as expected, 1 they are not, 2 invalid arguments.
 */
import { availableParallelism } from "node:os";
import { Command, CommanderError } from "commander";
import { EXIT } from "../../../src/app/cli/exit.ts";
import { wholeNumber } from "../../../src/app/cli/options.ts";
import { processTerminal, type Terminal } from "../../../src/app/cli/terminal.ts";
import { runJobs } from "../../../src/experiments/runner/pool.ts";
import { evaluateTrials } from "./evaluate.ts";
import type { TrialBatch, TrialCounts } from "./trials.ts";

const STUDIES = 1_000;
const BATCH = 10;

async function main(args: readonly string[], terminal: Terminal): Promise<number> {
  const program = new Command("npm run validate:statistics --")
    .description(
      "Simulates studies with known answers and counts how often the statistical tests are correct.",
    )
    .addOption(wholeNumber("--studies <n>", "number of studies of each kind", 2).default(STUDIES))
    .addOption(
      wholeNumber("--first <n>", "number of the first study, which determines its seed", 0).default(0),
    )
    .addOption(wholeNumber("--workers <n>", "worker threads", 1).default(availableParallelism()))
    .exitOverride();
  let options: { readonly studies: number; readonly first: number; readonly workers: number };
  try {
    options = program.parse(args, { from: "user" }).opts();
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.success : EXIT.badInput;
    throw error;
  }
  const { studies, first, workers } = options;
  const last = first + studies;
  const jobs: TrialBatch[] = [];
  for (let from = first; from < last; from += BATCH) jobs.push({ from, to: Math.min(from + BATCH, last) });
  const batches = new Map<number, TrialCounts>();
  const errors: string[] = [];
  await runJobs<null, TrialBatch, TrialCounts>(
    {
      common: null,
      jobs,
      order: [...jobs.keys()],
      task: new URL("./task.ts", import.meta.url).href,
      onOutcome: (index, outcome) => {
        if (outcome.status === "done") batches.set(index, outcome.result);
        else if (outcome.status === "failed") errors.push(outcome.error);
        terminal.status(`${batches.size * BATCH} of ${studies} studies`);
      },
    },
    { workers },
  );
  terminal.status("");
  if (errors[0] !== undefined) {
    terminal.err(errors[0]);
    return EXIT.internal;
  }
  const checks = evaluateTrials([...jobs.keys()].flatMap((index) => batches.get(index) ?? []));
  for (const { passed, text } of checks) terminal.out(`${passed ? "ok    " : "MISSED"}  ${text}`);
  return checks.every(({ passed }) => passed) ? EXIT.success : EXIT.missed;
}

process.exitCode = await main(process.argv.slice(2), processTerminal());
