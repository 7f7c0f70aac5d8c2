/** The nodeName of an existing pod binds its replacement only if it comes from the controller's template. */
import type { KubernetesObject } from "../kube/api/objects.ts";
import type { Pod } from "../kube/api/pods.ts";
import type { WorkloadObject } from "../kube/api/workloads.ts";
import { controllerKeyOf, keyOf, missingControllers } from "../kube/rules/snapshot/controllers.ts";
import { isWorkload, managedBy } from "../kube/rules/workload-kinds.ts";
import { isDaemonPod } from "./nodes.ts";

/** Returns the pods whose `requestedNode` changes, with the new value. `applied` are the new ones among the objects. */
export function repinnedPods(
  objects: readonly KubernetesObject[],
  applied: readonly KubernetesObject[],
): Pod[] {
  const pods = objects.filter((object) => object.kind === "Pod");
  const workloads = objects.filter(isWorkload);
  const hasPins =
    workloads.some(({ template }) => template.spec.nodeName) || pods.some((pod) => pod.requestedNode);
  if (!hasPins) return [];
  // Only a stand-in that is rebuilt from a Deployment has a real template.
  const replicaSets = missingControllers(objects).added.filter(({ metadata }) => controllerKeyOf(metadata));
  const byKey = new Map([...workloads, ...replicaSets].map((one) => [keyOf(one), one]));
  const ownerOf = ({ metadata }: KubernetesObject) => byKey.get(controllerKeyOf(metadata) ?? "");
  const appliedKeys = new Set(applied.map(keyOf));
  return pods.flatMap((pod) => {
    const owner = ownerOf(pod);
    if (owner === undefined) return [];
    const source = appliedKeys.has(keyOf(pod))
      ? owner
      : [ownerOf(owner), owner].find((one) => one && appliedKeys.has(keyOf(one)) && rollsOutTo(one, pod));
    if (source === undefined) return [];
    const { requestedNode, ...unpinned } = pod;
    const { nodeName } = source.template.spec;
    if (nodeName === requestedNode) return [];
    return nodeName === undefined ? unpinned : { ...unpinned, requestedNode: nodeName };
  });
}

/** Whether a change to the workload's template reaches the replacement of the pod. */
function rollsOutTo(workload: WorkloadObject, pod: Pod): boolean {
  if (isDaemonPod(pod) || managedBy("Deployment", workload)?.paused) return false;
  const partition = managedBy("StatefulSet", workload)?.partition ?? 0;
  return partition === 0 || Number(pod.metadata.name.split("-").at(-1)) >= partition;
}
