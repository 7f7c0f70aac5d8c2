/** `seatrial views`: one node over time, as kubelet, node controller, scheduler, proxies and users see it. */
import type { Command } from "commander";
import { compileStudy, openScenario } from "../../../analysis/input/open-scenario.js";
import { nodeViews } from "../../../analysis/inspect/run-state.js";
import { present } from "../../../base/assert.js";
import { beliefLines } from "../../../report/terminal/beliefs.js";
import { EXIT } from "../exit.js";
import { wholeNumber } from "../options.js";
import type { Run } from "../program.js";
import type { Terminal } from "../terminal.js";

const EXAMPLES = `
Examples:
  seatrial views production-centre-lost production-web-0
  seatrial views scenario.yaml local-dr-web-3 --replication 2 --json`;

interface Options {
  readonly policy?: string;
  readonly seed?: string;
  readonly replication: number;
  readonly json?: boolean;
  readonly quiet?: boolean;
}

export function addViewsCommand(program: Command, run: Run): void {
  program
    .command("views")
    .summary("one node over time, as each part of the cluster sees it")
    .description(
      "Plays one replication and prints how kubelet, node controller, scheduler, proxies and users see a node, each from what has reached it: a line for each change.",
    )
    .argument("<file>", "scenario file, a folder with one, or the name of a shipped one")
    .argument("<node>", "the node's name")
    .option("--policy <policy>", "as in seatrial run (default: the scenario's first)")
    .option("--seed <text>", "root of all randomness, in place of the scenario's")
    .addOption(wholeNumber("--replication <n>", "this replication, from 0", 0).default(0))
    .option("--json", "the same as JSON")
    .option("--quiet", "no warnings; only errors")
    .addHelpText("after", EXAMPLES)
    .action((file: string, node: string, options: Options) =>
      run((terminal) => showViews(file, node, options, terminal)),
    );
}

async function showViews(file: string, name: string, options: Options, terminal: Terminal): Promise<number> {
  const { policy: asked, seed, replication, json, quiet } = options;
  const opened = await openScenario(
    file,
    {
      ...(asked === undefined ? {} : { policy: [asked] }),
      ...(seed === undefined ? {} : { seed }),
    },
    "first",
  );
  const { study, warnings } = await compileStudy(opened);
  if (quiet !== true) for (const line of warnings) terminal.err(line);
  const policy = present(study.policies[0], "a scenario has a policy");
  const rows = await nodeViews({ model: study.model, policy, replication }, name);
  terminal.out(
    json === true ? JSON.stringify({ node: name, rows }, undefined, 2) : beliefLines(rows).join("\n"),
  );
  return EXIT.fine;
}
