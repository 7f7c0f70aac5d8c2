import { stringify } from "yaml";
import type { Workspace } from "../app/cli/harness.ts";
import { nodePool, sizedWorkload, writeScenario } from "../small-scenario.ts";

/** The pods fit on 4 nodes, but the small ones can leave no node for the large one unless there are 7. */
export function writePlanWithSecondAnswer(workspace: Workspace, spec: object = {}): string {
  const objects = [sizedWorkload("web", 12, 1), sizedWorkload("big", 1, 3)];
  const manifests = [workspace.write("mixed.yaml", objects.map((one) => stringify(one)).join("---\n"))];
  const pools = [nodePool("app", 1, { price: 1 })];
  return writeScenario(workspace, { a: pools }, [], { workload: { manifests }, ...spec });
}
