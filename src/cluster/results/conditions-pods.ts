/** Reports Pending pods, and the pods on failed nodes that have not been replaced by the end of the run. */

import type { ConditionCause, ConditionRow } from "../../base/metrics/conditions.ts";
import { NO_REASONS, pendingReasonSet, pendingReasonText } from "../../base/metrics/pending-reasons.ts";
import type { Micros } from "../../base/units/time.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import type { Model } from "../model/model.ts";
import { zoneState } from "../nodes/zone-disruption.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import type { CapacityHolders } from "./capacity-holders.ts";
import type { FailedNodes } from "./failed-nodes.ts";
import type { Rejection } from "./pod-waits.ts";
import { nodesOfPods, REPORT_MIN_US, waitsForOldPod } from "./waiting-owners.ts";

/**
 * Returns one row for each workload and reason for which pods are stuck. `hasNoControllers` is true if the
 * controller manager has no leader, in which case failed nodes are not marked NotReady.
 */
export function waitingPodRows(
  model: Model,
  store: ClusterStore,
  failedNodes: FailedNodes,
  hasNoControllers: boolean,
  filterMessages: ReadonlyMap<string, string>,
  holders: CapacityHolders,
): ConditionRow[] {
  const groups = new Map<string, { readonly reason: ConditionCause; readonly pods: PodRecord[] }>();
  const byNode = reasonsOfNodes(model, store, failedNodes, hasNoControllers);
  for (const pod of store.pods) {
    const reason = whyPodWaits(store, pod, byNode);
    if (reason === undefined) continue;
    const pending = reason.cause === "message" ? pendingReasonText(pod.reasons) : "";
    const key = `${pod.workload}\n${reason.cause}\n${pending}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, { reason, pods: [pod] });
    else group.pods.push(pod);
  }
  return [...groups.values()].map(({ reason: { cause, detail }, pods }): ConditionRow => {
    const since = pods.map((pod) => (pod.deletingUs >= 0 ? pod.deletingUs : waitsSince(pod, failedNodes)));
    const schedulerMessage =
      cause === "message" ? mostFrequent(pods.map(({ message }) => message)) : undefined;
    const filterMessage = filterMessages.get(schedulerMessage ?? "");
    const example = pods.find(({ message }) => message === schedulerMessage);
    const pending = example?.reasons ?? NO_REASONS;
    const holder = example && holders.factsOf(example, pending, model.horizonUs);
    const isNamed = cause === "message" && (model.requirements?.allowPending.length ?? 0) > 0;
    const facts = {
      ...(filterMessage !== undefined && { filterMessage, pending, ...holder }),
      ...(isNamed && { podNames: pods.map(({ namespace, name }) => `${namespace}/${name}`) }),
    };
    return {
      of: pods[0]?.workload ?? "",
      condition: cause === "message" ? "unscheduled" : "notReplaced",
      cause,
      amount: pods.length,
      unit: "pods",
      fromUs: Math.min(...since),
      untilUs: null,
      detail: schedulerMessage ?? (detail || nodesOfPods(model, pods)),
      ...(Object.keys(facts).length > 0 && { facts }),
    };
  });
}

/** Returns the long waits for a node that have ended, with one row for each workload and set of reasons. */
export function latePodRows(
  { warmUpUs }: Model,
  rejections: ReadonlyMap<PodRecord, Rejection>,
  holders: CapacityHolders,
): ConditionRow[] {
  const waits = [...rejections].flatMap(([pod, { reasons, fromUs }]) => {
    const untilUs = pod.boundUs >= 0 ? pod.boundUs : pod.endedUs;
    return untilUs - fromUs > REPORT_MIN_US && untilUs > warmUpUs ? { pod, reasons, fromUs, untilUs } : [];
  });
  const groups = Map.groupBy(
    waits,
    ({ pod, reasons }) => `${pod.workload}\n${pendingReasonSet(reasons.filters)}`,
  );
  return Array.from(groups.values(), (same): ConditionRow => {
    const { pod, reasons, fromUs, untilUs } = same.reduce((a, b) =>
      b.untilUs - b.fromUs > a.untilUs - a.fromUs ? b : a,
    );
    const holder = holders.factsOf(pod, reasons, (fromUs + untilUs) / 2);
    return {
      of: pod.workload,
      condition: "scheduledLate",
      cause: "message",
      amount: same.length,
      unit: "pods",
      fromUs: same.reduce((min, one) => Math.min(min, one.fromUs), fromUs),
      untilUs: same.reduce((max, one) => Math.max(max, one.untilUs), untilUs),
      detail: pendingReasonText(reasons),
      facts: { pending: reasons, durationUs: untilUs - fromUs, ...holder },
    };
  });
}

function waitsSince(pod: PodRecord, failedNodes: FailedNodes): Micros {
  if (pod.node < 0) return pod.createdUs;
  // A lost pod stays Ready if no controller marks it, so its own times can be older than the failure.
  return Math.max(pod.boundUs, pod.ready ? 0 : pod.readyChangedUs, failedNodes.affectedSince(pod.node) ?? 0);
}

function whyPodWaits(
  store: ClusterStore,
  pod: PodRecord,
  reasons: ReadonlyMap<number, ConditionCause>,
): ConditionCause | undefined {
  if (isTerminal(pod)) return undefined;
  const evicted = pod.disruptionReason === "DeletionByTaintManager";
  if (evicted && pod.owner.kind === "None") return { cause: "noOwner", detail: "" };
  if (pod.removed) return undefined;
  if (pod.node < 0) return pod.deletingUs >= 0 ? undefined : { cause: "message", detail: "" };
  const reason = reasons.get(pod.node);
  if (reason === undefined) return undefined;
  if (pod.deletingUs >= 0)
    return waitsForOldPod(store, pod) ? { cause: "waitsForNode", detail: "" } : undefined;
  if (pod.owner.kind === "DaemonSet") return undefined; // a DaemonSet pod cannot move to another node
  return reason;
}

/** Returns, for each failed node, the reason why its pods have not been evicted. */
function reasonsOfNodes(
  { horizonUs, topology, controlPlane }: Model,
  store: ClusterStore,
  failedNodes: FailedNodes,
  hasNoControllers: boolean,
): Map<number, ConditionCause> {
  const { unhealthyZoneThreshold, largeClusterSizeThreshold } = controlPlane.controllerManager;
  const lost = store.nodes.filter(({ id, exists, ready }) =>
    hasNoControllers
      ? exists && failedNodes.isDown(id)
      : exists && ready !== "True" && failedNodes.isAffected(id, horizonUs),
  );
  const reasons = new Map<number, ConditionCause>();
  if (lost.length === 0) return reasons;
  const counts = topology.centres.map(() => ({ ready: 0, other: 0 }));
  for (const { id, exists, ready } of store.nodes) {
    const count = counts[topology.nodes[id]?.centre ?? -1];
    if (exists && count !== undefined) count[ready === "True" ? "ready" : "other"]++;
  }
  const allLost = counts.every(({ ready }) => ready === 0);
  for (const { id, taints } of lost) {
    const centre = topology.nodes[id]?.centre ?? -1;
    const { ready, other } = counts[centre] ?? { ready: 0, other: 0 };
    const areEvictionsStopped =
      zoneState(ready, other, unhealthyZoneThreshold) === "PartialDisruption" &&
      ready + other <= largeClusterSizeThreshold;
    const tainted = taints.some(({ effect }) => effect === "NoExecute");
    const detail = `${other} of ${ready + other} nodes of ${topology.centres[centre]?.name} are not Ready`;
    if (hasNoControllers) reasons.set(id, { cause: "noControllers", detail: "" });
    else if (!tainted && allLost) reasons.set(id, { cause: "allZonesLost", detail: "" });
    else if (!tainted && areEvictionsStopped) reasons.set(id, { cause: "evictionsHeldBack", detail });
    else reasons.set(id, { cause: "tolerated", detail: "" });
  }
  return reasons;
}

/** Returns the most frequent text. The first one wins a tie. */
function mostFrequent(texts: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  return [...counts].reduce(
    ([best, bestCount], [text, count]) => (count > bestCount ? [text, count] : [best, bestCount]),
    ["", 0] as [string, number],
  )[0];
}
