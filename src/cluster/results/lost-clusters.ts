/** The loss of a whole cluster, whose pods no controller replaces. The pods of the other clusters must take its load. */
import { clusterOfCentre } from "../../topology/topology.ts";
import { clustersOf } from "../model/clusters.ts";
import type { Model } from "../model/model.ts";
import type { PodRecord } from "../store/records.ts";

/** Returns the clusters that have no node left, provided that another cluster has one. */
export function lostClustersOf({ clusters, topology }: Model, isLost: (node: number) => boolean): number[] {
  if (clusters === undefined) return [];
  const remaining = new Set(
    topology.nodes.flatMap(({ id, centre }) => (isLost(id) ? [] : clusterOfCentre(topology, centre))),
  );
  return remaining.size === 0 ? [] : [...clusters.keys()].filter((cluster) => !remaining.has(cluster));
}

/**
 * Returns how many pods the load of a workload needs, given those that it has in all clusters. That is its size in the
 * manifests, because the pods of a standby are spare. If clusters have scaled it up, the load needs all of their pods.
 */
export function neededPods(model: Model, workload: string, pods: readonly PodRecord[]): number {
  const clusters = clustersOf(model).map(({ sizes }, index) => ({
    ...(sizes?.get(workload) ?? { initial: 0, full: 0 }),
    running: pods.filter(({ cluster }) => cluster === index).length,
  }));
  const grown = clusters.reduce((sum, { running, initial }) => sum + (running > initial ? running : 0), 0);
  return Math.min(pods.length, Math.max(grown, ...clusters.map(({ full }) => full)));
}
