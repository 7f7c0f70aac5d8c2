/**
 * Indexes the pods of a StatefulSet or DaemonSet by slot. A slot is an ordinal for a StatefulSet and a node
 * for a DaemonSet. The index also keeps the pod counts for the status, and records which slots have changed.
 * It is updated on each pod change, so that a sync has to examine only the changed slots.
 */
import type { Micros } from "../../base/units/time.ts";
import type { DaemonSetRecord, PodRecord, StatefulSetRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import { NotYetAvailablePods } from "./not-yet-available-pods.ts";
import { isTerminating, setMembership } from "./pods.ts";

/**
 * The pods of one StatefulSet by ordinal, or of one DaemonSet by node. The ordinal or node is called a slot.
 */
export class PodSlots {
  readonly #bySlot = new Map<number, readonly PodRecord[]>();
  readonly #ready = new Set<PodRecord>();
  readonly #terminating = new Set<PodRecord>();
  /** The number of all pods and of terminating pods, by revision. */
  readonly #ofRevision: number[] = [];
  readonly #terminatingOfRevision: number[] = [];
  readonly #notYetAvailable: NotYetAvailablePods;
  #changed = new Set<number>();

  /**
   * Creates a pod index for each StatefulSet or each DaemonSet in the store, and returns the indexes by
   * workload id. They are kept up to date with the store from then on.
   */
  static track(store: ClusterStore, kind: "StatefulSet" | "DaemonSet"): readonly PodSlots[] {
    const sets = kind === "StatefulSet" ? store.statefulSets : store.daemonSets;
    const slots = sets.map((set) => new PodSlots(set));
    if (slots.length === 0) return slots;
    store.listen((change) => {
      if (!("pod" in change) || change.pod.owner.kind !== kind) return;
      const ofSet = slots[change.pod.owner.id] as PodSlots;
      ofSet.#update(change.pod);
    });
    return slots;
  }

  private constructor({ pods, minReadySeconds }: StatefulSetRecord | DaemonSetRecord) {
    this.#notYetAvailable = new NotYetAvailablePods(minReadySeconds, ({ ordinal }) => this.touch(ordinal));
    for (const pod of pods) this.#update(pod);
  }

  /**
   * Returns the pods with this ordinal (StatefulSet) or on this node (DaemonSet) in order of creation,
   * including terminating ones.
   */
  on(slot: number): readonly PodRecord[] {
    return this.#bySlot.get(slot) ?? [];
  }

  /** The number of Ready pods, including terminating ones. */
  get ready(): number {
    return this.#ready.size;
  }

  /** Returns the number of pods of the revision, including terminating ones. */
  ofRevision(revision: number): number {
    return this.#ofRevision[revision] ?? 0;
  }

  /** Returns the number of pods of the revision that are not terminating. */
  nonTerminatingOfRevision(revision: number): number {
    return this.ofRevision(revision) - (this.#terminatingOfRevision[revision] ?? 0);
  }

  /** Returns the pods that are Ready but not yet available. */
  notYetAvailable(now: Micros): Iterable<PodRecord> {
    return this.#notYetAvailable.at(now);
  }

  /** Marks an ordinal or node as changed, so that the next sync examines it. */
  touch(slot: number): void {
    this.#changed.add(slot);
  }

  /** Marks each ordinal or node that has ever had a pod as changed, so that the next sync examines it. */
  touchAll(): void {
    for (const slot of this.#bySlot.keys()) this.touch(slot);
  }

  /**
   * Returns the ordinals or nodes that were marked as changed since the last call, for example because a pod
   * was added, removed or updated, or became available.
   */
  takeChanged(now: Micros): Iterable<number> {
    this.#notYetAvailable.at(now);
    const changed = this.#changed;
    this.#changed = new Set();
    return changed;
  }

  #update(pod: PodRecord): void {
    const { ordinal, revision, removed } = pod;
    this.touch(ordinal);
    this.#notYetAvailable.update(pod);
    const existing = this.on(ordinal);
    if (existing.includes(pod) === removed) {
      this.#bySlot.set(ordinal, removed ? existing.filter((other) => other !== pod) : [...existing, pod]);
      this.#ofRevision[revision] = this.ofRevision(revision) + (removed ? -1 : 1);
    }
    setMembership(this.#ready, pod, pod.ready);
    const delta = setMembership(this.#terminating, pod, !removed && isTerminating(pod));
    this.#terminatingOfRevision[revision] = (this.#terminatingOfRevision[revision] ?? 0) + delta;
  }
}
