/** What comes of somebody's doings: pods are placed, and a drain goes on as far as replacements and budgets let it. */
import type { Pod } from "../../kube/api/objects.js";
import { type PlacementCluster, podKey } from "./cluster.js";
import { type Placement, type ScheduleResult, schedulePending } from "./schedule.js";
import { type Aftermath, type HeldPod, recreated } from "./what-if.js";

export interface ScheduledChanges extends ScheduleResult {
  /** Pods that lost their node, the later ones of a drain included: `namespace/name` → its name. */
  readonly moved: ReadonlyMap<string, string>;
  /** Pods that kubectl drain tries to evict for ever: nothing that happens by itself lets them go. */
  readonly held: ReadonlyMap<string, HeldPod>;
}

/** Places all pending pods of the cluster, which was made of the aftermath's objects. */
export function scheduleAfterChanges(
  cluster: PlacementCluster,
  { moved, held, lost, budgets }: Aftermath,
): ScheduledChanges {
  const placements = new Map<string, Placement>();
  const evicted = new Map<string, string>();
  const gone = new Map(lost);
  const away = new Map(moved);
  const waiting = new Map(held);
  const replaced = new Set<string>();
  for (;;) {
    const result = schedulePending(cluster);
    for (const placement of result.placements) placements.set(placement.pod, placement);
    for (const [pod, node] of result.evicted) evicted.set(pod, node);
    for (const [pod, node] of result.lost) gone.set(pod, node);
    for (const key of away.keys()) {
      if (replaced.has(key) || placements.get(key)?.outcome.kind !== "placed") continue;
      replaced.add(key);
      budgets.replaced(asRunning(cluster.pod(key).object));
    }
    let progress = false;
    for (const [key, { node }] of waiting) {
      const pod = cluster.find(key);
      if (pod?.node !== node) {
        // Somebody more important took its place meanwhile.
        waiting.delete(key);
        continue;
      }
      const { object } = pod;
      const reason = budgets.refusal(object);
      if (reason !== undefined) {
        waiting.set(key, { node, reason });
        continue;
      }
      progress = true;
      waiting.delete(key);
      budgets.evicted(object);
      cluster.removePod(key);
      cluster.deleteEphemeralClaims(object);
      const again = recreated(object);
      if (again === undefined) gone.set(podKey(object), node);
      else {
        cluster.addPod(again);
        away.set(key, node);
      }
    }
    if (!progress) {
      return { placements: [...placements.values()], evicted, lost: gone, moved: away, held: waiting };
    }
  }
}

function asRunning(pod: Pod): Pod {
  return { ...pod, status: { ...pod.status, phase: "Running", ready: true } };
}
