/** Owners that have to wait for an old pod on a lost node: for its successor, or for their own last word. */

import type { ConditionRow } from "../../base/metrics/conditions.js";
import { SECOND } from "../../base/units/time.js";
import { isTerminal } from "../../kube/api/pods.js";
import type { Model } from "../model.js";
import type { PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";

/** A volume or an ordinary end keeps others waiting for less than this; who waits longer wants to know why. */
export const TOLD_MIN_US = 60 * SECOND;
/** So many names are listed. */
const NAMES_MAX = 3;

/** Whether the owner makes no new pod as long as the old one has not ended (a DaemonSet has no other place for it). */
export function waitsForOldPod(store: ClusterStore, { owner }: PodRecord): boolean {
  if (owner.kind === "StatefulSet") return true;
  return owner.kind === "Job" && store.job(owner.id).replaceFailedOnly;
}

/** Evicted pods that kept their successor waiting until they had ended on a node that was lost for a time. */
export function endedWaits(model: Model, store: ClusterStore): ConditionRow[] {
  const waits = new Map<string, PodRecord[]>();
  for (const pod of store.pods) {
    if (!pod.removed || pod.deletingUs < 0 || !waitsForOldPod(store, pod)) continue;
    if (pod.disruptionReason !== "DeletionByTaintManager") continue;
    if (pod.endedUs - pod.deletingUs < pod.gracePeriodUs + TOLD_MIN_US) continue;
    const pods = waits.get(pod.workload);
    if (pods === undefined) waits.set(pod.workload, [pod]);
    else pods.push(pod);
  }
  return [...waits].map(([of, pods]) => ({
    of,
    condition: "notReplaced",
    cause: "waitsForNode",
    amount: pods.length,
    unit: "pods",
    fromUs: Math.min(...pods.map(({ deletingUs }) => deletingUs)),
    untilUs: Math.max(...pods.map(({ endedUs }) => endedUs)),
    detail: nodesOfPods(model, pods),
  }));
}

/** Jobs whose work is done, and which wait for an old pod to end before they are Complete. */
export function doneJobs(model: Model, store: ClusterStore): ConditionRow[] {
  return store.jobs.flatMap(({ finished, completions, succeeded, workload, pods }): ConditionRow[] => {
    if (finished !== "" || completions < 0 || succeeded < completions) return [];
    const lost = [...pods].filter(
      (pod) => !isTerminal(pod) && pod.node >= 0 && store.node(pod.node).ready !== "True",
    );
    if (lost.length === 0) return [];
    const ended = store.pods.filter((pod) => pod.workload === workload && pod.phase === "Succeeded");
    return [
      {
        of: workload,
        condition: "notComplete",
        cause: null,
        amount: lost.length,
        unit: "pods",
        fromUs: Math.max(0, ...ended.map(({ endedUs }) => endedUs)),
        untilUs: null,
        detail: nodesOfPods(model, lost),
      },
    ];
  });
}

/** `a, b, c and 2 more`. */
export function listed(names: readonly string[]): string {
  const shown = names.slice(0, NAMES_MAX).join(", ");
  return names.length <= NAMES_MAX ? shown : `${shown} and ${names.length - NAMES_MAX} more`;
}

/** Where they are, each node once. */
export function nodesOfPods({ topology }: Model, pods: readonly PodRecord[]): string {
  return listed([...new Set(pods.map(({ node }) => topology.nodes[node]?.name ?? ""))]);
}
