/**
 * The compiled service discovery settings: calls between Services, cluster DNS, and Services created during
 * the run.
 */
import type { Micros } from "../../../base/units/time.ts";

/** How a caller obtains the callee's address. */
export type FoundBy = "dns" | "environment" | "address";

/** `setting` quotes the fields of the pod spec that are to blame. */
export interface Unfound {
  readonly cause: "noClusterDns" | "noServiceLinks";
  readonly setting: string;
}

export const PROBE_KINDS = ["readiness", "liveness", "startup"] as const;
export type ProbeKind = (typeof PROBE_KINDS)[number];

/** A call that a workload's pods make to a Service for a fraction of their requests. */
export interface CallModel {
  /** The calling workload, as `<kind>/<namespace>/<name>` in lower case. */
  readonly from: string;
  readonly namespace: string;
  readonly service: string;
  readonly fraction: number;
  /** How many times such a request makes the call, one after the other. Undefined means once. */
  readonly times?: number;
  /** The fraction of the calls that only read, and so wait for no commit of the callee. Undefined means none. */
  readonly reads?: number;
  readonly by: FoundBy;
  /** Set if the caller's pod spec keeps it from ever finding the callee in that way. */
  readonly unfound?: Unfound;
  /** How many times a failed call is retried. */
  readonly retries: number;
  /** The time after which one attempt has failed. Undefined if there is no limit. */
  readonly timeoutUs?: Micros;
  /** Set if a request counts against its pod's concurrency while it waits for this call. */
  readonly isBlocking?: true;
  /** The fraction of the calls that use keep-alive connections, and how long a dead or read-only one is kept. */
  readonly keepAlive?: {
    readonly fraction: number;
    readonly deadAfterUs: Micros;
    readonly lifetimeUs?: Micros;
  };
  /** The caller's probes that make this call too. Undefined if none does. */
  readonly probes?: readonly ProbeKind[];
}

export interface ClusterDnsModel {
  /**
   * The CoreDNS Service. Undefined if the manifests do not include it, in which case DNS is always available.
   */
  readonly server?: { readonly namespace: string; readonly service: string };
  /** Whether each node runs NodeLocal DNSCache. */
  readonly nodeLocal: boolean;
  /** How long DNS answers are cached. */
  readonly cacheUs: Micros;
  /** The fraction of calls that open a new connection and therefore look up the name. */
  readonly lookups: number;
}

/** Traffic from one workload to another that NetworkPolicies block during a period of the run. */
export interface DeniedFlow {
  /** The calling workload, or "" for external users. */
  readonly from: string;
  readonly to: string;
  readonly fromUs: Micros;
  /** Infinity if the flow stays blocked permanently. */
  readonly untilUs: Micros;
  /** Set if the traffic is DNS lookups: the policies that block them, and the server's ports for DNS that they block. */
  readonly lookups?: {
    readonly policies: readonly string[];
    readonly ports: readonly { readonly protocol: string; readonly port: number }[];
  };
}

export interface DiscoveryModel {
  /**
   * The ingress controller workload that forwards user requests to Services, or "" if they arrive directly
   * from outside.
   */
  readonly usersFrom: string;
  readonly denied: readonly DeniedFlow[];
  readonly calls: readonly CallModel[];
  /** Set if a request can come back to a Service that it has passed. */
  readonly hasCycle?: true;
  readonly dns: ClusterDnsModel;
  /** Services that are created during the run. */
  readonly later: readonly {
    readonly namespace: string;
    readonly service: string;
    readonly atUs: Micros;
  }[];
}
