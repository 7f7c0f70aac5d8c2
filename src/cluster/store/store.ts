/**
 * The contents of etcd: the API objects of the simulated cluster, which are changed through `apply`. An
 * operation is applied when Raft has committed it, in log order, and succeeds or fails as it would in the API
 * server. Every change gets a revision, and watchers see changes in that order.
 *
 * This file provides read access and dispatches writes. The effect of each write is implemented by object
 * kind in `pods.ts`, `nodes.ts`, `workloads.ts` and `services.ts`.
 */

import { assert, unreachable } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import { BudgetCounts } from "../controllers/budget-counts.ts";
import { mayEvict } from "../controllers/pod-disruption-budget.ts";
import type { RevisionDefect } from "../model/workload.ts";
import type { ClusterDevices } from "../scheduler/cluster-devices.ts";
import { ChangeLog } from "./changes.ts";
import type { ExactPlacement } from "./exact-placement.ts";
import { NodeStorage } from "./nodes.ts";
import { PodFaults } from "./pod-faults.ts";
import { PodStorage } from "./pods.ts";
import type {
  DaemonSetRecord,
  DeploymentRecord,
  JobRecord,
  NodeRecord,
  PodController,
  PodDisruptionBudgetRecord,
  PodRecord,
  ReplicaSetRecord,
  ServiceRecord,
  StatefulSetRecord,
} from "./records.ts";
import { restoreObjects } from "./restore.ts";
import { ServiceStorage } from "./services.ts";
import { recordAt, StoreTables } from "./tables.ts";
import { WorkloadStorage } from "./workloads.ts";
import type { ApiChange, ApiWrite, ApplyOutcome, ChangeListener, NewPod, TimedWrite } from "./writes.ts";

export class ClusterStore {
  readonly #tables = new StoreTables();
  readonly #log = new ChangeLog();
  readonly #services = new ServiceStorage(this.#tables, this.#log);
  readonly #workloads = new WorkloadStorage(this.#tables, this.#log);
  readonly #nodes = new NodeStorage(this.#tables, this.#log);
  readonly #pods = new PodStorage(this.#tables, this.#log, this.#services, this.#workloads);
  /**
   * The next sequence number for the pods of each owner, by StatefulSet ordinal, Job index or node. See
   * {@link numberPod}.
   */
  readonly #podNumbers = new Map<string, number[]>();
  #budgetCounts: BudgetCounts | undefined;
  #isRestoring = false;
  #writes: TimedWrite[] | undefined;

  /** Set with the initial objects, if the model has an exact placement. */
  exact: ExactPlacement | undefined;
  /** Set by `ClusterDevices.of`. In a WeakMap, it would keep the whole cluster alive until a full garbage collection. */
  devices: ClusterDevices | undefined;
  readonly faults = new PodFaults();
  readonly pods: readonly PodRecord[] = this.#tables.pods;
  readonly nodes: readonly NodeRecord[] = this.#tables.nodes;
  readonly services: readonly ServiceRecord[] = this.#tables.services;
  readonly replicaSets: readonly ReplicaSetRecord[] = this.#tables.replicaSets;
  readonly deployments: readonly DeploymentRecord[] = this.#tables.deployments;
  readonly statefulSets: readonly StatefulSetRecord[] = this.#tables.statefulSets;
  readonly daemonSets: readonly DaemonSetRecord[] = this.#tables.daemonSets;
  readonly jobs: readonly JobRecord[] = this.#tables.jobs;
  readonly podDisruptionBudgets: readonly PodDisruptionBudgetRecord[] = this.#tables.podDisruptionBudgets;
  /** All changes in order. Unless some were forgotten, a change's revision is its index + 1. */
  readonly changes: readonly ApiChange[] = this.#log.changes;
  /** The pods that are not removed, in order of creation. */
  readonly livePods: ReadonlySet<PodRecord> = this.#pods.live;

  get revision(): number {
    return this.#log.forgottenCount + this.changes.length;
  }

  /** Empties `changes`, which saves memory if no watcher can ever fall behind. */
  forgetChanges(): void {
    this.#log.forgottenCount += this.changes.length;
    while (this.#log.changes.length > 0) this.#log.changes.pop();
  }

  /**
   * The pod counts of each PodDisruptionBudget. They are set up on first use, so do not read this before the
   * initial objects are in the store.
   */
  get budgetCounts(): BudgetCounts {
    this.#budgetCounts ??= new BudgetCounts(this);
    return this.#budgetCounts;
  }

  /** The most recently created pod, for the caller of `createPod`. */
  get lastCreated(): PodRecord | undefined {
    return this.pods.at(-1);
  }

  /**
   * Returns the mutable tables, for filling the store at time 0. Once there is a listener, all changes must
   * go through `apply`.
   */
  tablesToFill(): StoreTables {
    assert(this.#log.listeners.length === 0, "a store has no listeners while it is filled");
    return this.#tables;
  }

  listen(listener: ChangeListener): void {
    this.#log.listeners.push(listener);
  }

  /** Adds an admission check that all pods created from now on must pass. */
  admitPods(admits: (pod: NewPod) => boolean): void {
    this.#pods.admissionSteps.push(admits);
  }

  /**
   * Returns the next sequence number for a pod of this owner, starting at 0. Each `slot` (a StatefulSet
   * ordinal, a Job index or a DaemonSet's node) has its own sequence. Pod names and random numbers are
   * derived from the number. The counter advances on every call, even if the pod is then not created, so that
   * no two attempts get the same number.
   */
  numberPod({ kind, id }: PodController, slot = 0): number {
    const key = `${kind}/${id}`;
    const next = this.#podNumbers.getOrInsert(key, []);
    const number = next[slot] ?? 0;
    next[slot] = number + 1;
    return number;
  }

  /** Returns a list to which every successful write is added from now on. */
  recordWrites(): readonly TimedWrite[] {
    this.#writes = [];
    return this.#writes;
  }

  /** Fills the store with the writes of a warm-up. No watcher sees them, because each lists the objects when it starts. */
  replay(writes: readonly TimedWrite[]): void {
    for (const { write, atUs } of writes)
      assert(this.apply(write, atUs) === "ok", "a write of the warm-up succeeds again");
    this.#log.changes.length = 0;
    // Until `takeOver`, the real time would lie in the future, and no controller would count the pod as available.
    for (const pod of this.tablesToFill().pods) if (pod.ready) pod.readyChangedUs = Number.MIN_SAFE_INTEGER;
  }

  takeOver(warm: ClusterStore): boolean {
    if (this.revision > 0) return false;
    for (const pod of this.#tables.pods) pod.readyChangedUs = warm.pod(pod.id).readyChangedUs;
    for (const [owner, next] of warm.#podNumbers) this.#podNumbers.set(owner, next.slice());
    return true;
  }

  /** Applies a committed operation at time `now`. A rejected operation changes nothing. */
  apply(operation: ApiWrite, now: Micros): ApplyOutcome {
    const outcome = this.#dispatch(operation, now);
    if (outcome === "ok") this.#writes?.push({ atUs: now, write: operation });
    return outcome;
  }

  #dispatch(operation: ApiWrite, now: Micros): ApplyOutcome {
    switch (operation.type) {
      case "createPod":
        return this.#pods.create(operation.pod, now);
      case "bindPod":
        return this.#pods.bind(operation.pod, operation.node, now);
      case "podUnschedulable":
        return this.#pods.setUnschedulable(operation);
      case "removeGates":
        return this.#pods.removeGates(operation.pod);
      case "podStatus":
        return this.#pods.setStatus(operation, now);
      case "disruptionTarget":
        return this.#pods.setDisruption(operation.pod, operation.reason);
      case "evictPod": {
        const pod = this.pods[operation.pod];
        if (pod?.removed === false && !mayEvict(this, pod)) return "conflict";
        return this.#pods.evict(operation.pod, now);
      }
      case "deletePod":
        return this.#pods.delete(operation.pod, operation.gracePeriodUs, now);
      case "removePod":
        return this.#pods.remove(operation.pod, now);
      case "createNode":
        return this.#nodes.create(operation.node);
      case "deleteNode":
        return this.#nodes.delete(operation.node);
      case "touchNode":
        return this.#nodes.touch(operation.node);
      case "nodeUnschedulable":
        return this.#nodes.setUnschedulable(operation.node, operation.unschedulable);
      case "nodeReady":
        return this.#nodes.setConditions(operation.node, operation.ready, operation);
      case "nodeTaints":
        if (operation.ifVersion !== undefined && operation.ifVersion !== this.nodeVersion(operation.node))
          return "conflict";
        return this.#nodes.changeTaints(operation.node, operation.add, operation.remove);
      case "endpoints":
        return this.#services.setEndpoints(operation.service, operation.pods, operation.details);
      case "createReplicaSet":
        return this.#workloads.createReplicaSet(operation.deployment, operation.replicas);
      case "scaleReplicaSet":
        return this.#workloads.scaleReplicaSet(operation.replicaSet, operation.replicas, operation.desired);
      case "replicaSetStatus":
        return this.#workloads.setReplicaSetStatus(operation.replicaSet, operation.status);
      case "statefulSetStatus":
        return this.#workloads.setStatefulSetStatus(operation.statefulSet, operation.status);
      case "createJob":
        return this.#workloads.createJob(operation.job, now);
      case "admitJob":
        return this.#workloads.admitJob(operation);
      case "evictJob":
        return this.#workloads.evictJob(operation.job);
      case "requeueJob":
        return this.#workloads.requeueJob(operation);
      case "resumeJob":
        return this.#workloads.resumeJob(operation.job, now);
      case "jobStarted":
        return this.#workloads.startJob(operation.job, now);
      case "jobFinished":
        return this.#workloads.finishJob(operation, now);
      case "scale":
        return this.#workloads.scale(operation.kind, operation.id, operation.replicas);
      case "newRevision":
        return this.#workloads.newRevision(operation.kind, operation.id, operation.defect);
      case "undoRollout":
        return this.#workloads.undoRollout(operation.deployment, operation.from);
      case "restartRollout":
        return this.#workloads.restartRollout(operation);
      case "noop": {
        const { progress } = operation;
        return progress === undefined ? "ok" : this.#workloads.setProgress(progress.deployment, progress.is);
      }
      default:
        return unreachable(operation);
    }
  }

  /**
   * Rolls the objects back to `before`, an earlier state of this store. `poweredNodes` are the nodes that
   * have power now.
   */
  restore(before: ClusterStore, poweredNodes: ReadonlySet<number>, now: Micros): void {
    const parts = {
      tables: this.#tables,
      log: this.#log,
      services: this.#services,
      nodes: this.#nodes,
      pods: this.#pods,
    };
    this.#isRestoring = true;
    restoreObjects(before.#tables, parts, poweredNodes, now);
    this.#isRestoring = false;
  }

  /** Whether the changes that listeners are getting come from `restore`, and not from a controller. */
  get isRestoring(): boolean {
    return this.#isRestoring;
  }

  pod(id: number): PodRecord {
    return recordAt(this.pods, id, "pod");
  }

  /** Returns what is wrong with the application in this revision, or undefined if it works. */
  defectOf({
    workload,
    revision,
  }: {
    readonly workload: string;
    readonly revision: number;
  }): RevisionDefect | undefined {
    const { defects } = this.#workloads;
    return defects.size === 0 ? undefined : defects.get(`${workload}/${revision}`);
  }

  node(id: number): NodeRecord {
    return recordAt(this.nodes, id, "node");
  }
  /** Returns the Node's resource version, which increases with each change. */
  nodeVersion(id: number): number {
    return this.#nodes.versions[id] ?? 0;
  }
  service(id: number): ServiceRecord {
    return recordAt(this.services, id, "service");
  }
  replicaSet(id: number): ReplicaSetRecord {
    return recordAt(this.replicaSets, id, "ReplicaSet");
  }
  deployment(id: number): DeploymentRecord {
    return recordAt(this.deployments, id, "Deployment");
  }
  statefulSet(id: number): StatefulSetRecord {
    return recordAt(this.statefulSets, id, "StatefulSet");
  }
  daemonSet(id: number): DaemonSetRecord {
    return recordAt(this.daemonSets, id, "DaemonSet");
  }
  job(id: number): JobRecord {
    return recordAt(this.jobs, id, "Job");
  }
}
