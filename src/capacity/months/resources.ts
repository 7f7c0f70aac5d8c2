/** Sums what the pods of a month request, and what its nodes offer after the worst loss. */

import { groupedBy } from "../../base/units/lists.js";
import type { Counts } from "../../snapshot/pools/counts.js";
import {
  capacityOf,
  confinedTo,
  type NodeSet,
  poolsOfClass,
  separateSets,
  totalRequests,
} from "../node-sets.js";
import type { Planner } from "../plan.js";
import type { Timeline } from "./timeline.js";

/** In the units of `Demand`. DaemonSet pods are subtracted from the capacity instead of being requested. */
export interface ResourceUse {
  readonly requested: number;
  readonly capacity: number;
}

/** What limits a plan. */
export interface ScarceResource {
  /** The resource of the months' `requested` and `capacity`. */
  readonly resource: string;
  /** `capacity` counts only the nodes of these pools, and `requested` only the pods that can run nowhere else. */
  readonly resourcePools: readonly string[];
}

export function useOf(planner: Planner, counts: Counts, scarce: ScarceResource): ResourceUse {
  const set = confinedTo(planner.demand, scarce.resourcePools);
  return {
    requested: totalRequests(set).get(scarce.resource) ?? 0,
    capacity: capacityOf(planner, counts, set, scarce.resource).afterLoss,
  };
}

/**
 * Returns the pools and the resource of which the pods request the largest fraction, in the first month for which
 * today's nodes are not enough. Pools that change from month to month come first, and then those whose pods are Pending.
 * The last of the months' counts decide if those pools have no capacity today.
 */
export function scarcestResource(timeline: Timeline, schedule: readonly Counts[]): ScarceResource {
  const { months, isShortNow, after } = timeline.monthsLeft({});
  const planner = timeline.plannerIn(after === undefined || isShortNow ? months : months + 1);
  const { demand, task } = planner;
  const pending = new Set(after?.left.map(({ pod }) => pod));
  const own = demand.classes.map((one) => poolsOfClass(demand, one));
  const joined = separateSets(demand, [...new Set(own.flat())], false).map(({ pools }) => pools);
  const planned = schedule.at(-1) ?? task.now;
  const all = [...groupedBy([...own, ...joined], String).values()].map(([pools = []]) =>
    confinedTo(demand, pools),
  );
  const changing = all.filter(({ pools }) =>
    pools.some((name) => schedule.some((counts) => counts[name] !== planned[name])),
  );
  const sets = changing.length > 0 ? changing : all;
  const short = sets.filter(({ classes }) =>
    classes.some(({ pods }) => pods.some((pod) => pending.has(pod))),
  );
  const [scarcest] = (short.length > 0 ? short : sets)
    .flatMap((set) =>
      [...totalRequests(set).keys()].map((resource) => ({
        scarce: { resource, resourcePools: set.pools },
        size: set.pools.length,
        fraction: fractionOf(planner, task.now, set, resource) || fractionOf(planner, planned, set, resource),
      })),
    )
    .sort((a, b) => b.fraction - a.fraction || a.size - b.size);
  return scarcest?.scarce ?? { resource: "cpu", resourcePools: demand.suppliers.map(({ name }) => name) };
}

/** Pods that are not replaced need no capacity on the nodes that a loss leaves. It is 0 if it leaves none. */
function fractionOf(planner: Planner, counts: Counts, set: NodeSet, resource: string): number {
  const { intact, afterLoss } = capacityOf(planner, counts, set, resource);
  const sum = (isReplaced: boolean): number =>
    totalRequests({ classes: set.classes.filter((one) => one.isReplaced === isReplaced) }).get(resource) ?? 0;
  return afterLoss === 0 ? 0 : sum(true) / afterLoss + sum(false) / intact;
}

/** Returns the one of these months that needs most. The last of equal months wins. */
export function peakMonth(timeline: Timeline, months: readonly number[]): number | undefined {
  const loads = loadsOf(timeline, months);
  return months[loads.lastIndexOf(Math.max(...loads))];
}

/** Returns the requests of each month as one number, in which each resource counts alike. */
export function loadsOf(timeline: Timeline, months: readonly number[]): number[] {
  const totals = months.map((month) => totalRequests(timeline.plannerIn(month).demand));
  const most = (resource: string): number => Math.max(1, ...totals.map((own) => own.get(resource) ?? 0));
  return totals.map((own) => [...own].reduce((sum, [name, amount]) => sum + amount / most(name), 0));
}
