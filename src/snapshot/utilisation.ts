/** Computes the requested and allocatable resources of each zone. */
import { placeOf } from "../kube/read/snapshot.ts";
import type { PlacementCluster } from "../placement/cluster.ts";
import { isNodeDown } from "../placement/nodes.ts";

export interface ResourceTotals {
  readonly requested: number;
  readonly allocatable: number;
}

export interface ZoneUtilisation {
  readonly zone: string;
  readonly nodes: number;
  readonly pods: ResourceTotals;
  /**
   * By resource name, in millicores for cpu and whole units otherwise. Resources that no node has are
   * omitted.
   */
  readonly resources: ReadonlyMap<string, ResourceTotals>;
}

/** Returns the zones sorted by name. Nodes that are down are not counted. */
export function utilisationOf({ cache, nodes }: PlacementCluster): ZoneUtilisation[] {
  const zones = new Map<
    string,
    { nodes: number; byResource: Map<string, { requested: number; allocatable: number }> }
  >();
  for (const node of nodes) {
    if (isNodeDown(node)) continue;
    const { zone } = placeOf(node);
    const sums = zones.getOrInsertComputed(zone, () => ({ nodes: 0, byResource: new Map() }));
    sums.nodes++;
    const id = cache.nodeByName(node.metadata.name);
    const add = (name: string, requested: number, allocatable: number): void => {
      const totals = sums.byResource.getOrInsertComputed(name, () => ({ requested: 0, allocatable: 0 }));
      totals.requested += requested;
      totals.allocatable += allocatable;
    };
    add("pods", cache.podCount(id), cache.podsMax(id));
    for (let resource = 0; resource < cache.resources.count; resource++) {
      const allocatable = cache.allocatable(id, resource);
      if (allocatable > 0) add(cache.resources.nameOf(resource), cache.requested(id, resource), allocatable);
    }
  }
  return [...zones]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([zone, { nodes: count, byResource }]) => {
      const { pods = { requested: 0, allocatable: 0 }, ...resources } = Object.fromEntries(byResource);
      return { zone, nodes: count, pods, resources: new Map(Object.entries(resources)) };
    });
}
