/**
 * Estimates whether the pods that survive a loss overload a node.
 *
 * The survivors take over the work of the others. The same number of them can therefore cope or not, depending on which of
 * them share a node. CPU requests stand for the work here, and the simulation decides.
 *
 * For example, the replicas of `web` request 8 CPUs in total, and those of `api` 12. If one pod of each survives, both on a
 * node with 8 CPUs, that node has a ratio of (8 + 12) / 8 = 2.5.
 */

import { greatest, sum } from "d3-array";
import { present } from "../../base/assert.ts";
import { milliValue } from "../../base/units/quantity.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { PodLayout } from "../../placement/sampling/placer.ts";
import type { MovableWorkload } from "../../placement/sampling/started-cluster.ts";
import { podRequestsOf } from "../../policies/framework/pod-requests.ts";

/** In millicores, by name. */
export interface CpuSizes {
  /** The requests of all replicas of each workload behind a Service. */
  readonly workloads: ReadonlyMap<string, number>;
  /** The allocatable CPU of each node. */
  readonly nodes: ReadonlyMap<string, number>;
}

/** Returns the shared node with the highest ratio of work to CPU, if that is above 1. Its busiest workload comes first. */
export function mostCrowded(
  survivors: PodLayout,
  sizes: CpuSizes,
): { workloads: string[]; ratio: number } | undefined {
  const servingPods = survivors.filter(({ workload }) => sizes.workloads.has(workload));
  const podsByWorkload = Map.groupBy(servingPods, ({ workload }) => workload);
  // A sum of fractions depends on the order of the pods. A run would then fail to clear the very sample that it has simulated.
  const workOf = ({ workload }: PodLayout[number]): number =>
    Math.round(
      present(sizes.workloads.get(workload), "a serving workload has a size") /
        present(podsByWorkload.get(workload), "a pod is among its workload's pods").length,
    );
  const crowdedNodes = [...Map.groupBy(servingPods, ({ node }) => node)].flatMap(([node, pods]) => {
    const ratio = sum(pods, workOf) / present(sizes.nodes.get(node), "a pod's node is in the topology");
    if (pods.length < 2 || ratio <= 1) return [];
    const busiestFirst = pods.toSorted((a, b) => workOf(b) - workOf(a));
    return { workloads: [...new Set(busiestFirst.map(({ workload }) => workload))], ratio };
  });
  return greatest(crowdedNodes, ({ ratio }) => ratio);
}

export function cpuSizesOf({ topology }: Model, workloads: readonly MovableWorkload[]): CpuSizes {
  const requestsOf = ({ replicas }: MovableWorkload): number =>
    sum(replicas, ({ revisions: [{ spec }] }) => milliValue(podRequestsOf(spec).nonZero.get("cpu") ?? 0n));
  const behindServices = workloads.filter(({ services }) => services.length > 0);
  return {
    workloads: new Map(behindServices.map((workload) => [workload.name, requestsOf(workload)])),
    nodes: new Map(topology.nodes.map(({ name, allocatable }) => [name, milliValue(allocatable.cpu ?? 0n)])),
  };
}
