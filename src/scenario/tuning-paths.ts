/** The paths by which a study changes the scheduler. */
import type { YamlPath } from "../kube/read/yaml-document.ts";

export const CLUSTER_CONFIGURATION = ["spec", "controlPlane", "scheduler", "configuration"];

/** Whether the path leads to a policy or to the cluster's scheduler configuration, or into one of them. */
export function isTuningPath(path: YamlPath): boolean {
  return path[1] === "policies" || CLUSTER_CONFIGURATION.every((step, index) => step === path[index]);
}

/** Whether the path is that of a configuration or of `args`, or is inside one. The scenario's schema ends there. */
export function isOpenPath(path: YamlPath): boolean {
  return isTuningPath(path) && (path[3] === "configuration" || path[3] === "args");
}
