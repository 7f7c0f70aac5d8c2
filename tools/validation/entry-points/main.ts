/**
 * `npm run validate:entry-points -- FOLDER [--only PATTERN] [--trials N]` compares recorded failures of real
 * load balancers, routers and DNS resolvers with the simulator and with a request-by-request reference model. Each
 * repeats a recorded failure many times with the recorded settings.
 *
 * The exit code is 0 if everything is within tolerance, 1 if a check failed, and 2 for invalid arguments or
 * files.
 */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { parseArgs } from "node:util";
import { EXIT } from "../../../src/app/cli/exit.ts";
import { namePattern } from "../../../src/base/name-pattern.ts";
import { listLines } from "../../../src/base/text-table.ts";
import { UnusableFile } from "../etcd/fields.ts";
import {
  checkKnownMisses,
  KNOWN_MISSES_FLAG,
  KNOWN_MISSES_HELP,
  type KnownMisses,
  type Misses,
  readKnownMisses,
} from "../known-misses.ts";
import { checkReferenceModel, checkSimulator, SIMULATOR } from "./check.ts";
import type { EntryPointCheck } from "./evaluate.ts";
import { type EntryPointCase, readEntryPointCase } from "./recording.ts";
import { TRIALS_PER_RUN } from "./simulator.ts";

const TRIALS = 2000;

const USAGE = `Usage: npm run validate:entry-points -- FOLDER|FILE... [--only PATTERN] [--trials N] [--all]

Compares recorded failures of real load balancers, routers and resolvers (*.json) with simulations of the same settings.

  --only PATTERN    use only files whose name contains PATTERN; * is a wildcard
  --trials N        simulated trials per file (default ${TRIALS}, 1 to 100000);
                    the simulator makes one run for every ${TRIALS_PER_RUN} trials
  --skip-simulator  compare only the reference model, which saves about a minute
  --all             print every check, not only the failed ones
  ${KNOWN_MISSES_FLAG}    ${KNOWN_MISSES_HELP}`;

interface Options {
  readonly help: boolean;
  readonly all: boolean;
  readonly knownMisses: boolean;
  readonly skipsSimulator: boolean;
  readonly trials: number;
  readonly only: string;
  readonly paths: readonly string[];
}

function main(args: readonly string[]): number {
  const options = read(args);
  if (options === undefined) return EXIT.badInput;
  if (options.help) {
    print(USAGE);
    return EXIT.success;
  }
  const cases = readCases(options);
  if (cases === undefined) return EXIT.badInput;
  const results = cases.map(({ path, recorded }) => {
    const simulator = options.skipsSimulator ? [] : checkSimulator(recorded, options.trials);
    const reference = checkReferenceModel(recorded, options.trials);
    const checks = [...simulator, ...reference];
    const misses = checks.filter(({ pass }) => !pass);
    const notes = [
      ...(isSamplingError(checks) ? ["  (within sampling error)"] : []),
      ...(simulator.length === 0 && !options.skipsSimulator ? ["  (reference model only)"] : []),
    ];
    print(`${misses.length === 0 ? "ok    " : "MISSED"}  ${basename(path)}${notes.join("")}`);
    const shown = options.all ? checks : misses;
    if (shown.length > 0) for (const line of listLines(shown.map(rowOf))) print(`    ${line}`);
    return { path, simulator, reference, misses };
  });
  print("");
  if (!options.skipsSimulator) print(`Simulator: ${tally(results.map(({ simulator }) => simulator))}`);
  print(`Reference model: ${tally(results.map(({ reference }) => reference))}`);
  if (options.knownMisses)
    return checkKnownMisses(
      new Map(results.map(({ path, misses }) => [path, sizesOf(misses)])),
      print,
      knownMissesFor(options),
    );
  return results.every(({ misses }) => misses.length === 0) ? EXIT.success : EXIT.missed;
}

function sizesOf(misses: readonly EntryPointCheck[]): Misses {
  return Object.fromEntries(misses.map(({ what, size = Number.POSITIVE_INFINITY }) => [what, size]));
}

function knownMissesFor({ skipsSimulator }: Options): KnownMisses {
  const isRun = (check: string): boolean => !(skipsSimulator && check.startsWith(SIMULATOR));
  return Object.fromEntries(
    Object.entries(readKnownMisses()).map(([file, miss]) => [
      file,
      { ...miss, checks: Object.fromEntries(Object.entries(miss.checks).filter(([check]) => isRun(check))) },
    ]),
  );
}

/** Whether all checks pass, but a median does so only because its deviation is not significant. */
function isSamplingError(checks: readonly EntryPointCheck[]): boolean {
  return checks.every(({ pass }) => pass) && checks.some(({ pValue }) => pValue !== undefined);
}

function tally(checksByCase: readonly (readonly EntryPointCheck[])[]): string {
  const compared = checksByCase.filter((checks) => checks.length > 0);
  const passed = compared.filter((checks) => checks.every(({ pass }) => pass)).length;
  const sampled = compared.filter(isSamplingError).length;
  const rest = sampled === 0 ? "" : `, and ${sampled} more within sampling error`;
  return `${passed - sampled} of ${compared.length} cases within the tolerances${rest}`;
}

function rowOf({ what, recorded, simulated, pass, pValue }: EntryPointCheck): string[] {
  const note =
    pValue === undefined ? "" : `${(100 * pValue).toFixed(1)} % of simulated samples deviate as much`;
  return [pass ? "ok" : "missed", what, `recorded ${recorded}`, `simulated ${simulated}`, note];
}

function read(args: readonly string[]): Options | undefined {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        only: { type: "string" },
        trials: { type: "string" },
        all: { type: "boolean" },
        "skip-simulator": { type: "boolean" },
        "known-misses": { type: "boolean" },
        help: { type: "boolean" },
      },
    });
    const { only = "", trials = String(TRIALS), all = false, help = false } = values;
    const count = /^\d{1,6}$/.test(trials) ? Number(trials) : 0;
    if (help || (positionals.length > 0 && count >= 1 && count <= 100_000)) {
      return {
        help,
        all,
        knownMisses: values["known-misses"] === true,
        skipsSimulator: values["skip-simulator"] === true,
        trials: count,
        only,
        paths: positionals,
      };
    }
  } catch (error) {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  }
  process.stderr.write(`${USAGE}\n`);
  return undefined;
}

/** Returns the selected cases, or prints all errors and returns undefined. */
function readCases({ paths, only }: Options): { path: string; recorded: EntryPointCase }[] | undefined {
  const errors: string[] = [];
  const cases: { path: string; recorded: EntryPointCase }[] = [];
  const pattern = namePattern(`*${only}*`);
  for (const path of paths.flatMap((path) => filesOf(path, errors))) {
    if (!pattern.test(basename(path))) continue;
    try {
      cases.push({ path, recorded: readEntryPointCase(readFileSync(path, "utf8")) });
    } catch (error) {
      if (error instanceof UnusableFile) errors.push(...error.lines.map((line) => `${path}: ${line}`));
      else errors.push(`${path}: expected a file that can be read`);
    }
  }
  if (cases.length === 0 && errors.length === 0) {
    errors.push(`${paths.join(", ")}: expected *.json files${only === "" ? "" : ` that match "${only}"`}`);
  }
  for (const message of errors) process.stderr.write(`${message}\n`);
  return errors.length === 0 ? cases : undefined;
}

function filesOf(path: string, errors: string[]): string[] {
  try {
    if (!statSync(path).isDirectory()) return [path];
    return readdirSync(path)
      .filter((name) => name.endsWith(".json"))
      .sort()
      .map((name) => join(path, name));
  } catch {
    errors.push(`${path}: expected a folder or file that can be read`);
    return [];
  }
}

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}

if (import.meta.main) {
  process.exitCode = main(process.argv.slice(2));
}
