/**
 * Pure functions for a DaemonSet's rolling update (rollingUpdate in pkg/controller/daemon/update.go), based
 * on the pods on each node. Without a surge, old pods are deleted first, and their nodes then get a new pod
 * like any node without one. With a surge, the new pod is created first.
 */

import { present } from "../../base/assert.js";
import type { Micros } from "../../base/units/time.js";
import { resolveIntOrPercent } from "../../kube/api/int-or-percent.js";
import { isTerminal } from "../../kube/api/pods.js";
import type { DaemonSetRecord, PodRecord } from "../store/records.js";
import type { Marks } from "./marks.js";
import { isAvailable, isTerminating } from "./pods.js";

/** The state of a node's pods during a rolling update. */
export type UpdateMark =
  /** The node has an old pod and no new one. The old pod is available (`oldUp`) or not (`oldDown`). */
  | "oldUp"
  | "oldDown"
  /** The node counts as unavailable in an update without a surge. */
  | "down"
  /**
   * The old pod is available, or the new pod if there is no old one. This mark and the following ones apply
   * to updates with a surge.
   */
  | "serving"
  /** The node has an extra pod, which counts against `maxSurge` until the new pod is available. */
  | "surging"
  /**
   * The old pod is deleted now (`deleteNow`). Or the node should not run a pod at all, and its old pod is
   * deleted once enough others are available (`misplaced`).
   */
  | "deleteNow"
  | "misplaced"
  /**
   * The node gets a new pod next to the old one, either immediately (`surgeNow`) or as `maxSurge` allows
   * (`surgeCandidate`).
   */
  | "surgeNow"
  | "surgeCandidate";

export interface UpdateStep {
  readonly remove: readonly PodRecord[];
  /** The nodes that get a new pod next to their old one. */
  readonly create: readonly number[];
}

/** Returns whether a new pod may run next to an old one. */
export function maySurge({ onDelete, maxSurge }: DaemonSetRecord): boolean {
  return !onDelete && resolveIntOrPercent(maxSurge, 1, "up") > 0;
}

/**
 * Returns the marks of one node. `pods` are all its pods in order of creation, including terminating ones.
 * `run` says whether the node should have a pod.
 */
export function updateMarksOf(
  set: DaemonSetRecord,
  pods: readonly PodRecord[],
  run: boolean,
  now: Micros,
): UpdateMark[] {
  const available = (pod: PodRecord | undefined): boolean =>
    pod !== undefined && isAvailable(pod, set.minReadySeconds, now);
  const { updated, old, excess } = pairOn(set, pods);
  if (excess) return ["down", "surging"];
  if (old === undefined) return available(updated) ? ["serving"] : ["down"];
  if (updated !== undefined) {
    const marks: UpdateMark[] = ["down", available(updated) ? "deleteNow" : "surging"];
    return available(old) ? [...marks, "serving"] : marks;
  }
  return available(old)
    ? ["oldUp", "serving", run ? "surgeCandidate" : "misplaced"]
    : ["oldDown", "down", run ? "surgeNow" : "deleteNow"];
}

/**
 * Returns the rolling update step of a sync in which every node has the pods that it should have. Nodes are
 * taken in the order of their ids in `nodes`, and `podsOf` returns the pods for such an id. `wanted` is the
 * number of nodes that should have a pod, and `limit` caps both deletions and creations.
 */
export function updateStep(
  set: DaemonSetRecord,
  nodes: Marks<UpdateMark>,
  podsOf: (id: number) => readonly PodRecord[],
  { wanted, limit }: { readonly wanted: number; readonly limit: number },
): UpdateStep {
  const count = (mark: UpdateMark): number => nodes.with(mark).size;
  /** Returns the old pods of all nodes marked `all`, and of up to `more` nodes marked `some`. */
  const oldPods = (all: UpdateMark, some: UpdateMark, more: number): PodRecord[] => {
    const first = nodes.with(all).lowest(limit);
    return [...first, ...nodes.with(some).lowest(Math.min(more, limit - first.length))].map((id) =>
      present(pairOn(set, podsOf(id)).old, "a node with this mark has an old pod"),
    );
  };
  const surge = resolveIntOrPercent(set.maxSurge, wanted, "up");
  if (surge > 0) {
    return {
      remove: oldPods("deleteNow", "misplaced", count("serving") - wanted),
      create: oldPods("surgeNow", "surgeCandidate", surge - count("surging")).map(({ onlyNode }) => onlyNode),
    };
  }
  // The API server rejects a DaemonSet whose maxSurge and maxUnavailable are both 0. If one gets here anyway,
  // it updates one node at a time.
  const unavailable = Math.max(1, resolveIntOrPercent(set.maxUnavailable, wanted, "up"));
  // Delete all unavailable old pods, and as many available ones as keep the number of unavailable nodes
  // within the limit.
  return { remove: oldPods("oldDown", "oldUp", unavailable - count("down")), create: [] };
}

/**
 * Returns the surplus pods on a node of a surging DaemonSet: any beyond one old and one new pod, and an old
 * pod that is no longer needed.
 */
export function surplusOfSurge(set: DaemonSetRecord, pods: readonly PodRecord[], now: Micros): PodRecord[] {
  const livePods = pods.filter((pod) => !isTerminating(pod) && !isTerminal(pod));
  if (livePods.length <= 1) return [];
  const updated = livePods.find(({ revision }) => revision === set.revision);
  const old = livePods.find(({ revision }) => revision !== set.revision);
  const surplus = livePods.filter((pod) => pod !== updated && pod !== old);
  const done = updated !== undefined && isAvailable(updated, set.minReadySeconds, now);
  if (updated !== undefined && old !== undefined && (!old.ready || done)) surplus.push(old);
  return surplus;
}

/**
 * Returns the new and the old pod of a node. `excess` is true if there are several of either kind
 * (findUpdatedPodsOnNode).
 */
export function pairOn(
  set: DaemonSetRecord,
  pods: readonly PodRecord[],
): { readonly updated?: PodRecord; readonly old?: PodRecord; readonly excess: boolean } {
  const livePods = pods.filter((pod) => !isTerminating(pod));
  const [updated, secondUpdated] = livePods.filter(({ revision }) => revision === set.revision);
  const [old, secondOld] = livePods.filter(({ revision }) => revision !== set.revision);
  const excess = secondUpdated !== undefined || secondOld !== undefined;
  return { ...(updated === undefined ? {} : { updated }), ...(old === undefined ? {} : { old }), excess };
}
