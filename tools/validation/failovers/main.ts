/**
 * `npm run validate:failovers -- PATH...` compares the application profiles with recorded failovers.
 *
 * The exit code is 0 if at least 9 of 10 times agree and no data loss and no outage that lasts until the repair is
 * missed. Otherwise it is 1, or 2 for invalid arguments or files.
 */
import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { EXIT } from "../../../src/app/cli/exit.ts";
import { tableLines } from "../../../src/base/text-table.ts";
import { UnusableFile } from "../etcd/fields.ts";
import { filesIn } from "../json-files.ts";
import { type Check, checkSeries, passes } from "./compare.ts";
import { unmodelledSettings } from "./programs.ts";
import { readSeries } from "./recording.ts";

const RUNS = 21;

const USAGE = `Usage: npm run validate:failovers -- PATH... [--runs N] [--all]

Each PATH is a recording (a JSON file) or a folder of recordings.

  --runs N  simulated runs per event (default ${RUNS})
  --all     print every comparison, not only the disagreements`;

function main(args: string[]): number {
  const options = readOptions(args);
  if (options === undefined || options.help) {
    (options === undefined ? console.error : console.log)(USAGE);
    return options === undefined ? EXIT.badInput : EXIT.success;
  }
  const errors: string[] = [];
  const unmodelled: string[] = [];
  const checks = options.paths
    .flatMap((path) => filesIn(path, errors))
    .flatMap((file) => {
      try {
        const all = readSeries(readFileSync(file, "utf8"));
        for (const { program, settings, variant } of all) {
          for (const key of unmodelledSettings(program, settings))
            unmodelled.push(`${file}: ${variant}: the setting ${key} (${settings[key]}) is not modelled`);
        }
        return checkSeries(all, options.runs);
      } catch (error) {
        if (!(error instanceof UnusableFile)) throw error;
        errors.push(...error.lines.map((line) => `${file}: ${line}`));
        return [];
      }
    });
  if (errors.length > 0) {
    console.error(errors.join("\n"));
    return EXIT.badInput;
  }
  const shown = checks.filter(({ agrees, isMissed }) => options.all || !agrees || isMissed);
  console.log([...unmodelled, ...reportLines(shown), countsLine(checks, unmodelled.length)].join("\n"));
  return passes(checks) ? EXIT.success : 1;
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

function reportLines(checks: readonly Check[]): string[] {
  const rows = checks.map(({ kind, subject, event, trials, recorded, predicted, agrees, isMissed }) => [
    isMissed ? "MISSED" : agrees ? "ok" : "differs",
    subject,
    event,
    String(trials),
    ...[recorded, predicted].map((value) => {
      if (kind === "loss") return `${Math.round(value)} writes lost`;
      return value === Infinity ? "until the repair" : `${value.toFixed(1)}s`;
    }),
  ]);
  const header = ["", "application", "event", "trials", "recorded", "predicted"];
  return rows.length === 0 ? [] : tableLines({ header, rows, labelColumns: 3 });
}

function countsLine(checks: readonly Check[], unmodelled: number): string {
  const agreeing = (wanted: Check["kind"]): string => {
    const own = checks.filter(({ kind }) => kind === wanted);
    return `${own.filter(({ agrees }) => agrees).length} of ${own.length}`;
  };
  const missed = checks.filter(({ isMissed }) => isMissed);
  const losses = missed.filter(({ kind }) => kind === "loss").length;
  return [
    `${agreeing("time")} times, ${agreeing("outcome")} outcomes with two members lost and ${agreeing("loss")} counts of lost writes agree`,
    `missed: ${losses} data losses, ${missed.length - losses} outages until the repair`,
    `settings not modelled: ${unmodelled}`,
  ].join("; ");
}

process.exitCode = main(process.argv.slice(2));
