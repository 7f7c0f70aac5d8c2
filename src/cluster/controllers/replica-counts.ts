/**
 * The number of active and Ready pods of each ReplicaSet. The counts are updated on each pod change instead
 * of being recomputed.
 */
import type { Micros } from "../../base/units/time.ts";
import type { PodRecord, ReplicaSetRecord, ReplicaSetStatus } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import { NotYetAvailablePods } from "./not-yet-available-pods.ts";
import { isActive } from "./pods.ts";

/**
 * The state in which a pod is counted for its ReplicaSet. Inactive pods, which are terminating or terminated,
 * are not counted at all.
 */
const INACTIVE = 0;
const ACTIVE = 1;
const READY = 2;

export class ReplicaCounts {
  /** Indexed by ReplicaSet id. */
  readonly #active: number[] = [];
  readonly #ready: number[] = [];
  readonly #newest: number[] = [];
  /** How each pod is currently counted, by pod id. */
  readonly #counted: number[] = [];
  /**
   * The pods that are Ready but not yet available, by ReplicaSet id. Only ReplicaSets that set
   * `minReadySeconds` have an entry.
   */
  readonly #notYetAvailable = new Map<number, NotYetAvailablePods>();
  readonly #store: ClusterStore;

  constructor(store: ClusterStore) {
    this.#store = store;
    for (const pod of store.livePods) this.#update(pod);
    store.listen((change) => {
      if ("pod" in change) this.#update(change.pod);
    });
  }

  /**
   * Returns the status of a ReplicaSet that needs no action, or undefined if pods have to be created or
   * deleted. No action is needed if the ReplicaSet has the desired number of active pods, or if the
   * controller is still waiting to observe its earlier creations and deletions (`isWaiting`).
   */
  settledStatus(
    { id, replicas }: ReplicaSetRecord,
    now: Micros,
    isWaiting = false,
  ): ReplicaSetStatus | undefined {
    const active = this.#active[id] ?? 0;
    if (active !== replicas && !isWaiting) return undefined;
    const ready = this.#ready[id] ?? 0;
    const availableReplicas = ready - this.notYetAvailable(id, now).length;
    return { replicas: active, readyReplicas: ready, availableReplicas, observedReplicas: replicas };
  }

  /** Returns the ReplicaSet's active pods that are Ready but not yet available. */
  notYetAvailable(id: number, now: Micros): PodRecord[] {
    const pods = this.#notYetAvailable.get(id);
    return pods === undefined ? [] : [...pods.at(now)].filter(isActive);
  }

  /** Returns the id of the ReplicaSet's newest pod, or -1. */
  newestPod(id: number): number {
    return this.#newest[id] ?? -1;
  }

  #notYetAvailableOf(id: number): NotYetAvailablePods | undefined {
    const { minReadySeconds } = this.#store.replicaSet(id);
    if (minReadySeconds > 0 && !this.#notYetAvailable.has(id))
      this.#notYetAvailable.set(id, new NotYetAvailablePods(minReadySeconds));
    return this.#notYetAvailable.get(id);
  }

  #update(pod: PodRecord): void {
    if (pod.owner.kind !== "ReplicaSet") return;
    const { id } = pod.owner;
    const before = this.#counted[pod.id] ?? INACTIVE;
    const after = pod.removed || !isActive(pod) ? INACTIVE : pod.ready ? READY : ACTIVE;
    this.#notYetAvailableOf(id)?.update(pod);
    if (after === before) return;
    this.#counted[pod.id] = after;
    if (pod.id > this.newestPod(id)) this.#newest[id] = pod.id;
    this.#active[id] = (this.#active[id] ?? 0) + Math.min(after, ACTIVE) - Math.min(before, ACTIVE);
    if (after === READY) this.#ready[id] = (this.#ready[id] ?? 0) + 1;
    if (before === READY) this.#ready[id] = (this.#ready[id] ?? 0) - 1;
  }
}
