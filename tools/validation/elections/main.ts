/**
 * `npm run validate:raft-paper [-- --trials N]` simulates Raft's published election experiments and prints
 * the published and simulated values. It covers figure 16 of the paper, and the simulated WAN and split-vote
 * rates of the dissertation.
 *
 * Exit codes: 0 everything is within tolerance, 1 a check failed, 2 invalid arguments.
 */

import { EXIT } from "../../../src/app/cli/exit.ts";
import { listLines } from "../../../src/base/text-table.ts";
import { MILLISECOND } from "../../../src/base/units/time.ts";
import { checkRow, checkSplit, type RowResult, type SplitResult, type StatisticCheck } from "./checks.ts";
import { BROADCAST_US, FIGURE_16, type PublishedRow, SPLIT_VOTES, WAN } from "./published.ts";

const TRIALS = 10_000;
/**
 * The WAN experiments run this many times more trials, because their 99.9th percentile needs a larger sample
 * to stay within its tolerance.
 */
const WAN_TRIALS_FACTOR = 5;
/**
 * The experiment with a fixed 150 ms timeout runs a tenth of the trials, because its elections rarely end and
 * are slow to simulate. The paper also used a tenth of its usual trials for it.
 */
const ENDLESS_TRIALS_DIVISOR = 10;

const FIGURE_16_TOLERANCE = { mean: 0.08, tail: 0.15 };
/** This tolerance is tighter because the published WAN results are themselves simulated. */
const WAN_TOLERANCE = { mean: 0.02, tail: 0.1 };

const USAGE = `Usage: npm run validate:raft-paper [-- --trials N]

Simulates Raft's published election experiments with N elections per row (default ${TRIALS}, at least 1000), and prints
the published and simulated values.`;

/**
 * Simulates and checks all the published experiments. `trials` is the number of elections per experiment. The
 * WAN experiments use five times as many, and the one with a fixed 150 ms timeout uses a tenth.
 */
function validateRaftPaper(trials: number): {
  figure16: RowResult[];
  wan: RowResult[];
  splits: SplitResult[];
} {
  const trialsOf = (row: PublishedRow) =>
    row.medianAboveMs === undefined ? trials : Math.ceil(trials / ENDLESS_TRIALS_DIVISOR);
  return {
    figure16: FIGURE_16.map((row) => checkRow(row, trialsOf(row), FIGURE_16_TOLERANCE)),
    wan: WAN.map((row) => checkRow(row, trials * WAN_TRIALS_FACTOR, WAN_TOLERANCE)),
    splits: SPLIT_VOTES.map((split) => checkSplit(split, trials)),
  };
}

function main(args: readonly string[]): number {
  if (args.includes("--help")) {
    print(USAGE);
    return EXIT.success;
  }
  const trials = args.length === 0 ? TRIALS : Number(args[1]);
  if (args.length > 0 && (args.length !== 2 || args[0] !== "--trials" || !(trials >= 1000))) {
    process.stderr.write(`${USAGE}\n`);
    return EXIT.badInput;
  }
  const { figure16, wan, splits } = validateRaftPaper(Math.floor(trials));
  print(
    `Figure 16 (from the crash until all members know the new leader; fitted broadcast time: ${BROADCAST_US / MILLISECOND} ms)`,
  );
  print(rowTable(figure16));
  print(
    "\nSimulated WAN (until a leader is elected; the dissertation rounds the last mean to 650 ms and its p99.9 to 3 s)",
  );
  print(rowTable(wan));
  print("\nSplit votes in one term under fixed latency (formula within the 99 % interval)");
  print(splitTable(splits));
  const verdicts = [...figure16, ...wan].flatMap((row) => row.checks.map((check) => check.pass));
  for (const split of splits) verdicts.push(split.pass);
  const missed = verdicts.filter((pass) => !pass).length;
  print(missed === 0 ? `\nAll ${verdicts.length} passed` : `\n${missed} of ${verdicts.length} MISSED`);
  return missed === 0 ? EXIT.success : EXIT.missed;
}

function rowTable(rows: readonly RowResult[]): string {
  const lines = rows.flatMap(({ name, trials, checks }) =>
    checks.map((check) => [
      verdict(check.pass),
      name,
      String(trials),
      check.statistic,
      ms(check.published),
      ms(check.simulated),
      off(check),
      check.rule,
    ]),
  );
  const head = ["", "row", "trials", "statistic", "published ms", "simulated ms", "deviation", "tolerance"];
  return listLines([head, ...lines]).join("\n");
}

function splitTable(splits: readonly SplitResult[]): string {
  const lines = splits.map((split) => [
    verdict(split.pass),
    split.name,
    String(split.trials),
    percent(split.published),
    percent(split.formula),
    percent(split.split / split.trials),
  ]);
  return listLines([["", "case", "trials", "published", "formula", "simulated"], ...lines]).join("\n");
}

function verdict(pass: boolean): string {
  return pass ? "ok" : "MISSED";
}

function ms(value: number): string {
  return Number.isFinite(value) ? value.toFixed(1) : "did not end";
}

function off(check: StatisticCheck): string {
  if (check.rule === "above") return "";
  const fraction = check.simulated / check.published - 1;
  return Number.isFinite(fraction) ? `${fraction < 0 ? "" : "+"}${(fraction * 100).toFixed(1)} %` : "";
}

function percent(fraction: number): string {
  return `${(fraction * 100).toFixed(2)} %`;
}

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

if (import.meta.main) {
  process.exitCode = main(process.argv.slice(2));
}
