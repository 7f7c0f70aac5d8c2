/** Sums what the pods of a month request, and what its nodes offer after the worst loss. */

import type { Counts } from "../../placement/pools/counts.ts";
import { capacityOf, confinedTo, totalRequests } from "../node-sets.ts";
import type { Planner } from "../plan.ts";
import type { Timeline } from "./timeline.ts";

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
  /** False if today's nodes are enough, or if the pods that stay Pending on them are those of other pools. */
  readonly isShortToday?: boolean;
}

export function useOf(planner: Planner, counts: Counts, scarce: ScarceResource): ResourceUse {
  const set = confinedTo(planner.demand, scarce.resourcePools);
  return {
    requested: totalRequests(set).get(scarce.resource) ?? 0,
    capacity: capacityOf(planner, counts, set, scarce.resource).afterLoss,
  };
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
