/** Decides whether the drains of a planned cluster end. A PodDisruptionBudget holds a drain until replacements run. */

import type { Node } from "../../kube/api/nodes.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Pod } from "../../kube/api/pods.ts";
import { isControlPlaneRole } from "../../kube/api/well-known.ts";
import { LABEL_POOL, LABEL_ZONE } from "../../topology/topology.ts";
import { podsToPlace } from "../after-loss.ts";
import { Budgets } from "../budgets.ts";
import type { PlacedPod, PlacementCluster } from "../cluster.ts";
import { Displacement } from "../displacement.ts";
import { isDrained } from "../nodes.ts";
import type { Placer } from "../sampling/placer.ts";
import { scheduleAfterChanges } from "../schedule-after-changes.ts";

/**
 * Returns the sets of `count` nodes to drain: in each zone the nodes with the most CPU, and the nodes with the most
 * pods of each of its worker pools, whose pods may be unable to run in another pool.
 */
export function drainSets(placed: PlacementCluster, count: number, lost: readonly string[] = []): string[][] {
  const alive = placed.nodes
    .filter(({ metadata }) => !lost.includes(metadata.name))
    .map(({ metadata, allocatable }) => ({
      metadata,
      cpu: Number(allocatable.cpu ?? 0n),
      pods: placed.cache.podCount(placed.nodeId(metadata.name)),
    }))
    .sort((a, b) => b.cpu - a.cpu || b.pods - a.pods);
  // If the loss leaves no node, it must still be checked.
  if (alive.length === 0) return [[]];
  const sets = [...Map.groupBy(alive, ({ metadata }) => metadata.labels[LABEL_ZONE]).values()].flatMap(
    (zone) => {
      const pools = Map.groupBy(
        zone.filter(isWorker),
        ({ metadata }) => metadata.labels[LABEL_POOL],
      ).values();
      return [zone, ...pools].map((nodes) => nodes.slice(0, count).map(({ metadata }) => metadata.name));
    },
  );
  return [...new Map(sets.map((names) => [names.join(), names])).values()];
}

/**
 * Given one node of each pool, says for which pools `drainSets` certainly drains a node. The machine types that may
 * replace a pool share its label, and only the largest of them is drained.
 */
export function drainable(nodes: readonly Node[]): boolean[] {
  const pools = Map.groupBy(nodes, poolOf);
  return nodes.map((node) => isWorker(node) && pools.get(poolOf(node))?.length === 1);
}

export function poolOf({ metadata: { labels } }: Node): string {
  return `${labels[LABEL_ZONE]}/${labels[LABEL_POOL]}`;
}

export function isWorker({ metadata }: Pick<Node, "metadata">): boolean {
  return !Object.keys(metadata.labels).some(isControlPlaneRole);
}

/** Returns why the eviction API refuses pods even if every pod is Ready. No number of nodes changes that. */
export function permanentRefusals(placed: PlacementCluster, objects: readonly KubernetesObject[]): string[] {
  const pods = [...placed.pods].map(({ object }) => ready(object));
  const budgets = budgetsOf(objects, pods);
  return [...new Set(pods.filter(isDrained).flatMap((pod) => budgets.refusal(pod) ?? []))];
}

export interface DrainedCluster {
  /** The cluster when the drain has ended or can go no further. */
  readonly cluster: PlacementCluster;
  /** The Pending pods for which a budget waits before it allows the next eviction. */
  readonly awaited: readonly PlacedPod[];
}

/** Drains the nodes of a copy of the cluster as the budgets allow. */
export function drainOf(
  placed: PlacementCluster,
  objects: readonly KubernetesObject[],
  nodes: readonly string[],
): DrainedCluster {
  const cluster = placed.copy(podsToPlace(placed, nodes));
  const pods = [...placed.pods];
  const budgets = budgetsWhileRunning(placed, objects);
  const drain = new Displacement(cluster, budgets);
  for (const { key, object } of nodes.flatMap((name) => placed.podsOn(name)))
    cluster.relist(key, ready(object));
  for (const node of nodes.flatMap((name) => cluster.node(name) ?? []))
    drain.drain(
      node,
      cluster.podsOn(node.metadata.name).map(({ object }) => object),
    );
  const { held } = scheduleAfterChanges(cluster, { ...drain, budgets });
  if (held.size === 0) return { cluster, awaited: [] };
  const allReady = budgetsOf(
    objects,
    pods.map(({ object }) => ready(object)),
  );
  const waiting = [...held.keys()]
    .map((key) => cluster.pod(key).object)
    .filter((pod) => allReady.refusal(pod) === undefined);
  const awaited = [...cluster.pods].filter(
    ({ node, object }) => node === undefined && waiting.some((pod) => budgets.selectBoth(pod, object)),
  );
  return { cluster, awaited };
}

/** Returns the budgets as they are once every pod that has a node is Ready. */
export function budgetsWhileRunning(placed: PlacementCluster, objects: readonly KubernetesObject[]): Budgets {
  const pods = Array.from(placed.pods, ({ object, node }) => (node === undefined ? object : ready(object)));
  return budgetsOf(objects, pods);
}

/** The status of a snapshot's budget describes the old pods, so it is left out. */
function budgetsOf(objects: readonly KubernetesObject[], pods: readonly Pod[]): Budgets {
  const others = objects.flatMap((object): KubernetesObject[] => {
    if (object.kind !== "PodDisruptionBudget") return object.kind === "Pod" ? [] : [object];
    const { disruptionsAllowed, ...budget } = object;
    return [budget];
  });
  return new Budgets([...others, ...pods]);
}

function ready(pod: Pod): Pod {
  return { ...pod, status: { phase: "Running", ready: true } };
}

/** A drain schedules the evicted pods and the Pending ones. Each can be a tracked pod, or preempt one. */
export function mayMoveTracked({ cluster, tracked }: Placer, nodes: readonly string[]): boolean {
  return [...cluster.pods].some(
    ({ key, object, info, node }) =>
      (node === undefined || (nodes.includes(node) && isDrained(object))) &&
      (tracked.has(key) || cluster.cache.hasPodBelow(info.shape.priority)),
  );
}
