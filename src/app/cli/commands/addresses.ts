/** `seatrial addresses`: the capacity and usage of a scenario's IP address ranges. */
import type { Command } from "commander";
import { addressLines } from "../../../report/terminal/addresses.ts";
import { addressUsage } from "../../../snapshot/queries/addresses.ts";
import { EXIT } from "../exit.ts";
import { clusterOption } from "../options.ts";
import type { Run } from "../program.ts";
import type { Terminal } from "../terminal.ts";

const EXAMPLES = `
The ranges come from spec.network.addresses, for example:
  network:
    addresses: { pods: 10.244.0.0/16, services: 10.96.0.0/12, nodeMask: 24 }

Examples:
  seatrial addresses scenario.yaml
  seatrial addresses scenario.yaml --json`;

interface Options {
  readonly cluster?: string;
  readonly json?: boolean;
}

export function defineAddressesCommand(command: Command, run: Run): void {
  command
    .description(
      "Checks a scenario's IP address ranges. Shows how many nodes, pods and Services they can hold, how many are in use, and which range runs out first.",
    )
    .argument("<scenario>", "a scenario file, or the name of a shipped scenario")
    .addOption(clusterOption())
    .option("--json", "print the result as JSON")
    .addHelpText("after", EXAMPLES)
    .action((file: string, options: Options) => run((terminal) => showAddresses(file, options, terminal)));
}

async function showAddresses(file: string, options: Options, terminal: Terminal): Promise<number> {
  const { warnings, ...usage } = await addressUsage(file, options);
  if (options.json === true) terminal.out(JSON.stringify(usage, undefined, 2));
  else {
    for (const warning of warnings) terminal.err(warning);
    terminal.out(addressLines(usage).join("\n"));
  }
  return EXIT.success;
}
