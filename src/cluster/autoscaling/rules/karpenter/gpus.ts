/** Applies the cluster's rule that a fractional GPU request must fit on one GPU. Karpenter itself checks only totals. */
import type { PodSpec } from "../../../../kube/api/pods.ts";
import { GPU_MILLI } from "../../../../kube/api/well-known.ts";
import {
  emptyCards,
  fitsCards,
  gpuDemandOf,
  leastFreeCards,
  take,
} from "../../../../policies/framework/gpu-cards.ts";
import { type Amounts, requestsOf } from "./amounts.ts";

/** Returns the free thousandths of each GPU after adding the pods, or undefined if one of them does not fit. */
export function gpusAfter(
  allocatable: Amounts,
  pods: readonly { readonly spec: PodSpec }[],
  before: readonly number[] = emptyCards(allocatable[GPU_MILLI] ?? 0),
): readonly number[] | undefined {
  const free = [...before];
  for (const { spec } of pods) {
    const demand = gpuDemandOf(requestsOf(spec)[GPU_MILLI] ?? 0);
    if (!fitsCards(free, demand)) return undefined;
    take(free, demand, leastFreeCards(free, demand));
  }
  return free;
}
