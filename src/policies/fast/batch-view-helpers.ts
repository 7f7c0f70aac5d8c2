/**
 * Batch versions of the functions in view-helpers.ts, which process one resource at a time for many nodes.
 * Each node's sum is built in the same order, so the results are identical to the last bit.
 */
import type { SchedulerCache } from "../framework/cache.ts";
import type { PodInfo } from "../framework/pod-info.ts";

/**
 * Computes `freeFractionAfter` (view-helpers.ts) for each of `nodes` and writes the results to `fractions`.
 */
export function freeFractionsAfter(
  cache: SchedulerCache,
  pod: PodInfo,
  nodes: Int32Array,
  fractions: Float64Array,
): void {
  const { allocatable, requested } = cache.columns;
  const counts = new Uint16Array(nodes.length);
  fractions.fill(0);
  for (let resource = 0; resource < allocatable.length; resource++) {
    const max = allocatable[resource] as Float64Array;
    const used = requested[resource];
    const request = pod.shape.requestOf(resource);
    for (let i = 0; i < nodes.length; i++) {
      const node = nodes[i] as number;
      const nodeMax = max[node] as number;
      if (nodeMax === 0) continue;
      const free = nodeMax - (used === undefined ? 0 : (used[node] as number)) - request;
      if (free > 0) fractions[i] = (fractions[i] as number) + free / nodeMax;
      counts[i] = (counts[i] as number) + 1;
    }
  }
  divide(fractions, counts);
}

/** Computes `demandTimesFree` (view-helpers.ts) for each of `nodes` and writes the results to `products`. */
export function demandTimesFreeOn(
  cache: SchedulerCache,
  pod: PodInfo,
  nodes: Int32Array,
  products: Float64Array,
): void {
  const { allocatable, requested } = cache.columns;
  const counts = new Uint16Array(nodes.length);
  products.fill(0);
  for (let resource = 0; resource < allocatable.length; resource++) {
    const max = allocatable[resource] as Float64Array;
    const used = requested[resource];
    const request = pod.shape.requestOf(resource);
    for (let i = 0; i < nodes.length; i++) {
      const node = nodes[i] as number;
      const nodeMax = max[node] as number;
      if (nodeMax === 0) continue;
      const free = Math.max(0, nodeMax - (used === undefined ? 0 : (used[node] as number))) / nodeMax;
      products[i] = (products[i] as number) + (request / nodeMax) * free;
      counts[i] = (counts[i] as number) + 1;
    }
  }
  divide(products, counts);
}

function divide(sums: Float64Array, counts: Uint16Array): void {
  for (let i = 0; i < counts.length; i++) {
    const count = counts[i] as number;
    sums[i] = count === 0 ? 0 : (sums[i] as number) / count;
  }
}
