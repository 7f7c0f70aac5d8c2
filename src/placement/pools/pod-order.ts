/** The order of the manifests is an accident, so a plan gives the pods orders of its own. */
import { sortTexts } from "../../base/units/lists.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { controllerKeyOf, keyOf } from "../../kube/rules/snapshot/controllers.ts";
import type { PlacedPod, PlacementCluster } from "../cluster.ts";
import { isDaemonPod } from "../nodes.ts";
import type { Sorting } from "../orders.ts";
import { schedulePending } from "../schedule.ts";

/** Sorts the pods by their controllers. Those of one controller keep the order of their creation. */
export function withoutFileOrder(objects: readonly KubernetesObject[]): KubernetesObject[] {
  const byController = Map.groupBy(
    objects.filter(({ kind }) => kind === "Pod"),
    (pod) => controllerKeyOf(pod.metadata) ?? keyOf(pod),
  );
  const pods = sortTexts([...byController.keys()]).flatMap((key) => byController.get(key) ?? []);
  return [...objects.filter(({ kind }) => kind !== "Pod"), ...pods];
}

/** The pods of DaemonSets come first, as on a node that joins a cluster. */
export function inPlanOrder(pods: readonly PlacedPod[], sorting: Sorting): PlacedPod[] {
  const byKind = Map.groupBy(pods, ({ object }) => isDaemonPod(object));
  return [...(byKind.get(true) ?? []), ...sorting(byKind.get(false) ?? [])];
}

/** A scheduler that keeps up has no queue, so no pod overtakes an earlier one by its priority. */
export function scheduleAsTheyCome(cluster: PlacementCluster, pods: readonly PlacedPod[]): void {
  let batch: PlacedPod[] = [];
  for (const [index, pod] of pods.entries()) {
    batch.push(pod);
    const next = pods[index + 1];
    if (next !== undefined && next.info.shape.priority <= pod.info.shape.priority) continue;
    // The first member of a gang brings the others with it.
    schedulePending(
      cluster,
      batch.flatMap(({ key }) => cluster.find(key) ?? []).filter(({ node }) => node === undefined),
    );
    batch = [];
  }
}
