/** Writes a first scenario for the user's manifests into a folder. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { generateScenario, SCENARIO_FILE } from "../../scenario/init/generate.js";
import { servicesWithPods } from "../../scenario/init/scenario.js";
import type { TrialOptions } from "../../scenario/init/trial.js";
import { BadInput } from "../input/bad-input.js";
import { refuseToOverwrite, userFiles, writeFiles } from "../input/files.js";
import { projectName } from "./names.js";
import type { ImportedScenario } from "./write-scenario.js";

export interface InitOptions extends TrialOptions {
  /** The scenario's folder. */
  readonly out: string;
  /** Called with the scenario's name once the input is read. */
  readonly onStart?: (name: string) => void;
}

export interface InitializedScenario extends ImportedScenario {
  readonly zones: number;
  /** The number of Services that receive traffic. */
  readonly services: number;
}

/**
 * Generates a scenario for the manifests in `paths` and writes it to `options.out`. It throws instead of
 * overwriting an existing file. `nodes` in the result counts generated nodes, so it is 0 if the input has its
 * own Node objects.
 */
export async function initScenario(
  paths: readonly string[],
  options: InitOptions,
): Promise<InitializedScenario> {
  const { out } = options;
  const file = join(out, SCENARIO_FILE);
  if (existsSync(file)) {
    throw new BadInput([`${file}: already exists; use --out DIR to write to another folder`]);
  }
  const name = projectName(paths, out);
  const generated = await generateScenario({ paths, name, out }, userFiles(), {
    ...options,
    onSource: ({ files }) => {
      refuseToOverwrite(out, files, false);
      options.onStart?.(name);
    },
  });
  if ("errors" in generated) throw new BadInput(generated.errors);
  const { files, source, scenario } = generated;
  const { pools = [], zones = [] } = scenario.layout ?? {};
  return {
    paths: writeFiles(out, files),
    nodes: zones.length * pools.reduce((sum, { count }) => sum + count, 0),
    zones: scenario.zones.length,
    objects: source.objects.length,
    services: servicesWithPods(source.objects).length,
  };
}
