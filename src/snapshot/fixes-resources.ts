/** Proposes changes that let a pod fit on a node with too few free resources. */

import { formatQuantity, fromMilli, fromWhole, type Quantity } from "../base/units/quantity.ts";
import { type PlacedPod, type PlacementCluster, podKey } from "../placement/cluster.ts";
import { areSiblings, isTiedToNode } from "../placement/nodes.ts";
import type { PodInfo } from "../policies/framework/pod-info.ts";
import { CPU } from "../policies/framework/resource-ids.ts";
import { isExtendedResource } from "../policies/framework/resources.ts";
import { profileFor } from "../policies/profiles.ts";
import { type Change, roundedUp } from "./changes.ts";
import { EVICTIONS_MAX, type Fix } from "./fix.ts";
import type { Sandbox } from "./sandbox.ts";

/** The resource name of a node's pod limit. */
const PODS = "pods";
/** A suggested fix never lowers a resource request below this fraction of its original value. */
const REQUEST_FRACTION_MIN = 0.5;

/**
 * The amount of one resource that a node lacks for a pod, in millicores for cpu and whole units otherwise.
 */
export interface Shortage {
  /** The resource id, or -1 for the pod count. */
  readonly resource: number;
  readonly name: string;
  readonly requested: number;
  readonly by: number;
}

/**
 * Returns the resources that the node lacks for the pod, with the missing amounts. Pods of equal or higher
 * priority that are nominated to the node count as if they already ran there.
 */
export function shortagesOf(cluster: PlacementCluster, pod: PodInfo, node: number): Shortage[] {
  const { cache } = cluster;
  const waiting = cluster
    .nominatedOn(node)
    .filter((other) => other !== pod && other.shape.priority >= pod.shape.priority);
  const shortages: Shortage[] = [];
  const pods = cache.podCount(node) + waiting.length + 1 - cache.podsMax(node);
  if (pods > 0) shortages.push({ resource: -1, name: PODS, requested: 1, by: pods });
  const ignored = ignoredBy(cluster, pod);
  for (const { resource, amount } of pod.shape.requests) {
    const name = cache.resources.nameOf(resource);
    if (ignored(name)) continue;
    const reserved = waiting.reduce((sum, other) => sum + other.shape.requestOf(resource), 0);
    if (cache.allocatable(node, resource) === 0 && cache.devices?.catalog.classProviding(name)) continue;
    const free = cache.allocatable(node, resource) - cache.requested(node, resource) - reserved;
    if (amount > free) shortages.push({ resource, name, requested: amount, by: amount - free });
  }
  return shortages;
}

/** Sums the fractions of the pod's requests that the node lacks. */
export function shortfallOf(cluster: PlacementCluster, pod: PodInfo, node: number): number {
  return shortagesOf(cluster, pod, node).reduce((sum, { by, requested }) => sum + by / requested, 0);
}

function ignoredBy(cluster: PlacementCluster, { shape }: PodInfo): (name: string) => boolean {
  const profile = profileFor(cluster.profiles, shape.schedulerName);
  const args = profile?.args.NodeResourcesFit as
    | { readonly ignoredResources?: readonly string[]; readonly ignoredResourceGroups?: readonly string[] }
    | undefined;
  const { ignoredResources = [], ignoredResourceGroups = [] } = args ?? {};
  return (name) =>
    isExtendedResource(name) &&
    (ignoredResources.includes(name) || ignoredResourceGroups.includes(name.split("/")[0] ?? ""));
}

/** Converts an amount in the scheduler's units to a quantity. */
export function quantityOf(resource: number, amount: number): Quantity {
  return resource === CPU ? fromMilli(amount) : fromWhole(amount);
}

export function resourceFixes(sandbox: Sandbox, node: string): Fix[] {
  const { cluster, info } = sandbox;
  const shortages = shortagesOf(cluster, info, cluster.nodeId(node));
  if (shortages.length === 0) return [];
  const fixes: Fix[] = [
    {
      side: "node",
      changes: shortages.map(({ resource, name, by }) => ({
        kind: "increaseAllocatable",
        node,
        resource: name,
        by: formatQuantity(resource === CPU ? fromMilli(by) : roundedUp(by)),
      })),
    },
  ];
  const smaller = shortages.map((shortage) => reduction(sandbox, shortage));
  if (smaller.every((change) => change !== undefined)) fixes.push({ side: "pod", changes: smaller });
  const leaving = evictions(sandbox, node, shortages);
  if (leaving.length > 0) fixes.push({ side: "evict", changes: leaving });
  return fixes;
}

/**
 * Returns the change that lowers the pod's request enough to fit. Returns undefined if the node is at its pod
 * limit, or if the request would fall below `REQUEST_FRACTION_MIN` of its value.
 */
function reduction({ pod }: Sandbox, { resource, name, requested, by }: Shortage): Change | undefined {
  const mebi = 1024 * 1024;
  const left = requested - by;
  const to = resource !== CPU && left >= mebi ? Math.floor(left / mebi) * mebi : left;
  if (resource < 0 || to < requested * REQUEST_FRACTION_MIN) return undefined;
  return {
    kind: "reduceRequest",
    pod: podKey(pod),
    resource: name,
    from: formatQuantity(quantityOf(resource, requested)),
    to: formatQuantity(quantityOf(resource, to)),
  };
}

/** Whether the pod could run on another node, which excludes DaemonSet and static pods. */
export function isMovable({ object }: PlacedPod): boolean {
  return !isTiedToNode(object);
}

/**
 * Proposes pods to evict from the node so that the Pending pod fits. If one pod is enough, it picks the one
 * with the lowest priority. Otherwise it picks the largest pods until enough is free.
 */
function evictions({ cluster, pod }: Sandbox, node: string, shortages: readonly Shortage[]): Change[] {
  const pods = cluster.podsOn(node).filter((other) => isMovable(other) && !areSiblings(other.object, pod));
  return podsToRemove(pods, shortages).map(({ key }) => ({ kind: "removePod", pod: key, node }));
}

/**
 * Chooses pods of one node whose removal covers the shortages. Returns none if that takes more than
 * `EVICTIONS_MAX` pods.
 */
export function podsToRemove(pods: readonly PlacedPod[], shortages: readonly Shortage[]): PlacedPod[] {
  const frees = (pod: PlacedPod, { resource }: Shortage): number =>
    resource < 0 ? 1 : pod.info.shape.requestOf(resource);
  /** Sums, over all shortages, the fraction (0 to 1) that removing the pod would cover. */
  const coverageOf = (pod: PlacedPod): number =>
    shortages.reduce((sum, shortage) => sum + Math.min(1, frees(pod, shortage) / shortage.by), 0);
  const byPriority = (a: PlacedPod, b: PlacedPod): number =>
    a.info.shape.priority - b.info.shape.priority || (a.key < b.key ? -1 : 1);
  const alone = pods.filter((pod) => coverageOf(pod) >= shortages.length).sort(byPriority)[0];
  if (alone !== undefined) return [alone];
  const remaining = new Map(shortages.map((shortage) => [shortage, shortage.by]));
  const chosen: PlacedPod[] = [];
  const order = pods
    .map((pod) => ({ pod, coverage: coverageOf(pod) }))
    .filter(({ coverage }) => coverage > 0);
  order.sort((a, b) => b.coverage - a.coverage || byPriority(a.pod, b.pod));
  for (const { pod } of order) {
    if ([...remaining.values()].every((left) => left <= 0)) break;
    chosen.push(pod);
    for (const [shortage, left] of remaining) remaining.set(shortage, left - frees(pod, shortage));
  }
  const enough = [...remaining.values()].every((left) => left <= 0) && chosen.length <= EVICTIONS_MAX;
  return enough ? chosen : [];
}

/** Whether removing a single pod from the node would free enough resources. */
export function isOneRemovalEnough(cluster: PlacementCluster, pod: PodInfo, node: number): boolean {
  const shortages = shortagesOf(cluster, pod, node);
  return cluster.cache
    .podsOn(node)
    .some((other) =>
      shortages.every(({ resource, by }) => (resource < 0 ? 1 : other.shape.requestOf(resource)) >= by),
    );
}
