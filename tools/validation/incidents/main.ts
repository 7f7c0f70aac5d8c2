/**
 * `npm run validate:incidents -- FOLDER...` predicts recorded incidents from the snapshots that were taken
 * before them, and compares the predictions with what happened.
 *
 * The exit code is 0 if everything is within tolerance, 1 if a check failed, and 2 for invalid arguments or
 * files.
 */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { EXIT } from "../../../src/app/cli/exit.ts";
import { tableLines } from "../../../src/base/text-table.ts";
import { UnusableFile } from "../etcd/fields.ts";
import { type Check, checkIncident, median } from "./compare.ts";
import { isIncident, readIncident } from "./recording.ts";

const RUNS = 30;

const USAGE = `Usage: npm run validate:incidents -- FOLDER... [--runs N] [--all]

Each FOLDER is an incident (before.yaml.gz and truth.json) or a folder of incidents.

  --runs N  simulated runs per incident (default ${RUNS})
  --all     print every check, not only those outside their tolerance`;

function main(args: string[]): number {
  const options = readOptions(args);
  if (options === undefined || options.help) {
    (options === undefined ? console.error : console.log)(USAGE);
    return options === undefined ? EXIT.badInput : EXIT.success;
  }
  let code: number = EXIT.success;
  for (const folder of options.paths.flatMap(incidentFolders)) {
    try {
      const incident = readIncident(folder);
      const checks = checkIncident(incident, options.runs);
      console.log(
        [`${incident.name}: ${incident.truth.about}`, ...reportLines(checks, options.all), ""].join("\n"),
      );
      if (checks.some(({ verdict }) => verdict === "FAILED")) code = Math.max(code, 1);
    } catch (error) {
      if (!(error instanceof UnusableFile)) throw error;
      console.error(`${folder}: ${error.message}`);
      code = EXIT.badInput;
    }
  }
  return code;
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

/** A path without incidents is returned itself, so that reading it reports what is missing. */
function incidentFolders(path: string): string[] {
  try {
    const below = readdirSync(path)
      .sort()
      .map((name) => join(path, name))
      .filter(isIncident);
    return isIncident(path) || below.length === 0 ? [path] : below;
  } catch {
    return [path];
  }
}

function reportLines(checks: readonly Check[], all: boolean): string[] {
  const count = (group: readonly Check[], wanted: Check["verdict"]): string =>
    String(group.filter(({ verdict }) => verdict === wanted).length);
  const totals = [...Map.groupBy(checks, ({ group }) => group)].map(([name, group]) => {
    const errors = group.flatMap(({ errorSeconds }) =>
      errorSeconds === undefined ? [] : [Math.abs(errorSeconds)],
    );
    const sizes =
      errors.length === 0
        ? ["", ""]
        : [median(errors), Math.max(...errors)].map((one) => `${one.toFixed(1)}s`);
    return [name, count(group, "ok"), count(group, "FAILED"), ...sizes];
  });
  const rows = checks
    .filter(({ verdict }) => all || verdict !== "ok")
    .map(({ verdict, subject, what, recorded, simulated, errorSeconds }) => [
      verdict,
      subject,
      what,
      recorded,
      simulated,
      errorSeconds === undefined ? "" : `${errorSeconds.toFixed(1)}s`,
    ]);
  const header = ["", "subject", "what", "recorded", "simulated", "error of the median"];
  return [
    ...tableLines({ header: ["", "ok", "failed", "median error", "largest"], rows: totals }),
    ...(rows.length === 0 ? [] : ["", ...tableLines({ header, rows, labelColumns: 5 })]),
  ];
}

process.exitCode = main(process.argv.slice(2));
