/**
 * The reference implementation for `StatefulSetOrdinals`: a StatefulSet's sync that scans all ordinals, as
 * upstream does.
 */

import type { Micros } from "../../../src/base/units/time.ts";
import { isAvailable, isTerminating } from "../../../src/cluster/controllers/pods.ts";
import type { Action as SyncAction } from "../../../src/cluster/controllers/stateful-set-ordinals.ts";
import type { PodRecord, StatefulSetRecord } from "../../../src/cluster/store/records.ts";
import { type IntOrPercent, resolveIntOrPercent } from "../../../src/kube/api/int-or-percent.ts";
import { isTerminal } from "../../../src/kube/api/pods.ts";

/** The reason for a wait is no part of the decision. */
export type Action = Exclude<SyncAction, { kind: "wait" }> | { readonly kind: "wait" };

const WAIT: Action = { kind: "wait" };

/**
 * Returns the next action that upstream's updateStatefulSet would take. With podManagementPolicy
 * OrderedReady, pods are created and scaled down one at a time, and each waits for the pods with lower
 * ordinals.
 */
export function referenceStatefulSetSync(set: StatefulSetRecord, now: Micros): Action {
  const byOrdinal = new Map<number, PodRecord>();
  for (const pod of set.pods) byOrdinal.set(pod.ordinal, pod);
  return fill(set, byOrdinal, now) ?? condemn(set, byOrdinal, now) ?? update(set, byOrdinal, now) ?? WAIT;
}

/**
 * Returns the action that creates missing pods or deletes Failed and Succeeded ones, starting at ordinal 0.
 * Returns undefined if there is nothing to do or to wait for.
 */
function fill(
  set: StatefulSetRecord,
  byOrdinal: ReadonlyMap<number, PodRecord>,
  now: Micros,
): Action | undefined {
  const missing: number[] = [];
  const ended: PodRecord[] = [];
  for (let ordinal = 0; ordinal < set.replicas; ordinal++) {
    const pod = byOrdinal.get(ordinal);
    if (pod === undefined) {
      if (!set.parallel) return { kind: "create", ordinals: [ordinal] };
      missing.push(ordinal);
    } else if (isTerminal(pod) && !isTerminating(pod)) {
      if (!set.parallel) return { kind: "delete", pods: [pod] };
      ended.push(pod);
    } else if (!set.parallel && !isServing(set, pod, now)) {
      return WAIT;
    }
  }
  if (missing.length > 0) return { kind: "create", ordinals: missing };
  return ended.length > 0 ? { kind: "delete", pods: ended } : undefined;
}

/** Deletes the pods beyond `replicas`, from the highest ordinal down. */
function condemn(
  set: StatefulSetRecord,
  byOrdinal: ReadonlyMap<number, PodRecord>,
  now: Micros,
): Action | undefined {
  const condemned = [...byOrdinal.values()]
    .filter(({ ordinal }) => ordinal >= set.replicas)
    .sort((a, b) => b.ordinal - a.ordinal);
  if (set.parallel) {
    const pods = condemned.filter((pod) => !isTerminating(pod));
    return pods.length > 0 ? { kind: "delete", pods } : undefined;
  }
  const [highest] = condemned;
  if (highest === undefined) return undefined;
  if (isTerminating(highest)) return WAIT;
  // If the highest surplus pod is unavailable, the controller waits, unless that pod is the unhealthy pod
  // with the lowest ordinal.
  const unhealthyBelow = condemned.some((pod) => pod.ordinal < highest.ordinal && !isHealthy(pod));
  const firstUnhealthy = !isHealthy(highest) && !unhealthyBelow;
  return isServing(set, highest, now) || firstUnhealthy ? { kind: "delete", pods: [highest] } : WAIT;
}

/**
 * Returns the next action of a rolling update, which goes from the highest ordinal down to the partition.
 * Without `maxUnavailable`, it replaces one pod at a time, even in a Parallel StatefulSet.
 */
function update(
  set: StatefulSetRecord,
  byOrdinal: ReadonlyMap<number, PodRecord>,
  now: Micros,
): Action | undefined {
  if (set.onDelete) return undefined;
  if (set.maxUnavailable !== undefined) return updateSeveral(set, set.maxUnavailable, byOrdinal, now);
  for (let ordinal = set.replicas - 1; ordinal >= (set.partition ?? 0); ordinal--) {
    const pod = byOrdinal.get(ordinal);
    if (pod === undefined) return WAIT;
    if (pod.revision !== set.revision && !isTerminating(pod)) return { kind: "delete", pods: [pod] };
    if (!isServing(set, pod, now)) return WAIT;
  }
  return undefined;
}

/**
 * Returns the next action of a rolling update with the MaxUnavailableStatefulSet feature gate. It deletes as
 * many outdated pods as `maxUnavailable` still allows, from the highest ordinal down to the partition. Every
 * missing or unavailable pod counts against that limit, even if it is outdated or below the partition
 * (updateStatefulSetAfterInvariantEstablished in Kubernetes 1.36).
 */
function updateSeveral(
  set: StatefulSetRecord,
  maxUnavailable: IntOrPercent,
  byOrdinal: ReadonlyMap<number, PodRecord>,
  now: Micros,
): Action | undefined {
  let left = Math.max(1, resolveIntOrPercent(maxUnavailable, set.replicas, "down"));
  const old: PodRecord[] = [];
  for (let ordinal = set.replicas - 1; ordinal >= 0; ordinal--) {
    const pod = byOrdinal.get(ordinal);
    if (pod === undefined || !isServing(set, pod, now)) left--;
    if (pod === undefined || isTerminating(pod) || ordinal < (set.partition ?? 0)) continue;
    if (pod.revision !== set.revision) old.push(pod);
  }
  const pods = old.slice(0, Math.max(0, left));
  return pods.length > 0 ? { kind: "delete", pods } : undefined;
}

/** Returns whether the pod is Running, Ready and not terminating. */
function isHealthy(pod: PodRecord): boolean {
  return pod.phase === "Running" && pod.ready && !isTerminating(pod);
}

/** Returns whether the pod has been healthy for at least `minReadySeconds` (isRunningAndAvailable). */
function isServing(set: StatefulSetRecord, pod: PodRecord, now: Micros): boolean {
  return isHealthy(pod) && isAvailable(pod, set.minReadySeconds, now);
}
