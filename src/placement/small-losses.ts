/**
 * Rehearses many small losses of one placement. `afterLoss` copies the cluster, so calling it for each node takes
 * quadratic time. Here, each loss happens in one shared copy and is then undone.
 *
 * The scheduler's plugins keep their state from one loss to the next. If they break ties at random, or search only a
 * part of a large cluster, a pod can therefore get another node than in `afterLoss`.
 */
import { afterLoss, displace, type LostAndDrained, type PodOrder } from "./after-loss.ts";
import type { PlacedPod, PlacementCluster } from "./cluster.ts";
import { isTiedToNode } from "./nodes.ts";
import { pendingPods, schedulePending } from "./schedule.ts";

/** The pods as they were before the loss. A preempted pod whose replacement finds no node is in both lists. */
export interface LossOutcome {
  /** The pods that are Pending afterwards, or whose replacement is. */
  readonly pending: readonly PlacedPod[];
  readonly preempted: readonly PlacedPod[];
}

export type LossRehearsal = (loss: LostAndDrained, order?: PodOrder) => LossOutcome;

/** The placement must not change while the returned function is in use. */
export function smallLosses(placement: PlacementCluster): LossRehearsal {
  const podsByNode = Map.groupBy(placement.pods, ({ node }) => node);
  const podsOn = (nodes: readonly (string | undefined)[]) =>
    nodes.flatMap((name) => podsByNode.get(name) ?? []);
  let shared: PlacementCluster | undefined;
  return (loss, order = pendingPods) => {
    const emptied = [...loss.nodes, ...(loss.drained ?? [])].filter((name) => placement.node(name));
    const outcomeIn = (cluster: PlacementCluster, pods: readonly PlacedPod[]): LossOutcome => ({
      pending: pods.filter(({ key }) => isPending(cluster.find(key))),
      preempted: pods.filter(
        ({ key, node, info }) => node && !emptied.includes(node) && cluster.find(key)?.info.id !== info.id,
      ),
    });
    if (podsOn([undefined, ...emptied]).every(canUndo)) {
      shared ??= placement.copy();
      displace(shared, loss);
      const { evicted, lost } = schedulePending(shared, order(shared));
      const victims = Array.from(evicted.keys(), (key) => placement.pod(key));
      // Only `afterLoss` adds a preempted pod without a controller again.
      if (lost.size === 0 && victims.every(canUndo)) {
        const nodes = [...new Set([...emptied, ...victims.flatMap(({ node }) => node ?? [])])];
        const pods = podsOn([undefined, ...nodes]);
        const outcome = outcomeIn(shared, pods);
        shared.restore(placement, nodes, pods);
        return outcome;
      }
      shared = undefined;
    }
    return outcomeIn(afterLoss(placement, loss, order), [...placement.pods]);
  };
}

/** A deleted ephemeral claim cannot be restored, and plugins remember the members of a pod group. */
function canUndo({ object, info }: PlacedPod): boolean {
  const hasClaim = !isTiedToNode(object) && object.spec.volumes.some(({ ephemeral }) => ephemeral);
  return !hasClaim && info.shape.podGroup === undefined;
}

function isPending(pod: PlacedPod | undefined): boolean {
  return pod !== undefined && pod.node === undefined && !pod.info.terminating;
}
