import type { KubernetesObject } from "../../kube/api/objects.ts";
import { controllerOf, missingControllers } from "../../kube/rules/snapshot/controllers.ts";
import { topControllers } from "../../kube/rules/snapshot/workloads.ts";
import { managedBy, subjectOf } from "../../kube/rules/workload-kinds.ts";

/** Returns a function that finds an object's topmost controller, even if the input lacks it, or else the object. */
export function ownerObjectFinder(
  given: readonly KubernetesObject[],
): (object: KubernetesObject) => KubernetesObject {
  const { added, adopt } = missingControllers(given);
  const controllerAbove = topControllers([...given, ...added]);
  return (object) => controllerAbove(adopt(object)) ?? object;
}

/** Like {@link ownerObjectFinder}, but the function returns the name. */
export function ownerFinder(given: readonly KubernetesObject[]): (object: KubernetesObject) => string {
  const ownerOf = ownerObjectFinder(given);
  return (object) => subjectOf(ownerOf(object));
}

/** Whether it is a DaemonSet or a static pod. */
export function belongsToNodes(workload: KubernetesObject): boolean {
  return managedBy("DaemonSet", workload) !== undefined || controllerOf(workload.metadata)?.kind === "Node";
}
