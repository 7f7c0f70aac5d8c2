/** What a StatefulSet does next (updateStatefulSet), by marks on its ordinals that are set anew only where a pod has changed. */

import { present } from "../../base/assert.js";
import type { Micros } from "../../base/units/time.js";
import { resolveIntOrPercent } from "../../kube/api/int-or-percent.js";
import type { IntOrPercent } from "../../kube/api/objects.js";
import { isTerminal } from "../../kube/api/pods.js";
import type { PodRecord, StatefulSetRecord } from "../store/records.js";
import { Marks } from "./marks.js";
import type { PodPlaces } from "./pod-places.js";
import { isAvailable, isTerminating } from "./pods.js";

/** One sync's deed. */
export type Action =
  | { readonly kind: "create"; readonly ordinals: readonly number[] }
  | { readonly kind: "delete"; readonly pods: readonly PodRecord[] }
  | { readonly kind: "wait" };

const WAIT: Action = { kind: "wait" };
const ALL = Number.POSITIVE_INFINITY;

type Mark =
  | "missing"
  | "present"
  /** It has a pod that is not terminating. */
  | "staying"
  /** That pod has ended. */
  | "ended"
  /** That pod is of another revision. */
  | "old"
  /** It has a pod that is not Running and Ready, or is terminating. */
  | "unhealthy"
  /** It has no pod that has been healthy for minReadySeconds (isRunningAndAvailable). */
  | "down";

/** Of one set. */
export class StatefulSetOrdinals {
  readonly #set: StatefulSetRecord;
  readonly #places: PodPlaces;
  readonly #marks = new Marks<Mark>();
  /** That the marks are for. */
  #revision: number;
  /** Ordinals below have their marks even if they never had a pod. */
  #end = 0;

  constructor(set: StatefulSetRecord, places: PodPlaces) {
    this.#set = set;
    this.#places = places;
    this.#revision = set.revision;
  }

  /** OrderedReady takes one step at a time and waits for the pod before. */
  nextAction(now: Micros): Action {
    const { revision, replicas, parallel } = this.#set;
    if (this.#revision !== revision) this.#places.touchAll();
    this.#revision = revision;
    while (this.#end < replicas) this.#places.touch(this.#end++);
    for (const ordinal of this.#places.takeChanged(now))
      this.#marks.set(ordinal, this.#marksOf(ordinal, now));
    const scaling = parallel ? this.#scaleAtOnce() : (this.#fill() ?? this.#condemn());
    return scaling ?? this.#update() ?? WAIT;
  }

  #marksOf(ordinal: number, now: Micros): Mark[] {
    const pod = this.#places.on(ordinal).at(-1);
    if (pod === undefined) return ["missing", "down"];
    if (isTerminating(pod)) return ["present", "unhealthy", "down"];
    const marks: Mark[] = ["present", "staying"];
    if (isTerminal(pod)) marks.push("ended");
    if (pod.revision !== this.#set.revision) marks.push("old");
    if (pod.phase !== "Running" || !pod.ready) marks.push("unhealthy", "down");
    else if (!isAvailable(pod, this.#set.minReadySeconds, now)) marks.push("down");
    return marks;
  }

  /** Missing pods are made, else ended ones go, else those beyond `replicas`, from the highest ordinal down. */
  #scaleAtOnce(): Action | undefined {
    const { replicas } = this.#set;
    const ordinals = this.#marks.with("missing").lowest(ALL, replicas);
    if (ordinals.length > 0) return { kind: "create", ordinals };
    return (
      this.#deletion(this.#marks.with("ended").lowest(ALL, replicas)) ??
      this.#deletion(this.#marks.with("staying").highest(ALL, replicas))
    );
  }

  /** The lowest ordinal that does not serve: its pod is made, or replaced if it has ended, or waited for. */
  #fill(): Action | undefined {
    const [ordinal] = this.#marks.with("down").lowest(1, this.#set.replicas);
    if (ordinal === undefined) return undefined;
    if (this.#marks.has(ordinal, "missing")) return { kind: "create", ordinals: [ordinal] };
    return this.#marks.has(ordinal, "ended") ? this.#deletion([ordinal]) : WAIT;
  }

  /** Of pods beyond `replicas` the highest goes. */
  #condemn(): Action | undefined {
    const { replicas } = this.#set;
    const marks = this.#marks;
    const [highest] = marks.with("present").highest(1, replicas);
    if (highest === undefined) return undefined;
    if (!marks.has(highest, "staying")) return WAIT;
    // An unhealthy pod is waited for, unless it is the first unhealthy one of all.
    const firstUnhealthy =
      marks.has(highest, "unhealthy") && marks.with("unhealthy").highest(1, replicas, highest).length === 0;
    return !marks.has(highest, "down") || firstUnhealthy ? this.#deletion([highest]) : WAIT;
  }

  /** Rolling update from the highest ordinal down to the partition, one pod at a time, Parallel sets included. */
  #update(): Action | undefined {
    const { onDelete, maxUnavailable, partition = 0, replicas } = this.#set;
    if (onDelete) return undefined;
    if (maxUnavailable !== undefined) return this.#updateSeveral(maxUnavailable);
    const [old] = this.#marks.with("old").highest(1, partition, replicas);
    if (old === undefined) return undefined;
    const isWaiting = this.#marks.with("down").highest(1, old + 1, replicas).length > 0;
    return isWaiting ? WAIT : this.#deletion([old]);
  }

  /**
   * With the feature gate MaxUnavailableStatefulSet, from the highest ordinal down to the partition: as many as may still be
   * missed. Whoever is unavailable counts, below the partition and of the old template too (updateStatefulSetAfterInvariantEstablished
   * of 1.36).
   */
  #updateSeveral(maxUnavailable: IntOrPercent): Action | undefined {
    const { partition = 0, replicas } = this.#set;
    const allowed = Math.max(1, resolveIntOrPercent(maxUnavailable, replicas, "down"));
    const left = allowed - this.#marks.with("down").countBelow(replicas);
    return this.#deletion(this.#marks.with("old").highest(left, partition, replicas));
  }

  /** undefined where there are none. */
  #deletion(ordinals: readonly number[]): Action | undefined {
    const pods = ordinals.map((ordinal) =>
      present(this.#places.on(ordinal).at(-1), "what is deleted is there"),
    );
    return pods.length > 0 ? { kind: "delete", pods } : undefined;
  }
}
