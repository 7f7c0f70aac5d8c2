/**
 * Generates a starter scenario from manifests or a snapshot. `seatrial init` and the web page both use it.
 */

import { join } from "node:path";
import type { FileSource } from "../../kube/read/file-source.js";
import { type TextFile, withTexts } from "../../kube/read/texts.js";
import { type StarterScenario, scenarioText } from "./scenario.js";
import { type InitRequest, type InputErrors, readSource, type Source } from "./source.js";
import { calibrateScenario, type TrialOptions } from "./trial.js";

export const SCENARIO_FILE = "scenario.yaml";

export interface GeneratedScenario {
  /** `scenario.yaml`, followed by the other files to write next to it. */
  readonly files: readonly TextFile[];
  readonly source: Source;
  readonly scenario: StarterScenario;
}

export interface GenerateOptions extends TrialOptions {
  /** Called once the input is read, before anything is simulated. */
  readonly onSource: (source: Source) => void;
}

export async function generateScenario(
  request: InitRequest,
  from: FileSource,
  options: GenerateOptions,
): Promise<GeneratedScenario | InputErrors> {
  const source = readSource(request, from, options.warn);
  if ("errors" in source) return source;
  options.onSource(source);
  const path = join(request.out, SCENARIO_FILE);
  const scenario = await calibrateScenario(source, path, withTexts(from, request.out, source.files), options);
  if ("errors" in scenario) return scenario;
  return {
    files: [{ path: SCENARIO_FILE, text: scenarioText(scenario) }, ...source.files],
    source,
    scenario,
  };
}
