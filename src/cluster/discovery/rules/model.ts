/** How pods find each other: calls between services, the cluster's DNS, and Services that are made while the run goes on. */
import type { Micros } from "../../../base/units/time.js";

/** Where a caller has the address from. */
export type FoundBy = "dns" | "environment" | "address";

/** Pods of a workload ask a Service for a share of the requests that they answer. */
export interface CallModel {
  /** `<kind>/<namespace>/<name>`, in lower case. */
  readonly from: string;
  readonly namespace: string;
  readonly service: string;
  readonly share: number;
  readonly by: FoundBy;
  /** Further tries of a call that came to nothing. */
  readonly retries: number;
}

export interface ClusterDnsModel {
  /** The Service of CoreDNS; undefined: it is not among the manifests, and always answers. */
  readonly server?: { readonly namespace: string; readonly service: string };
  /** Each node has a cache of its own before it (NodeLocal DNSCache). */
  readonly nodeLocal: boolean;
  /** How long answers are kept. */
  readonly cacheUs: Micros;
  /** Share of the calls that look the name up: those on a new connection. */
  readonly lookups: number;
}

/** Flows that NetworkPolicies drop. */
export interface DeniedFlow {
  /** The workload whose pods ask, or "" for users outside. */
  readonly from: string;
  readonly to: string;
  readonly fromUs: Micros;
  /** Infinity: for good. */
  readonly untilUs: Micros;
}

export interface DiscoveryModel {
  /** The workload from whose pods users' requests come to a service: proxies that run as pods; "": from outside. */
  readonly usersFrom: string;
  readonly denied: readonly DeniedFlow[];
  readonly calls: readonly CallModel[];
  readonly dns: ClusterDnsModel;
  /** Services that are not there from the start. */
  readonly later: readonly {
    readonly namespace: string;
    readonly service: string;
    readonly atUs: Micros;
  }[];
}
