/**
 * The path of the requests from a client to the pods of a Service, as `RequestOutcomes.walk` finds it. Success rates,
 * the causes of failed requests, latencies and the load on pods are all derived from this.
 */

import type { Commit } from "../applications/commit.ts";
import type { RetryPolicy } from "../entry-points/entry-point.ts";
import type { PodRecord } from "../store/records.ts";
import type { EndpointGroup } from "./endpoint-selection.ts";
import type { MeshDestination, MeshRoute } from "./mesh-routes.ts";

/** Each request goes to one pod and is not retried. */
export const NO_RETRY: RetryPolicy = { onRefusal: false, onTimeout: false, tries: 1 };

/**
 * Models keep-alive connections as unlimited retries. This fits because clients soon replace the connections
 * that a pod closes, and keep those to live pods. hung-connections.ts covers the ones that are never closed.
 */
export const KEEP_ALIVE: RetryPolicy = { onRefusal: true, onTimeout: true, tries: Infinity };

export interface Client {
  /** Set for a health check, which fails if a slow or lossy path to the pod takes longer. */
  readonly timeoutUs?: number;
  /** The name under which NetworkPolicies apply to the client. For a pod, it is the workload. */
  readonly from: string;
  readonly isExternal: boolean;
  /** The client's node, or -1 if it makes no difference. */
  readonly node: number;
  readonly retryPolicy: RetryPolicy;
  /** Set if its requests only read, and so wait for no commit. */
  readonly isReading?: boolean;
}

export function internalClient(from: string, node = -1, retryPolicy = NO_RETRY, isReading = false): Client {
  return { from, isExternal: false, node, retryPolicy, isReading };
}

/** What happens to a request that is sent to a pod. */
export type Fate = "served" | "refused" | "denied" | "nodeDown" | "partitioned";

/** Whether nothing comes back, so that the client has to time out. A NetworkPolicy drops the packets that it denies. */
export function isSilent(fate: Fate): boolean {
  return fate !== "served" && fate !== "refused";
}

/** `hasOnlyProxy` is as in `ServingPods`. */
export function isRetried(fate: Fate, policy: RetryPolicy, hasOnlyProxy = false): boolean {
  const { tries, onTimeout, onRefusal, onProxyError = false } = policy;
  if (fate === "served" || tries <= 1) return false;
  return isSilent(fate) ? onTimeout : hasOnlyProxy ? onProxyError : onRefusal;
}

/**
 * `outside`: the requests leave the simulated cluster, and are assumed to succeed. `missing`: the Service has not been
 * created yet. Otherwise, the fractions of the branches sum to 1.
 */
export type RequestPath = "outside" | "missing" | readonly Branch[];

export interface Branch {
  readonly fraction: number;
  readonly balancer: EndpointGroup["balancer"];
  readonly targets: Targets;
  /** Set if the proxy of a mesh chose these targets. */
  readonly mesh?: { readonly route: MeshRoute; readonly destination: MeshDestination };
}

export interface Targets {
  /** The requests are spread evenly over these. They are refused if there are none. */
  readonly endpoints: readonly Endpoint[];
  /** The further endpoints that get no requests, because the proxy has ejected them. */
  readonly ejected: readonly Endpoint[];
  /** The number of `endpoints` at which a request is not retried. */
  readonly finalCount: number;
  /** The fraction of the requests that reaches none of those. */
  readonly exhausted: number;
  /** That of the client, or of its proxy in a mesh. */
  readonly retryPolicy: RetryPolicy;
  /** Caches the number of pods that serve in each centre, each weighted by the success rate of its calls. */
  answering: readonly number[] | undefined;
}

/** By the list of pods. It is valid for one client at one instant. */
export type KnownTargets = Map<readonly number[], Targets>;

export interface Endpoint {
  readonly pod: PodRecord;
  readonly centre: number;
  readonly fate: Fate;
  /** Whether a request that fails here is sent to another endpoint, as long as it has tries left. */
  readonly isRetried: boolean;
  /** What the request waits for after the pod has accepted it, if it writes to a store. */
  readonly commit: Commit | undefined;
}

/** Returns the fraction of all requests whose last try goes to an endpoint of the branch. */
export function fractionAt(endpoint: Endpoint, { fraction, targets }: Branch): number {
  const { endpoints, finalCount, exhausted } = targets;
  return endpoint.isRetried
    ? (fraction * exhausted) / (endpoints.length - finalCount)
    : (fraction * (1 - exhausted)) / finalCount;
}
