/**
 * The pods that survive a loss take over the work of the others. The same number of them can therefore cope or not,
 * depending on which of them share a node. CPU requests stand for the work here, and the simulation decides.
 */

import { greatest, sum } from "d3-array";
import { present } from "../../base/assert.js";
import { groupedBy } from "../../base/units/lists.js";
import { milliValue } from "../../base/units/quantity.js";
import type { Model } from "../../cluster/model/model.js";
import type { PodLayout } from "../../placement/sampling/placer.js";
import type { MovableWorkload } from "../../placement/sampling/started-cluster.js";
import { podRequestsOf } from "../../policies/framework/pod-requests.js";

/** In millicores, by name. */
export interface CpuSizes {
  /** The requests of all replicas of each workload behind a Service. */
  readonly workloads: ReadonlyMap<string, number>;
  readonly nodes: ReadonlyMap<string, number>;
}

export function cpuSizesOf({ topology }: Model, workloads: readonly MovableWorkload[]): CpuSizes {
  const requestsOf = ({ replicas }: MovableWorkload): number =>
    sum(replicas, ({ revisions: [{ spec }] }) => milliValue(podRequestsOf(spec).nonZero.get("cpu") ?? 0n));
  return {
    workloads: new Map(
      workloads.flatMap((one) => (one.services.length > 0 ? [[one.name, requestsOf(one)]] : [])),
    ),
    nodes: new Map(topology.nodes.map(({ name, allocatable }) => [name, milliValue(allocatable.cpu ?? 0n)])),
  };
}

/** Returns the shared node with the highest ratio of work to CPU, if that is above 1. Its busiest workload comes first. */
export function mostCrowded(
  survivors: PodLayout,
  sizes: CpuSizes,
): { workloads: string[]; ratio: number } | undefined {
  const serving = survivors.filter(({ workload }) => sizes.workloads.has(workload));
  const peers = groupedBy(serving, ({ workload }) => workload);
  const workOf = ({ workload }: PodLayout[number]): number =>
    present(sizes.workloads.get(workload), "a serving workload has a size") /
    present(peers.get(workload), "a pod is among its workload's pods").length;
  const crowded = [...groupedBy(serving, ({ node }) => node)].flatMap(([node, pods]) => {
    const ratio = sum(pods, workOf) / present(sizes.nodes.get(node), "a pod's node is in the topology");
    if (pods.length < 2 || ratio <= 1) return [];
    const busiestFirst = pods.toSorted((a, b) => workOf(b) - workOf(a));
    return { workloads: [...new Set(busiestFirst.map(({ workload }) => workload))], ratio };
  });
  return greatest(crowded, ({ ratio }) => ratio);
}
