/** Takes nodes out of a placed cluster, and schedules the replacements of their pods. */

import { present } from "../../base/assert.js";
import type { Pod } from "../../kube/api/pods.js";
import type { PlacementCluster } from "../cluster.js";
import { Displacement, type ObjectLookup } from "../displacement.js";
import type { pendingPods as pendingInCluster } from "../schedule.js";
import { schedulePending } from "../schedule.js";
import { podsToPlace } from "./drains.js";
import { keepingBarePods, type PendingRules } from "./pending-pods.js";
import { inHardOrder } from "./replacement-order.js";

/**
 * Returns a copy of the cluster in which the nodes have lost power and the replacement pods are scheduled
 * where they fit.
 */
export function afterLoss(
  placed: PlacementCluster,
  objectAt: ObjectLookup,
  nodes: readonly string[],
  drained: readonly string[],
  order: typeof pendingInCluster,
): PlacementCluster {
  const cluster = placed.copy(podsToPlace(placed, [...nodes, ...drained]));
  displace(cluster, objectAt, nodes, drained);
  keepingBarePods(cluster, () => schedulePending(cluster, order(cluster)));
  return cluster;
}

/**
 * Returns a quick check of single-node losses. Copying a large cluster for each of its nodes takes quadratic
 * time, so the check loses a node in one shared copy and then undoes the loss. A result of false is not final:
 * the caller then repeats the loss on a fresh copy.
 */
export function nodeLossCheck(
  placed: PlacementCluster,
  objectAt: ObjectLookup,
  pending: PendingRules,
  isHard = false,
): (name: string) => boolean {
  const scratch = placed.copy();
  return (name) => {
    const node = present(scratch.node(name), "a lost node is in the cluster");
    const pods = scratch.podsOn(name);
    // The deletion of an ephemeral claim cannot be undone.
    if (pods.some(({ object }) => object.spec.volumes.some(({ ephemeral }) => ephemeral))) return false;
    const replaced = displace(scratch, objectAt, [name], []);
    const waiting = replaced.map((key) => scratch.pod(key));
    const fits = (isHard ? inHardOrder(scratch, waiting) : waiting).every(({ key, info, object }) => {
      if (pending.mayStayPending(key, object)) return true;
      const decision = scratch.framework(info)?.schedule(info);
      if (decision?.kind === "scheduled") scratch.bind(key, scratch.cache.node(decision.node).name);
      return decision?.kind === "scheduled";
    });
    for (const key of replaced) scratch.removePod(key);
    scratch.restoreNode(node, pods);
    return fits;
  };
}

/**
 * Returns the pods that got a replacement. The drain has ended when the nodes fail, so the budgets are checked
 * without the failure, in `drainOf`.
 */
export function displace(
  cluster: PlacementCluster,
  objectAt: ObjectLookup,
  failed: readonly string[],
  drained: readonly string[],
): string[] {
  const displaced = new Displacement(cluster);
  const podsOn = (name: string): Pod[] => cluster.podsOn(name).map(({ object }) => object);
  for (const node of drained.flatMap((name) => cluster.node(name) ?? []))
    displaced.drain(node, podsOn(node.metadata.name));
  for (const node of failed.flatMap((name) => cluster.node(name) ?? [])) {
    const { name } = node.metadata;
    displaced.markUnreachable(node);
    for (const pod of podsOn(name)) displaced.failPod(pod, name, objectAt);
  }
  return [...displaced.moved.keys()];
}

/** Says how many more pods with these requests the free resources of a node can hold. */
export function slotsOn(
  cluster: PlacementCluster,
  name: string,
  requests: readonly { readonly resource: number; readonly amount: number }[],
): number {
  const { cache } = cluster;
  const node = cluster.nodeId(name);
  return Math.min(
    ...requests.map(({ resource, amount }) =>
      Math.floor((cache.allocatable(node, resource) - cache.requested(node, resource)) / (amount || 1)),
    ),
  );
}
