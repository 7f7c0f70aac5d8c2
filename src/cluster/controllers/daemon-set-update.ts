/**
 * A DaemonSet's rolling update (pkg/controller/daemon/update.go, rollingUpdate), by the pods on each node. Without a surge
 * old pods are taken down and their nodes get new ones as if they had none; with one the new pod comes first. Pure.
 */

import { present } from "../../base/assert.js";
import type { Micros } from "../../base/units/time.js";
import { resolveIntOrPercent } from "../../kube/api/int-or-percent.js";
import { isTerminal } from "../../kube/api/pods.js";
import type { DaemonSetRecord, PodRecord } from "../store/records.js";
import type { Marks } from "./marks.js";
import { isAvailable, isTerminating } from "./pods.js";

/** What the pods of a node mean to an update. */
export type UpdateMark =
  /** It has an old pod and no new one: available or not. */
  | "oldUp"
  | "oldDown"
  /** Without a surge it counts as unavailable. */
  | "down"
  /** The others are for a surge. Its old pod, or else its new one, is available. */
  | "serving"
  /** It has a pod more than it will keep, and that has to be waited for. */
  | "surging"
  /** Its old pod goes at once, or as soon as the others make up for it: none should be there. */
  | "spent"
  | "misplaced"
  /** It gets a new pod beside the old one: at once, or in its turn. */
  | "urgent"
  | "due";

export interface UpdateStep {
  readonly remove: readonly PodRecord[];
  /** Nodes that get a new pod beside their old one. */
  readonly create: readonly number[];
}

/** Whether new pods may stand beside old ones. */
export function maySurge({ onDelete, maxSurge }: DaemonSetRecord): boolean {
  return !onDelete && resolveIntOrPercent(maxSurge, 1, "up") > 0;
}

/** `pods`: all on one node, terminating ones included, in order of creation. `run`: the node should have one. */
export function updateMarksOf(
  set: DaemonSetRecord,
  pods: readonly PodRecord[],
  run: boolean,
  now: Micros,
): UpdateMark[] {
  const available = (pod: PodRecord | undefined): boolean =>
    pod !== undefined && isAvailable(pod, set.minReadySeconds, now);
  const { fresh, old, excess } = pairOn(set, pods);
  if (excess) return ["down", "surging"];
  if (old === undefined) return available(fresh) ? ["serving"] : ["down"];
  if (fresh !== undefined) {
    const marks: UpdateMark[] = ["down", available(fresh) ? "spent" : "surging"];
    return available(old) ? [...marks, "serving"] : marks;
  }
  return available(old)
    ? ["oldUp", "serving", run ? "due" : "misplaced"]
    : ["oldDown", "down", run ? "urgent" : "spent"];
}

/**
 * What a sync does for the update once every node has the pods that it should have. `nodes` are taken in the order of their ids,
 * for which `podsOf` gives their pods. `wanted`: how many nodes should have one. `most`: of deletions, and of creations.
 */
export function updateStep(
  set: DaemonSetRecord,
  nodes: Marks<UpdateMark>,
  podsOf: (id: number) => readonly PodRecord[],
  { wanted, most }: { readonly wanted: number; readonly most: number },
): UpdateStep {
  const count = (mark: UpdateMark): number => nodes.with(mark).size;
  /** The old pods of all nodes with one mark, and of `more` with another. */
  const oldPods = (all: UpdateMark, some: UpdateMark, more: number): PodRecord[] => {
    const first = nodes.with(all).lowest(most);
    return [...first, ...nodes.with(some).lowest(Math.min(more, most - first.length))].map((id) =>
      present(pairOn(set, podsOf(id)).old, "such a node has an old pod"),
    );
  };
  const surge = resolveIntOrPercent(set.maxSurge, wanted, "up");
  if (surge > 0) {
    return {
      remove: oldPods("spent", "misplaced", count("serving") - wanted),
      create: oldPods("urgent", "due", surge - count("surging")).map(({ onlyNode }) => onlyNode),
    };
  }
  // The API server takes no set that may change nothing; one from elsewhere updates one at a time.
  const unavailable = Math.max(1, resolveIntOrPercent(set.maxUnavailable, wanted, "up"));
  // Old pods that are out of service, and so many more that no more than `unavailable` nodes are without.
  return { remove: oldPods("oldDown", "oldUp", unavailable - count("down")), create: [] };
}

/** Pods that a surging set has too many on a node: more than an old and a new one, or an old one that is done with. */
export function surplusOfSurge(set: DaemonSetRecord, pods: readonly PodRecord[], now: Micros): PodRecord[] {
  const living = pods.filter((pod) => !isTerminating(pod) && !isTerminal(pod));
  if (living.length <= 1) return [];
  const fresh = living.find(({ revision }) => revision === set.revision);
  const old = living.find(({ revision }) => revision !== set.revision);
  const surplus = living.filter((pod) => pod !== fresh && pod !== old);
  const done = fresh !== undefined && isAvailable(fresh, set.minReadySeconds, now);
  if (fresh !== undefined && old !== undefined && (!old.ready || done)) surplus.push(old);
  return surplus;
}

/** The new and the old pod of a node; `excess`: there are several of one kind (findUpdatedPodsOnNode). */
export function pairOn(
  set: DaemonSetRecord,
  pods: readonly PodRecord[],
): { readonly fresh?: PodRecord; readonly old?: PodRecord; readonly excess: boolean } {
  const living = pods.filter((pod) => !isTerminating(pod));
  const [fresh, secondFresh] = living.filter(({ revision }) => revision === set.revision);
  const [old, secondOld] = living.filter(({ revision }) => revision !== set.revision);
  const excess = secondFresh !== undefined || secondOld !== undefined;
  return { ...(fresh === undefined ? {} : { fresh }), ...(old === undefined ? {} : { old }), excess };
}
