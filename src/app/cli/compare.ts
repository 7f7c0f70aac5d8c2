/** `seatrial compare`: several policies on the same arrivals and the same failures. */
import type { Command } from "commander";
import { withEarlyWorkers } from "../../analysis/runner/pool.js";
import type { CompareOptions } from "./compare-files.js";
import { addRunOptions, collect, poolOf, wholeNumber } from "./options.js";
import type { Run } from "./program.js";
import type { Terminal } from "./terminal.js";

const EXAMPLES = `
Examples:
  seatrial compare scenario.yaml                                  the scenario's own policies
  seatrial compare scenario.yaml --policy default --policy BestFit
  seatrial compare scenario.yaml --policy default --policy ./mine.ts --policy ./scheduler.yaml
  seatrial compare scenario.yaml --policy default --policy BestFit --first-difference
  seatrial compare scenario.yaml --replications 30 --out results/thirty
  seatrial compare layouts                                        every shipped layout under each of its failures
  seatrial compare one-zone.yaml three-zones.yaml                 the same for files of yours`;

export function addCompareCommand(program: Command, run: Run): void {
  const command = program
    .command("compare")
    .summary("simulate a scenario under several policies, side by side")
    .description(
      "Simulates a scenario under all its policies (or those named) on the same arrivals and failures, prints them side by side with paired differences to the first, writes CSV files.",
    )
    .argument(
      "<file...>",
      "scenario file, a folder with one, or the name of a shipped one; several, or a folder of them: layouts side by side",
    )
    .option(
      "--policy <policy>",
      "a policy of the scenario or the shelf, a .ts or .js file, or a .yaml configuration; can be repeated, the first is the baseline",
      collect,
    );
  addRunOptions(command)
    .addOption(
      wholeNumber(
        "--first-difference [n]",
        "only the first pod that two policies place differently in one replication, and why",
        0,
      ).preset("0"),
    )
    .addHelpText("after", EXAMPLES)
    .action((written: string[], options: CompareOptions) =>
      run((terminal) => compare(written, options, terminal)),
    );
}

/** What reads the files is loaded only now, while the first worker loads the simulation. */
function compare(written: string[], options: CompareOptions, terminal: Terminal): Promise<number> {
  return withEarlyWorkers(poolOf(options), async (expect) => {
    if (options.firstDifference === undefined) expect(1);
    return (await import("./compare-files.js")).compareFiles(written, options, terminal, expect);
  });
}
