/** Computes how many pod addresses a node and a cluster have under each IPAM mode. */

import { type AddressPlan, capacityOf } from "../addresses/plan.ts";
import { BITS } from "../addresses/range.ts";
import type { SubnetAddressing } from "./subnets.ts";
import type { Ipam } from "./types.ts";

export interface PodAddressing {
  /**
   * `podsPerNode` is the maximum number of pod addresses on one node, and `pods` is the maximum in the whole
   * cluster.
   */
  readonly podsPerNode: number;
  readonly pods: number;
  /** How many nodes get a pod CIDR. Any further nodes never become Ready. */
  readonly nodes: number;
  /** Set if the addresses come from each zone's subnet. */
  readonly subnets?: SubnetAddressing;
}

/**
 * Returns the limits on pod addresses under an IPAM mode. `plan` must have a pod range. With dual stack, the
 * IP family with fewer addresses sets the limit.
 */
export function addressingOf(plan: AddressPlan, ipam: Ipam): PodAddressing {
  const { nodes, podsPerNode } = capacityOf(plan);
  if (ipam.kind === "podCIDR") return { podsPerNode, pods: Infinity, nodes };
  const ranges = plan.ranges.filter(({ use }) => use === "pods").map(({ range }) => range);
  // The first and last address of the range are reserved.
  const pods = Math.min(...ranges.map(({ family, prefix }) => 2 ** (BITS[family] - prefix) - 2));
  const perNode = ipam.kind === "shared" ? Infinity : ipam.blocksPerNodeMax * 2 ** (32 - ipam.prefix);
  return { podsPerNode: perNode, pods, nodes: Infinity };
}
