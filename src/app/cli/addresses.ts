/** `seatrial addresses`: a scenario's address plan, how much fits, and what runs out first. */
import type { Command } from "commander";
import { BadInput } from "../../analysis/input/bad-input.js";
import { compileStudy, openScenario } from "../../analysis/input/open-scenario.js";
import { listLines, tableLines } from "../../base/text-table.js";
import { wholeValue } from "../../base/units/quantity.js";
import {
  type AddressUseRow,
  addressUse,
  servicesWithAddress,
} from "../../cluster/container-network/rules/addresses/needs.js";
import { capacityOf } from "../../cluster/container-network/rules/addresses/plan.js";
import { Problems } from "../../kube/read/problems.js";
import { compileAddresses } from "../../scenario/addresses.js";
import { EXIT } from "./exit.js";
import type { Run } from "./program.js";
import type { Terminal } from "./terminal.js";

const EXAMPLES = `
The ranges are those of spec.network.addresses:
  network:
    addresses: { pods: 10.244.0.0/16, services: 10.96.0.0/12, nodes: 192.168.0.0/16, nodeMask: 24 }

Examples:
  seatrial addresses scenario.yaml
  seatrial addresses scenario.yaml --json`;

interface Options {
  readonly json?: boolean;
}

export function addAddressesCommand(program: Command, run: Run): void {
  program
    .command("addresses")
    .summary("how many nodes, pods and Services a scenario's address ranges hold")
    .description(
      "Checks a scenario's address ranges and shows how much fits, what is in use and what runs out first.",
    )
    .argument("<scenario>", "scenario file, or the name of a shipped one")
    .option("--json", "as JSON")
    .addHelpText("after", EXAMPLES)
    .action((file: string, options: Options) => run((terminal) => showAddresses(file, options, terminal)));
}

async function showAddresses(file: string, options: Options, terminal: Terminal): Promise<number> {
  const opened = await openScenario(file, {}, "first");
  const { study, warnings } = await compileStudy(opened);
  const written = opened.parsed.scenario.spec.network?.addresses;
  if (written === undefined) {
    throw new BadInput([
      `${file}: expected spec.network.addresses, such as { pods: 10.244.0.0/16, services: 10.96.0.0/12 }`,
    ]);
  }
  const plan = compileAddresses(written, { document: opened.parsed.document, at: [] }, new Problems());
  const { nodes } = study.model.topology;
  const rows = addressUse(capacityOf(plan), {
    nodes: nodes.length,
    podsPerNode: Math.max(0, ...nodes.map(({ allocatable }) => wholeValue(allocatable.pods ?? 0n))),
    services: servicesWithAddress(study.model.objects),
  });
  if (options.json === true) {
    const ranges = plan.ranges.map(({ name, range }) => ({ for: name, range: range.text }));
    terminal.out(JSON.stringify({ ranges, use: rows }, undefined, 2));
    return EXIT.fine;
  }
  for (const warning of warnings) terminal.err(warning);
  terminal.out(listLines(plan.ranges.map(({ name, range }) => [name, range.text])).join("\n"));
  if (rows.length === 0) return EXIT.fine;
  const cells = rows.map(({ what, fits, used }) => [
    what,
    ...[fits, used, fits - used].map((count) => String(count)),
  ]);
  terminal.out(`\n${tableLines({ header: ["", "fit", "in use", "left"], rows: cells }).join("\n")}`);
  terminal.out(`\n${answer(rows)}`);
  return EXIT.fine;
}

/** What lacks addresses now; else what grows into its limit first. */
function answer(rows: readonly AddressUseRow[]): string {
  const lacking = rows.filter(({ fits, used }) => used > fits).map(lackOf);
  if (lacking.length > 0) return lacking.join("\n");
  const first = rows.find(({ what }) => what !== "pods a node");
  if (first === undefined) return "Nothing runs out.";
  const { what, fits, used } = first;
  return `First to run out: ${what}, after ${fits - used} more (${Math.round((100 * used) / fits)} % in use).`;
}

function lackOf({ what, fits, used }: AddressUseRow): string {
  switch (what) {
    case "nodes":
      return `The pods' range is too small: ${used - fits} nodes get no range of their own and stay NotReady.`;
    case "pods a node":
      return `A node's range is too small: it takes ${used} pods and has ${fits} addresses; the others hang in ContainerCreating.`;
    case "Services":
      return `The Services' range is too small: ${used - fits} Services can't be created.`;
  }
}
