/** What a cluster asks of its address plan, and what it runs out of first. */
import type { KubernetesObject } from "../../../../kube/api/objects.js";
import type { AddressCapacity } from "./plan.js";

export interface AddressNeeds {
  readonly nodes: number;
  /** Most pods that a node takes by its own count (kubelet's maxPods). */
  readonly podsPerNode: number;
  readonly services: number;
}

export interface AddressUseRow {
  readonly what: "nodes" | "pods a node" | "Services";
  readonly fits: number;
  readonly used: number;
}

/** Services with an address of their own; the API server's is one. */
export function servicesWithAddress(objects: readonly KubernetesObject[]): number {
  return (
    1 +
    objects.filter(
      (object) => object.kind === "Service" && !object.headless && object.type !== "ExternalName",
    ).length
  );
}

/** Rows in the order in which they run out: the fullest first. Things without a range are left out. */
export function addressUse(capacity: AddressCapacity, needs: AddressNeeds): AddressUseRow[] {
  const rows: AddressUseRow[] = [
    { what: "nodes", fits: capacity.nodes, used: needs.nodes },
    { what: "pods a node", fits: capacity.podsPerNode, used: needs.podsPerNode },
    { what: "Services", fits: capacity.services, used: needs.services },
  ];
  return rows.filter(({ fits }) => Number.isFinite(fits)).sort((a, b) => b.used / b.fits - a.used / a.fits);
}
