/** How many active pods each ReplicaSet has, and how many of them are Ready: kept by each change of a pod, not counted anew. */
import type { Micros } from "../../base/units/time.js";
import type { PodRecord, ReplicaSetRecord, ReplicaSetStatus } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import { isActive } from "./pods.js";
import { RipeningPods } from "./ripening-pods.js";

/** A pod that is not active counts nowhere. */
const INACTIVE = 0;
const ACTIVE = 1;
const READY = 2;

export class ReplicaCounts {
  /** By ReplicaSet. */
  readonly #active: number[] = [];
  readonly #ready: number[] = [];
  readonly #newest: number[] = [];
  /** How each pod counts, by its id. */
  readonly #counted: number[] = [];
  /** By ReplicaSet, of those with minReadySeconds. */
  readonly #ripening = new Map<number, RipeningPods>();
  readonly #store: ClusterStore;

  constructor(store: ClusterStore) {
    this.#store = store;
    for (const pod of store.livePods) this.#note(pod);
    store.listen((change) => {
      if ("pod" in change) this.#note(change.pod);
    });
  }

  /**
   * The status of a ReplicaSet that has as many active pods as it should, or `isWaiting` to see those that it asked for; undefined
   * where pods are to be made or deleted.
   */
  settledStatus(
    { id, replicas }: ReplicaSetRecord,
    now: Micros,
    isWaiting = false,
  ): ReplicaSetStatus | undefined {
    const active = this.#active[id] ?? 0;
    if (active !== replicas && !isWaiting) return undefined;
    const ready = this.#ready[id] ?? 0;
    const availableReplicas = ready - this.ripening(id, now).length;
    return { replicas: active, readyReplicas: ready, availableReplicas, observedReplicas: replicas };
  }

  /** The ReplicaSet's active pods that are Ready but not yet available. */
  ripening(id: number, now: Micros): PodRecord[] {
    const pods = this.#ripening.get(id);
    return pods === undefined ? [] : [...pods.at(now)].filter(isActive);
  }

  /** Id of the ReplicaSet's newest pod, or -1. */
  newestPod(id: number): number {
    return this.#newest[id] ?? -1;
  }

  #ripeningOf(id: number): RipeningPods | undefined {
    const { minReadySeconds } = this.#store.replicaSet(id);
    if (minReadySeconds > 0 && !this.#ripening.has(id))
      this.#ripening.set(id, new RipeningPods(minReadySeconds));
    return this.#ripening.get(id);
  }

  #note(pod: PodRecord): void {
    if (pod.owner.kind !== "ReplicaSet") return;
    const { id } = pod.owner;
    const before = this.#counted[pod.id] ?? INACTIVE;
    const after = pod.removed || !isActive(pod) ? INACTIVE : pod.ready ? READY : ACTIVE;
    this.#ripeningOf(id)?.note(pod);
    if (after === before) return;
    this.#counted[pod.id] = after;
    if (pod.id > this.newestPod(id)) this.#newest[id] = pod.id;
    this.#active[id] = (this.#active[id] ?? 0) + Math.min(after, ACTIVE) - Math.min(before, ACTIVE);
    if (after === READY) this.#ready[id] = (this.#ready[id] ?? 0) + 1;
    if (before === READY) this.#ready[id] = (this.#ready[id] ?? 0) - 1;
  }
}
