/**
 * How many pods a node of a pool allows. On GKE and AKS, that is a setting of the pool. On EKS, it follows from the
 * type's network interfaces, unless the pool sets it, as with prefix delegation (EKS User Guide, "Assign more IP
 * addresses to Amazon EKS nodes with prefixes").
 */
import type { Labels } from "../api/metadata.ts";
import type { MachineType } from "./catalogue.ts";

/** Returns the limit of a pool with these node labels that sets none. */
export function defaultPodLimit(type: MachineType, labels: Labels): number {
  return Math.min(type.maxPods, providerMaximum(type, labels));
}

/** Returns the limit of a pool after a change of type. It now has the limit `limit` and the type `current`. */
export function podLimitAfterChange(
  limit: number,
  current: MachineType | undefined,
  next: MachineType,
  labels: Labels,
): number {
  if (next.provider !== "eks") return limit;
  const own = defaultPodLimit(next, labels);
  if (current?.provider !== "eks") return Math.min(limit, own);
  if (limit === current.maxPods || limit === defaultPodLimit(current, labels)) return own;
  // A limit above that of the interfaces shows that the pods get their addresses in another way.
  return Math.min(limit, limit > current.maxPods ? providerMaximum(next, labels) : own);
}

/** A managed node group of EKS allows 110 pods on a type with fewer than 30 vCPUs, and otherwise 250. */
function providerMaximum({ provider, vcpus }: MachineType, labels: Labels): number {
  if (provider !== "eks" || !("eks.amazonaws.com/nodegroup" in labels)) return Number.POSITIVE_INFINITY;
  return vcpus < 30 ? 110 : 250;
}
