/**
 * `npm run validate:grey -- PATH...` compares commits and heartbeats with real databases on slow and lossy links.
 *
 * The exit code is 0 if at least two thirds of the runs agree in every value, and none predicts an outage as healthy.
 * Otherwise it is 1, or 2 for invalid arguments or files.
 */
import { parseArgs } from "node:util";
import { EXIT } from "../../../src/app/cli/exit.ts";
import { tableLines } from "../../../src/base/text-table.ts";
import { compareEach } from "../recorded-scenarios.ts";
import { type Comparison, compare, passes } from "./compare.ts";
import { predict } from "./predict.ts";
import { readTrial } from "./recording.ts";

const RUNS = 5;

const USAGE = `Usage: npm run validate:grey -- PATH... [--runs N] [--all]

Each PATH is a recording (NAME.json, beside its scenario NAME.yaml) or a folder of recordings.

  --runs N  simulated runs per trial (default ${RUNS})
  --all     print every comparison, not only the disagreements`;

function main(args: string[]): number {
  const options = readOptions(args);
  if (options === undefined || options.help) {
    (options === undefined ? console.error : console.log)(USAGE);
    return options === undefined ? EXIT.badInput : EXIT.success;
  }
  const errors: string[] = [];
  const trials = compareEach(options.paths, errors, (recording, scenario) => {
    const trial = readTrial(recording);
    return predict(scenario, options.runs).map((one) => compare(trial, one));
  });
  if (errors.length > 0) {
    console.error(errors.join("\n"));
    return EXIT.badInput;
  }
  const rows = trials.flatMap((runs) => rowsOf(runs, options.all));
  const header = ["", "trial", "value", "accepted", "first run", "runs that agree"];
  if (rows.length > 0) console.log(tableLines({ header, rows, labelColumns: 3 }).join("\n"));
  console.log(countsLine(trials));
  return passes(trials.flat()) ? EXIT.success : 1;
}

function readOptions(args: string[]) {
  try {
    const { values, positionals: paths } = parseArgs({
      args,
      allowPositionals: true,
      options: { runs: { type: "string" }, all: { type: "boolean" }, help: { type: "boolean" } },
    });
    const { all = false, help = false } = values;
    const runs = Number(values.runs ?? RUNS);
    return help || (paths.length > 0 && Number.isInteger(runs) && runs > 0)
      ? { paths, runs, all, help }
      : undefined;
  } catch {
    return undefined;
  }
}

function rowsOf(runs: readonly Comparison[], showsAll: boolean): string[][] {
  const [first] = runs;
  if (first === undefined) return [];
  const text = (value: number): string => (value === Infinity ? "never" : String(Number(value.toFixed(3))));
  const isMissed = runs.some(({ missesOutage }) => missesOutage);
  return first.checks.flatMap(({ name, range, predicted, agrees }, index) => {
    const count = runs.filter(({ checks }) => checks[index]?.agrees).length;
    if (count === runs.length && !showsAll && !isMissed) return [];
    const result = isMissed ? "MISSED" : agrees ? "ok" : "differs";
    const accepted = [...new Set(range)].map(text).join(" to ");
    return [[result, first.trial, name, accepted, text(predicted), `${count} of ${runs.length}`]];
  });
}

function countsLine(trials: readonly (readonly Comparison[])[]): string {
  const all = trials.flat();
  return [
    `${trials.filter(([first]) => first?.agrees).length} of ${trials.length} trials agree in their first run`,
    `${all.filter(({ agrees }) => agrees).length} of all ${all.length} runs agree`,
    `outages predicted as healthy: ${all.filter(({ missesOutage }) => missesOutage).length}`,
  ].join("; ");
}

process.exitCode = main(process.argv.slice(2));
