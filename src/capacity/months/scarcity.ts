/** Finds the pool that runs out first in a plan by month, and the scarcest resource of each pool. */
import type { Counts } from "../../placement/pools/counts.ts";
import { constraintsOf } from "../../report/phrases/constraints.ts";
import {
  capacityOf,
  confinedTo,
  type NodeSet,
  poolsOfClass,
  separateSets,
  totalRequests,
} from "../node-sets.ts";
import type { Planner } from "../plan.ts";
import type { NodeOrder } from "./orders.ts";
import { type ResourceUse, type ScarceResource, useOf } from "./resources.ts";
import type { MonthStep, Months } from "./schedule.ts";
import type { Timeline } from "./timeline.ts";

/** The use of a resource in each month, from today. */
export interface ResourceSeries extends ScarceResource {
  readonly months: readonly ResourceUse[];
}

/**
 * Returns the pools and the resource that run out first, and the scarcest resource of each other pool. Pools that serve
 * the same pods count as one.
 */
export function scarceResources(
  { timeline, pools }: Months,
  steps: readonly MonthStep[],
  orders: readonly NodeOrder[],
): ScarceResource & { readonly otherResources: readonly ResourceSeries[] } {
  const { demand, task } = timeline.today;
  const schedule = [task.now, ...steps.map(({ counts }) => counts)];
  const ranked = byScarcity(timeline, steps, orders);
  const [first = { resource: "cpu", resourcePools: demand.suppliers.map(({ name }) => name) }] = ranked;
  const used = pools.filter(
    ({ name, isControlPlane }) => !isControlPlane && schedule.some((counts) => counts[name]),
  );
  const smallestFirst = ranked.toSorted((a, b) => a.resourcePools.length - b.resourcePools.length);
  const ofGroups = [...Map.groupBy(used, ({ group }) => group).values()].map((group) =>
    smallestFirst.find(({ resourcePools }) => group.every(({ name }) => resourcePools.includes(name))),
  );
  const otherResources = ranked
    .filter((one) => one !== first && ofGroups.includes(one))
    .map((one) => ({
      ...one,
      months: schedule.map((counts, month) => useOf(timeline.plannerIn(month), counts, one)),
    }));
  return { ...first, otherResources };
}

/**
 * A resource runs out in the first month in which its requests exceed today's nodes, or in which pods stay Pending for
 * lack of it. A spare node for a placement rule or for a drain alone does not count, because such a pool can be almost
 * idle. Of the resources that never run out, those with growing requests come first, and then the fullest.
 */
function byScarcity(
  timeline: Timeline,
  steps: readonly MonthStep[],
  orders: readonly NodeOrder[],
): ScarceResource[] {
  const { demand, task } = timeline.today;
  const own = demand.classes.map((one) => poolsOfClass(demand, one));
  const joined = separateSets(demand, [...new Set(own.flat())], false).map(({ pools }) => pools);
  const planned = steps.at(-1)?.counts ?? task.now;
  // A plan that ends early does so because of the month after its last.
  const length = 1 + Math.min(steps.length + 1, timeline.projection.months ?? 0);
  const planners = Array.from({ length }, (_, month) => timeline.plannerIn(month));
  const pending = planners.map((_, month) =>
    pendingForResources([steps[month - 1] ?? {}, ...orders.filter((one) => one.month === month)]),
  );
  const distinct = [...Map.groupBy([...own, ...joined], (pools) => pools.toSorted().join()).values()];
  const candidates = distinct.flatMap(([pools = []]) => {
    const months = planners.map((planner) => ({ planner, set: confinedTo(planner.demand, pools) }));
    const isPending = months.map(({ set }, month) => hasAny(set, pending[month]));
    return [...totalRequests(confinedTo(demand, pools)).keys()].map((resource) => {
      const fractions = months.map(
        ({ planner, set }) =>
          fractionOf(planner, task.now, set, resource) || fractionOf(planner, planned, set, resource),
      );
      const month = fractions.findIndex(
        (fraction, index) => fraction > 1 || (fraction > 0 && isPending[index]),
      );
      const fraction = fractions[month] ?? Math.max(...fractions);
      const rank = month >= 0 ? month : length + Number(fraction === fractions[0]);
      return { resource, pools, rank, fraction };
    });
  });
  return candidates
    .sort((a, b) => a.rank - b.rank || b.fraction - a.fraction || a.pools.length - b.pools.length)
    .map(({ resource, pools }) => ({
      resource,
      resourcePools: pools,
      isShortToday: isShort(timeline.today, pools),
    }));
}

function isShort(planner: Planner, pools: readonly string[]): boolean {
  const { fits, left } = planner.answer({});
  return (
    !fits &&
    (left.length === 0 || hasAny(confinedTo(planner.demand, pools), new Set(left.map(({ pod }) => pod))))
  );
}

function hasAny({ classes }: NodeSet, wanted: ReadonlySet<string> | undefined): boolean {
  return classes.some(({ pods }) => pods.some((pod) => wanted?.has(pod)));
}

function pendingForResources(shortages: readonly Pick<MonthStep, "limit">[]): Set<string> {
  const pods = shortages.flatMap(({ limit }) => (limit === undefined || limit.drain ? [] : limit.left));
  return new Set(pods.filter((one) => constraintsOf([one])[0]?.code === "resource").map(({ pod }) => pod));
}

/** Pods that are not replaced need no capacity on the nodes that a loss leaves. It is 0 if it leaves none. */
function fractionOf(planner: Planner, counts: Counts, set: NodeSet, resource: string): number {
  const { intact, afterLoss } = capacityOf(planner, counts, set, resource);
  const sum = (isReplaced: boolean): number =>
    totalRequests({ classes: set.classes.filter((one) => one.isReplaced === isReplaced) }).get(resource) ?? 0;
  return afterLoss === 0 ? 0 : sum(true) / afterLoss + sum(false) / intact;
}
