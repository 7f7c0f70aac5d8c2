/**
 * Pure functions for a DaemonSet's rolling update (rollingUpdate in pkg/controller/daemon/update.go), based
 * on the pods on each node. Without a surge, old pods are deleted first, and their nodes then get a new pod
 * like any node without one. With a surge, the new pod is created first.
 */

import { present } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import { resolveIntOrPercent } from "../../kube/api/int-or-percent.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import type { DaemonSetRecord, PodRecord } from "../store/records.ts";
import type { Marks } from "./marks.ts";
import { isAvailable, isTerminating } from "./pods.ts";

/**
 * A label for the state of a node's DaemonSet pods during a rolling update. A node can have several of these
 * marks at once.
 */
export type UpdateMark =
  /**
   * The node has a pod of an old revision and none of the new revision. The old pod is available (`oldUp`) or
   * not (`oldDown`).
   */
  | "oldUp"
  | "oldDown"
  /** The node counts against `maxUnavailable` in an update that does not use `maxSurge`. */
  | "down"
  /**
   * The node's old pod is available, or it has only a new pod and that pod is available. This mark and the
   * following ones are used in updates with `maxSurge`.
   */
  | "serving"
  /** The node has an extra pod, which counts against `maxSurge` until the new pod is available. */
  | "surging"
  /**
   * `deleteNow` means that the node's old pod is to be deleted immediately. `misplaced` means that the node
   * should not run a pod at all, and its old pod is deleted once enough other nodes have an available pod.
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
 * Returns the rolling update state of one node as a list of {@link UpdateMark} labels. `pods` are the
 * DaemonSet's pods on the node in order of creation, including terminating ones. `run` says whether the node
 * should have a pod.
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
 * Returns the pods to delete and to create in the next step of a rolling update. It is called only when no
 * node has a missing or surplus pod. `nodes` holds the update state of each node under an id, and lower ids
 * are updated first. `podsOf` returns the node's pods for such an id. `wanted` is the number of nodes that
 * should have a pod, and `limit` caps both deletions and creations.
 */
export function updateStep(
  set: DaemonSetRecord,
  nodes: Marks<UpdateMark>,
  podsOf: (id: number) => readonly PodRecord[],
  { wanted, limit }: { readonly wanted: number; readonly limit: number },
): UpdateStep {
  const count = (mark: UpdateMark): number => nodes.with(mark).size;
  /**
   * Returns the old pods of the nodes that have the mark `all`, followed by those of up to `more` nodes that
   * have the mark `some`. At most `limit` pods are returned.
   */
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
  // The API server rejects a DaemonSet whose maxSurge and maxUnavailable are both 0. If such a DaemonSet gets
  // here anyway, it is updated one node at a time.
  const unavailable = Math.max(1, resolveIntOrPercent(set.maxUnavailable, wanted, "up"));
  // Delete the old pods that are already unavailable. Also delete available old pods, as long as the number
  // of unavailable nodes stays within maxUnavailable.
  return { remove: oldPods("oldDown", "oldUp", unavailable - count("down")), create: [] };
}

/**
 * Returns the surplus pods on one node for a DaemonSet that uses `maxSurge`. A node may have one old and one
 * new pod, so any further pods are surplus. If the node has both, the old pod is surplus too when it is not
 * Ready or the new pod is available.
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
