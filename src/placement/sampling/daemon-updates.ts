/**
 * The update of a DaemonSet moves no pod, but it makes the DaemonSet's pods the youngest on their nodes.
 *
 * Among pods of equal priority, preemption spares those that started first (MoreImportantPod in kube-scheduler's
 * util/utils.go). In a new cluster, those are usually the DaemonSet's. After its update they are preempted first, and cannot
 * use another node. For example, a replacement of `search` needs 500m more on a node. It preempts a pod of `worker`, which
 * restarts elsewhere, but after the update it preempts that of `logs`, which stays Pending.
 */

import { max } from "d3-array";
import { shuffled } from "../../engine/random.ts";
import type { Pod } from "../../kube/api/pods.ts";
import { controllerOf } from "../../kube/rules/snapshot/controllers.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { displace, type LostAndDrained, podsToPlace } from "../after-loss.ts";
import { Displacement } from "../displacement.ts";
import { isDaemonPod } from "../nodes.ts";
import { pendingPods, schedulePending } from "../schedule.ts";
import type { Rehearsal } from "./rehearsal.ts";

export interface PreemptedDaemons {
  readonly workload: string;
  /** The number of its pods that stay Pending. */
  readonly count: number;
}

export function updateDaemonSets(rehearsal: Rehearsal): void {
  const { cluster } = rehearsal;
  const updated = preemptibleDaemonSets(rehearsal);
  if (updated.length === 0) return;
  // The replicas of a rehearsal have no start time, and would count as younger than any pod that has one.
  const running = [...cluster.pods].filter(({ node }) => node !== undefined);
  for (const [position, { key, object }] of running.entries())
    cluster.setStartTime(key, updated.includes(daemonSetOf(object) ?? "") ? running.length : position);
  rehearsal.updatedDaemonSets = updated;
}

/** Returns the DaemonSets of the manifests whose pods have a lower priority than some pod that can move. */
export function preemptibleDaemonSets({ cluster, started: { model } }: Rehearsal): string[] {
  const pods = [...cluster.pods];
  const preemptors = pods.filter(
    ({ object }) => !isDaemonPod(object) && object.spec.preemptionPolicy !== "Never",
  );
  const highest = max(preemptors, ({ info }) => info.shape.priority) ?? -Infinity;
  const lower = new Set(
    pods.filter(({ info }) => info.shape.priority < highest).map(({ object }) => daemonSetOf(object)),
  );
  return lower.size === 0 ? [] : model.objects.map(subjectOf).filter((subject) => lower.has(subject));
}

/**
 * Returns the updated DaemonSets that the loss leaves with Pending pods. The lost nodes are tainted one by one, so the
 * replacements of one can take the gaps that a pod of higher priority needs next. A single queue would put that pod first.
 */
export function preemptedDaemons(
  { cluster: placement, random, updatedDaemonSets = [] }: Rehearsal,
  { nodes, drained = [] }: LostAndDrained,
): PreemptedDaemons[] {
  const cluster = placement.copy(podsToPlace(placement, [...nodes, ...drained]));
  for (const node of nodes.flatMap((name) => cluster.node(name) ?? []))
    new Displacement(cluster).markUnreachable(node);
  displace(cluster, { nodes: [], drained });
  for (const node of shuffled(nodes, random)) {
    displace(cluster, { nodes: [node] });
    schedulePending(cluster);
  }
  const preempted = pendingPods(cluster).filter(({ key }) => placement.find(key)?.node !== undefined);
  return updatedDaemonSets.flatMap((workload) => {
    const count = preempted.filter(({ object }) => daemonSetOf(object) === workload).length;
    return count > 0 ? { workload, count } : [];
  });
}

/** For example `daemonset/monitoring/logs`. */
function daemonSetOf(pod: Pod): string | undefined {
  const owner = isDaemonPod(pod) ? controllerOf(pod.metadata) : undefined;
  return (
    owner &&
    subjectOf({ kind: owner.kind, metadata: { namespace: pod.metadata.namespace, name: owner.name } })
  );
}
