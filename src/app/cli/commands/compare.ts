/**
 * `seatrial compare` runs several scheduling policies with the same pod arrivals and failures. Given several
 * scenarios, it instead compares their cluster layouts under each failure.
 */
import { type Command, InvalidArgumentError, Option } from "commander";
import { withEarlyWorkers } from "../../../experiments/runner/pool.ts";
import { addRunOptions, collect, parseFraction, poolOf, type RunOptions, wholeNumber } from "../options.ts";
import type { Run } from "../program.ts";
import { drainedOption, surviveOption } from "../survive-option.ts";
import type { Terminal } from "../terminal.ts";

const EXAMPLES = `
Examples:
  # Compare the policies that the scenario lists
  seatrial compare scenario.yaml

  # Compare a built-in policy with the default scheduler
  seatrial compare scenario.yaml --policy default --policy BestFit

  # Compare your own policy file with a KubeSchedulerConfiguration
  seatrial compare scenario.yaml --policy ./mine.ts --policy ./kube.yaml

  # Find the nodes and the price with which each policy survives a lost zone
  seatrial compare scenario.yaml --survive anyZone

  # Rank by the makespan, and add replications until that is settled
  seatrial compare scenario.yaml --primary makespan --until 5%

  # Find the first pod that two policies place differently
  seatrial compare scenario.yaml --policy default --policy BestFit \\
    --first-difference

  # Continue a comparison that was stopped or killed
  seatrial compare scenario.yaml --replications 500 --resume

  # Compare layouts under each of their failures: the shipped ones, or yours
  seatrial compare layouts
  seatrial compare one-zone.yaml three-zones.yaml`;

interface Options extends RunOptions {
  /** The index of the replication in which to find the first pod that two policies place differently. */
  readonly firstDifference?: number;
}

export function defineCompareCommand(command: Command, run: Run): void {
  command
    .description(
      "Simulates a scenario under all its policies (or those named) with the same arrivals and failures. Prints them side by side with paired differences from the first, and writes CSV files.",
    )
    .argument(
      "<file...>",
      "a scenario file, a folder with scenario.yaml, or the name of a shipped scenario; several scenarios, or a folder of them, are compared as layouts",
    )
    .option(
      "--policy <policy>",
      "a policy of the scenario, a built-in policy, a .ts, .js or .py file, or a .yaml scheduler configuration; repeatable, the first is the baseline",
      collect,
    );
  addRunOptions(command)
    .addOption(
      new Option(
        "--until <percent>",
        "add replications, up to 200, until each difference is clear or known to within this part of the baseline's mean, e.g. 5%",
      )
        .argParser(parsePrecision)
        .conflicts(["shard", "replication", "eachFailure", "firstDifference"]),
    )
    .addOption(
      surviveOption("also plan the nodes that each policy needs to survive any one such loss").conflicts([
        "shard",
        "nodes",
        "firstDifference",
      ]),
    )
    .addOption(
      drainedOption(
        "with --survive: assume that n nodes are drained for maintenance during the loss",
      ).conflicts("firstDifference"),
    )
    .option(
      "--objectives",
      "with layouts: list the objectives of each scenario under each failure, and exit with 1 if one is missed",
    )
    .addOption(
      wholeNumber(
        "--first-difference [n]",
        "only show the first pod that two policies place differently in replication n, and why",
        0,
      )
        .preset("0")
        .conflicts(["open", "primary"]),
    )
    .addHelpText("after", EXAMPLES)
    .action((files: string[], options: Options) => run((terminal) => compare(files, options, terminal)));
}

/** Without this limit, `--until 5` would mean 500 % and stop at once. */
function parsePrecision(text: string): number {
  const fraction = parseFraction(text);
  if (fraction >= 1) throw new InvalidArgumentError('Expected a percentage below 100%, such as "5%".');
  return fraction;
}

/**
 * Runs the comparison. The modules that read the input files are imported dynamically, so that they load
 * while the first worker thread is already starting.
 */
async function compare(files: string[], options: Options, terminal: Terminal): Promise<number> {
  if (options.firstDifference !== undefined) {
    const { showDivergence } = await import("../first-difference.ts");
    return showDivergence(files, options, options.firstDifference, terminal);
  }
  return withEarlyWorkers(poolOf(options), async (expectRuns) => {
    expectRuns(1);
    const [{ openComparison }, { runAndShow }] = await Promise.all([
      import("../../experiments/open.ts"),
      import("../experiment.ts"),
    ]);
    return runAndShow(() => openComparison(files, { ...options, expectRuns }), options, terminal);
  });
}
