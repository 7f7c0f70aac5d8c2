/** Writes a scenario for another folder than the one that it was read from. */

import { dirname, isAbsolute, join, relative } from "node:path";
import type { TopologyTerms } from "../../base/topology-terms.ts";
import { writeYaml } from "../../kube/read/yaml.ts";
import { withTopologyTerms } from "../../scenario/aliases.ts";
import { mapPaths } from "../../scenario/paths.ts";
import { type Scenario, scenarioSchema } from "../../scenario/schema/scenario.ts";

/** It is plain data. The paths in `scenario` are relative to `file`. */
export interface PortableScenario {
  readonly file: string;
  readonly scenario: Scenario;
  readonly terms: TopologyTerms | undefined;
}

export function portableText({ file, scenario, terms }: PortableScenario, folder: string): string {
  const rebased = (path: string): string =>
    isAbsolute(path) ? path : relative(folder, join(dirname(file), path)).replaceAll("\\", "/") || ".";
  const moved = mapPaths(scenarioSchema, scenario, rebased);
  return writeYaml(withTopologyTerms(scenarioSchema, moved, terms));
}
