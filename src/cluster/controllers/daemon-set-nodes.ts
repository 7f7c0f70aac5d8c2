/** What a DaemonSet has to do on which nodes: found anew only where its pods, or what a node allows, have changed. */

import type { Micros } from "../../base/units/time.js";
import { isTerminal } from "../../kube/api/pods.js";
import type { DaemonEligibility } from "../../kube/rules/daemon-pods.js";
import type { DaemonSetRecord, PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import {
  maySurge,
  surplusOfSurge,
  type UpdateMark,
  type UpdateStep,
  updateMarksOf,
  updateStep,
} from "./daemon-set-update.js";
import { Marks } from "./marks.js";
import type { PodPlaces } from "./pod-places.js";
import { isTerminating } from "./pods.js";

/** Of one set, for one term of a leader. Who changes a node's eligibility touches its place. */
export class DaemonSetNodes {
  readonly #store: ClusterStore;
  readonly #set: DaemonSetRecord;
  readonly #places: PodPlaces;
  readonly #eligibility: (node: number) => DaemonEligibility;
  readonly #byNode = new Marks<"wanted" | "missing" | "surplus">();
  /** By the id of a node's oldest pod: an update takes nodes in that order. */
  readonly #byAge = new Marks<UpdateMark>();
  /** That id by node. */
  readonly #oldest = new Map<number, number>();
  /** That the marks are for. */
  #revision: number;

  constructor(
    store: ClusterStore,
    set: DaemonSetRecord,
    places: PodPlaces,
    eligibility: (node: number) => DaemonEligibility,
  ) {
    this.#store = store;
    this.#set = set;
    this.#places = places;
    this.#eligibility = eligibility;
    this.#revision = set.revision;
    for (const { id } of store.nodes) places.touch(id);
  }

  /** The first nodes without their pod, and pods that should not be (podsShouldBeOnNode); of each `most` at most. */
  manage(now: Micros, most: number): { missing: number[]; surplus: PodRecord[] } {
    this.#markChanged(now);
    const crowded = this.#byNode.with("surplus").lowest(most);
    return {
      missing: this.#byNode.with("missing").lowest(most),
      surplus: crowded.flatMap((node) => this.#surplusOn(node, now)).slice(0, most),
    };
  }

  /** A rolling update's next step, with `most` of each at most. */
  update(now: Micros, most: number): UpdateStep {
    this.#markChanged(now);
    const podsWith = (oldest: number) => this.#places.on(this.#store.pod(oldest).onlyNode);
    return updateStep(this.#set, this.#byAge, podsWith, { wanted: this.#byNode.with("wanted").size, most });
  }

  #markChanged(now: Micros): void {
    if (this.#revision !== this.#set.revision) this.#places.touchAll();
    this.#revision = this.#set.revision;
    for (const node of this.#places.takeChanged(now)) this.#mark(node, now);
  }

  #mark(node: number, now: Micros): void {
    const pods = this.#places.on(node);
    const { run } = this.#eligibility(node);
    const marks: ("wanted" | "missing" | "surplus")[] = run ? ["wanted"] : [];
    if (run && pods.length === 0) marks.push("missing");
    if (this.#surplusOn(node, now).length > 0) marks.push("surplus");
    this.#byNode.set(node, marks);

    const before = this.#oldest.get(node);
    const oldest = pods[0]?.id;
    if (before !== undefined && before !== oldest) this.#byAge.set(before, []);
    if (oldest === undefined) return;
    this.#oldest.set(node, oldest);
    this.#byAge.set(oldest, updateMarksOf(this.#set, pods, run, now));
  }

  #surplusOn(node: number, now: Micros): PodRecord[] {
    const pods = this.#places.on(node);
    const { keep } = this.#eligibility(node);
    const surging = maySurge(this.#set);
    const surplus: PodRecord[] = [];
    let kept = 0;
    for (const pod of pods) {
      if (isTerminating(pod)) continue;
      if (!keep || isTerminal(pod) || (kept > 0 && !surging)) surplus.push(pod);
      else kept++;
    }
    if (surging && keep) surplus.push(...surplusOfSurge(this.#set, pods, now));
    return surplus;
  }
}
