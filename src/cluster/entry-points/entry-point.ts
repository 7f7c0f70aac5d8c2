/** The interface that all entry points implement, and the context that their chain provides to them. */
import type { Micros } from "../../base/units/time.ts";
import type { ClusterCore } from "../core.ts";
import type { Ends } from "../network/hops.ts";
import type { DelayedViews } from "../traffic/delayed-views.ts";
import type { EndpointGroup, EndpointSelection } from "../traffic/endpoint-selection.ts";
import type { ObservedEndpoints, ServingPods } from "../traffic/endpoints.ts";
import type { PathChange } from "./path-change.ts";
import type { HostFailureMode, RandomSource } from "./rules/host-failures.ts";
import type { EntryPointHost } from "./rules/model.ts";

/** A fraction of the requests, and the centre to which it is forwarded. */
export interface CentreFraction {
  readonly centre: number;
  readonly fraction: number;
  /** The slowed or lossy paths that they cross on the way there. `fraction` includes those that fail on them. */
  readonly slowPaths?: readonly Ends[];
  /** The centres that they pass on a detour to an entry point that is deployed elsewhere, in order. */
  readonly via?: readonly number[];
}

/** How a proxy in front of the pods retries a failed request. */
export interface RetryPolicy {
  /**
   * Whether the proxy tries another pod after a refused connection (`onRefusal`) and after a timeout
   * (`onTimeout`).
   */
  readonly onRefusal: boolean;
  readonly onTimeout: boolean;
  /** The same after the error with which the mesh proxy in a pod answers while the application does not listen. */
  readonly onProxyError?: boolean;
  /** The maximum number of pods that one request is sent to. */
  readonly tries: number;
  /** How long the proxy waits for a pod that does not respond. Undefined if there is no proxy. */
  readonly connectTimeoutUs?: number;
  /** Filters out the pods that the proxy has ejected. Undefined if it never ejects any. */
  readonly activePods?: (service: number, entry: number, pods: readonly number[]) => readonly number[];
}

/**
 * A fraction of the requests for which a load balancer has no target in rotation:
 * - `pending`: a working target is not registered or not yet found healthy.
 * - `zone`: there are healthy targets, but not in the zone where the requests arrive.
 * - `packetLoss`, `slowNetwork`: the network makes the health checks of a working target fail.
 * - `none`: no target works.
 */
export interface NoTarget {
  readonly fraction: number;
  readonly reason: "pending" | "zone" | "packetLoss" | "slowNetwork" | "none";
}

export interface EntryPoint {
  /**
   * Returns where the requests that arrive at a centre are forwarded. If the fractions sum to less than 1,
   * the remainder fails. `service` is the Service that they are forwarded to, or -1 for any. If the entry point is not
   * deployed in the centre, the requests that an outer one has forwarded cross the network to reach it.
   */
  forward(centre: number, service: number): readonly CentreFraction[];
  /** Returns the hosts that share those requests equally, including any that are down. */
  hostsFor?(centre: number, service: number): readonly EntryPointHost[];
  /** Returns the part of that remainder that finds no target. */
  withoutTarget?(centre: number, service: number): readonly NoTarget[];
  /** Returns the pods that get the requests forwarded to a centre, if the choice of the target decides that. */
  groupsAt?(service: number, centre: number): readonly EndpointGroup[] | undefined;
  readonly hasTargetGroups?: boolean;
  /** Called when the network, a host or an inner entry point may have changed. */
  refresh(): void;
  /** A description of the entry point's current routing for the event log, such as "3 nodes in use". */
  readonly description: string;
}

export interface EntryPointContext {
  readonly core: ClusterCore;
  readonly views: DelayedViews;
  readonly serving: ServingPods;
  readonly proxies: ObservedEndpoints;
  readonly selection: EndpointSelection;
  /** The Services to which this entry point forwards requests. */
  readonly services: readonly number[];
  /** Whether the host's process is running on a machine that is up. */
  isUp(host: EntryPointHost): boolean;
  /** Whether the node is on the network and, if it lost power, has finished booting. */
  isNodeUp(node: number): boolean;
  /** See `Machines.answersAt`. */
  answersAt(centre: number): boolean;
  /** False for the centres of other clusters, if each has its own instance of the entry point. */
  isOwn(centre: number): boolean;
  /** True for the first entry point of the chain. */
  readonly isOutermost: boolean;
  /** True if the entry point passes requests to the cluster's nodes, and not to another entry point outside it. */
  readonly isLastBeforeCluster: boolean;
  /** The Service that a health check of the inner entry points reaches: that of an ingress controller, or -1. */
  readonly checkedService: number;
  /** Returns why an unreachable host is unreachable. */
  failureModeOf(host: EntryPointHost): HostFailureMode;
  /** Whether any request from this centre gets through the inner entry points. */
  hasBackendFrom(centre: number): boolean;
  /**
   * Follows a request for the Service from this centre through the inner entry points, to the pods and their calls.
   * `connection` says how far the requests that fail get, and so which timeout they wait for.
   */
  request(
    centre: number,
    service: number,
    timeoutUs: Micros,
  ): { readonly successRate: number; readonly connection: "refused" | "unanswered" | "established" };
  /** Whether an operator has shifted traffic away from the centre. */
  isAvoided(centre: number): boolean;
  /**
   * Returns a source of random numbers that depend only on `subject` and the current time. Callers that react
   * to the same failure with the same subject therefore get the same numbers.
   */
  randomFor(subject: string): RandomSource;
  /** Reports that the entry point has changed how it routes requests. */
  changed(change: PathChange): void;
}

/**
 * Whether clients in `centre` can reach the centre `other`. If `centre` has lost power, its users are assumed
 * to connect from outside, and need only `other` to have power.
 */
export function reaches({ network }: ClusterCore, centre: number, other: number): boolean {
  return network.isCentrePowered(centre) ? network.connected(centre, other) : network.isCentrePowered(other);
}

/** Marks the requests that cross a slowed or lossy path when they are forwarded from a centre to another. */
export function sentFrom(
  core: ClusterCore,
  from: number,
  parts: readonly CentreFraction[],
): readonly CentreFraction[] {
  return parts.map((part) => afterHop(core, from, part.centre, part));
}

/** Marks the requests if they have first gone from one centre to another, over a slowed or lossy path. */
export function afterHop(
  { network }: ClusterCore,
  from: number,
  to: number,
  part: CentreFraction,
): CentreFraction {
  return from !== to && network.hops.isDegraded(from, to) && network.connected(from, to)
    ? { ...part, slowPaths: [[from, to], ...(part.slowPaths ?? [])] }
    : part;
}

/** Returns the links that the users of `home` cross until they enter the cluster. */
export function linksToEntry(home: number, via: readonly number[], entry: number): Ends[] {
  const links: Ends[] = [];
  let from = home;
  for (const to of [...via, entry]) {
    if (to !== from) links.push([from, to]);
    from = to;
  }
  return links;
}

/** Returns why health checks time out on these paths. */
export function whyChecksFail({ network }: ClusterCore, paths: readonly Ends[]): NoTarget["reason"] {
  return network.hops.deliveredOver(paths) < 1 ? "packetLoss" : "slowNetwork";
}

/**
 * Computes the fraction of requests that reaches each centre when requests are spread evenly over
 * `targetCount` backends, some of which may be dead. `centres` lists the centre of each backend that is
 * actually reachable.
 */
export function fractionsByCentre(
  centres: readonly number[],
  targetCount: number,
): readonly CentreFraction[] {
  const counts = new Map<number, number>();
  for (const centre of centres) counts.set(centre, (counts.get(centre) ?? 0) + 1);
  return [...counts]
    .sort(([a], [b]) => a - b)
    .map(([centre, count]) => ({ centre, fraction: count / targetCount }));
}
