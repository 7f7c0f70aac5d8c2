/** Changes for pods that have more requests than they can answer, other than their own replicas (../replicas.ts). */
import { namePattern } from "../../../base/name-pattern.ts";
import { nameText } from "../../../base/words.ts";
import { fullReference } from "../../../scenario/scalars.ts";
import { itemsAt } from "../../workloads/remedy.ts";
import { defineFixes, eachOf, type Proposal, RANK } from "../fix.ts";
import { missingReplicas, oneMorePod } from "../replicas.ts";
import { workloadsBehind } from "./services.ts";

const QUEUE_LENGTHS = [100, 10] as const;

export const FIXES = defineFixes({
  boundedQueue: { rank: RANK.setting, alternatives: eachOf(...QUEUE_LENGTHS.map(boundedQueue)) },
  /** More replicas of the workloads for which the diagnosed pods wait. */
  calleeReplicas: {
    rank: RANK.setting,
    alternatives: [[oneMorePod]],
    units: ({ cause, ...situation }) => {
      const callees = workloadsBehind(cause?.facts?.blockingCallee, situation);
      // A workload without a cost serves any number of requests, so it is slow for another reason.
      return callees
        .filter((subject) => situation.model.load?.costs.has(subject))
        .flatMap((subject) => missingReplicas({ ...situation, subject }));
    },
  },
});

/** A refused request counts as failed, like one that waits too long. */
function boundedQueue(queue: number): Proposal {
  return ({ files, subject }) => {
    const entries = [...itemsAt(files.field([]), ["workload", "load"]).entries()];
    const named = entries.filter(([, { of }]) => of && namePattern(fullReference(String(of))).test(subject));
    const applying = named.length > 0 ? named : entries.filter(([, { of }]) => of === undefined);
    const longer = applying.filter(([, entry]) => entry.queue === undefined || Number(entry.queue) > queue);
    if (longer.length === 0) return undefined;
    const isShared = longer.some(([, { of }]) => of === undefined || String(of).includes("*"));
    return {
      of: isShared ? `${nameText(subject)} and the others of its entry in workload.load` : nameText(subject),
      summary: "a bounded request queue",
      topic: "queue",
      edits: longer.flatMap(([index]) => files.set(["workload", "load", index], { queue })),
      isWorkByHand: true,
      assumes: `a pod queues at most ${queue} requests`,
      caveats: ["A short burst is then refused, although it could have waited."],
    };
  };
}
