/**
 * Lets the autoscaled workloads grow to their largest size and shrink again, while no time passes.
 *
 * The scheduler spreads new pods, but a ReplicaSet chooses the pods to delete without regard to zones or to spread constraints
 * (getPodsToDelete in pkg/controller/replicaset/replica_set.go). For example, six pods have one node each, two in each centre.
 * One scale-down in five to two pods leaves both in one centre.
 */

import { range } from "d3-array";
import { present } from "../../base/assert.ts";
import { shuffled } from "../../engine/random.ts";
import type { Pod } from "../../kube/api/pods.ts";
import { podKey } from "../cluster.ts";
import type { Rehearsal } from "./rehearsal.ts";
import type { MovableWorkload } from "./started-cluster.ts";

export function scaleDown(rehearsal: Rehearsal, index: number): void {
  const { cluster, started } = rehearsal;
  // A StatefulSet deletes its highest ordinals, which leaves the pods that it started with.
  const scaled = started.workloads.filter(
    ({ scaledFrom, name }) => scaledFrom !== undefined && !name.startsWith("statefulset/"),
  );
  const podsByWorkload = new Map(scaled.map((workload) => [workload, addPods(rehearsal, workload)]));
  rehearsal.schedule();

  for (const [{ replicas, scaledFrom }, pods] of podsByWorkload) {
    const existing = pods.filter((pod) => cluster.find(podKey(pod)) !== undefined);
    let running = existing.filter((pod) => cluster.pod(podKey(pod)).node !== undefined);
    while (running.length > replicas.length) {
      // An autoscaler ignores a surplus of less than a tenth, so that is its smallest step.
      const stepMin = Math.max(1, Math.floor(running.length / 10));
      const step = index % 2 === 0 ? stepMin : Math.max(stepMin, scaledFrom?.stepMax ?? 0);
      running = orderInOneStep(rehearsal, running).slice(Math.min(step, running.length - replicas.length));
    }
    const keptNodes = running.map((pod) => cluster.pod(podKey(pod)).node);
    for (const pod of existing) rehearsal.delete(pod);
    for (const [position, replica] of replicas.entries())
      rehearsal.create(replica, rehearsal.podOf(replica), keptNodes[position]);
  }
  rehearsal.schedule();
}

/** In a single step, the ReplicaSet ranks the pods only once, so it empties the nodes that have the most. */
function orderInOneStep({ cluster, random }: Rehearsal, pods: readonly Pod[]): Pod[] {
  const nodeOf = (pod: Pod): string | undefined => cluster.pod(podKey(pod)).node;
  const byNode = Map.groupBy(pods, nodeOf);
  const sharingCount = (pod: Pod): number => byNode.get(nodeOf(pod))?.length ?? 0;
  return shuffled(pods, random).sort((a, b) => sharingCount(b) - sharingCount(a));
}

/** Returns all pods of the workload, of which the new ones are Pending. */
function addPods(rehearsal: Rehearsal, { replicas, scaledFrom }: MovableWorkload): Pod[] {
  const pods = replicas.map((replica) => rehearsal.podOf(replica));
  const template = present(pods[0], "a started workload has a pod");
  const added = range((scaledFrom?.count ?? 0) - pods.length).map((index) => renamed(template, index));
  rehearsal.enqueue(added.map((pod) => rehearsal.cluster.addPod(pod)));
  return [...pods, ...added];
}

/** Returns a further pod of the same workload. */
export function renamed({ metadata, ...pod }: Pod, index: number): Pod {
  return { ...pod, metadata: { ...metadata, name: `${metadata.name}.${index}` } };
}
