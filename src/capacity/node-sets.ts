/** Finds which nodes serve which pods. A sum of capacity means something only for nodes that the pods may use. */

import type { Demand, PodClass } from "../snapshot/pools/demand.js";

/** Some nodes, and the pods that run on them. */
export interface NodeSet {
  /** The names of the suppliers: `centre/pool`, or a node that belongs to no pool. */
  readonly pools: readonly string[];
  readonly classes: readonly PodClass[];
}

/** A pod that requests a GPU may use only the nodes that have one, even if they are not tainted. */
export function poolsOfClass({ suppliers }: Demand, { isAllowed, requests }: PodClass): string[] {
  return suppliers
    .filter((_, index) => isAllowed[index])
    .filter(({ allocatable }) => [...requests.keys()].every((name) => (allocatable.get(name) ?? 0) > 0))
    .map(({ name }) => name);
}

/** Returns the pools with the pods that can run nowhere else. */
export function confinedTo(demand: Demand, pools: readonly string[]): NodeSet {
  const isConfined = (one: PodClass): boolean =>
    poolsOfClass(demand, one).every((name) => pools.includes(name));
  return { pools, classes: demand.classes.filter(isConfined) };
}

export function totalRequests({ classes }: Pick<Demand, "classes">): Map<string, number> {
  const totals = new Map<string, number>();
  for (const { requests, pods } of classes)
    for (const [name, amount] of requests) totals.set(name, (totals.get(name) ?? 0) + amount * pods.length);
  return totals;
}
