/**
 * Pods are created and replaced in no fixed order, and with pods of different sizes the order decides whether all fit.
 * Plans and the challenge of placements try the same hard orders.
 */
import { type RandomStream, shuffled } from "../engine/random.ts";
import type { PlacedPod, PlacementCluster } from "./cluster.ts";
import { pendingPods } from "./schedule.ts";

export type Sorting = (pods: readonly PlacedPod[]) => PlacedPod[];

/**
 * A single large pod has least chance if the others have come largest first, which spreads them most evenly. Several have
 * least if the others come smallest first, because no small pod then fills what the large ones leave of each node.
 */
export const HARD_ORDERS: readonly Sorting[] = [oneOfEachLast, (pods) => largestFirst(pods).reverse()];

/** Returns the cluster's Pending pods in the first of the hard orders. */
export function inHardOrder(cluster: PlacementCluster, pods = pendingPods(cluster)): PlacedPod[] {
  return oneOfEachLast(pods);
}

function oneOfEachLast(pods: readonly PlacedPod[]): PlacedPod[] {
  const alike = [...Map.groupBy(largestFirst(pods), ({ info }) => info.shape.id).values()];
  return [
    ...alike.flatMap((same) => same.slice(0, -1)),
    ...alike.toReversed().flatMap((same) => same.slice(-1)),
  ];
}

/** A pod's size is the sum of its fractions of what all of them request. */
export function largestFirst(pods: readonly PlacedPod[]): PlacedPod[] {
  const totals = new Map<number, number>();
  for (const { resource, amount } of pods.flatMap(({ info }) => info.shape.requests))
    totals.set(resource, (totals.get(resource) ?? 0) + amount);
  const sizeOf = ({ info }: PlacedPod): number =>
    info.shape.requests.reduce((sum, { resource, amount }) => sum + amount / (totals.get(resource) ?? 1), 0);
  return pods
    .map((pod) => ({ pod, size: sizeOf(pod) }))
    .sort((a, b) => b.size - a.size)
    .map(({ pod }) => pod);
}

/** With an even `index` the workloads are applied all at once, and otherwise one after the other. */
export function randomOrder(index: number, random: RandomStream): Sorting {
  return (pods) =>
    index % 2 === 0
      ? shuffled(pods, random)
      : shuffled([...Map.groupBy(pods, ({ info }) => info.shape.id).values()], random).flat();
}

/** Among pods of one size, the order changes nothing for their capacity. */
export function differInSize(pods: readonly PlacedPod[]): boolean {
  const byShape = new Map(pods.map((pod) => [pod.info.shape, pod]));
  return new Set(Array.from(byShape.values(), requestsKey)).size > 1;
}

function requestsKey({ info }: PlacedPod): string {
  return info.shape.requests.map(({ resource, amount }) => `${resource}=${amount}`).join();
}
