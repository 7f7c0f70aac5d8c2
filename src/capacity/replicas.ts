/**
 * The cost of more replicas of a workload. The first few are free because they fit into spare capacity;
 * further ones need more nodes.
 */
import type { KubernetesObject } from "../kube/api/objects.ts";
import { isScalable } from "../kube/rules/workload-kinds.ts";
import type { Counts } from "../placement/pools/counts.ts";
import { headroomFor, nextPods } from "../snapshot/headroom.ts";
import { Planner } from "./plan.ts";

export interface ReplicaPrice {
  readonly workload: string;
  /**
   * The number of extra replicas that fit on the cheapest node counts, even after any one of the failures
   * that the plan must survive.
   */
  readonly free: number;
  /**
   * The additional node cost of one more replica beyond the `free` ones. It is null if that replica fits with
   * none of the node counts that were tried.
   */
  readonly next: number | null;
}

/** Counting stops at this many free replicas. */
const FREE_MAX = 1_000;

/**
 * `counts` and `cost` describe the cheapest nodes for the current workloads. Returns undefined if `workload`
 * (`namespace/name`) is not scalable.
 */
export async function priceOfReplica(
  { cluster: planCluster, task }: Planner,
  { counts, cost }: { readonly counts: Counts; readonly cost: number },
  workload: string,
): Promise<ReplicaPrice | undefined> {
  const all = { ...task.now, ...counts };
  const placed = planCluster.place(all);
  const pod = nextPods(placed.pods, planCluster.expand(all).objects).get(workload);
  if (pod === undefined || withExtraReplicas(planCluster.objects, workload, 0) === undefined)
    return undefined;
  const losses = planCluster.losses(all);
  const clusters = [placed, ...losses.map(({ nodes }) => planCluster.lose(placed, nodes))];
  const free = Math.min(...clusters.map((cluster) => headroomFor(cluster, pod, FREE_MAX).more));
  const objects = withExtraReplicas(planCluster.objects, workload, free + 1) ?? planCluster.objects;
  const search = await new Planner(planCluster.with({ objects }), task).search();
  // The search is not always exhaustive, so it can find cheaper nodes for the larger workload than it found
  // for the original one. Those nodes would also hold the original workload, so a negative difference is
  // reported as 0.
  return { workload, free, next: search.counts === null ? null : Math.max(0, search.cost - cost) };
}

function withExtraReplicas(
  objects: readonly KubernetesObject[],
  workload: string,
  more: number,
): readonly KubernetesObject[] | undefined {
  let found = false;
  const changed = objects.map((object): KubernetesObject => {
    const { namespace, name } = object.metadata;
    if (!isScalable(object) || `${namespace}/${name}` !== workload) return object;
    found = true;
    return { ...object, replicas: object.replicas + more };
  });
  return found ? changed : undefined;
}
