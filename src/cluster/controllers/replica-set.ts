/**
 * The ReplicaSet controller (pkg/controller/replicaset), which keeps the number of active pods equal to
 * `replicas`.
 */

import type { ClusterCore, Controller } from "../core.ts";
import type { PodRecord, ReplicaSetRecord, ReplicaSetStatus } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import type { ApiChange, NewPod } from "../store/writes.ts";
import { ControllerLoop } from "./controller-loop.ts";
import { replicaSetSurplus } from "./pod-ranking.ts";
import { isActive, isAvailable } from "./pods.ts";
import { ReplicaCounts } from "./replica-counts.ts";
import type { WorkQueues } from "./work-queue.ts";

/** The maximum number of creations or deletions per sync (replicaset.BurstReplicas). */
const BURST_REPLICAS = 500;

export class ReplicaSetController implements Controller {
  readonly name = "replicaset-controller";
  readonly #core: ClusterCore;
  readonly #loop: ControllerLoop;
  readonly #counts: ReplicaCounts;
  /** The highest pod id that this controller's watch has delivered. */
  #lastObservedPod = -1;

  constructor(core: ClusterCore, queues: WorkQueues) {
    this.#core = core;
    this.#counts = new ReplicaCounts(core.store);
    this.#loop = new ControllerLoop(core, queues, this.name, (id, done) => this.#sync(id, done));
  }

  start(centre: number): void {
    this.#lastObservedPod = this.#core.store.pods.length - 1;
    this.#loop.start(centre, this.#core.store.replicaSets.length);
  }

  stop(): void {
    this.#loop.stop();
  }

  onChange(change: ApiChange): void {
    switch (change.type) {
      case "replicaSet":
        this.#loop.queue.add(change.replicaSet);
        return;
      case "podAdded":
        this.#lastObservedPod = Math.max(this.#lastObservedPod, change.pod.id);
        this.#onPodChange(change.type, change.pod);
        return;
      case "podDeleting":
      case "podRemoved":
        this.#onPodChange(change.type, change.pod);
        return;
      case "podStatus":
      case "podBound":
        if (change.pod.owner.kind === "ReplicaSet") this.#loop.queue.add(change.pod.owner.id);
        return;
      default:
        return;
    }
  }

  #onPodChange(type: "podAdded" | "podDeleting" | "podRemoved", pod: PodRecord): void {
    if (pod.owner.kind !== "ReplicaSet") return;
    this.#loop.observePod(pod.owner.id, type, pod);
    this.#loop.queue.add(pod.owner.id);
  }

  /**
   * Returns whether the ReplicaSet has a pod that this controller's watch has not delivered yet and that the
   * controller did not create itself. This happens when a former leader is still running at the same time as
   * the new one.
   */
  #isCacheStale(id: number): boolean {
    return this.#counts.newestPod(id) > this.#lastObservedPod && this.#loop.expectations.satisfied(id);
  }

  #sync(id: number, done: (ok: boolean) => void): void {
    const replicaSet = this.#core.store.replicaSet(id);
    const isWaiting = !this.#loop.expectations.satisfied(id);
    const { now } = this.#core.sim;
    const settled = this.#isCacheStale(id)
      ? undefined
      : this.#counts.settledStatus(replicaSet, now, isWaiting);
    if (settled !== undefined) {
      this.#loop.requeueWhenAvailable(id, this.#counts.notYetAvailable(id, now), replicaSet.minReadySeconds);
      this.#writeStatus(replicaSet, settled, done);
      return;
    }
    const active = activePods(replicaSet).filter(
      (pod) => pod.id <= this.#lastObservedPod || !this.#isCacheStale(id),
    );
    // As in syncReplicaSet, the status describes the pods found at the start of the sync.
    const status = this.#statusOf(replicaSet, active);
    this.#manage(replicaSet, active, (managed) => {
      this.#writeStatus(replicaSet, status, (written) => done(managed && written));
    });
  }

  #manage(replicaSet: ReplicaSetRecord, active: readonly PodRecord[], done: (ok: boolean) => void): void {
    const { id, replicas } = replicaSet;
    const missing = replicas - active.length;
    if (missing === 0 || !this.#loop.expectations.satisfied(id)) {
      done(true);
      return;
    }
    if (missing > 0) {
      const count = Math.min(missing, BURST_REPLICAS);
      this.#loop.createPods(id, count, () => newPodOf(this.#core.store, replicaSet), done);
      return;
    }
    const count = Math.min(-missing, BURST_REPLICAS);
    const surplus = replicaSetSurplus(this.#core, active, this.#relatedPods(replicaSet), count);
    this.#loop.deletePods(id, surplus, done);
  }

  /**
   * Returns the active pods of all ReplicaSets of the same Deployment, or none if the ReplicaSet has no
   * Deployment.
   */
  #relatedPods(replicaSet: ReplicaSetRecord): readonly PodRecord[] {
    if (replicaSet.deployment < 0) return [];
    const { store } = this.#core;
    const siblings = store.deployment(replicaSet.deployment).replicaSets;
    return siblings.flatMap((id) => activePods(store.replicaSet(id)));
  }

  #statusOf(replicaSet: ReplicaSetRecord, active: readonly PodRecord[]): ReplicaSetStatus {
    const { minReadySeconds } = replicaSet;
    const now = this.#core.sim.now;
    let readyReplicas = 0;
    let availableReplicas = 0;
    for (const pod of active) {
      if (!pod.ready) continue;
      readyReplicas++;
      if (isAvailable(pod, minReadySeconds, now)) availableReplicas++;
    }
    this.#loop.requeueWhenAvailable(replicaSet.id, active, minReadySeconds);
    return {
      replicas: active.length,
      readyReplicas,
      availableReplicas,
      observedReplicas: replicaSet.replicas,
    };
  }

  #writeStatus(replicaSet: ReplicaSetRecord, status: ReplicaSetStatus, done: (ok: boolean) => void): void {
    if (sameStatus(replicaSet.status, status)) {
      done(true);
      return;
    }
    this.#loop.client.submit({ type: "replicaSetStatus", replicaSet: replicaSet.id, status }, (outcome) =>
      done(outcome === "ok"),
    );
  }
}

function activePods(replicaSet: ReplicaSetRecord): PodRecord[] {
  return [...replicaSet.pods].filter(isActive);
}

function newPodOf(store: ClusterStore, replicaSet: ReplicaSetRecord): NewPod {
  const owner = { kind: "ReplicaSet", id: replicaSet.id } as const;
  const ordinal = store.numberPod(owner);
  return {
    namespace: replicaSet.namespace,
    name: `${replicaSet.name}-${ordinal}`,
    workload: replicaSet.workload,
    template: replicaSet.template,
    owner,
    ordinal,
    incarnation: 0,
    revision: replicaSet.revision,
    onlyNode: -1,
    durationUs: Number.POSITIVE_INFINITY,
  };
}

function sameStatus(a: ReplicaSetStatus, b: ReplicaSetStatus): boolean {
  return (
    a.replicas === b.replicas &&
    a.readyReplicas === b.readyReplicas &&
    a.availableReplicas === b.availableReplicas &&
    a.observedReplicas === b.observedReplicas
  );
}
