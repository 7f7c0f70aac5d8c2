/** What the readers of MetalLB (metallb.ts) and kube-vip (kube-vip.ts) find out about the address of a Service. */
import type { Micros } from "../../base/units/time.ts";
import type { TopologyNode } from "../../topology/topology.ts";

/** One way in which the address can be announced. */
export interface Announcement {
  readonly product: "metallb" | "kube-vip";
  /** With `vrrp`, one of the nodes holds the address. With `bgp`, all announce it. */
  readonly kind: "vrrp" | "bgp";
  /** The objects that choose the nodes, such as `L2Advertisement public`. */
  readonly source: string;
  /** It is empty if no node announces the address, or if the manifests do not show which do. */
  readonly nodes: readonly TopologyNode[];
  readonly lease?: AddressLease;
  /** The BGP hold time, if the announcing pods set it themselves. */
  readonly holdUs?: Micros;
}

export interface AddressLease {
  readonly durationUs: Micros;
  readonly renewDeadlineUs: Micros;
  /** The setting of the duration. */
  readonly source: string;
  /** Set if a node without a pod of a Local Service can win the election. */
  readonly ignoresEndpoints?: true;
}
