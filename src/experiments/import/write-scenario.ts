/** Validates a generated scenario and writes its folder. */

import { NO_FILES, type TextFile, withTexts } from "../../kube/read/texts.ts";
import { loadScenario } from "../../scenario/compile/compile.ts";
import { stopOrWarn, type Warn } from "../input/bad-input.ts";
import { writeFiles } from "../input/files.ts";

export interface ImportTarget {
  /** The scenario's folder. */
  readonly out: string;
  /** Overwrites existing files. */
  readonly force?: boolean;
}

export interface ImportedScenario {
  /** The written files, `scenario.yaml` first. */
  readonly paths: readonly string[];
  readonly nodes: number;
  readonly objects: number;
}

/** Writes nothing unless the scenario compiles. */
export function writeScenario(
  files: readonly TextFile[],
  { out, force }: ImportTarget,
  warn: Warn,
): ImportedScenario {
  const { compiled, problems } = loadScenario("scenario.yaml", withTexts(NO_FILES, "", files));
  stopOrWarn(problems, warn);
  return {
    paths: writeFiles(out, files, force),
    nodes: compiled?.model.topology.nodes.length ?? 0,
    objects: compiled?.model.objects.length ?? 0,
  };
}
