/** Finds which nodes serve which pods. A sum of capacity means something only for nodes that the pods may use. */

import { untoleratedTaints } from "../kube/api/tolerations.ts";
import type { Counts } from "../placement/pools/counts.ts";
import type { Demand, DemandClass } from "../placement/pools/demand.ts";
import type { Planner } from "./plan.ts";

/** Some nodes, and the pods that run on them. */
export interface NodeSet {
  /** The names of the suppliers: `centre/pool`, or a node that belongs to no pool. */
  readonly pools: readonly string[];
  readonly classes: readonly DemandClass[];
}

/** A pod that requests a GPU may use only the nodes that have one, even if they are not tainted. */
export function poolsOfClass({ suppliers }: Demand, { isAllowed, requests }: DemandClass): string[] {
  return suppliers
    .filter((_, index) => isAllowed[index])
    .filter(({ allocatable }) => [...requests.keys()].every((name) => (allocatable.get(name) ?? 0) > 0))
    .map(({ name }) => name);
}

/** Returns the pools with the pods that can run nowhere else. */
export function confinedTo(demand: Demand, pools: readonly string[]): NodeSet {
  const isConfined = (one: DemandClass): boolean =>
    poolsOfClass(demand, one).every((name) => pools.includes(name));
  return { pools, classes: demand.classes.filter(isConfined) };
}

/**
 * Divides the pools into sets that share no pods. With `prefersUntainted`, a pod that tolerates taints without
 * needing such nodes, as many add-ons do, belongs to the nodes with the fewest taints and does not join two sets.
 */
export function separateSets(demand: Demand, pools: readonly string[], prefersUntainted: boolean): NodeSet[] {
  const taints = new Map(
    demand.suppliers.map(({ name, node }) => [
      name,
      prefersUntainted ? untoleratedTaints([], node.taints).length : 0,
    ]),
  );
  let sets = pools.map((name): NodeSet => ({ pools: [name], classes: [] }));
  for (const one of demand.classes) {
    const usable = poolsOfClass(demand, one).filter((name) => pools.includes(name));
    const fewest = Math.min(...usable.map((name) => taints.get(name) ?? 0));
    const joined = sets.filter((set) =>
      set.pools.some((name) => usable.includes(name) && taints.get(name) === fewest),
    );
    sets = [
      ...sets.filter((set) => !joined.includes(set)),
      { pools: joined.flatMap((set) => set.pools), classes: [...joined.flatMap((set) => set.classes), one] },
    ];
  }
  const unused = sets.filter(({ classes }) => classes.length === 0).flatMap((set) => set.pools);
  return [...sets.filter(({ classes }) => classes.length > 0), { pools: unused, classes: [] }];
}

/** Only the nodes on which a pod with such a request fits are counted. */
export function capacityOf(
  { demand, cluster }: Planner,
  counts: Counts,
  { pools, classes }: NodeSet,
  resource: string,
): { readonly intact: number; readonly afterLoss: number } {
  const users = classes.filter(({ requests }) => requests.has(resource));
  const offers = new Map<string, number>();
  for (const [index, { name, free }] of demand.suppliers.entries()) {
    const amount =
      pools.includes(name) && users.some(({ slots }) => slots[index] !== 0) ? (free.get(resource) ?? 0) : 0;
    if (counts[name] === undefined) offers.set(name, amount);
    for (const node of nodeNamesOf(name, counts[name] ?? 0)) offers.set(node, amount);
  }
  const sum = (nodes: Iterable<string>): number =>
    [...nodes].reduce((total, node) => total + (offers.get(node) ?? 0), 0);
  const lost = cluster.losses(counts).reduce((most, { nodes }) => Math.max(most, sum(nodes)), 0);
  const intact = sum(offers.keys());
  return { intact, afterLoss: intact - lost };
}

/** `pool` is `centre/pool`. */
export function nodeNamesOf(pool: string, count: number): string[] {
  return Array.from({ length: count }, (_, ordinal) => `${pool.replace("/", "-")}-${ordinal}`);
}

export function totalRequests({ classes }: Pick<Demand, "classes">): Map<string, number> {
  const totals = new Map<string, number>();
  for (const { requests, pods } of classes)
    for (const [name, amount] of requests) totals.set(name, (totals.get(name) ?? 0) + amount * pods.length);
  return totals;
}
