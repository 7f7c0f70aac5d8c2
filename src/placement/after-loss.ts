/** Rehearses the loss of nodes while no time passes: their pods are evicted, and the replacements are scheduled. */

import type { Pod } from "../kube/api/pods.ts";
import { controllerOf } from "../kube/rules/snapshot/controllers.ts";
import type { PlacedPod, PlacementCluster } from "./cluster.ts";
import { Displacement, type ObjectLookup } from "./displacement.ts";
import { pendingPods, schedulePending } from "./schedule.ts";

export interface LostAndDrained {
  /** The nodes that lose power. */
  readonly nodes: readonly string[];
  /** Their drain has ended when the others fail, so no PodDisruptionBudget holds it. */
  readonly drained?: readonly string[];
  /** Finds the Job of a pod, which decides whether the pod is replaced. Without it, every Job replaces its pods. */
  readonly objectAt?: ObjectLookup;
}

/** Returns the cluster's Pending pods in the order in which they reach the scheduler. */
export type PodOrder = (cluster: PlacementCluster) => PlacedPod[];

/** Returns a copy of the placement in which the replacements are scheduled where they fit. */
export function afterLoss(
  placement: PlacementCluster,
  loss: LostAndDrained,
  order: PodOrder = pendingPods,
): PlacementCluster {
  const cluster = placement.copy(podsToPlace(placement, [...loss.nodes, ...(loss.drained ?? [])]));
  displace(cluster, loss);
  keepingBarePods(cluster, () => schedulePending(cluster, order(cluster)));
  return cluster;
}

/** Evicts the pods, and returns the keys of those that got a replacement. */
export function displace(
  cluster: PlacementCluster,
  { nodes, drained = [], objectAt = () => undefined }: LostAndDrained,
): string[] {
  const displaced = new Displacement(cluster);
  const podsOn = (name: string): Pod[] => cluster.podsOn(name).map(({ object }) => object);
  for (const node of drained.flatMap((name) => cluster.node(name) ?? []))
    displaced.drain(node, podsOn(node.metadata.name));
  for (const node of nodes.flatMap((name) => cluster.node(name) ?? [])) {
    const { name } = node.metadata;
    displaced.markUnreachable(node);
    for (const pod of podsOn(name)) displaced.failPod(pod, name, objectAt);
  }
  return [...displaced.moved.keys()];
}

/** Counts the pods that are Pending or on these nodes. */
export function podsToPlace({ pods }: PlacementCluster, nodes: readonly string[]): number {
  const emptied = new Set(nodes);
  return [...pods].filter(({ node }) => node === undefined || emptied.has(node)).length;
}

/** A preempted pod without a controller is gone and not Pending. It is added again, so that it still needs a node. */
export function keepingBarePods(cluster: PlacementCluster, schedule: () => unknown): void {
  const bare = [...cluster.pods].filter(({ object }) => controllerOf(object.metadata) === undefined);
  schedule();
  const preempted = bare.filter(({ key }) => cluster.find(key) === undefined);
  for (const { object } of preempted) {
    const { nodeName, ...spec } = object.spec;
    cluster.addPod({ ...object, spec, status: { phase: "Pending", ready: false } });
  }
  if (preempted.length > 0) keepingBarePods(cluster, () => schedulePending(cluster));
}
