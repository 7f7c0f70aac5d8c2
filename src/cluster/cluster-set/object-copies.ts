/** Keeps the copies of one cluster's objects in the set's store up to date, and translates between their ids. */
import { present, unreachable } from "../../base/assert.ts";
import type { DeploymentRecord, PodOwner, PodRecord, ServiceRecord, Writable } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import { StoredPod } from "../store/stored-pod.ts";
import { recordAt, type StoreTables } from "../store/tables.ts";
import type { ApiChange } from "../store/writes.ts";
import type { EndpointDetails } from "../traffic/rules/endpoint-choice.ts";

/** The parts of the set's store that all clusters write to. */
export interface CopyTarget {
  readonly tables: StoreTables;
  readonly livePods: Set<PodRecord>;
  readonly clusters: readonly ObjectCopies[];
}

type WorkloadKind = Extract<ApiChange, { type: "workload" }>["kind"];

export class ObjectCopies {
  readonly #store: ClusterStore;
  readonly #cluster: number;
  readonly #firstNode: number;
  readonly #target: CopyTarget;
  /** The following are indexed by the cluster's own ids. */
  readonly #pods: Writable<PodRecord>[] = [];
  readonly #services: readonly number[];
  readonly #workloads: Readonly<Record<WorkloadKind, number[]>> = {
    Deployment: [],
    ReplicaSet: [],
    StatefulSet: [],
    DaemonSet: [],
    Job: [],
  };
  readonly #ownServices: ReadonlyMap<number, number>;
  /** Readers recognise an unchanged list by its identity, so each is translated only once. */
  readonly #podLists = new WeakMap<readonly number[], readonly number[]>();
  readonly #details = new WeakMap<EndpointDetails, EndpointDetails>();

  constructor(store: ClusterStore, cluster: number, firstNode: number, target: CopyTarget) {
    this.#store = store;
    this.#cluster = cluster;
    this.#firstNode = firstNode;
    this.#target = target;
    const nameOf = ({ namespace, name }: ServiceRecord): string => `${namespace}/${name}`;
    const ids = new Map(target.tables.services.map((one) => [nameOf(one), one.id]));
    this.#services = store.services.map((one) => present(ids.get(nameOf(one)), "the set has every Service"));
    this.#ownServices = new Map(this.#services.map((shared, own) => [shared, own]));
  }

  /** Returns the copy of the cluster's pod with this id. */
  pod(id: number): PodRecord {
    return recordAt(this.#pods, id, "pod");
  }

  /** The order of the ids does not change. */
  podIds(originalIds: readonly number[]): readonly number[] {
    return this.#podLists.getOrInsertComputed(originalIds, () => originalIds.map((id) => this.pod(id).id));
  }

  details(original: EndpointDetails | undefined): EndpointDetails | undefined {
    if (original === undefined) return undefined;
    return this.#details.getOrInsertComputed(original, () => ({
      ...original,
      terminating: this.podIds(original.terminating),
    }));
  }

  service(own: number): number {
    return recordAt(this.#services, own, "service");
  }

  /** Returns undefined if the cluster has no such Service. */
  ownService(shared: number): number | undefined {
    return this.#ownServices.get(shared);
  }

  /** Copies everything, including the fields that change without a watch event, such as why a pod is Pending. */
  refresh(): void {
    const store = this.#store;
    for (const { id } of store.nodes) this.#copyNode(id);
    for (const { id } of store.deployments) this.#copyWorkload("Deployment", id);
    for (const { id } of store.replicaSets) this.#copyWorkload("ReplicaSet", id);
    for (const { id } of store.statefulSets) this.#copyWorkload("StatefulSet", id);
    for (const { id } of store.daemonSets) this.#copyWorkload("DaemonSet", id);
    for (const { id } of store.jobs) this.#copyWorkload("Job", id);
    for (const pod of store.pods) this.#copyPod(pod);
    for (const service of this.#services) this.#mergeEndpoints(service);
  }

  /** Copies a change, and returns it with the set's ids. The change of a Service has only this cluster's endpoints. */
  apply(change: ApiChange): ApiChange {
    if ("pod" in change) return { type: change.type, pod: this.#copyPod(change.pod) };
    if ("node" in change) return { ...change, node: this.#copyNode(change.node) };
    if (change.type === "workload") return { ...change, id: this.#copyWorkload(change.kind, change.id) };
    if (change.type === "replicaSet")
      return { ...change, replicaSet: this.#copyWorkload("ReplicaSet", change.replicaSet) };
    const service = this.service(change.service);
    this.#mergeEndpoints(service);
    return {
      type: "endpoints",
      service,
      pods: this.podIds(change.pods),
      details: this.details(change.details),
    };
  }

  #copyNode(own: number): number {
    const { id: _id, pods: _pods, ...state } = this.#store.node(own);
    return Object.assign(recordAt(this.#target.tables.nodes, own + this.#firstNode, "node"), state).id;
  }

  #copyPod(pod: PodRecord): PodRecord {
    const { tables, livePods } = this.#target;
    const copy = this.#pods[pod.id] ?? this.#addPod(pod);
    copy.node = this.#nodeOf(pod.node);
    copy.nominatedNode = this.#nodeOf(pod.nominatedNode);
    copy.template = pod.template;
    copy.phase = pod.phase;
    copy.ready = pod.ready;
    copy.removed = pod.removed;
    copy.readyChangedUs = pod.readyChangedUs;
    copy.deletingUs = pod.deletingUs;
    copy.gracePeriodUs = pod.gracePeriodUs;
    copy.boundUs = pod.boundUs;
    copy.readyUs = pod.readyUs;
    copy.endedUs = pod.endedUs;
    copy.isFailedByPodGc = pod.isFailedByPodGc;
    copy.disruptionReason = pod.disruptionReason;
    copy.message = pod.message;
    copy.reasons = pod.reasons;
    copy.restarts = pod.restarts;
    for (const pods of [livePods, this.#podsOf(copy.owner), tables.nodes[copy.node]?.pods]) {
      if (pod.removed) pods?.delete(copy);
      else pods?.add(copy);
    }
    return copy;
  }

  #addPod(pod: PodRecord): Writable<PodRecord> {
    const { pods } = this.#target.tables;
    const services = pod.services.map((id) => this.service(id));
    const copy: Writable<PodRecord> = new StoredPod(pods.length, pod, services, pod.createdUs);
    const { owner } = pod;
    if (owner.kind !== "None")
      copy.owner = {
        ...owner,
        id: this.#workloads[owner.kind][owner.id] ?? this.#copyWorkload(owner.kind, owner.id),
      };
    copy.onlyNode = this.#nodeOf(pod.onlyNode);
    copy.cluster = this.#cluster;
    copy.original = pod;
    pods.push(copy);
    this.#pods[pod.id] = copy;
    return copy;
  }

  #nodeOf(own: number): number {
    return own < 0 ? own : own + this.#firstNode;
  }

  #podsOf(owner: PodOwner): Set<PodRecord> | undefined {
    if (owner.kind === "None") return undefined;
    const { replicaSets, statefulSets, daemonSets, jobs } = this.#target.tables;
    const tables = { ReplicaSet: replicaSets, StatefulSet: statefulSets, DaemonSet: daemonSets, Job: jobs };
    return tables[owner.kind][owner.id]?.pods;
  }

  /** Returns the id of the copy. */
  #copyWorkload(kind: WorkloadKind, own: number): number {
    const store = this.#store;
    const { tables } = this.#target;
    const ids = this.#workloads[kind];
    switch (kind) {
      case "Deployment": {
        const copy = namesake(tables.deployments, { ...store.deployment(own), replicaSets: [] }, ids);
        return this.#setReplicas(copy, store.deployment(own).replicas);
      }
      case "StatefulSet": {
        const copy = namesake(tables.statefulSets, { ...store.statefulSet(own), pods: new Set() }, ids);
        return this.#setReplicas(copy, store.statefulSet(own).replicas);
      }
      case "DaemonSet":
        return namesake(tables.daemonSets, { ...store.daemonSet(own), pods: new Set() }, ids).id;
      case "ReplicaSet": {
        const record = store.replicaSet(own);
        const id = ids[own] ?? tables.replicaSets.length;
        const owner = tables.deployments[this.#workloads.Deployment[record.deployment] ?? -1];
        if (owner !== undefined && ids[own] === undefined) owner.replicaSets = [...owner.replicaSets, id];
        const pods = tables.replicaSets[id]?.pods ?? new Set();
        tables.replicaSets[id] = Object.assign(tables.replicaSets[id] ?? {}, record, {
          id,
          pods,
          deployment: owner?.id ?? -1,
        });
        ids[own] = id;
        return id;
      }
      case "Job": {
        const id = ids[own] ?? tables.jobs.length;
        const { doneIndexes, ...record } = store.job(own);
        tables.jobs[id] = {
          ...record,
          id,
          pods: tables.jobs[id]?.pods ?? new Set(),
          doneIndexes: new Set(doneIndexes),
        };
        ids[own] = id;
        return id;
      }
      default:
        return unreachable(kind);
    }
  }

  /** Returns the id of the copy. */
  #setReplicas(
    copy: Writable<Pick<DeploymentRecord, "id" | "replicas" | "replicasByCluster">>,
    own: number,
  ): number {
    const byCluster = this.#target.clusters.map((_, index) =>
      index === this.#cluster ? own : (copy.replicasByCluster?.[index] ?? 0),
    );
    copy.replicasByCluster = byCluster;
    copy.replicas = byCluster.reduce((sum, replicas) => sum + replicas, 0);
    return copy.id;
  }

  #mergeEndpoints(service: number): void {
    // This runs for every change of an endpoint, and `flatMap` is several times slower than `concat`.
    let [endpoints, terminating]: [number[], number[]] = [[], []];
    for (const other of this.#target.clusters) {
      const own = other.#store.services[other.ownService(service) ?? -1];
      if (own === undefined) continue;
      endpoints = endpoints.concat(other.podIds(own.endpoints));
      terminating = terminating.concat(other.details(own.details)?.terminating ?? []);
    }
    const record = recordAt(this.#target.tables.services, service, "service");
    record.endpoints = endpoints.sort((a, b) => a - b);
    terminating.sort((a, b) => a - b);
    record.details = terminating.length === 0 ? undefined : { terminating, hints: [] };
  }
}

/** Returns the table's record of the same workload, or adds this one. `ids` learns its id. */
function namesake<Record extends { id: number; workload: string }>(
  table: Record[],
  record: Record,
  ids: number[],
): Record {
  let found = table[ids[record.id] ?? -1] ?? table.find(({ workload }) => workload === record.workload);
  if (found === undefined) {
    found = { ...record, id: table.length };
    table.push(found);
  }
  ids[record.id] = found.id;
  return found;
}
