/**
 * Decides which pods a StatefulSet creates or deletes next (updateStatefulSet). The state of each ordinal is
 * cached as a set of labels, called marks, such as "missing" or "unhealthy". An ordinal's marks are
 * recomputed only when its pod or the StatefulSet's revision has changed.
 */

import { present } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import { type IntOrPercent, resolveIntOrPercent } from "../../kube/api/int-or-percent.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import type { PodRecord, StatefulSetRecord } from "../store/records.ts";
import { Marks } from "./marks.ts";
import type { PodSlots } from "./pod-slots.ts";
import { isAvailable, isTerminating } from "./pods.ts";
import { type SyncWait, waitForPod } from "./sync-result.ts";

/** The action of one sync. */
export type Action =
  | { readonly kind: "create"; readonly ordinals: readonly number[] }
  | { readonly kind: "delete"; readonly pods: readonly PodRecord[] }
  | { readonly kind: "wait"; readonly result: SyncWait | "complete" };

const ALL = Number.POSITIVE_INFINITY;

type Mark =
  | "missing"
  | "present"
  /** The ordinal has a pod that is not terminating. */
  | "notTerminating"
  /** The ordinal's pod has succeeded or failed, and is not being deleted. */
  | "ended"
  /** The ordinal's pod has an outdated revision, and is not being deleted. */
  | "old"
  /** The ordinal has a pod that is terminating, or is not Running and Ready. */
  | "unhealthy"
  /** The ordinal has no pod that has been healthy for `minReadySeconds` (isRunningAndAvailable). */
  | "down";

/** The ordinals of one StatefulSet. */
export class StatefulSetOrdinals {
  readonly #set: StatefulSetRecord;
  readonly #slots: PodSlots;
  readonly #marks = new Marks<Mark>();
  /** The StatefulSet revision for which the states in `#marks` were computed. */
  #revision: number;
  /**
   * The state of each ordinal below this number is tracked in `#marks`, even if the ordinal has never had a
   * pod.
   */
  #end = 0;

  constructor(set: StatefulSetRecord, slots: PodSlots) {
    this.#set = set;
    this.#slots = slots;
    this.#revision = set.revision;
  }

  /**
   * Returns the action for this sync. With OrderedReady, it affects one pod at a time and waits for the
   * preceding pods.
   */
  nextAction(now: Micros): Action {
    const { revision, replicas, parallel } = this.#set;
    if (this.#revision !== revision) this.#slots.touchAll();
    this.#revision = revision;
    while (this.#end < replicas) this.#slots.touch(this.#end++);
    for (const ordinal of this.#slots.takeChanged(now)) this.#marks.set(ordinal, this.#marksOf(ordinal, now));
    const scaling = parallel ? this.#scaleInParallel() : (this.#scaleUpOrdered() ?? this.#scaleDownOrdered());
    return scaling ?? this.#update() ?? this.#idle();
  }

  #marksOf(ordinal: number, now: Micros): Mark[] {
    const pod = this.#slots.on(ordinal).at(-1);
    if (pod === undefined) return ["missing", "down"];
    if (isTerminating(pod)) return ["present", "unhealthy", "down"];
    const marks: Mark[] = ["present", "notTerminating"];
    if (isTerminal(pod)) marks.push("ended");
    if (pod.revision !== this.#set.revision) marks.push("old");
    if (pod.phase !== "Running" || !pod.ready) marks.push("unhealthy", "down");
    else if (!isAvailable(pod, this.#set.minReadySeconds, now)) marks.push("down");
    return marks;
  }

  /**
   * Scales a Parallel StatefulSet. It creates missing pods, or else deletes terminated pods, or else deletes
   * the pods beyond `replicas` from the highest ordinal down.
   */
  #scaleInParallel(): Action | undefined {
    const { replicas } = this.#set;
    const ordinals = this.#marks.with("missing").lowest(ALL, replicas);
    if (ordinals.length > 0) return { kind: "create", ordinals };
    return (
      this.#deletion(this.#marks.with("ended").lowest(ALL, replicas)) ??
      this.#deletion(this.#marks.with("notTerminating").highest(ALL, replicas))
    );
  }

  /** Handles the lowest unavailable ordinal: creates its pod, deletes its terminated pod, or waits for it. */
  #scaleUpOrdered(): Action | undefined {
    const [ordinal] = this.#marks.with("down").lowest(1, this.#set.replicas);
    if (ordinal === undefined) return undefined;
    if (this.#marks.has(ordinal, "missing")) return { kind: "create", ordinals: [ordinal] };
    return this.#marks.has(ordinal, "ended") ? this.#deletion([ordinal]) : this.#waitFor(ordinal);
  }

  /** Deletes the pod with the highest ordinal beyond `replicas`. */
  #scaleDownOrdered(): Action | undefined {
    const { replicas } = this.#set;
    const marks = this.#marks;
    const [highest] = marks.with("present").highest(1, replicas);
    if (highest === undefined) return undefined;
    if (!marks.has(highest, "notTerminating")) return this.#waitFor(highest);
    // As in Kubernetes, a surplus pod that is unavailable is deleted only if it is the unhealthy surplus pod
    // with the lowest ordinal. Otherwise the controller waits.
    const firstUnhealthy =
      marks.has(highest, "unhealthy") && marks.with("unhealthy").highest(1, replicas, highest).length === 0;
    return !marks.has(highest, "down") || firstUnhealthy ? this.#deletion([highest]) : this.#waitFor(highest);
  }

  /**
   * Returns the next action of a rolling update, which goes from the highest ordinal down to the partition.
   * Unless `maxUnavailable` is set, it replaces one pod at a time, even in a Parallel StatefulSet.
   */
  #update(): Action | undefined {
    const { onDelete, maxUnavailable, partition = 0, replicas } = this.#set;
    if (onDelete) return undefined;
    if (maxUnavailable !== undefined) return this.#updateSeveral(maxUnavailable);
    const [old] = this.#marks.with("old").highest(1, partition, replicas);
    if (old === undefined) return undefined;
    const [down] = this.#marks.with("down").highest(1, old + 1, replicas);
    return down === undefined ? this.#deletion([old]) : this.#waitFor(down);
  }

  /**
   * With the MaxUnavailableStatefulSet feature gate, deletes as many old pods as `maxUnavailable` still
   * allows, from the highest ordinal down to the partition. Every unavailable ordinal counts, including those
   * below the partition and those with an old pod (updateStatefulSetAfterInvariantEstablished in 1.36).
   */
  #updateSeveral(maxUnavailable: IntOrPercent): Action | undefined {
    const { partition = 0, replicas } = this.#set;
    const allowed = Math.max(1, resolveIntOrPercent(maxUnavailable, replicas, "down"));
    const remaining = allowed - this.#marks.with("down").countBelow(replicas);
    return this.#deletion(this.#marks.with("old").highest(remaining, partition, replicas));
  }

  /** Says why a sync has no pod to create or delete. */
  #idle(): Action {
    const { onDelete, replicas } = this.#set;
    if (onDelete && this.#marks.with("old").size > 0)
      return { kind: "wait", result: { waitsFor: "deletion" } };
    const [down] = this.#marks.with("down").highest(1, 0, replicas);
    return down === undefined ? { kind: "wait", result: "complete" } : this.#waitFor(down);
  }

  #waitFor(ordinal: number): Action {
    return { kind: "wait", result: waitForPod(this.#set, this.#slots.on(ordinal).at(-1)) };
  }

  /** Returns the action that deletes the ordinals' pods, or undefined if there are none. */
  #deletion(ordinals: readonly number[]): Action | undefined {
    const pods = ordinals.map((ordinal) =>
      present(this.#slots.on(ordinal).at(-1), "an ordinal to delete has a pod"),
    );
    return pods.length > 0 ? { kind: "delete", pods } : undefined;
  }
}
