/**
 * Compares the IP addresses that a cluster needs with the number that its pod and Service CIDR ranges
 * provide.
 */
import type { KubernetesObject } from "../../../../kube/api/objects.ts";
import type { AddressCapacity } from "./plan.ts";

export interface AddressNeeds {
  readonly nodes: number;
  /** The largest maxPods of any kubelet. */
  readonly podsPerNode: number;
  readonly services: number;
}

export interface AddressUseRow {
  readonly what: "nodes" | "pods a node" | "Services";
  readonly fits: number;
  readonly used: number;
}

/** Counts the Services that need a cluster IP, including the `kubernetes` Service. */
export function servicesWithAddress(objects: readonly KubernetesObject[]): number {
  return (
    1 +
    objects.filter(
      (object) => object.kind === "Service" && !object.headless && object.type !== "ExternalName",
    ).length
  );
}

/**
 * Returns the used and available counts for nodes, pods per node and Services, with the highest utilisation
 * first. A row is omitted if no configured address range limits it.
 */
export function addressUse(capacity: AddressCapacity, needs: AddressNeeds): AddressUseRow[] {
  const rows: AddressUseRow[] = [
    { what: "nodes", fits: capacity.nodes, used: needs.nodes },
    { what: "pods a node", fits: capacity.podsPerNode, used: needs.podsPerNode },
    { what: "Services", fits: capacity.services, used: needs.services },
  ];
  return rows.filter(({ fits }) => Number.isFinite(fits)).sort((a, b) => b.used / b.fits - a.used / a.fits);
}
