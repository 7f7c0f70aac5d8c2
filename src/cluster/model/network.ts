/** The settings of the network, and the user requests that it carries. */
import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import type { PodAddressing } from "../container-network/rules/cni/addresses.ts";
import type { ContainerNetwork, PathMode } from "../container-network/rules/cni/types.ts";
import type { EntryPointModel } from "../entry-points/rules/model.ts";

/** The container network (CNI plugin) and its routing or encapsulation mode. */
export interface ContainerModel {
  readonly network: ContainerNetwork;
  readonly modeName: string;
  readonly mode: PathMode;
}

export interface NetworkModel {
  /**
   * The duration of one kube-proxy sync in a centre, in µs. After a sync, further endpoint changes are
   * batched for `proxyMinSyncPeriodUs`.
   */
  readonly proxySyncUs: Variate;
  readonly proxyMinSyncPeriodUs: Micros;
  /** Defaults to iptables. */
  readonly proxyMode?: "iptables" | "ipvs" | "nftables";
  /**
   * The time until the users of a centre that has lost power fail over to the next centre, which covers
   * health checks and DNS. Failing back after the centre has recovered has the same delay distribution.
   */
  readonly entryFailoverUs: Variate;
  /**
   * The entry points of user traffic, such as DNS and load balancers, in the order in which a request passes
   * them. If set, they replace `entryFailoverUs`, unless `keepsEntryFailover` is set.
   */
  readonly entryPoints?: readonly EntryPointModel[];
  /** Set if the only entry points are ingress controllers, which cannot move users, and `entryFailoverUs` does that. */
  readonly keepsEntryFailover?: true;
  /** For one of several clusters, which has no `traffic`: its Services with users outside, as `NAMESPACE/NAME`. */
  readonly externalServices?: readonly string[];
  /**
   * The centres that have a separate standby cluster, which serves the requests that enter there, apart from
   * `standbyGaps`; undefined if there are none.
   */
  readonly standby?: readonly number[];
  /** The Services whose requests fail in a standby centre, because they need a store that has no copy there. */
  readonly standbyGaps?: readonly StandbyGap[];
  /** The Services that callers also reach in other clusters, as `namespace/name`. */
  readonly globalServices?: readonly string[];
  /** If undefined, pods are reachable wherever the underlying network is connected. */
  readonly container?: ContainerModel;
  /** If undefined, pod IP addresses never run out. */
  readonly podAddresses?: PodAddressing;
  /**
   * If true, a repaired link carries traffic again only at TCP's next retransmission (see `heal` in
   * network.ts). If false, it does so immediately.
   */
  readonly healRetransmission: boolean;
}

export interface StandbyGap {
  readonly centre: number;
  /** As `namespace/name`. */
  readonly service: string;
  /** The fraction of the requests that fail. */
  readonly fraction: number;
  /** The workloads whose data they lack. */
  readonly stores: readonly string[];
}

/**
 * The user requests to a Service. They arrive at a fixed rate that does not depend on the responses (open
 * loop).
 */
export interface TrafficModel {
  readonly namespace: string;
  readonly service: string;
  /** The request rate of the users who enter at each centre, by centre id. */
  readonly ratePerSecond: readonly number[];
  /** The fraction of requests that use persistent connections; undefined means none. */
  readonly keepAliveFraction?: number;
  /** How long clients keep such a connection after its pod has vanished. */
  readonly deadConnectionUs?: Micros;
  /** How long they keep one to a former primary; undefined means for ever. */
  readonly connectionLifetimeUs?: Micros;
  /** Set if the clients are pods of the cluster, whose requests pass no entry point. */
  readonly inCluster?: true;
}

export function usesEntryFailover({ entryPoints, keepsEntryFailover }: NetworkModel): boolean {
  return entryPoints === undefined || keepsEntryFailover === true;
}
