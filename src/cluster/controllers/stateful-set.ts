/**
 * The StatefulSet controller (pkg/controller/statefulset). It keeps one pod per ordinal, and creates no
 * replacement until the previous pod is gone from the API.
 *
 * A pod that is lost during a rolling update is normally recreated with the new revision, even if the update
 * has not reached its ordinal yet. It keeps the old revision if its ordinal is below the partition. If the
 * strategy has no `rollingUpdate` settings, `status.currentReplicas` takes the place of the partition
 * (newVersionedStatefulSetPod).
 */
import { present } from "../../base/assert.ts";
import { statefulPodLabels, statefulPodName } from "../../kube/rules/desired-pods.ts";
import type { ClusterCore, Controller } from "../core.ts";
import type { StatefulSetRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import type { ApiChange, NewPod } from "../store/writes.ts";
import { ControllerLoop } from "./controller-loop.ts";
import { PodSlots } from "./pod-slots.ts";
import { StatefulSetOrdinals } from "./stateful-set-ordinals.ts";
import type { SyncResult } from "./sync-result.ts";
import type { WorkQueues } from "./work-queue.ts";

export class StatefulSetController implements Controller {
  readonly name = "statefulset-controller";
  readonly #core: ClusterCore;
  readonly #loop: ControllerLoop;
  readonly #statuses = new Map<number, string>();
  /** The pods of each StatefulSet grouped by ordinal, indexed by StatefulSet id. */
  readonly #slots: readonly PodSlots[];
  readonly #ordinals: readonly StatefulSetOrdinals[];

  constructor(core: ClusterCore, queues: WorkQueues) {
    this.#core = core;
    this.#slots = PodSlots.track(core.store, "StatefulSet");
    this.#ordinals = this.#slots.map(
      (slots, id) => new StatefulSetOrdinals(core.store.statefulSet(id), slots),
    );
    this.#loop = new ControllerLoop(core, queues, this.name, (id, done) =>
      core.observer.synced(core.store.statefulSet(id), this.#sync(id, done)),
    );
  }

  start(centre: number): void {
    this.#statuses.clear();
    this.#loop.start(centre, this.#core.store.statefulSets.length);
  }

  stop(): void {
    this.#loop.stop();
  }

  onChange(change: ApiChange): void {
    switch (change.type) {
      case "workload":
        if (change.kind === "StatefulSet") this.#loop.queue.add(change.id);
        return;
      case "podAdded":
      case "podDeleting":
      case "podRemoved":
      case "podStatus":
        if (change.pod.owner.kind === "StatefulSet") this.#loop.queue.add(change.pod.owner.id);
        return;
      default:
        return;
    }
  }

  #sync(id: number, done: (ok: boolean) => void): SyncResult {
    const set = this.#core.store.statefulSet(id);
    const action = present(this.#ordinals[id], "every StatefulSet has ordinals").nextAction(
      this.#core.sim.now,
    );
    const finish = (ok: boolean): void => (ok ? this.#writeStatus(set, done) : done(false));
    switch (action.kind) {
      case "create": {
        const { ordinals } = action;
        this.#loop.createPods(
          id,
          ordinals.length,
          (index) => newPodOf(this.#core.store, set, ordinals[index] ?? 0),
          finish,
        );
        return { waitsFor: "creation" };
      }
      case "delete":
        this.#loop.deletePods(id, action.pods, finish);
        return "progress";
      case "wait":
        finish(true);
        return action.result;
    }
  }

  #writeStatus(set: StatefulSetRecord, done: (ok: boolean) => void): void {
    const slots = present(this.#slots[set.id], "every StatefulSet has pod slots");
    const { ready } = slots;
    const updated = slots.nonTerminatingOfRevision(set.revision);
    let { currentRevision } = set.status;
    let currentReplicas = slots.nonTerminatingOfRevision(currentRevision);
    const { replicas } = set;
    this.#loop.requeueWhenAvailable(set.id, slots.notYetAvailable(this.#core.sim.now), set.minReadySeconds);
    // The rollout is complete (completeRollingUpdate).
    if (!set.onDelete && [set.pods.size, ready, updated].every((count) => count === replicas)) {
      currentRevision = set.revision;
      currentReplicas = updated;
    }
    const status = [set.revision, replicas, set.pods.size, ready, updated, currentRevision].join();
    if (this.#statuses.get(set.id) === status) {
      done(true);
      return;
    }
    const written = { currentRevision, currentReplicas };
    this.#loop.client.submit(
      { type: "statefulSetStatus", statefulSet: set.id, status: written },
      (outcome) => {
        if (outcome === "ok") this.#statuses.set(set.id, status);
        done(outcome === "ok");
      },
    );
  }
}

/** Returns the revision from which a missing pod is created. */
function revisionFor({ onDelete, partition, revision, status }: StatefulSetRecord, ordinal: number): number {
  return !onDelete && ordinal < (partition ?? status.currentReplicas) ? status.currentRevision : revision;
}

function newPodOf(store: ClusterStore, set: StatefulSetRecord, ordinal: number): NewPod {
  const owner = { kind: "StatefulSet", id: set.id } as const;
  const { name = statefulPodName(set.name, ordinal), template = set.template } = set.members?.[ordinal] ?? {};
  const revision = revisionFor(set, ordinal);
  const labels = {
    ...statefulPodLabels(template, name, ordinal),
    "controller-revision-hash": `${set.name}-${revision}`,
  };
  return {
    namespace: set.namespace,
    name,
    workload: set.workload,
    template: { ...template, labels },
    owner,
    ordinal,
    incarnation: store.numberPod(owner, ordinal),
    revision,
    onlyNode: -1,
    durationUs: Number.POSITIVE_INFINITY,
  };
}
