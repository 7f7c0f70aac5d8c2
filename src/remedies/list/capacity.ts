/** The remedies for pods that find no node, and for a cluster with too little capacity. */

import type { ReasonCode } from "../../base/metrics/pending-reasons.ts";
import { parseSubject } from "../../base/metrics/subject.ts";
import { subjectText } from "../../base/words.ts";
import { moreNodesHelp } from "../../outages/diagnosis/rejections.ts";
import type { Root } from "../../outages/diagnosis/types.ts";
import { spareReplicas } from "./pods.ts";
import { pendingAdvice } from "./rejections.ts";
import { type FixName, fix, notSimulated, type Remedies, type Words, worded } from "./remedy.ts";

/** By the harm that `spec.requirements` does not allow. */
export const REQUIREMENT_REMEDIES = {
  pending: fix("nodes", "add nodes that the Pending pods can use, or lower their requests"),
  capacity: fix(
    "nodes",
    "add nodes where the load moves. Give a smaller standby more replicas, or a runbook with scaleUp",
  ),
  growth: fix("nodes", "keep more nodes and replicas running where the load moves, or run scaleUp sooner"),
} as const;

const POOL_RULES: readonly ReasonCode[] = ["nodeSelector", "taint", "nodeDown"];

const BATCH_KINDS: readonly string[] = ["cronjob", "job", "arrival"];

/** The fixes for a reason besides `unblock`, which removes pins and makes a spread milder. */
const RELAXATIONS: Partial<Record<ReasonCode, readonly FixName[]>> = {
  taint: ["tolerateTaint"],
  nodeSelector: ["preferNodes"],
  affinity: ["preferPods"],
  spread: ["scheduleAnyway"],
  label: ["scheduleAnyway"],
  cordon: ["surgeUpgrade"],
  volumeZone: ["replicatedStore", "spanningStorage", "nodes"],
  noVolume: ["nodes"],
  claim: ["missingStorageClass"],
};

export function pendingPods(root: Extract<Root, { kind: "rejected" }>, words: Words): Remedies {
  const [advice, codes] = [pendingAdvice(root), root.reasons.map(({ code }) => code)];
  const failsRequests = words.service !== undefined;
  if (codes.every((code) => code === "resource" || code === "pods")) {
    const { holder } = root;
    const waitsForBatchWork =
      holder !== undefined && parseSubject(holder.of).kind === "cronjob" && !BATCH_KINDS.includes(words.kind);
    const priority =
      (failsRequests || waitsForBatchWork) && holder?.hasNoService
        ? `give ${words.object} a higher priority than ${subjectText(holder.of)}`
        : "";
    // A spread frees no capacity, but lets more pods survive.
    return [
      fix("priority", priority),
      failsRequests ? fix("spread") : "",
      worded(advice, [root.isTooLarge ? fix("largerNodes") : "", fix("nodes")]),
    ];
  }
  if (moreNodesHelp(root))
    return worded(advice, [
      fix("nodes"),
      codes.includes("antiAffinity") ? fix("sharedDomain") : "",
      root.isTooLarge ? fix("largerNodes") : "",
    ]);
  if (codes.includes("gate"))
    return notSimulated(
      advice,
      "the model has no controller that removes this gate, and the pods must not start without it",
    );
  const relaxations = codes.map((code) => RELAXATIONS[code]?.map((name) => fix(name)) ?? "");
  // A rule that names no place asks for a kind of node, which the surviving places can get too.
  if (!root.isByLocation && codes.every((code) => POOL_RULES.includes(code))) {
    const isLost = failsRequests && root.ownNodes === "down";
    return worded(isLost ? `add nodes elsewhere that ${words.object} accepts` : advice, [
      fix("nodes"),
      relaxations,
    ]);
  }
  // A replacement comes minutes after the loss, and the survivors are overloaded until then.
  return [
    failsRequests && words.effect === "overload" ? spareReplicas(words) : "",
    worded(advice, [fix("unblock"), codes.includes("resource") ? fix("nodes") : "", relaxations]),
  ];
}
