/**
 * The compiled entry points of a scenario, as plain data. Times are in µs, and centres and nodes are given by
 * id.
 */

import type { Micros } from "../../../base/units/time.ts";
import type { CloudProvider } from "../../../kube/api/cloud-providers.ts";
import type { PassiveHealth } from "./passive.ts";

/** A machine or process that runs an entry point. Each host can fail independently. */
export interface EntryPointHost {
  /**
   * The host's name, `<entry point>-<centre>-<ordinal from 0>` or `<entry point>-<node>`. If the entry point
   * is not located in any centre, its host has the entry point's name.
   */
  readonly name: string;
  /** The id of the host's centre, or -1 if the host is outside all centres. */
  readonly centre: number;
  /** The cluster node that it runs on, or -1 for a dedicated machine. */
  readonly node: number;
}

/**
 * A periodic health check. The target is down after `failures` consecutive failures, and up after `successes`
 * consecutive successes.
 */
export interface HealthCheck {
  readonly everyUs: Micros;
  readonly timeoutUs: Micros;
  readonly failures: number;
  readonly successes: number;
}

interface EntryPointBase {
  /** Unique among the entry points. */
  readonly name: string;
  readonly hosts: readonly EntryPointHost[];
  /** The requests per second that one host can handle, or undefined for no limit. */
  readonly hostCapacity?: number;
  /** The Services, as `namespace/name`, that clients reach without it: by no route of an ingress controller, or at another address. */
  readonly bypassedBy?: readonly string[];
  /** Set for the address of Services that only the manifests show. It names the objects that choose the hosts. */
  readonly announcedBy?: string;
  /** With `announcedBy`: the folder of the announcer in src/products. It selects advice, and no behaviour. */
  readonly announcingProduct?: string;
}

export interface WeightedRecord {
  readonly centres: readonly number[];
  readonly weight: number;
}

/** A DNS name that resolves to the nearest centre that passes its health checks. */
export interface DnsEntryPointModel extends EntryPointBase {
  readonly kind: "dns";
  /** The centres to which the name may resolve. */
  readonly centres: readonly number[];
  readonly ttlUs: Micros;
  readonly check: HealthCheck;
  /** How long a check waits once it is connected. If set, the check's own timeout covers only the connection. */
  readonly statusTimeoutUs?: Micros;
  /** The Service that the check requests, as `NAMESPACE/NAME`. Without it, the check only reaches the centre. */
  readonly checkedService?: string;
  /** Groups of centres that come before all others, however near those are. */
  readonly prefer?: readonly (readonly number[])[];
  /** Groups of centres that share the users, wherever those are. Together they have all of `centres`. */
  readonly weights?: readonly WeightedRecord[];
  /** By default, the name fails open. */
  readonly whenAllUnhealthy?: "noAddress" | { readonly fallback: readonly number[] };
  readonly isFailbackManual?: true;
  /** Undefined if the scenario does not say (../dns-shifts.ts). */
  readonly stepsIncludeTtl?: boolean;
}

/** A virtual IP address that one host holds at a time (keepalived). */
export interface VrrpEntryPointModel extends EntryPointBase {
  readonly kind: "vrrp";
  readonly advertUs: Micros;
  /** Set if the holder needs a Lease, as with kube-vip and Cilium. It steps down after this time without the API. */
  readonly renewDeadlineUs?: Micros;
  /** Whether the first host takes the address back after it has restarted. */
  readonly preempt: boolean;
  /**
   * A keepalived track script, which makes a host give up the virtual IP address when no backend behind it
   * responds.
   */
  readonly check?: HealthCheck;
  /** If false, a node without a pod of a Local Service announces its address too, unless `check` fails. */
  readonly followsEndpoints?: boolean;
}

/** An anycast address that all hosts announce (BIRD). Routers spread the connections over them. */
export interface BgpEntryPointModel extends EntryPointBase {
  readonly kind: "bgp";
  readonly holdUs: Micros;
  readonly bfd?: { readonly intervalUs: Micros; readonly multiplier: number };
  /**
   * With `equal`, all hosts get the same fraction. With `nearest`, only the hosts closest to the users'
   * centre are used.
   */
  readonly paths: "equal" | "nearest";
  /** A script that withdraws the route when no backend behind the host responds. */
  readonly check?: HealthCheck;
  /** If false, a node without a pod of a Local Service announces its address too, unless `check` fails. */
  readonly followsEndpoints?: boolean;
}

/**
 * A load balancer that spreads connections over the nodes that pass its health checks, such as HAProxy.
 */
export interface LoadBalancerModel extends EntryPointBase {
  readonly kind: "loadBalancer";
  /** The centres whose nodes it uses. If undefined, each host uses the nodes of its own centre. */
  readonly centres?: readonly number[];
  readonly check: HealthCheck;
  /** Whether a connection to a dead node is retried on another one. */
  readonly redispatch: boolean;
  /** How long that takes, if the scenario says so. */
  readonly connectTimeoutUs?: Micros;
}

/** A proxy that spreads connections over nodes and has only passive health checks, such as open-source nginx. */
export interface PassiveBalancerModel extends EntryPointBase {
  readonly kind: "passiveBalancer";
  /** The centres whose nodes it uses. If undefined, each host uses the nodes of its own centre. */
  readonly centres?: readonly number[];
  /**
   * How long it waits for an unresponsive node before trying the next. If the user gives up first, it
   * does not count a failure for the node.
   */
  readonly connectTimeoutUs: Micros;
  readonly passive: PassiveHealth;
}

/** A static list of node addresses that clients use directly, without health checks. */
export interface NodePortModel extends EntryPointBase {
  readonly kind: "nodePort";
  readonly centres: readonly number[];
}

/** When an ingress controller sends a request to another pod. */
export interface IngressRetries {
  /** How long it waits for an unresponsive pod. */
  readonly connectTimeoutUs: Micros;
  /** The maximum number of pods that one request is sent to. */
  readonly tries: number;
  readonly retriesRefusals: boolean;
  readonly retriesTimeouts: boolean;
}

/** An ingress controller that runs as pods (ingress-nginx) and retries failed requests on the next pod. */
export interface IngressModel extends EntryPointBase, IngressRetries {
  readonly kind: "ingress";
  /** The namespace and name of the controller's Service. */
  readonly namespace: string;
  readonly service: string;
  /** The settings of the Services whose Ingress changes them, by `namespace/name`. */
  readonly retriesByService: Readonly<Record<string, IngressRetries>>;
  /** Whether it follows the zone preferences of Services. */
  readonly isTopologyAware: boolean;
  /** Undefined if the controller never ejects pods. */
  readonly passive?: PassiveHealth;
}

/** The settings of the cloud load balancer in front of one Service. */
export interface CloudSettings {
  readonly targets: "nodes" | "pods";
  readonly check: HealthCheck;
  /** The time from a target's appearance until its health checks begin. */
  readonly registrationUs: Micros;
  /** The time from a target's removal until it gets no new requests. */
  readonly deregistrationUs: Micros;
  /** Whether a readiness gate keeps a new pod from being Ready until the load balancer uses it. */
  readonly isGated: boolean;
  /** Whether all targets are used when none is healthy. */
  readonly failsOpen: boolean;
  /** Whether one failed check is enough if the target responds with an error. */
  readonly failsAtOnce: boolean;
  readonly crossZone: boolean;
  /** The TTL of the DNS name that lists one address per zone. Undefined if there is one address for all zones. */
  readonly dnsTtlUs?: Micros;
}

/** The load balancers that a cloud provider runs for the cluster. They have no hosts that could fail. */
export interface CloudLoadBalancerModel extends EntryPointBase {
  readonly kind: "cloudLoadBalancer";
  readonly provider?: CloudProvider | undefined;
  readonly centres: readonly number[];
  /** The settings for each Service, by `namespace/name`. */
  readonly services: Readonly<Record<string, CloudSettings>>;
}

export type EntryPointModel =
  | DnsEntryPointModel
  | VrrpEntryPointModel
  | BgpEntryPointModel
  | LoadBalancerModel
  | CloudLoadBalancerModel
  | PassiveBalancerModel
  | NodePortModel
  | IngressModel;

/** Lists the hosts of all entry points in order. Failures refer to a host by its index in this list. */
export function hostsOf(entryPoints: readonly EntryPointModel[] | undefined): readonly EntryPointHost[] {
  return (entryPoints ?? []).flatMap(({ hosts }) => hosts);
}
