/**
 * The order in which an owner's surplus pods are deleted. ReplicaSets use ActivePodsWithRanks and Jobs use
 * ActivePods (pkg/controller/controller_utils.go).
 */

import { type Micros, SECOND } from "../../base/units/time.ts";
import { podDeletionCost } from "../../kube/api/pods.ts";
import type { ClusterCore } from "../core.ts";
import type { PodRecord } from "../store/records.ts";

const NANOS_PER_MICRO = 1_000;
interface Ranked {
  readonly pod: PodRecord;
  readonly assigned: number;
  readonly phase: number;
  readonly ready: number;
  readonly readyUs: Micros;
  readonly createdUs: Micros;
  /** A number that stands in for the UID, which breaks ties between pods of similar age. */
  readonly uid: number;
}

/**
 * Returns the `count` pods that a ReplicaSet deletes when it scales down. Pods on nodes with many `related`
 * pods are preferred. `related` holds the active pods of the same Deployment, and is empty if the ReplicaSet
 * has no owner (getReplicaSetsWithSameController).
 */
export function replicaSetSurplus(
  core: ClusterCore,
  pods: readonly PodRecord[],
  related: readonly PodRecord[],
  count: number,
): PodRecord[] {
  if (count >= pods.length) return [...pods];
  const now = core.sim.now;
  const onNode = new Map<number, number>();
  for (const pod of related) {
    if (pod.node >= 0) onNode.set(pod.node, (onNode.get(pod.node) ?? 0) + 1);
  }
  const sharing = (pod: PodRecord): number => onNode.get(pod.node) ?? 0;
  const kept = ({ pod }: Ranked): number => (core.store.exact?.keeps(pod) ? 1 : 0);
  return first(
    core,
    pods,
    count,
    (a, b) =>
      kept(a) - kept(b) ||
      byState(a, b) ||
      costOf(a) - costOf(b) ||
      sharing(b.pod) - sharing(a.pod) ||
      byAge(a, b, now),
  );
}

/**
 * Returns the `count` pods that a Job deletes when it has too many (activePodsForRemoval). Unscheduled,
 * Pending and unready pods go first, and among otherwise equal pods the newest goes first.
 */
export function jobSurplus(core: ClusterCore, pods: readonly PodRecord[], count: number): PodRecord[] {
  return first(
    core,
    pods,
    count,
    (a, b) =>
      byState(a, b) ||
      (a.ready === 1 ? b.readyUs - a.readyUs : 0) ||
      b.pod.restarts - a.pod.restarts ||
      b.createdUs - a.createdUs,
  );
}

function first(
  core: ClusterCore,
  pods: readonly PodRecord[],
  count: number,
  compare: (a: Ranked, b: Ranked) => number,
): PodRecord[] {
  const ranked = pods.map((pod) => rank(core, pod));
  ranked.sort((a, b) => compare(a, b) || a.uid - b.uid || a.pod.id - b.pod.id);
  return ranked.slice(0, count).map(({ pod }) => pod);
}

function rank(core: ClusterCore, pod: PodRecord): Ranked {
  return {
    pod,
    assigned: pod.node >= 0 ? 1 : 0,
    phase: pod.phase === "Pending" ? 0 : pod.phase === "Unknown" ? 1 : 2,
    ready: pod.ready ? 1 : 0,
    readyUs: wholeSeconds(pod.readyChangedUs),
    createdUs: wholeSeconds(pod.createdUs),
    uid: uidOf(core, pod),
  };
}

function uidOf({ model, streams }: ClusterCore, pod: PodRecord): number {
  const { deletionTieBreak } = model.controlPlane.controllerManager;
  if (deletionTieBreak === "newest") return -pod.id;
  if (deletionTieBreak === "zone") return model.topology.nodes[pod.node]?.centre ?? -1;
  return streams.counted(`pod-uid/${pod.workload}/${pod.revision}`).uniform(pod.ordinal, pod.incarnation);
}

/** Unscheduled pods come first, then Pending pods, then pods that are not Ready. */
function byState(a: Ranked, b: Ranked): number {
  return a.assigned - b.assigned || a.phase - b.phase || a.ready - b.ready;
}

/**
 * Orders newer pods first. As in Kubernetes (LogarithmicScaleDown), ages are compared by their base-2
 * logarithm, so similar ages count as equal. If two pods became Ready at different but similar times, their
 * UIDs decide, and restarts and creation time are ignored.
 */
function byAge(a: Ranked, b: Ranked, now: Micros): number {
  if (a.ready === 1 && a.readyUs !== b.readyUs) {
    return ageLogarithm(now - a.readyUs) - ageLogarithm(now - b.readyUs) || a.uid - b.uid;
  }
  return b.pod.restarts - a.pod.restarts || ageLogarithm(now - a.createdUs) - ageLogarithm(now - b.createdUs);
}

function costOf({ pod }: Ranked): number {
  return podDeletionCost(pod.template.annotations);
}

/** Returns ⌊log2⌋ of the age in nanoseconds, or -1 if the age is not positive. */
function ageLogarithm(ageUs: Micros): number {
  return ageUs <= 0 ? -1 : Math.floor(Math.log2(ageUs * NANOS_PER_MICRO));
}

/** API timestamps have a resolution of one second. */
function wholeSeconds(at: Micros): Micros {
  return Math.floor(at / SECOND) * SECOND;
}
