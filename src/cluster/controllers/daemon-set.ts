/** The DaemonSet controller (pkg/controller/daemon): one pod on each node that fits, and none is moved. */

import { present } from "../../base/assert.js";
import { type DaemonEligibility, daemonEligibility, NOT_ELIGIBLE } from "../../kube/rules/daemon-pods.js";
import { compileRequiredNodeAffinity, type NodePredicate } from "../../policies/framework/node-selector.js";
import type { ClusterCore, Controller } from "../core.js";
import type { DaemonSetRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import type { ApiChange, NewPod } from "../store/writes.js";
import { ControllerLoop } from "./controller-loop.js";
import { DaemonSetNodes } from "./daemon-set-nodes.js";
import type { UpdateStep } from "./daemon-set-update.js";
import { PodPlaces } from "./pod-places.js";
import type { WorkQueues } from "./work-queue.js";

/** Creations or deletions of one sync at most (daemon.BurstReplicas). */
const BURST_REPLICAS = 250;
/** --concurrent-daemonset-syncs. */
const WORKERS = 2;

export class DaemonSetController implements Controller {
  readonly name = "daemonset-controller";
  readonly #core: ClusterCore;
  readonly #loop: ControllerLoop;
  readonly #statuses = new Map<number, string>();
  /** By set, then node; an entry is empty after its node's taints changed. */
  readonly #eligible: (DaemonEligibility | undefined)[][] = [];
  readonly #affinity: (NodePredicate | undefined)[] = [];
  /** By set. */
  readonly #places: readonly PodPlaces[];
  #nodes: readonly DaemonSetNodes[] = [];

  constructor(core: ClusterCore, queues: WorkQueues) {
    this.#core = core;
    this.#places = PodPlaces.follow(core.store, "DaemonSet");
    const sync = (id: number, done: (ok: boolean) => void): void => this.#sync(id, done);
    this.#loop = new ControllerLoop(core, queues, this.name, sync, { workers: WORKERS });
  }

  start(centre: number): void {
    const { store } = this.#core;
    const sets = store.daemonSets;
    this.#statuses.clear();
    sets.forEach(({ id, template: { spec } }) => {
      this.#eligible[id] = [];
      this.#affinity[id] = compileRequiredNodeAffinity(spec.nodeSelector, spec.affinity?.nodeAffinity);
    });
    this.#nodes = sets.map(
      (set) => new DaemonSetNodes(store, set, this.#placesOf(set), (node) => this.#eligibility(set, node)),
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
        for (const set of this.#core.store.daemonSets) this.#reconsider(set, change.node);
        return;
      case "podAdded":
      case "podDeleting":
      case "podRemoved":
        if (change.pod.owner.kind !== "DaemonSet") return;
        this.#loop.saw(change.pod.owner.id, change.type, change.pod);
        this.#loop.queue.add(change.pod.owner.id);
        return;
      case "podStatus":
        if (change.pod.owner.kind === "DaemonSet") this.#loop.queue.add(change.pod.owner.id);
        return;
      default:
        return;
    }
  }

  /** A node's taints changed: the set is synced only if that changes the answer. */
  #reconsider(set: DaemonSetRecord, node: number): void {
    const row = this.#eligible[set.id];
    const before = row?.[node];
    if (row === undefined || before === undefined) return;
    row[node] = undefined;
    const after = this.#eligibility(set, node);
    if (before.run === after.run && before.keep === after.keep) return;
    this.#placesOf(set).touch(node);
    this.#loop.queue.add(set.id);
  }

  #sync(id: number, done: (ok: boolean) => void): void {
    const set = this.#core.store.daemonSet(id);
    const finish = (ok: boolean): void => (ok ? this.#writeStatus(set, done) : done(false));
    if (!this.#loop.expectations.satisfied(id)) {
      finish(true);
      return;
    }
    const { now } = this.#core.sim;
    const nodes = present(this.#nodes[id], "who syncs has started");
    const { missing, surplus } = nodes.manage(now, BURST_REPLICAS);
    this.#loop.createPods(
      id,
      missing.length,
      (index) => newPodOf(this.#core.store, set, missing[index] ?? 0),
      (created) => {
        this.#loop.deletePods(id, surplus, (deleted) => {
          const quiet = missing.length === 0 && surplus.length === 0;
          const isUpdated = this.#placesOf(set).ofRevision(set.revision) === set.pods.size;
          if (!(created && deleted && quiet) || set.onDelete || isUpdated) finish(created && deleted);
          else this.#update(set, nodes.update(now, BURST_REPLICAS), finish);
        });
      },
    );
  }

  /** A rolling update's next step. */
  #update(set: DaemonSetRecord, { remove, create }: UpdateStep, done: (ok: boolean) => void): void {
    this.#loop.createPods(
      set.id,
      create.length,
      (index) => newPodOf(this.#core.store, set, create[index] ?? 0),
      (created) => this.#loop.deletePods(set.id, remove, (deleted) => done(created && deleted)),
    );
  }

  #placesOf({ id }: DaemonSetRecord): PodPlaces {
    return present(this.#places[id], "each set's pods are followed");
  }

  #eligibility(set: DaemonSetRecord, node: number): DaemonEligibility {
    const row = this.#eligible[set.id] ?? [];
    let answer = row[node];
    if (answer === undefined) {
      answer = this.#computeEligibility(set, node);
      row[node] = answer;
    }
    return answer;
  }

  #computeEligibility(set: DaemonSetRecord, node: number): DaemonEligibility {
    const machine = this.#core.model.topology.nodes[node];
    const { taints, unschedulable, exists } = this.#core.store.node(node);
    const affinity = this.#affinity[set.id];
    if (machine === undefined || !exists) return NOT_ELIGIBLE;
    const info = { id: node, name: machine.name, labels: machine.labels, taints, unschedulable, images: [] };
    return daemonEligibility(set.template.spec, info, affinity?.(info) ?? true);
  }

  #writeStatus(set: DaemonSetRecord, done: (ok: boolean) => void): void {
    const places = this.#placesOf(set);
    this.#loop.lookWhenAvailable(set.id, places.ripening(this.#core.sim.now), set.minReadySeconds);
    const status = [set.revision, set.pods.size, places.ready, places.ofRevision(set.revision)].join();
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
