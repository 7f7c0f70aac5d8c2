/** What a product that announces the addresses of Services from the cluster's nodes finds out from the manifests. */
import type { Micros } from "../../base/units/time.ts";
import type { Service } from "../../kube/api/services.ts";
import type { Field } from "../../kube/read/field.ts";
import type { TopologyNode } from "../../topology/topology.ts";
import type { WrittenObjects } from "../compile/objects.ts";
import type { Timer, TimerContext } from "../evidence/timers.ts";
import type { EntryPointInput } from "../schema/entry-points.ts";

/** The kinds of entry point that simulate an announced address. */
export type AddressKind = "vrrp" | "bgp";

export interface Announcer {
  /** The name of the entry points that are derived from its announcements. */
  readonly name: string;
  /** If the manifests have several products, the Lease and the announcements of the lowest rank come first. */
  readonly rank: number;
  /** Set if its manifests become entry points in a scenario that lists none. */
  readonly addresses?: AnnouncedAddresses;
  /** Returns the kinds of entry point that simulate this object. None does if it is not the product's. */
  simulatedBy?(object: Field, kind: string): readonly AddressKind[];
  /** Returns what confines such an address to some nodes. An entry point on other nodes gets a warning. */
  nodeSelections?(kind: AddressKind, written: WrittenObjects): NodeSelection[];
  /** Returns the Lease that elects the node which holds a virtual IP. */
  lease?(written: WrittenObjects): AddressLease | undefined;
  /** Returns the `advert` with which `vrrp` takes as long to fail over as the product does without a Lease. */
  advert?(written: WrittenObjects): Timer | undefined;
  /** Completes a `bgp` entry point with the timers in the manifests, and warns where it is more optimistic. */
  withBgpTimers?(input: EntryPointInput, written: WrittenObjects, context: TimerContext): EntryPointInput;
  /** Returns how long the address of the API stays with a lost node. */
  apiAddressTimers?(written: WrittenObjects): Timer[];
}

export interface AnnouncedAddresses {
  /** Matches the usual values of a Service's `loadBalancerClass` that ask for the product. */
  readonly className: RegExp;
  isInstalled(written: Pick<WrittenObjects, "objects" | "configuration">): boolean;
  /** Returns each announcement that the Service can get among these nodes. Without `service`, it returns those of any. */
  announcements(
    service: Service | undefined,
    written: WrittenObjects,
    nodes: readonly TopologyNode[],
    controlPlaneNodes: readonly string[],
  ): Announcement[];
}

export interface NodeSelection {
  /** The kind of the objects that have the selectors. */
  readonly objectKind: string;
  /** The label selectors of each object. An object without any selects all nodes. */
  readonly selectorsByObject: readonly (readonly Field[])[];
}

/** One way in which the address can be announced. */
export interface Announcement {
  /** With `vrrp`, one of the nodes holds the address. With `bgp`, all announce it. */
  readonly kind: AddressKind;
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
