/**
 * Shares the cost of a plan's nodes among the namespaces, by their requests.
 *
 * The pods are placed once on the planned nodes, which says which pools each namespace uses. A pod takes the fraction of a
 * node that it requests of the resource of which it takes most, its "dominant share" (Ghodsi et al., Dominant Resource
 * Fairness, NSDI 2011). What is left of a pool is idle or spare, and is shared in the same proportion. DaemonSets get no part
 * of that, because they only follow the nodes.
 *
 * For example, a pool has 4 nodes of 4 cores and 16 GiB, at a price of 1 each. `shop` requests 6 cores, which is 1.5 nodes,
 * and `cache` 8 GiB, which is 0.5. They share the other 2 nodes as 1.5 and 0.5, and so cost 3 and 1.
 */
import { present } from "../base/assert.ts";
import { sortTexts, sumOf } from "../base/units/lists.ts";
import { isDaemonPod } from "../placement/nodes.ts";
import type { Counts } from "../placement/pools/counts.ts";
import type { ResourceAmounts } from "../placement/pools/demand.ts";
import type { PlanCluster } from "../placement/pools/plan-cluster.ts";
import { costsOf } from "./months/costs.ts";
import type { MonthStep, Months } from "./months/schedule.ts";
import { nodeNamesOf } from "./node-sets.ts";
import type { PlanPool } from "./pools.ts";
import { costOf, pointOf } from "./search/space.ts";

/** What one namespace costs in one pool. The costs have the unit of the pools' prices, and add up to the plan's. */
export interface TenantCost {
  /** From 1, in a plan by month. */
  readonly month?: number;
  /** It is null for the idle part of a pool in which no pod requests anything, except those of DaemonSets. */
  readonly namespace: string | null;
  /** The name that the pool has in all its zones. */
  readonly pool: string;
  /** In millicores for CPU, and in whole units otherwise. */
  readonly requests: Readonly<Record<string, number>>;
  readonly requestCost: number;
  /** Its part of the capacity that is idle, or spare for a loss or a drain. */
  readonly idleCost: number;
}

interface PodOnPool {
  readonly namespace: string;
  readonly pool: PlanPool;
  readonly requests: ResourceAmounts;
  /** The price of its dominant share of a node. */
  readonly price: number;
  readonly isDaemon: boolean;
}

/** `paidFor` returns what the nodes of one pool cost in all its zones. By default, that is the sum of their prices. */
export function tenantCostsOf(
  cluster: PlanCluster,
  pools: readonly PlanPool[],
  counts: Counts,
  paidFor?: (group: string) => number,
): TenantCost[] {
  const pods = cluster.parts.flatMap((part) =>
    part.part?.isScaledUp ? [] : podsOnPools(part, pools, counts),
  );
  const podsByGroup = Map.groupBy(pods, ({ pool }) => pool.group);
  return [...Map.groupBy(pools, ({ group }) => group)].flatMap(([group, inZones]) => {
    const listPrice = costOf({ pools: inZones }, pointOf({ pools: inZones }, counts));
    if (listPrice === 0) return [];
    return sharesOf(group, podsByGroup.get(group) ?? [], listPrice, paidFor?.(group) ?? listPrice);
  });
}

/** A commitment lowers the cost of its own pool. `steps` are those from month 1. */
export function tenantCostsByMonth(
  { timeline, pools }: Omit<Months, "length">,
  steps: readonly MonthStep[],
): TenantCost[] {
  const paid = new Map(
    Array.from(
      Map.groupBy(pools, ({ group }) => group),
      ([group, inZones]) => [group, costsOf(inZones, steps).months],
    ),
  );
  return steps.flatMap(({ counts }, index) => {
    const month = index + 1;
    const paidFor = (group: string): number =>
      present(paid.get(group)?.[index], "a pool has a cost in each month");
    return tenantCostsOf(timeline.autoscaledIn(month), pools, counts, paidFor).map((cost) => ({
      month,
      ...cost,
    }));
  });
}

function sharesOf(pool: string, pods: readonly PodOnPool[], listPrice: number, paid: number): TenantCost[] {
  const priceOf = (some: readonly PodOnPool[]): number => sumOf(some, ({ price }) => price);
  const weightOf = (some: readonly PodOnPool[]): number => priceOf(some.filter(({ isDaemon }) => !isDaemon));
  // Pods that need different resources can together have more than a whole node.
  const whole = Math.max(listPrice, priceOf(pods));
  const idleCost = (paid * (whole - priceOf(pods))) / whole;
  const weight = weightOf(pods);
  const byNamespace = Map.groupBy(pods, ({ namespace }) => namespace);
  const shares = sortTexts([...byNamespace.keys()]).map((namespace): TenantCost => {
    const ofNamespace = present(byNamespace.get(namespace), "a listed namespace has pods");
    return {
      namespace,
      pool,
      requests: totalOf(ofNamespace),
      requestCost: (paid * priceOf(ofNamespace)) / whole,
      idleCost: weight === 0 ? 0 : (idleCost * weightOf(ofNamespace)) / weight,
    };
  });
  return weight > 0 ? shares : [...shares, { namespace: null, pool, requests: {}, requestCost: 0, idleCost }];
}

function totalOf(pods: readonly PodOnPool[]): Record<string, number> {
  const total = new Map<string, number>();
  for (const { requests } of pods)
    for (const [resource, amount] of requests) total.set(resource, (total.get(resource) ?? 0) + amount);
  return Object.fromEntries(total);
}

/** The pods on nodes that the plan does not size are left out, because the plan's cost lacks those nodes too. */
function podsOnPools(cluster: PlanCluster, pools: readonly PlanPool[], counts: Counts): PodOnPool[] {
  const { suppliers, classes } = cluster.demand();
  const poolOfNode = new Map(
    pools.flatMap((pool) =>
      nodeNamesOf(pool.name, counts[pool.name] ?? 0).map((node) => [node, pool] as const),
    ),
  );
  const allocatable = new Map(suppliers.map((supplier) => [supplier.name, supplier.allocatable]));
  // Only the classes count the devices of ResourceClaims. They lack DaemonSets and the pods that may wait.
  const withDevices = new Map(
    classes.flatMap(({ pods, requests }) => pods.map((pod) => [pod, requests] as const)),
  );
  const placed = cluster.place(counts);
  const { resources } = placed.cache;
  return [...placed.pods].flatMap(({ key, object, info, node }): PodOnPool | [] => {
    const pool = node === undefined ? undefined : poolOfNode.get(node);
    if (pool === undefined) return [];
    const requests = new Map([
      ...info.shape.requests.map(({ resource, amount }) => [resources.nameOf(resource), amount] as const),
      ...(withDevices.get(key) ?? []),
    ]);
    requests.delete("pods");
    const offered = present(allocatable.get(pool.name), "a pool with nodes is a supplier");
    const shares = Array.from(requests, ([resource, amount]) => amount / (offered.get(resource) || Infinity));
    const price = pool.price * Math.max(0, ...shares);
    return { namespace: object.metadata.namespace, pool, requests, price, isDaemon: isDaemonPod(object) };
  });
}
