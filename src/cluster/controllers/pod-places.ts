/**
 * The pods of StatefulSets and DaemonSets by their places (ordinals, nodes), with the counts of a status and the places where
 * something has changed: kept by each change of a pod, so that a sync looks at those alone.
 */
import type { Micros } from "../../base/units/time.js";
import type { DaemonSetRecord, PodRecord, StatefulSetRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import { isTerminating, keepIn } from "./pods.js";
import { RipeningPods } from "./ripening-pods.js";

/** Of one set. */
export class PodPlaces {
  readonly #byPlace = new Map<number, readonly PodRecord[]>();
  readonly #ready = new Set<PodRecord>();
  readonly #terminating = new Set<PodRecord>();
  /** By revision: all, and those that are terminating. */
  readonly #ofRevision: number[] = [];
  readonly #terminatingOfRevision: number[] = [];
  readonly #ripening: RipeningPods;
  #changed = new Set<number>();

  /** For each set of the kind, by its id; they follow the store from now on. */
  static follow(store: ClusterStore, kind: "StatefulSet" | "DaemonSet"): readonly PodPlaces[] {
    const sets = kind === "StatefulSet" ? store.statefulSets : store.daemonSets;
    const places = sets.map((set) => new PodPlaces(set));
    if (places.length === 0) return places;
    store.listen((change) => {
      if (!("pod" in change) || change.pod.owner.kind !== kind) return;
      const ofSet = places[change.pod.owner.id] as PodPlaces;
      ofSet.#note(change.pod);
    });
    return places;
  }

  private constructor({ pods, minReadySeconds }: StatefulSetRecord | DaemonSetRecord) {
    this.#ripening = new RipeningPods(minReadySeconds, ({ ordinal }) => this.touch(ordinal));
    for (const pod of pods) this.#note(pod);
  }

  /** Terminating ones included, in order of creation. */
  on(place: number): readonly PodRecord[] {
    return this.#byPlace.get(place) ?? [];
  }

  /** How many are Ready, terminating or not. */
  get ready(): number {
    return this.#ready.size;
  }

  /** How many are of the revision, terminating or not. */
  ofRevision(revision: number): number {
    return this.#ofRevision[revision] ?? 0;
  }

  /** Those of them that are not terminating. */
  stayingOfRevision(revision: number): number {
    return this.ofRevision(revision) - (this.#terminatingOfRevision[revision] ?? 0);
  }

  /** Those that are Ready but not yet available. */
  ripening(now: Micros): Iterable<PodRecord> {
    return this.#ripening.at(now);
  }

  /** The place counts as changed. */
  touch(place: number): void {
    this.#changed.add(place);
  }

  /** Each place with a pod does. */
  touchAll(): void {
    for (const place of this.#byPlace.keys()) this.touch(place);
  }

  /** Places where a pod has come, gone, changed or become available since the last call. */
  takeChanged(now: Micros): Iterable<number> {
    this.#ripening.at(now);
    const changed = this.#changed;
    this.#changed = new Set();
    return changed;
  }

  #note(pod: PodRecord): void {
    const { ordinal, revision, removed } = pod;
    this.touch(ordinal);
    this.#ripening.note(pod);
    const there = this.on(ordinal);
    if (there.includes(pod) === removed) {
      this.#byPlace.set(ordinal, removed ? there.filter((other) => other !== pod) : [...there, pod]);
      this.#ofRevision[revision] = this.ofRevision(revision) + (removed ? -1 : 1);
    }
    keepIn(this.#ready, pod, pod.ready);
    const more = keepIn(this.#terminating, pod, !removed && isTerminating(pod));
    this.#terminatingOfRevision[revision] = (this.#terminatingOfRevision[revision] ?? 0) + more;
  }
}
