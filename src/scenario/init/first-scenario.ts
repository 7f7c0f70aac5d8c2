/** Makes a first scenario from manifests or a snapshot; `seatrial init` and the web page both start here. */

import { join } from "node:path";
import type { FileSource } from "../../kube/read/file-source.js";
import { type TextFile, withTexts } from "../../kube/read/texts.js";
import { type FirstScenario, scenarioText } from "./scenario.js";
import { type Mistakes, type Source, sourceOf, type Wanted } from "./source.js";
import { type TrialOptions, tried } from "./trial.js";

export const SCENARIO_FILE = "scenario.yaml";

export interface GeneratedScenario {
  /** `scenario.yaml`, followed by the other files to write beside it. */
  readonly files: readonly TextFile[];
  readonly source: Source;
  readonly scenario: FirstScenario;
}

export interface GenerateOptions extends TrialOptions {
  /** Called once the input is read, before anything is simulated. */
  readonly onSource: (source: Source) => void;
}

export async function generateScenario(
  wanted: Wanted,
  from: FileSource,
  options: GenerateOptions,
): Promise<GeneratedScenario | Mistakes> {
  const source = sourceOf(wanted, from, options.tell);
  if ("mistakes" in source) return source;
  options.onSource(source);
  const path = join(wanted.out, SCENARIO_FILE);
  const scenario = await tried(source, path, withTexts(from, wanted.out, source.files), options);
  if ("mistakes" in scenario) return scenario;
  return {
    files: [{ path: SCENARIO_FILE, text: scenarioText(scenario) }, ...source.files],
    source,
    scenario,
  };
}
