/**
 * Schedules the Pending pods of a snapshot to which changes have been applied. Node drains proceed in rounds:
 * once a replacement pod is scheduled, its PodDisruptionBudget may allow the next eviction.
 */
import type { PlacementCluster } from "./cluster.ts";
import { type DisplacedPods, Displacement } from "./displacement.ts";
import { type Placement, type ScheduleResult, schedulePending } from "./schedule.ts";
import type { ChangedSnapshot } from "./what-if.ts";

/** `moved` includes the later rounds of a drain, so `held` has the pods that kubectl drain would retry forever. */
export type ScheduledChanges = ScheduleResult & Pick<DisplacedPods, "moved" | "held">;

/** Schedules all Pending pods. `cluster` must have been built from the changed snapshot's objects. */
export function scheduleAfterChanges(
  cluster: PlacementCluster,
  changed: Pick<ChangedSnapshot, "budgets" | "moved" | "lost" | "held">,
): ScheduledChanges {
  const { budgets } = changed;
  const drain = new Displacement(cluster, budgets);
  const { moved, lost, held } = drain;
  for (const [pod, node] of changed.moved) moved.set(pod, node);
  for (const [pod, node] of changed.lost) lost.set(pod, node);
  for (const [pod, refusal] of changed.held) held.set(pod, refusal);
  const placements = new Map<string, Placement>();
  const evicted = new Map<string, string>();
  const replaced = new Set<string>();
  for (let progress = true; progress;) {
    const result = schedulePending(cluster);
    for (const placement of result.placements) placements.set(placement.pod, placement);
    for (const [pod, node] of result.evicted) evicted.set(pod, node);
    for (const [pod, node] of result.lost) lost.set(pod, node);
    for (const key of moved.keys()) {
      if (replaced.has(key) || placements.get(key)?.outcome.kind !== "placed") continue;
      replaced.add(key);
      budgets.replaced(cluster.pod(key).object);
    }
    progress = false;
    for (const [key, { node }] of held) {
      const pod = cluster.find(key);
      // A pod of higher priority may have preempted it in the meantime.
      if (pod?.node !== node) held.delete(key);
      else if (drain.evict(pod.object, node)) progress = true;
    }
  }
  return { placements: [...placements.values()], evicted, lost, moved, held };
}

/** Counts a replacement that names a drained node as held instead of placed, because that node is not empty. */
export function withReturnsHeld(
  result: ScheduledChanges,
  cluster: PlacementCluster,
  drained: readonly string[] = [],
): ScheduledChanges {
  const [moved, held] = [new Map(result.moved), new Map(result.held)];
  for (const key of result.moved.keys()) {
    const pod = cluster.find(key);
    if (pod?.node === undefined || pod.object.requestedNode === undefined || !drained.includes(pod.node))
      continue;
    const reason = "spec.nodeName bypasses the cordon; remove it from the pod template";
    moved.delete(key);
    held.set(key, { node: pod.node, reason, returns: true });
  }
  return {
    ...result,
    moved,
    held,
    placements: result.placements.filter(({ pod }) => !held.get(pod)?.returns),
  };
}
