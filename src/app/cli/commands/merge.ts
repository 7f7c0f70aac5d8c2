/** `seatrial merge`: combines the shards of an experiment. */
import type { Command } from "commander";
import { mergeShards } from "../../experiments/merge.ts";
import { show } from "../experiment.ts";
import { DETAILS_HELP, failOnRiskOption, type OutputOptions, openOption } from "../options.ts";
import type { Run } from "../program.ts";

const EXAMPLES = `
Examples:
  # Combine the shard-i-of-n folders inside a results folder
  seatrial merge results/which-timer

  # Combine shards from different places
  seatrial merge a/shard-1-of-2 b/shard-2-of-2 --out results/which-timer`;

export function defineMergeCommand(command: Command, run: Run): void {
  command
    .description(
      "Combines the shards of run, compare or etcd (--shard i/n). The result files are identical to those of a run without shards.",
    )
    .argument("<folder...>", "the results folders of the shards, or the folder that contains them")
    .option("--out <dir>", "folder for the results (default: results/NAME)")
    .addOption(failOnRiskOption())
    .addOption(openOption())
    .option("--details", DETAILS_HELP)
    .option("--json", "print the results as JSON instead of a table")
    .option("--quiet", "print only errors")
    .addHelpText("after", EXAMPLES)
    .action((folders: readonly string[], options: OutputOptions) =>
      run(async (terminal) =>
        show(mergeShards(folders, { ...options, onSetAside: terminal.err }), options, terminal),
      ),
    );
}
