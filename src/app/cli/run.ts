/** `seatrial run`: one scenario under one policy, or a study of many variants. */
import { type Command, InvalidArgumentError } from "commander";
import { withEarlyWorkers } from "../../analysis/runner/pool.js";
import type { Shard } from "../../analysis/runner/study-plan.js";
import { addRunOptions, poolOf, wholeNumber } from "./options.js";
import type { Run } from "./program.js";
import type { VariantsOptions } from "./run-variants.js";
import type { Terminal } from "./terminal.js";

const EXAMPLES = `
Examples:
  seatrial run scenario.yaml                          its first policy, all replications, on all cores
  seatrial run scenario.yaml --policy BestFit         another policy
  seatrial run scenario.yaml --replication 3 --events the timeline of one replication, in events.csv
  seatrial run scenario.yaml --nodes production/web=12 --json
  seatrial run study.yaml                             a study: every variant under every policy
  seatrial run study.yaml --resume                    goes on where it was stopped or killed
  seatrial run study.yaml --shard 2/8                 the second of eight parts; seatrial merge puts them together
  seatrial run study.yaml --variant 3                 one variant, as a scenario`;

type Options = Omit<VariantsOptions, "policy"> & { readonly policy?: string };

export function addRunCommand(program: Command, run: Run): void {
  const command = program
    .command("run")
    .summary("simulate a scenario under one policy, or a study")
    .description(
      "Simulates a scenario under its first policy (or the one named), or every variant of a study; prints a table, writes CSV files.",
    )
    .argument("<file>", "scenario or study, a folder with a scenario, or the name of a shipped one")
    .option(
      "--policy <policy>",
      "a policy of the scenario or the shelf, a .ts or .js file, a .yaml configuration",
    )
    .option("--resume", "of a study: go on with the runs that ended before it was stopped")
    .option("--shard <i/n>", "of a study: only the i-th of n parts", shardOf)
    .addOption(wholeNumber("--variant <n>", "of a study: this variant alone, from 0, as a scenario", 0));
  addRunOptions(command)
    .addHelpText("after", EXAMPLES)
    .action((file: string, options: Options) => run((terminal) => start(file, options, terminal)));
}

/** What reads the file is loaded only now, while the first worker loads the simulation. */
function start(file: string, { policy, ...others }: Options, terminal: Terminal): Promise<number> {
  const options: VariantsOptions = policy === undefined ? others : { ...others, policy: [policy] };
  return withEarlyWorkers(poolOf(options), async (expect) => {
    expect(1);
    return (await import("./run-file.js")).runFile(file, options, terminal, expect);
  });
}

function shardOf(text: string): Shard {
  const [, part = "", count = ""] = /^([1-9][0-9]{0,5})\/([1-9][0-9]{0,5})$/.exec(text) ?? [];
  if (part === "" || Number(part) > Number(count)) {
    throw new InvalidArgumentError("Expected the part and their number, such as 2/8.");
  }
  return { index: Number(part) - 1, count: Number(count) };
}
