/** `seatrial check`: finds what would take a Service down, and fails a pipeline if there is such a weakness. */
import { type Command, Option } from "commander";
import { FAIL_ON, type FailOn } from "../../../base/check/review.ts";
import type { SourceOptions } from "../../../check/open-environments.ts";
import { keepingWorkers } from "../../../experiments/runner/idle-workers.ts";
import type { CheckManifestsOptions } from "../../experiments/check.ts";
import type { CheckFormat } from "../../experiments/check-folder.ts";
import {
  addWorkerOptions,
  collect,
  type OutputOptions,
  openOption,
  strictOption,
  type WorkerOptions,
} from "../options.ts";
import type { Run } from "../program.ts";
import type { Terminal } from "../terminal.ts";

const EXAMPLES = `
Examples:
  # Check everything that a repository deploys, or one chart
  seatrial check .
  seatrial check charts/shop -f envs/production.yaml

  # Write down what is production and which Services matter, then correct it
  seatrial check . --init

  # Check a running cluster
  seatrial snapshot --out cluster.json
  seatrial check cluster.json

  # See the safe fixes, apply them to your files, and check again
  seatrial check k8s/ --diff
  seatrial check k8s/ --fix

  # Fail only on findings that are new or worse
  seatrial check k8s/ --base origin/main`;

const FORMATS: readonly ("text" | CheckFormat)[] = ["text", "json", "sarif", "junit", "markdown"];

export interface Options
  extends WorkerOptions,
    OutputOptions,
    SourceOptions,
    Pick<CheckManifestsOptions, "config" | "baseline" | "fix" | "unsafeFixes" | "diff" | "fixes" | "strict"> {
  readonly base?: string;
  readonly init?: boolean;
  readonly watch?: boolean;
  readonly cache: boolean;
  readonly failOn: FailOn;
  readonly format: (typeof FORMATS)[number];
}

export function defineCheckCommand(command: Command, run: Run): void {
  command
    .description(
      "Simulates zone outages, zone partitions, node failures, drains and rollouts. Reports which Services go down, for how long and why, with a simulated fix for each cause. By default, exits with code 1 if a finding in production is critical, or if no Service could be checked.",
    )
    .argument(
      "[path...]",
      "a repository, charts, kustomizations, manifests or a snapshot (folders, files, glob patterns, or - for standard input); default: the current folder",
    )
    .option(
      "--config <file>",
      "sources, topology, objectives and accepted findings (default: seatrial.yaml in a checked folder or the current one)",
    )
    .addOption(
      new Option(
        "--init",
        "write the guessed sources, production and importance to a new seatrial.yaml, and check nothing",
      ).conflicts([
        "base",
        "baseline",
        "fix",
        "unsafeFixes",
        "diff",
        "watch",
        "format",
        "json",
        "open",
        "environment",
        "set",
        "setString",
      ]),
    )
    .addOption(
      new Option("--fail-on <severity>", "lowest severity that fails the check")
        .choices(FAIL_ON)
        .default("critical"),
    )
    .addOption(
      new Option(
        "--base <ref>",
        "also check the commit at which HEAD left this Git branch; fail only on findings that are new or worse",
      ).conflicts("baseline"),
    )
    .option(
      "--baseline <file>",
      "JSON output of an earlier check; fail only on findings that are new or worse",
    )
    .addOption(
      new Option("--fix", "apply the safe fixes to your YAML files, then check again").conflicts("fixes"),
    )
    .addOption(
      new Option(
        "--unsafe-fixes",
        "include the fixes that need your confirmation in --fix, --diff and the patches",
      ).conflicts("fixes"),
    )
    .addOption(
      new Option("--diff", "print the lines that --fix would change, and write nothing").conflicts([
        "fixes",
        "format",
        "json",
        "open",
      ]),
    )
    .option("--no-fixes", "skip the search for fixes, which is faster")
    .option(
      "--no-cache",
      "neither read nor write the cache of trial results, which is in $SEATRIAL_CACHE_DIR or your cache folder",
    )
    .addOption(
      new Option("--watch", "check again whenever an input file changes, until Ctrl-C").conflicts([
        "fix",
        "diff",
        "format",
        "json",
      ]),
    )
    .addOption(strictOption())
    .addOption(
      new Option("--format <format>", "what to print; the results folder gets all formats")
        .choices(FORMATS)
        .default("text"),
    )
    .addOption(new Option("--json", "same as --format json").conflicts("format"))
    .option("--details", "print every finding in full, with the command that replays it")
    .option("--quiet", "print no text summary, warnings or progress")
    .option("--out <dir>", "folder for the results (default: results/check)")
    .addOption(openOption());
  addSourceOptions(command);
  addWorkerOptions(command)
    .addHelpText("after", EXAMPLES)
    .action((paths: readonly string[], flags: Options) => {
      const format = flags.json ? "json" : flags.format;
      return run((terminal) => start(paths, { ...flags, format }, terminal));
    });
}

function addSourceOptions(command: Command): void {
  command
    .optionsGroup("Rendering options:")
    .option(
      "--environment <name>",
      "check only this environment, and count it as production (repeatable)",
      collect,
    )
    .option("--fetch", "download the charts and dependencies that are not in the repository")
    .option("-f, --values <file>", "for one chart: a values file, as in Helm (repeatable)", collect)
    .option("--set <key=value>", "for one chart: values, as in Helm (repeatable)", collect)
    .option("--set-string <key=value>", "the same, for values that are strings", collect)
    .option("--release <name>", "for one chart: the name of the release (default: the chart's)")
    .option("-n, --namespace <name>", "for one chart: its namespace (default: default)");
}

/** The modules of the check are imported dynamically, because the help and the other commands do not need them. */
async function start(paths: readonly string[], options: Options, terminal: Terminal): Promise<number> {
  const check = options.watch
    ? (await import("../watch.ts")).watchAndShow
    : (await import("../check.ts")).checkAndShow;
  // Each round of the search for fixes is a set of jobs, and would otherwise start its own workers.
  return keepingWorkers(() => check(paths, options, terminal));
}
