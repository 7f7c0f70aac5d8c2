/** Replaces the pods of a workload in the order of its update strategy, while no time passes. */

import { shuffled } from "../../engine/random.ts";
import type { Pod } from "../../kube/api/pods.ts";
import { podKey } from "../cluster.ts";
import type { Rehearsal } from "./rehearsal.ts";
import type { MovableWorkload } from "./started-cluster.ts";

export function rollOut(rehearsal: Rehearsal, { replicas, rollout }: MovableWorkload): void {
  if (rollout === undefined) {
    for (const replica of replicas.toReversed()) {
      rehearsal.failOver([replica]);
      rehearsal.replace([replica]);
    }
    return;
  }
  for (const replica of replicas) rehearsal.failOver([replica]);
  const old = deletionOrder(
    rehearsal,
    replicas.map((one) => rehearsal.podOf(one)),
  );
  const deleteOld = (count: number): void => {
    for (const pod of old.splice(0, count)) rehearsal.delete(pod);
  };
  deleteOld(rollout.unavailable);
  const batch = Math.max(1, rollout.surge + rollout.unavailable);
  for (let first = 0; first < replicas.length; first += batch) {
    for (const replica of replicas.slice(first, first + batch))
      rehearsal.create(
        replica,
        replica.revisions.find((pod) => pod !== rehearsal.podOf(replica)),
      );
    rehearsal.schedule();
    deleteOld(batch);
  }
  rehearsal.schedule();
}

/** A ReplicaSet first deletes the pods that share their node with the most others. */
export function deletionOrder(
  { cluster, random }: Pick<Rehearsal, "cluster" | "random">,
  pods: readonly Pod[],
): Pod[] {
  const byNode = Map.groupBy(shuffled(pods, random), (pod) => cluster.pod(podKey(pod)).node);
  const ranked = [...byNode.values()].flatMap((own) => own.map((pod, rank) => ({ pod, rank })));
  return ranked.sort((a, b) => b.rank - a.rank).map(({ pod }) => pod);
}
