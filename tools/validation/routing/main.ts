/**
 * `npm run validate:routing -- PATH...` compares the rerouting of a failed link with recordings of real routers.
 *
 * The exit code is 0 if all tolerances are met. Otherwise it is 1, or 2 for invalid arguments or files.
 */
import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { EXIT } from "../../../src/app/cli/exit.ts";
import { tableLines } from "../../../src/base/text-table.ts";
import { decodeText } from "../../../src/base/units/text.ts";
import { UnusableFile } from "../etcd/fields.ts";
import { filesIn } from "../json-files.ts";
import { CHECK_KINDS, type Check, checkRecording, missesOf } from "./compare.ts";
import { readRecording } from "./recording.ts";

const USAGE = `Usage: npm run validate:routing -- PATH... [--all]

Each PATH is a recording (a JSON file) or a folder of recordings.

  --all  print every comparison, not only the disagreements`;

function main(args: string[]): number {
  const options = readOptions(args);
  if (options === undefined || options.help) {
    (options === undefined ? console.error : console.log)(USAGE);
    return options === undefined ? EXIT.badInput : EXIT.success;
  }
  const errors: string[] = [];
  const files = options.paths.flatMap((path) => filesIn(path, errors));
  const checks = files.flatMap((file) => {
    try {
      return checkRecording(readRecording(decodeText(readFileSync(file))));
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
  const misses = missesOf(checks);
  const shown = checks.filter(({ agrees }) => options.all || !agrees);
  console.log([...reportLines(shown, misses), countsLine(files.length, checks, misses)].join("\n"));
  return misses.length === 0 ? EXIT.success : 1;
}

function readOptions(args: string[]) {
  try {
    const { values, positionals: paths } = parseArgs({
      args,
      allowPositionals: true,
      options: { all: { type: "boolean" }, help: { type: "boolean" } },
    });
    return values.help || paths.length > 0 ? { paths, ...values } : undefined;
  } catch {
    return undefined;
  }
}

function reportLines(checks: readonly Check[], misses: readonly Check[]): string[] {
  const rows = checks.map((check) => [
    misses.includes(check) ? "MISSED" : check.agrees ? "ok" : "differs",
    check.recording,
    CHECK_KINDS[check.kind],
    String(check.trial ?? "all"),
    check.recorded,
    check.simulated,
  ]);
  const header = ["", "case", "check", "trial", "recorded", "simulated"];
  return rows.length === 0 ? [] : tableLines({ header, rows, labelColumns: 3 });
}

function countsLine(cases: number, checks: readonly Check[], misses: readonly Check[]): string {
  const counts = Object.entries(CHECK_KINDS).map(([kind, label]) => {
    const own = checks.filter((check) => check.kind === kind);
    return `${own.filter(({ agrees }) => agrees).length} of ${own.length} ${label}`;
  });
  return `cases: ${cases}; agreeing: ${counts.join(", ")}; missed: ${misses.length}`;
}

process.exitCode = main(process.argv.slice(2));
