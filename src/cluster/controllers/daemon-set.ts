/** The DaemonSet controller (pkg/controller/daemon), which keeps one pod on each eligible node. */

import { present } from "../../base/assert.ts";
import type { DaemonEligibility } from "../../kube/rules/daemon-pods.ts";
import { compileRequiredNodeAffinity, type NodePredicate } from "../../policies/framework/node-selector.ts";
import type { ClusterCore, Controller } from "../core.ts";
import type { DaemonSetRecord, PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import type { ApiChange, NewPod } from "../store/writes.ts";
import { ControllerLoop } from "./controller-loop.ts";
import { DaemonSetNodes, eligibilityOf } from "./daemon-set-nodes.ts";
import type { UpdateStep } from "./daemon-set-update.ts";
import { FailedPodsBackoff } from "./failed-pods-backoff.ts";
import { PodSlots } from "./pod-slots.ts";
import type { SyncResult } from "./sync-result.ts";
import type { WorkQueues } from "./work-queue.ts";

/** The maximum number of creations or deletions per sync (daemon.BurstReplicas). */
const BURST_REPLICAS = 250;
/** The default of --concurrent-daemonset-syncs. */
const WORKERS = 2;

export class DaemonSetController implements Controller {
  readonly name = "daemonset-controller";
  readonly #core: ClusterCore;
  readonly #loop: ControllerLoop;
  readonly #statuses = new Map<number, string>();
  /**
   * Caches whether a node may run a DaemonSet's pod, indexed by DaemonSet id and then by node id. An entry is
   * recomputed when the node is added or removed, or its taints change.
   */
  readonly #eligible: (DaemonEligibility | undefined)[][] = [];
  readonly #affinity: (NodePredicate | undefined)[] = [];
  /** The pods of each DaemonSet grouped by node, indexed by DaemonSet id. */
  readonly #slots: readonly PodSlots[];
  #nodes: readonly DaemonSetNodes[] = [];
  #backoff = new FailedPodsBackoff();

  constructor(core: ClusterCore, queues: WorkQueues) {
    this.#core = core;
    this.#slots = PodSlots.track(core.store, "DaemonSet");
    const sync = (id: number, done: (ok: boolean) => void): void =>
      core.observer.synced(core.store.daemonSet(id), this.#sync(id, done));
    this.#loop = new ControllerLoop(core, queues, this.name, sync, { workers: WORKERS });
  }

  start(centre: number): void {
    const { store } = this.#core;
    const sets = store.daemonSets;
    this.#statuses.clear();
    this.#backoff = new FailedPodsBackoff();
    sets.forEach(({ id, template: { spec } }) => {
      this.#eligible[id] = [];
      this.#affinity[id] = compileRequiredNodeAffinity(spec.nodeSelector, spec.affinity?.nodeAffinity);
    });
    this.#nodes = sets.map(
      (set) => new DaemonSetNodes(store, set, this.#slotsOf(set), (node) => this.#eligibility(set, node)),
    );
    this.#loop.start(centre, sets.length);
  }

  stop(): void {
    this.#loop.stop();
  }

  onChange(change: ApiChange): void {
    switch (change.type) {
      case "workload":
        if (change.kind === "DaemonSet") this.#loop.queue.add(change.id);
        return;
      case "nodeAdded":
      case "nodeRemoved":
      case "nodeTaints":
        for (const set of this.#core.store.daemonSets) this.#onNodeChanged(set, change.node);
        return;
      case "podAdded":
      case "podDeleting":
      case "podRemoved":
        if (change.pod.owner.kind !== "DaemonSet") return;
        this.#loop.observePod(change.pod.owner.id, change.type, change.pod);
        this.#loop.queue.add(change.pod.owner.id);
        return;
      case "podStatus":
        if (change.pod.owner.kind === "DaemonSet") this.#loop.queue.add(change.pod.owner.id);
        return;
      default:
        return;
    }
  }

  /** Handles a change to a node, and queues the DaemonSet only if the node's eligibility changed. */
  #onNodeChanged(set: DaemonSetRecord, node: number): void {
    const row = this.#eligible[set.id];
    const before = row?.[node];
    if (row === undefined || before === undefined) return;
    row[node] = undefined;
    const after = this.#eligibility(set, node);
    if (before.run === after.run && before.keep === after.keep) return;
    this.#slotsOf(set).touch(node);
    this.#loop.queue.add(set.id);
  }

  #sync(id: number, done: (ok: boolean) => void): SyncResult {
    const set = this.#core.store.daemonSet(id);
    const finish = (ok: boolean): void => (ok ? this.#writeStatus(set, done) : done(false));
    if (!this.#loop.expectations.satisfied(id)) {
      finish(true);
      return "progress";
    }
    const { now } = this.#core.sim;
    const nodes = present(this.#nodes[id], "the controller has started before it syncs");
    const { missing, surplus: unwanted } = nodes.manage(now, BURST_REPLICAS);
    const surplus = unwanted.filter((pod) => !this.#backsOff(set, pod));
    const isSettled = missing.length === 0 && surplus.length === 0;
    const isUpdated = this.#slotsOf(set).ofRevision(set.revision) === set.pods.size;
    const step =
      !isSettled || set.onDelete || isUpdated
        ? { create: missing, remove: surplus }
        : nodes.update(now, BURST_REPLICAS);
    this.#apply(set, step, finish);
    if (step.create.length > 0) return { waitsFor: "creation" };
    if (step.remove.length > 0) return "progress";
    if (set.onDelete && !isUpdated) return { waitsFor: "deletion" };
    if (unwanted.length > 0) return { waitsFor: "backOff" };
    return nodes.wait() ?? (isUpdated ? "complete" : { waitsFor: "oldPods" });
  }

  /** Returns true if the deletion of a failed pod has to wait, and then queues the DaemonSet again. */
  #backsOff(set: DaemonSetRecord, { phase, ordinal: node }: PodRecord): boolean {
    // The back-off would change the digests of scenarios without disks.
    if (this.#core.model.disks === undefined) return false;
    if (phase !== "Failed" || !this.#eligibility(set, node).keep) return false;
    const delayUs = this.#backoff.next(set.id, node, this.#core.sim.now);
    if (delayUs > 0) this.#loop.queue.addAfter(set.id, delayUs);
    return delayUs > 0;
  }

  #apply(set: DaemonSetRecord, { remove, create }: UpdateStep, done: (ok: boolean) => void): void {
    this.#loop.createPods(
      set.id,
      create.length,
      (index) => newPodOf(this.#core.store, set, create[index] ?? 0),
      (created) => this.#loop.deletePods(set.id, remove, (deleted) => done(created && deleted)),
    );
  }

  #slotsOf({ id }: DaemonSetRecord): PodSlots {
    return present(this.#slots[id], "every DaemonSet has pod slots");
  }

  #eligibility(set: DaemonSetRecord, node: number): DaemonEligibility {
    const row = this.#eligible[set.id] ?? [];
    let eligibility = row[node];
    if (eligibility === undefined) {
      const { model, store } = this.#core;
      eligibility = eligibilityOf(model, store, node, set.template.spec, this.#affinity[set.id]);
      row[node] = eligibility;
    }
    return eligibility;
  }

  #writeStatus(set: DaemonSetRecord, done: (ok: boolean) => void): void {
    const slots = this.#slotsOf(set);
    this.#loop.requeueWhenAvailable(set.id, slots.notYetAvailable(this.#core.sim.now), set.minReadySeconds);
    const status = [set.revision, set.pods.size, slots.ready, slots.ofRevision(set.revision)].join();
    if (this.#statuses.get(set.id) === status) {
      done(true);
      return;
    }
    this.#loop.client.submitNoop((outcome) => {
      if (outcome === "ok") this.#statuses.set(set.id, status);
      done(outcome === "ok");
    });
  }
}

function newPodOf(store: ClusterStore, set: DaemonSetRecord, node: number): NewPod {
  const owner = { kind: "DaemonSet", id: set.id } as const;
  const incarnation = store.numberPod(owner, node);
  return {
    namespace: set.namespace,
    name: `${set.name}-${node}-${incarnation}`,
    workload: set.workload,
    template: set.template,
    owner,
    ordinal: node,
    incarnation,
    revision: set.revision,
    onlyNode: node,
    durationUs: Number.POSITIVE_INFINITY,
  };
}
