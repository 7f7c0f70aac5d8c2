/**
 * Finds out whether the order of the replacements decides how many pods a workload gets back after a loss.
 *
 * Pods of one priority take the last free capacity in the order in which they are evicted, which differs from run to run. The
 * loss is therefore rehearsed with the pods that count first, and with them last. It is a race if the outcomes differ.
 *
 * For example, a lost node had one pod of `web` and two of `worker`, and the other nodes have two places. `web` is complete in
 * one order, and lacks a pod in another. With a higher priority it is complete in each, and with a required anti-affinity that
 * leaves it no node it lacks the pod in each. Neither of those is a race.
 */

import { extent, rollup, sum } from "d3-array";
import { present } from "../../base/assert.ts";
import { sumOf } from "../../base/units/lists.ts";
import type { PodOrder } from "../after-loss.ts";
import type { PlacedPod } from "../cluster.ts";
import { pendingPods } from "../schedule.ts";

/** The pods of one cluster whose number can decide an objective, even if their workloads keep other pods. */
export interface CountedPods {
  /** Each pod of these workloads counts. */
  readonly workloads: readonly string[];
  /** The stores that serve only with several of their members. */
  readonly quorums: readonly { readonly workloads: readonly string[]; readonly needed: number }[];
  /** Whether the number of all Pending pods counts. */
  readonly hasTotal: boolean;
  /** Set if only some of what these workloads request must fit. It has the fractions that are required after some loss. */
  readonly load?: { readonly workloads: readonly string[]; readonly fractions: readonly number[] };
  /** Set if the pods of a lost node can be deleted, so that a StatefulSet's replacements take part too. */
  readonly hasStatefulSets?: true;
}

export interface CapacityRace {
  /** The workloads that can lose it, and `cluster` if the number of all Pending pods depends on it. */
  readonly losers: readonly string[];
  /** The most pods that count and stay Pending in one order. */
  readonly pendingPods: number;
}

/** The keys of the pods that stay Pending in one order. */
export type LeftPods = ReadonlySet<string>;

/** A race that is lost one time in eight is won this often in a row with a probability of 4 %. */
export const RACE_WINS = 24;

export const NO_COUNTED_PODS: CountedPods = { workloads: [], quorums: [], hasTotal: false };

/** `lefts` has the outcome of each order, and `keysOf` the pods of the workloads that count under this loss. */
export function raceIn(
  lefts: readonly LeftPods[],
  keysOf: ReadonlyMap<string, readonly string[]>,
  hasTotal: boolean,
): CapacityRace | undefined {
  const dependsOnOrder = (countIn: (left: LeftPods) => number): boolean => {
    const [fewest, most] = extent(lefts, countIn);
    return fewest !== most;
  };
  const pendingOf = (workload: string, left: LeftPods): number =>
    present(keysOf.get(workload), "the workload counts").filter((key) => left.has(key)).length;
  const workloads = [...keysOf.keys()].filter((name) => dependsOnOrder((left) => pendingOf(name, left)));
  if (hasTotal && dependsOnOrder(({ size }) => size))
    return { losers: [...workloads, "cluster"], pendingPods: Math.max(...lefts.map(({ size }) => size)) };
  if (workloads.length === 0) return undefined;
  const counts = lefts.map((left) => sumOf(workloads, (name) => pendingOf(name, left)));
  return { losers: workloads, pendingPods: Math.max(...counts) };
}

/**
 * Finds the race for a fraction of the load, which pods of different sizes have. For example, a node has 3 CPUs free. If a pod of
 * 1 CPU comes first, one of 3 CPUs stays Pending, and 2 CPUs less of the load fit than in the other order.
 */
export function raceForLoad(
  lefts: readonly LeftPods[],
  load: readonly PlacedPod[],
  fractions: readonly number[],
): CapacityRace | undefined {
  const requestsOf = (pods: readonly PlacedPod[]) =>
    rollup(
      pods.flatMap(({ info }) => info.shape.requests),
      (requests) => sum(requests, ({ amount }) => amount),
      ({ resource }) => resource,
    );
  const pendingByOrder = lefts.map((left) => requestsOf(load.filter(({ key }) => left.has(key))));
  const canDecide = [...requestsOf(load)].some(([resource, total]) => {
    const fitting = pendingByOrder.map((pending) => 1 - (pending.get(resource) ?? 0) / total);
    const lowest = Math.min(...fitting);
    return lowest < Math.max(...fitting) && lowest < Math.max(...fractions);
  });
  if (!canDecide) return undefined;
  return { losers: ["cluster"], pendingPods: Math.max(...lefts.map(({ size }) => size)) };
}

/** Each run tries all races of a loss at once. */
export function mergedRace(first?: CapacityRace, second?: CapacityRace): CapacityRace | undefined {
  if (first === undefined || second === undefined) return first ?? second;
  return {
    losers: [...new Set([...first.losers, ...second.losers])],
    pendingPods: Math.max(first.pendingPods, second.pendingPods),
  };
}

/** Nodes are tainted one by one, so replacements can come in any order. These have the given pods first, and last in both directions. */
export function ordersAround(keys: readonly string[]): PodOrder[] {
  if (keys.length === 0) return [];
  const given = new Set(keys);
  const last = (pods: readonly PlacedPod[]): PlacedPod[] =>
    pods.toSorted((a, b) => Number(given.has(a.key)) - Number(given.has(b.key)));
  return [
    (cluster) => last(pendingPods(cluster)).reverse(),
    (cluster) => last(pendingPods(cluster)),
    (cluster) => last(pendingPods(cluster).reverse()),
  ];
}
