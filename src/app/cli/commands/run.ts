/**
 * `seatrial run` simulates a scenario under one scheduling policy, or the variants of a study (a parameter
 * sweep).
 */

import { type Command, Option } from "commander";
import { withEarlyWorkers } from "../../../experiments/runner/pool.ts";
import { addRunOptions, poolOf, type RunOptions, strictOption, wholeNumber } from "../options.ts";
import type { Run } from "../program.ts";
import type { Terminal } from "../terminal.ts";

const EXAMPLES = `
Examples:
  # Run a shipped scenario
  seatrial run node-failure-defaults

  # Run your own scenario with another policy, or with another node count
  seatrial run scenario.yaml --policy BestFit
  seatrial run scenario.yaml --nodes production/web=12

  # Find the RTO and RPO for the loss of each node, rack, centre, site and link
  seatrial run scenario.yaml --each-failure

  # After an edit, repeat only the failure that missed an objective
  seatrial run scenario.yaml --failure "centre a lost"

  # Find the changes that give a PASS
  seatrial run scenario.yaml --try-fixes

  # Find how wrong each input may be before an objective is missed
  seatrial run scenario.yaml --each-failure --margins

  # Write the timeline of one replication to events.csv
  seatrial run scenario.yaml --replication 3 --events

  # Run every variant of a study, and continue after it was stopped or killed
  seatrial run study.yaml
  seatrial run study.yaml --resume

  # Run the second of eight shards; seatrial merge combines them
  seatrial run study.yaml --shard 2/8

  # Run one variant, with the full results of a scenario
  seatrial run study.yaml --variant 3`;

type Options = Omit<RunOptions, "policy"> & { readonly policy?: string };

export function defineRunCommand(command: Command, run: Run): void {
  command
    .description(
      "Simulates a scenario under its first policy (or the one named), or every variant of a study. Prints a summary and writes CSV files.",
    )
    .argument(
      "<file>",
      "a Scenario, Study or EtcdStudy file, a folder with scenario.yaml, or the name of a shipped scenario",
    )
    .option(
      "--policy <policy>",
      "a policy of the scenario, a built-in policy, a .ts, .js or .py file, or a .yaml scheduler configuration",
    )
    .option(
      "--failure <name>",
      'run only this failure: one of the scenario, or one of --each-failure such as "centre a lost"',
    )
    .addOption(strictOption())
    .addOption(
      new Option(
        "--try-fixes",
        "also search for a few changes that give a PASS, and write them as a patch",
      ).conflicts(["shard", "replication", "variant"]),
    )
    .option("--unsafe-fixes", "with --try-fixes: also write the changes that the manifests speak against")
    .addOption(
      new Option("--margins", "also find the value of each input at which an objective is missed").conflicts([
        "shard",
        "replication",
        "variant",
      ]),
    )
    .addOption(wholeNumber("--variant <n>", "run only this variant of a study, counted from 0", 0));
  addRunOptions(command)
    .addHelpText("after", EXAMPLES)
    .action((file: string, options: Options) => run((terminal) => start(file, options, terminal)));
}

/**
 * Runs the scenario or study. The modules that read the input file are imported dynamically, so that they
 * load while the first worker thread is already starting.
 */
function start(file: string, { policy, ...others }: Options, terminal: Terminal): Promise<number> {
  const options: RunOptions = policy === undefined ? others : { ...others, policy: [policy] };
  return withEarlyWorkers(poolOf(options), async (expectRuns) => {
    expectRuns(1);
    const [{ openFile }, { runAndShow }] = await Promise.all([
      import("../../experiments/open.ts"),
      import("../experiment.ts"),
    ]);
    const open = () => openFile(file, { ...options, defaultPolicies: "first", expectRuns });
    return runAndShow(open, options, terminal);
  });
}
