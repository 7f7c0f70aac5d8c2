/**
 * Turns the changes to API objects into transitions for the trackers. A change carries only the new state, so the
 * previous state of each pod and node is kept here.
 */

import { unreachable } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import { IdSet } from "../../engine/id-set.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import type { Taint } from "../../kube/api/tolerations.ts";
import type { Model } from "../model/model.ts";
import type { Observer } from "../observer.ts";
import type { NodeReady, PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import type { ApiChange } from "../store/writes.ts";
import { workloadNameOf } from "./shortfall.ts";
import type { Trackers } from "./trackers.ts";

export class StoreWatcher {
  readonly #model: Model;
  readonly #store: ClusterStore;
  readonly #now: () => Micros;
  readonly #trackers: Trackers;
  readonly #observer: Pick<Observer, "pod">;
  readonly #ready = new IdSet();
  readonly #ended = new IdSet();
  readonly #nodeReady = new Map<number, NodeReady>();
  readonly #nodeTaints = new Map<number, readonly Taint[]>();
  /**
   * Set only during an etcd restore. For each workload, it holds the pods that the restore has removed and
   * that have not yet been matched with a pod that it brings back.
   */
  #removedByRestore: Map<string, PodRecord[]> | undefined;

  constructor(
    model: Model,
    store: ClusterStore,
    now: () => Micros,
    trackers: Trackers,
    observer: Pick<Observer, "pod">,
  ) {
    this.#model = model;
    this.#store = store;
    this.#now = now;
    this.#trackers = trackers;
    this.#observer = observer;
    store.listen((change) => this.#onChange(change));
  }

  recordInitialState(): void {
    for (const pod of this.#store.livePods) {
      if (isTerminal(pod)) this.#ended.add(pod.id);
      else if (pod.node < 0) this.#trackers.usage.podPending(0, 1);
      else this.#trackers.usage.allocate(pod, 0);
      if (pod.ready) {
        this.#ready.add(pod.id);
        this.#trackers.usage.podReady(0, 1);
      }
    }
    for (const { id, ready, taints } of this.#store.nodes) {
      if (ready !== "True") this.#trackers.usage.nodeReady(0, -1);
      this.#nodeReady.set(id, ready);
      this.#nodeTaints.set(id, taints);
    }
  }

  restoring(isUnderWay: boolean): void {
    this.#removedByRestore = isUnderWay ? new Map() : undefined;
  }

  #onChange(change: ApiChange): void {
    const now = this.#now();
    switch (change.type) {
      case "podAdded":
        if (change.pod.node < 0) this.#trackers.usage.podPending(now, 1);
        else this.#trackers.usage.allocate(change.pod, now);
        this.#matchRemovedByRestore(change.pod, now);
        this.#trackers.recovery.podCreated(change.pod, now);
        this.#observer.pod("created", change.pod);
        break;
      case "podBound":
        this.#trackers.usage.podPending(now, -1);
        this.#trackers.usage.allocate(change.pod, now);
        this.#trackers.recovery.podReached(change.pod, "scheduled", now);
        this.#trackers.count("bindings");
        this.#trackers.pods.bound(change.pod);
        this.#observer.pod("bound", change.pod);
        break;
      case "podStatus":
        this.#podStatus(change.pod);
        break;
      case "podDeleting":
        this.#deleting(change.pod);
        this.#observer.pod("deleting", change.pod);
        break;
      case "podRemoved":
        this.#podRemoved(change.pod);
        break;
      case "nodeReady":
        this.#readyChanged(change.node, change.ready);
        break;
      case "nodeTaints":
        this.#taintsChanged(change.node);
        break;
      case "endpoints":
        this.#endpointsChanged(change.service, change.pods);
        break;
      case "nodeRemoved":
        this.#nodeRemoved(change.node);
        break;
      case "nodeAdded":
        this.#trackers.usage.setNodePresent(this.#store.node(change.node), now, true);
        this.#trackers.capacities.mayHaveGrown(now);
        break;
      case "replicaSet": {
        this.#trackers.conditions.pods.replicaSetChanged(change.replicaSet, now);
        const { deployment, workload } = this.#store.replicaSet(change.replicaSet);
        if (deployment < 0) this.#trackers.recovery.demandChanged(now, workload);
        break;
      }
      case "workload":
        this.#trackers.recovery.demandChanged(now, workloadNameOf(this.#store, change));
        this.#trackers.conditions.rollouts.workloadChanged(workloadNameOf(this.#store, change), now);
        this.#trackers.capacities.workloadChanged(workloadNameOf(this.#store, change), now);
        break;
      case "podNominated":
      case "podGates":
        break;
      default:
        unreachable(change);
    }
  }

  /**
   * Called for each added pod. During an etcd restore, it records one of the workload's removed pods as lost.
   * A pod that the restore removes thus counts as lost only if the restore brings back another pod of the
   * same workload.
   */
  #matchRemovedByRestore({ workload }: PodRecord, now: Micros): void {
    const before = this.#removedByRestore?.get(workload)?.shift();
    if (before !== undefined) this.#trackers.recovery.podRemovedByRestore(before, now);
  }

  #podStatus(pod: PodRecord): void {
    if (isTerminal(pod) && this.#ended.add(pod.id)) {
      this.#trackers.recovery.podEnded(pod, this.#now());
      if (pod.node < 0) this.#trackers.usage.podPending(this.#now(), -1);
      this.#trackers.usage.release(pod, this.#now());
      this.#observer.pod(pod.phase === "Succeeded" ? "succeeded" : "failed", pod);
    }
    this.#setReady(pod, pod.ready);
  }

  #setReady(pod: PodRecord, ready: boolean): void {
    if (this.#ready.has(pod.id) === ready) return;
    const now = this.#now();
    if (ready) {
      this.#ready.add(pod.id);
      // After an etcd restore, a pod on a powered-off node can be Ready in the API. That status is stale, so
      // it does not count as a recovery.
      if (!this.#trackers.recovery.failedNodes.isStopped(pod)) {
        this.#trackers.recovery.podReady(pod, now);
        this.#trackers.recovery.podReached(pod, "started", now);
      }
      if (pod.readyUs === now) this.#trackers.pods.started(pod);
    } else this.#ready.delete(pod.id);
    this.#trackers.usage.podReady(now, ready ? 1 : -1);
    this.#observer.pod(ready ? "ready" : "notReady", pod);
  }

  #deleting(pod: PodRecord): void {
    this.#trackers.recovery.podDeleting(pod, this.#now());
    if (pod.disruptionReason === "DeletionByTaintManager") {
      this.#trackers.conditions.evicted(pod.node);
      this.#trackers.count("evictions");
    }
    if (pod.disruptionReason === "PreemptionByScheduler") this.#trackers.count("preemptions");
  }

  #podRemoved(pod: PodRecord): void {
    const now = this.#now();
    if (pod.deletingUs < 0) {
      if (!isTerminal(pod)) this.#noteRemovedByRestore(pod);
      // A pod without a grace period is removed without first being marked for deletion, so its deletion is
      // recorded here.
      this.#deleting(pod);
    }
    if (pod.node < 0 && !isTerminal(pod)) this.#trackers.usage.podPending(now, -1);
    this.#trackers.usage.release(pod, now);
    this.#setReady(pod, false);
    this.#observer.pod("removed", pod);
  }

  #noteRemovedByRestore(pod: PodRecord): void {
    const removed = this.#removedByRestore?.get(pod.workload);
    if (removed === undefined) this.#removedByRestore?.set(pod.workload, [pod]);
    else removed.push(pod);
  }

  #readyChanged(node: number, ready: NodeReady): void {
    const now = this.#now();
    const before = this.#nodeReady.get(node) ?? "True";
    this.#nodeReady.set(node, ready);
    if (before === "True" && ready !== "True") this.#trackers.usage.nodeReady(now, -1);
    if (before !== "True" && ready === "True") this.#trackers.usage.nodeReady(now, 1);
    if (ready === "Unknown") this.#trackers.recovery.nodeUnknown(node, now);
    if (before !== ready) this.#trackers.conditions.nodeReady(node, ready, now);
    this.#trackers.log.nodeReady(node, ready, now);
  }

  #taintsChanged(node: number): void {
    const before = this.#nodeTaints.get(node) ?? this.#model.topology.nodes[node]?.taints ?? [];
    const after = this.#store.node(node).taints;
    this.#nodeTaints.set(node, after);
    const has = (taints: readonly Taint[], taint: Taint): boolean =>
      taints.some((other) => other.key === taint.key && other.effect === taint.effect);
    for (const taint of before)
      if (!has(after, taint)) this.#tainted("removed", node, taint.key, taint.effect);
    for (const taint of after) if (!has(before, taint)) this.#tainted("added", node, taint.key, taint.effect);
  }

  #tainted(action: "added" | "removed", node: number, key: string, effect: string): void {
    const now = this.#now();
    if (action === "added" && effect === "NoExecute") this.#trackers.recovery.noExecute(node, now);
    this.#trackers.log.taint(action, node, key, effect, now);
  }

  #endpointsChanged(service: number, pods: readonly number[]): void {
    const now = this.#now();
    // With several clusters, `pods` are those of one.
    const { endpoints } = this.#store.service(service);
    this.#trackers.recovery.endpoints(service, endpoints, (pod) => this.#store.pod(pod).services, now);
    this.#trackers.causes.published(pods, now);
    this.#trackers.log.endpoints(service, pods, now);
  }

  #nodeRemoved(node: number): void {
    const now = this.#now();
    if (this.#nodeReady.get(node) === "True") this.#trackers.usage.nodeReady(now, -1);
    this.#nodeReady.set(node, "Unknown");
    this.#nodeTaints.set(node, []);
    this.#trackers.usage.setNodePresent(this.#store.node(node), now, false);
    this.#trackers.recovery.demandChanged(now);
    this.#trackers.log.nodeRemoved(node, now);
  }
}
