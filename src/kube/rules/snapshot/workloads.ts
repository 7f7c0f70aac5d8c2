/** Relates the pods and ReplicaSets of a snapshot to the workloads that users know them by. */
import type { KubernetesObject } from "../../api/objects.ts";
import type { WorkloadObject } from "../../api/workloads.ts";
import { isWorkload } from "../workload-kinds.ts";
import { controllerOf, objectKey } from "./controllers.ts";

/**
 * Returns a function that finds the topmost workload that controls an object, such as a pod's Deployment. It
 * returns undefined for an object without a controller among `objects`.
 */
export function topControllers(
  objects: readonly KubernetesObject[],
): (object: KubernetesObject) => WorkloadObject | undefined {
  const workloads = new Map(
    objects
      .filter(isWorkload)
      .map((one) => [objectKey(one.kind, one.metadata.namespace, one.metadata.name), one]),
  );
  const parentOf = ({ metadata }: KubernetesObject): WorkloadObject | undefined => {
    const owner = controllerOf(metadata);
    return owner && workloads.get(objectKey(owner.kind, metadata.namespace, owner.name));
  };
  return (object) => {
    const parent = parentOf(object);
    return parent && (parentOf(parent) ?? parent);
  };
}

/** Returns the workloads and bare pods that no other workload controls. */
export function topLevelObjects(objects: readonly KubernetesObject[]): KubernetesObject[] {
  const controllerAbove = topControllers(objects);
  return objects.filter((object) => controllerAbove(object) === undefined);
}

/**
 * Removes the pods and ReplicaSets of the workloads that pass the test, so that a run creates and schedules
 * them anew. A change to a pod template has no effect on the pods of a snapshot without this step.
 */
export function withoutPodsOf(
  objects: readonly KubernetesObject[],
  test: (workload: WorkloadObject) => boolean,
): KubernetesObject[] {
  const controllerAbove = topControllers(objects);
  return objects.filter((object) => {
    const workload = controllerAbove(object);
    return workload === undefined || !test(workload);
  });
}
