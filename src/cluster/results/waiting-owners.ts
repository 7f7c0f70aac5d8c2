/**
 * Reports controllers that are blocked by an old pod on a failed node: they cannot create its replacement or
 * mark a Job as Complete.
 */

import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { SECOND } from "../../base/units/time.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import type { Model } from "../model/model.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";

/**
 * Conditions shorter than this are not reported, because a normal volume move or pod termination can cause
 * such a wait.
 */
export const REPORT_MIN_US = 60 * SECOND;
/** The maximum number of names in a list. */
const NAMES_MAX = 3;

/**
 * Whether the pod's controller creates no replacement until the pod has terminated. DaemonSets are excluded
 * because their pods cannot move to another node.
 */
export function waitsForOldPod(store: ClusterStore, { owner }: PodRecord): boolean {
  if (owner.kind === "StatefulSet") return true;
  return owner.kind === "Job" && store.job(owner.id).replaceFailedOnly;
}

/**
 * Reports evicted pods whose replacements were delayed. Each of these pods was stuck in Terminating on a
 * failed node for a while, and its controller waited for it to be removed.
 */
export function delayedReplacementRows(model: Model, store: ClusterStore): ConditionRow[] {
  const waits = new Map<string, PodRecord[]>();
  for (const pod of store.pods) {
    if (!pod.removed || pod.deletingUs < 0 || !waitsForOldPod(store, pod)) continue;
    if (pod.disruptionReason !== "DeletionByTaintManager") continue;
    if (pod.endedUs - pod.deletingUs < pod.gracePeriodUs + REPORT_MIN_US) continue;
    waits.getOrInsert(pod.workload, []).push(pod);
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

/**
 * Reports Jobs that have enough successful pods but are not Complete, because an old pod has not terminated.
 */
export function blockedJobRows(model: Model, store: ClusterStore): ConditionRow[] {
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

/** Formats names as `a, b, c and 2 more`. */
export function formatNames(names: readonly string[]): string {
  const shown = names.slice(0, NAMES_MAX).join(", ");
  return names.length <= NAMES_MAX ? shown : `${shown} and ${names.length - NAMES_MAX} more`;
}

/** Formats the names of the pods' nodes, without duplicates. */
export function nodesOfPods({ topology }: Model, pods: readonly PodRecord[]): string {
  return formatNames([...new Set(pods.map(({ node }) => topology.nodes[node]?.name ?? ""))]);
}
