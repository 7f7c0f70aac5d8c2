/** How many pods a node and a cluster have addresses for, by the way in which a container network gives them out. */
import { type AddressPlan, capacityOf } from "../addresses/plan.js";
import { BITS } from "../addresses/range.js";
import type { Ipam } from "./types.js";

export interface PodAddressing {
  /** Pods with an address of their own on one node, and in the cluster. */
  readonly podsPerNode: number;
  readonly pods: number;
  /** Nodes that get a range; later ones have none and never become Ready. */
  readonly nodes: number;
}

/** Of a plan with a range for pods; the family with fewer addresses decides. */
export function addressingOf(plan: AddressPlan, ipam: Ipam): PodAddressing {
  const { nodes, podsPerNode } = capacityOf(plan);
  if (ipam.kind === "podCIDR") return { podsPerNode, pods: Infinity, nodes };
  const ranges = plan.ranges.filter(({ use }) => use === "pods").map(({ range }) => range);
  // The network's first and last address go to nobody.
  const pods = Math.min(...ranges.map(({ family, prefix }) => 2 ** (BITS[family] - prefix) - 2));
  const perNode = ipam.kind === "shared" ? Infinity : ipam.blocksPerNodeMax * 2 ** (32 - ipam.prefix);
  return { podsPerNode: perNode, pods, nodes: Infinity };
}
