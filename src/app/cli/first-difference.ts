/** `seatrial compare --first-difference`: the first pod that two policies place differently, and why. */

import { BadInput } from "../../experiments/input/bad-input.ts";
import { userFiles } from "../../experiments/input/files.ts";
import { openScenario } from "../../experiments/input/open-scenario.ts";
import { layoutFiles } from "../../experiments/input/shipped.ts";
import { compileWithFailures } from "../../outages/compile-failures.ts";
import { firstDivergence } from "../../outages/divergence.ts";
import { divergenceLines } from "../../report/terminal/divergence.ts";
import { EXIT } from "./exit.ts";
import type { RunOptions } from "./options.ts";
import type { Terminal } from "./terminal.ts";

/** Compares the first two policies in one replication and returns the exit code. */
export async function showDivergence(
  names: readonly string[],
  options: RunOptions,
  replication: number,
  terminal: Terminal,
): Promise<number> {
  const [file = "", second] = layoutFiles(names, userFiles());
  if (second !== undefined) throw new BadInput(["--first-difference: expected one scenario, got several"]);
  const { compiled } = await compileWithFailures(await openScenario(file, options, "all"), options.nodes);
  const policies = compiled.policies.map(({ name }) => name).slice(0, 2);
  if (policies.length < 2) throw new BadInput(["--first-difference: expected two policies, got one"]);
  const found = await firstDivergence(compiled, replication);
  if (options.json === true) terminal.out(JSON.stringify(found ?? null, undefined, 2));
  else terminal.out(divergenceLines(found, policies).join("\n"));
  return EXIT.success;
}
