/** Pods that wait when the run ends: for a node, or on a lost one for what should take their place; and why. */

import type { ConditionRow } from "../../base/metrics/conditions.js";
import type { Micros } from "../../base/units/time.js";
import { isTerminal } from "../../kube/api/pods.js";
import type { Model } from "../model.js";
import { zoneState } from "../nodes/zone-disruption.js";
import type { PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import type { RecoveryTracker } from "./recovery.js";
import { nodesOfPods, waitsForOldPod } from "./waiting-owners.js";

type Reason = Pick<ConditionRow, "cause" | "detail">;

/** `isUncontrolled`: no controller works, so that nobody marks a dead node. */
export function waitingPodRows(
  model: Model,
  store: ClusterStore,
  recovery: RecoveryTracker,
  isUncontrolled: boolean,
  filterMessages: ReadonlyMap<string, string>,
): ConditionRow[] {
  const groups = new Map<string, { readonly reason: Reason; readonly pods: PodRecord[] }>();
  const reasons = reasonsOfNodes(model, store, recovery, isUncontrolled);
  for (const pod of store.pods) {
    const reason = whyPodWaits(store, pod, reasons);
    if (reason === undefined) continue;
    const key = `${pod.workload}\n${reason.cause}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, { reason, pods: [pod] });
    else group.pods.push(pod);
  }
  return [...groups.values()].map(({ reason: { cause, detail }, pods }): ConditionRow => {
    const since = pods.map((pod) => (pod.deletingUs >= 0 ? pod.deletingUs : waitsSince(pod)));
    const schedulerMessage =
      cause === "message" ? mostFrequent(pods.map(({ message }) => message)) : undefined;
    const filterMessage = filterMessages.get(schedulerMessage ?? "");
    return {
      of: pods[0]?.workload ?? "",
      condition: cause === "message" ? "unscheduled" : "notReplaced",
      cause,
      amount: pods.length,
      unit: "pods",
      fromUs: Math.min(...since),
      untilUs: null,
      detail: schedulerMessage ?? (detail || nodesOfPods(model, pods)),
      ...(filterMessage === undefined ? {} : { facts: { filterMessage } }),
    };
  });
}

function waitsSince(pod: PodRecord): Micros {
  return pod.node < 0 ? pod.createdUs : Math.max(0, pod.readyChangedUs);
}

function whyPodWaits(
  store: ClusterStore,
  pod: PodRecord,
  reasons: ReadonlyMap<number, Reason>,
): Reason | undefined {
  if (isTerminal(pod)) return undefined;
  const evicted = pod.disruptionReason === "DeletionByTaintManager";
  if (evicted && pod.owner.kind === "None") return { cause: "noOwner", detail: "" };
  if (pod.removed) return undefined;
  if (pod.node < 0) return pod.deletingUs >= 0 ? undefined : { cause: "message", detail: "" };
  const reason = reasons.get(pod.node);
  if (reason === undefined) return undefined;
  if (pod.deletingUs >= 0)
    return waitsForOldPod(store, pod) ? { cause: "waitsForNode", detail: "" } : undefined;
  if (pod.owner.kind === "DaemonSet") return undefined; // its place is that node
  return reason;
}

/** For each struck node that is not Ready: why its pods are still there. */
function reasonsOfNodes(
  { horizonUs, topology, controlPlane }: Model,
  store: ClusterStore,
  recovery: RecoveryTracker,
  isUncontrolled: boolean,
): Map<number, Reason> {
  const { unhealthyZoneThreshold, largeClusterSizeThreshold } = controlPlane.controllerManager;
  const lost = store.nodes.filter(({ id, exists, ready }) =>
    isUncontrolled
      ? exists && recovery.isDark(id)
      : exists && ready !== "True" && recovery.isStruck(id, horizonUs),
  );
  const reasons = new Map<number, Reason>();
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
    const held =
      zoneState(ready, other, unhealthyZoneThreshold) === "PartialDisruption" &&
      ready + other <= largeClusterSizeThreshold;
    const tainted = taints.some(({ effect }) => effect === "NoExecute");
    const detail = `${other} of ${ready + other} nodes of ${topology.centres[centre]?.name} are not Ready`;
    if (isUncontrolled) reasons.set(id, { cause: "noControllers", detail: "" });
    else if (!tainted && allLost) reasons.set(id, { cause: "allZonesLost", detail: "" });
    else if (!tainted && held) reasons.set(id, { cause: "evictionsHeldBack", detail });
    else reasons.set(id, { cause: "tolerated", detail: "" });
  }
  return reasons;
}

/** The first of the most frequent. */
function mostFrequent(texts: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  return [...counts].reduce(([best, most], [text, count]) => (count > most ? [text, count] : [best, most]), [
    "",
    0,
  ] as [string, number])[0];
}
