/** Sums what the pods of a month request, and what its nodes offer after the worst loss. */

import type { Counts } from "../../snapshot/pools/counts.js";
import type { Demand } from "../../snapshot/pools/demand.js";
import type { Planner } from "../plan.js";
import type { Timeline } from "./timeline.js";

/** In the units of {@link Demand}. DaemonSet pods are subtracted from the capacity instead of being requested. */
export interface ResourceUse {
  readonly requested: number;
  readonly capacity: number;
}

export function totalRequests({ classes }: Demand): Map<string, number> {
  const totals = new Map<string, number>();
  for (const { requests, pods } of classes)
    for (const [name, amount] of requests) totals.set(name, (totals.get(name) ?? 0) + amount * pods.length);
  return totals;
}

/** Only the nodes that a pod with such a request may use are counted. */
export function useOf({ demand, cluster }: Planner, counts: Counts, resource: string): ResourceUse {
  const users = demand.classes.filter(({ requests }) => requests.has(resource));
  const offers = new Map<string, number>();
  for (const [index, { name, free }] of demand.suppliers.entries()) {
    const amount = users.some(({ slots }) => slots[index] !== 0) ? (free.get(resource) ?? 0) : 0;
    if (counts[name] === undefined) offers.set(name, amount);
    for (let ordinal = 0; ordinal < (counts[name] ?? 0); ordinal++)
      offers.set(`${name.replace("/", "-")}-${ordinal}`, amount);
  }
  const sum = (nodes: Iterable<string>): number =>
    [...nodes].reduce((total, node) => total + (offers.get(node) ?? 0), 0);
  const lost = cluster.losses(counts).reduce((most, { nodes }) => Math.max(most, sum(nodes)), 0);
  return { requested: totalRequests(demand).get(resource) ?? 0, capacity: sum(offers.keys()) - lost };
}

/** Returns the resource of which the pods request the largest fraction. */
export function scarcestResource(planner: Planner, counts: Counts): string {
  const fractions = [...totalRequests(planner.demand).keys()].map((resource) => {
    const { requested, capacity } = useOf(planner, counts, resource);
    return { resource, fraction: requested / Math.max(1, capacity) };
  });
  return fractions.sort((a, b) => b.fraction - a.fraction)[0]?.resource ?? "cpu";
}

/** Returns the month that needs most, from 1 to `length`. Each resource counts alike, and the last of equal months wins. */
export function peakMonth(timeline: Timeline, length: number): number {
  const totals = Array.from({ length }, (_, index) => totalRequests(timeline.plannerIn(index + 1).demand));
  const most = (resource: string): number => Math.max(1, ...totals.map((own) => own.get(resource) ?? 0));
  const loads = totals.map((own) => [...own].reduce((sum, [name, amount]) => sum + amount / most(name), 0));
  return 1 + loads.lastIndexOf(Math.max(...loads));
}
