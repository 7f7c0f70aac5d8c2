/**
 * The reference implementation for `StatefulSetOrdinals`: a StatefulSet's sync that scans all ordinals, as
 * upstream does.
 */

import type { Micros } from "../../../src/base/units/time.js";
import { isAvailable, isTerminating } from "../../../src/cluster/controllers/pods.js";
import type { Action } from "../../../src/cluster/controllers/stateful-set-ordinals.js";
import type { PodRecord, StatefulSetRecord } from "../../../src/cluster/store/records.js";
import { resolveIntOrPercent } from "../../../src/kube/api/int-or-percent.js";
import type { IntOrPercent } from "../../../src/kube/api/objects.js";
import { isTerminal } from "../../../src/kube/api/pods.js";

const WAIT: Action = { kind: "wait" };

/**
 * Returns the next action of updateStatefulSet. With OrderedReady, it affects one pod at a time and waits for
 * the preceding pods.
 */
export function referenceStatefulSetSync(set: StatefulSetRecord, now: Micros): Action {
  const byOrdinal = new Map<number, PodRecord>();
  for (const pod of set.pods) byOrdinal.set(pod.ordinal, pod);
  return fill(set, byOrdinal, now) ?? condemn(set, byOrdinal, now) ?? update(set, byOrdinal, now) ?? WAIT;
}

/** Creates missing pods and deletes terminated ones, starting at ordinal 0. */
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
  // The controller waits for an unavailable pod, unless it is the first unhealthy one.
  const unhealthyBelow = condemned.some((pod) => pod.ordinal < highest.ordinal && !isHealthy(pod));
  const firstUnhealthy = !isHealthy(highest) && !unhealthyBelow;
  return isServing(set, highest, now) || firstUnhealthy ? { kind: "delete", pods: [highest] } : WAIT;
}

/**
 * Performs a rolling update from the highest ordinal down to the partition, one pod at a time, also for
 * Parallel StatefulSets.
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
 * With the MaxUnavailableStatefulSet feature gate, deletes as many old pods as `maxUnavailable` still allows,
 * from the highest ordinal down to the partition. Every unavailable ordinal counts, including those below the
 * partition and those with an old pod (updateStatefulSetAfterInvariantEstablished in 1.36).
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
