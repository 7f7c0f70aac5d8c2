/** How many active pods each ReplicaSet has, and how many of them are Ready: kept by each change of a pod, not counted anew. */
import type { PodRecord, ReplicaSetRecord, ReplicaSetStatus } from "../records.js";
import type { ClusterStore } from "../store.js";
import { isActive } from "./pods.js";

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

  constructor(store: ClusterStore) {
    for (const pod of store.livePods) this.#note(pod);
    store.listen((change) => {
      if ("pod" in change) this.#note(change.pod);
    });
  }

  /**
   * The status of a ReplicaSet that has as many active pods as it should, or `isWaiting` to see those that it asked for; undefined
   * where pods are to be made or deleted, or where being available is more than being Ready.
   */
  settledStatus(
    { id, replicas, minReadySeconds }: ReplicaSetRecord,
    isWaiting = false,
  ): ReplicaSetStatus | undefined {
    const active = this.#active[id] ?? 0;
    if ((active !== replicas && !isWaiting) || minReadySeconds > 0) return undefined;
    const ready = this.#ready[id] ?? 0;
    return { replicas: active, readyReplicas: ready, availableReplicas: ready, observedReplicas: replicas };
  }

  /** Id of the ReplicaSet's newest pod, or -1. */
  newestPod(id: number): number {
    return this.#newest[id] ?? -1;
  }

  #note(pod: PodRecord): void {
    if (pod.owner.kind !== "ReplicaSet") return;
    const { id } = pod.owner;
    const before = this.#counted[pod.id] ?? INACTIVE;
    const after = pod.removed || !isActive(pod) ? INACTIVE : pod.ready ? READY : ACTIVE;
    if (after === before) return;
    this.#counted[pod.id] = after;
    if (pod.id > this.newestPod(id)) this.#newest[id] = pod.id;
    this.#active[id] = (this.#active[id] ?? 0) + Math.min(after, ACTIVE) - Math.min(before, ACTIVE);
    if (after === READY) this.#ready[id] = (this.#ready[id] ?? 0) + 1;
    if (before === READY) this.#ready[id] = (this.#ready[id] ?? 0) - 1;
  }
}
