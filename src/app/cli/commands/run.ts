/** `seatrial run`: a scenario under one policy, or every variant of a study. */
import type { Command } from "commander";
import { withEarlyWorkers } from "../../../analysis/runner/pool.js";
import { addRunOptions, poolOf, type RunOptions, wholeNumber } from "../options.js";
import type { Run } from "../program.js";
import type { Terminal } from "../terminal.js";

const EXAMPLES = `
Examples:
  seatrial run scenario.yaml                          its first policy, all replications, on all cores
  seatrial run scenario.yaml --policy BestFit         another policy
  seatrial run scenario.yaml --replication 3 --events the timeline of one replication, in events.csv
  seatrial run scenario.yaml --nodes production/web=12 --json
  seatrial run study.yaml                             a Study or EtcdStudy: every variant
  seatrial run study.yaml --resume                    continue after it was stopped or killed
  seatrial run study.yaml --shard 2/8                 the second of eight shards; seatrial merge combines them
  seatrial run study.yaml --variant 3                 one variant, with the full results of a scenario`;

type Options = Omit<RunOptions, "policy"> & { readonly policy?: string };

export function addRunCommand(program: Command, run: Run): void {
  const command = program
    .command("run")
    .summary("simulate a scenario under one policy, or a study")
    .description(
      "Simulates a scenario under its first policy (or the one named), or every variant of a study. Prints a summary and writes CSV files.",
    )
    .argument(
      "<file>",
      "a Scenario, Study or EtcdStudy: a file, a folder with scenario.yaml, or a shipped name",
    )
    .option(
      "--policy <policy>",
      "a policy of the scenario, a built-in policy, a .ts or .js file, or a .yaml scheduler configuration",
    )
    .addOption(wholeNumber("--variant <n>", "run only this variant of a study, counted from 0", 0));
  addRunOptions(command)
    .addHelpText("after", EXAMPLES)
    .action((file: string, options: Options) => run((terminal) => start(file, options, terminal)));
}

/** The modules that read the file are imported late, while the first worker is loading the simulator. */
function start(file: string, { policy, ...others }: Options, terminal: Terminal): Promise<number> {
  const options: RunOptions = policy === undefined ? others : { ...others, policy: [policy] };
  return withEarlyWorkers(poolOf(options), async (expectRuns) => {
    expectRuns(1);
    const [{ openFile }, { runAndShow }] = await Promise.all([
      import("../../../analysis/experiments/open.js"),
      import("../experiment.js"),
    ]);
    const experiment = await openFile(file, { ...options, defaultPolicies: "first", expectRuns });
    return runAndShow(experiment, options, terminal);
  });
}
