/** Sums of resources. CPU is in millicores, and every other resource in whole units. */
import { milliValue, type Quantity, wholeValue } from "../../../../base/units/quantity.ts";
import type { ResourceList } from "../../../../kube/api/metadata.ts";
import type { PodSpec } from "../../../../kube/api/pods.ts";
import { podRequestsOf } from "../../../../policies/framework/pod-requests.ts";

export type Amounts = Readonly<Record<string, number>>;

export function amountsOf(list: ResourceList): Amounts {
  return fromQuantities(Object.entries(list));
}

const requestsBySpec = new WeakMap<PodSpec, Amounts>();

/** Returns the pod's effective requests, and one unit of `pods`. */
export function requestsOf(spec: PodSpec): Amounts {
  return requestsBySpec.getOrInsertComputed(spec, () => ({
    ...fromQuantities([...podRequestsOf(spec).effective]),
    pods: 1,
  }));
}

export function sumOf(all: readonly Amounts[]): Amounts {
  const sum: Record<string, number> = {};
  for (const amounts of all) for (const name in amounts) sum[name] = (sum[name] ?? 0) + (amounts[name] ?? 0);
  return sum;
}

/** Subtracts from the resources that `from` has, and ignores the others. */
export function minus(from: Amounts, taken: Amounts): Amounts {
  const left: Record<string, number> = {};
  for (const name in from) left[name] = (from[name] ?? 0) - (taken[name] ?? 0);
  return left;
}

/** As in Karpenter, nothing fits if any resource is overcommitted, even one that is not requested. */
export function fits(requests: Amounts, free: Amounts): boolean {
  for (const name in requests) if ((requests[name] ?? 0) > (free[name] ?? 0)) return false;
  for (const name in free) if ((free[name] ?? 0) < 0) return false;
  return true;
}

function fromQuantities(entries: readonly (readonly [string, Quantity])[]): Amounts {
  return Object.fromEntries(
    entries.map(([name, quantity]) => [name, name === "cpu" ? milliValue(quantity) : wholeValue(quantity)]),
  );
}
