/** Follows inferred calls from the *front ends*, which are the workloads at which requests arrive, and breaks their cycles. */

import type { Service } from "../../kube/api/services.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { ServiceGraph } from "./service-graph.ts";

interface Edge {
  readonly from: WorkloadObject;
  readonly to: Service;
}

type Backends = ServiceGraph["backends"];

/**
 * Keeps the calls that lead away from the front ends first, so that requests still reach all that they may need, and a callback
 * is what is left out. Then come the calls to the Services with the most callers, because those are the likeliest to be needed.
 */
export function withoutCycles<Call extends Edge>(
  calls: readonly Call[],
  frontEnds: readonly WorkloadObject[],
  backends: Backends,
): Set<Call> {
  const callers = Map.groupBy(calls, ({ to }) => to);
  const callees = new Map<WorkloadObject, WorkloadObject[]>();
  const kept = new Set<Call>();
  const byCallerCount = [...callers.values()].sort((a, b) => b.length - a.length).flat();
  const { distances } = shortestChains(byCallerCount, frontEnds, backends);
  const distanceOf = ({ from }: Call): number => distances.get(from) ?? distances.size;
  for (const call of byCallerCount.sort((a, b) => distanceOf(a) - distanceOf(b))) {
    const called = backends.get(call.to) ?? [];
    const reached = new Set(called);
    for (const workload of reached) for (const next of callees.get(workload) ?? []) reached.add(next);
    if (reached.has(call.from)) continue;
    callees.set(call.from, [...(callees.get(call.from) ?? []), ...called]);
    kept.add(call);
  }
  return kept;
}

/** Returns the number of calls from a front end to each workload that requests reach, and the calls that first reach one. */
export function shortestChains<Call extends Edge>(
  calls: readonly Call[],
  frontEnds: readonly WorkloadObject[],
  backends: Backends,
): { readonly distances: ReadonlyMap<WorkloadObject, number>; readonly calls: ReadonlySet<Call> } {
  const byCaller = Map.groupBy(calls, ({ from }) => from);
  const distances = new Map(frontEnds.map((frontEnd) => [frontEnd, 0]));
  const reaching = new Set<Call>();
  // The loop also visits what it adds, so this is a breadth-first search.
  for (const [caller, distance] of distances) {
    for (const call of byCaller.get(caller) ?? []) {
      const newCallees = (backends.get(call.to) ?? []).filter((callee) => !distances.has(callee));
      for (const callee of newCallees) distances.set(callee, distance + 1);
      if (newCallees.length > 0) reaching.add(call);
    }
  }
  return { distances, calls: reaching };
}
