/**
 * Fills the store with the model's objects at time 0. Workloads are inserted directly, without watch events,
 * because controllers list all objects when they start. Pods are created through the store's normal writes.
 * If the objects are a snapshot of a real cluster, its ReplicaSets and pods are linked to their owners by
 * owner reference, and the pods keep their nodes.
 */

import { assert, present, unreachable } from "../../base/assert.ts";
import { type Micros, parseDuration, SECOND } from "../../base/units/time.ts";
import type { PodDisruptionBudget } from "../../kube/api/disruptions.ts";
import type { ObjectMeta } from "../../kube/api/metadata.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { countedSpec, gracePeriodUs, isTerminal, type Pod, type PodTemplate } from "../../kube/api/pods.ts";
import { compileMatchLabels } from "../../kube/api/selectors.ts";
import type { Service } from "../../kube/api/services.ts";
import { ANNOTATION_REVISION, DURATION_ANNOTATION, TAINT_UNSCHEDULABLE } from "../../kube/api/well-known.ts";
import type { ReplicaSet, WorkloadObject } from "../../kube/api/workloads.ts";
import { daemonPodTemplate } from "../../kube/rules/daemon-pods.ts";
import { isSubmitted, jobPodTemplate, statefulPodOrdinal } from "../../kube/rules/desired-pods.ts";
import {
  isWorkload,
  type ManagedBy,
  type ManagedWorkload,
  managedBy,
  subjectOf,
  type WorkloadController,
  withController,
  workloadKindOf,
} from "../../kube/rules/workload-kinds.ts";
import { KueueJobs } from "../../policies/kueue/jobs.ts";
import { startsAsEndpoint } from "../applications/rules/labels.ts";
import { isActive } from "../controllers/pods.ts";
import type { Model } from "../model/model.ts";
import { hasTaint, MEMORY_PRESSURE_NO_SCHEDULE } from "../nodes/node-taints.ts";
import { ExactPlacement } from "./exact-placement.ts";
import { jobRecord } from "./job-record.ts";
import {
  EMPTY_REPLICA_SET_STATUS,
  type JobRecord,
  type PodRecord,
  type ReplicaSetRecord,
  type Writable,
} from "./records.ts";
import type { ClusterStore } from "./store.ts";
import type { StoreTables } from "./tables.ts";

const UNSCHEDULABLE_TAINT = {
  key: TAINT_UNSCHEDULABLE,
  value: "",
  effect: "NoSchedule",
} as const;

/** Fills an empty store with the topology's nodes and then the model's objects, owners first. */
export function applyInitialObjects(store: ClusterStore, model: Model): void {
  assert(store.nodes.length === 0 && store.pods.length === 0, "initial objects go into an empty store");
  store.exact =
    (model.exactPlacement ?? model.updatedDaemonSets) && new ExactPlacement(model, (id) => store.pod(id));
  new InitialObjects(store, model).apply();
}

class InitialObjects {
  readonly #store: ClusterStore;
  readonly #tables: StoreTables;
  readonly #model: Model;
  /** The id of each workload in its controller's table, by `Kind/namespace/name`. */
  readonly #ids = new Map<string, number>();
  readonly #kueue: KueueJobs;
  readonly #nodeIds: ReadonlyMap<string, number>;

  constructor(store: ClusterStore, model: Model) {
    this.#store = store;
    this.#tables = store.tablesToFill();
    this.#model = model;
    this.#kueue = new KueueJobs(model.objects);
    this.#nodeIds = new Map(model.topology.nodes.map(({ name, id }) => [name, id]));
  }

  apply(): void {
    this.#nodes();
    const { objects } = this.#model;
    // Services come first, because a pod's Services are resolved when it is created. Owners come before the
    // objects that they own.
    for (const object of objects) if (object.kind === "Service") this.#service(object);
    for (const object of objects) {
      if (isWorkload(object)) this.#workload(withController(object));
      else if (object.kind === "PodDisruptionBudget") this.#budget(object);
    }
    const replicaSets = objects.filter((object) => object.kind === "ReplicaSet");
    // Without revision annotations, the ReplicaSet with the most replicas counts as the newest.
    replicaSets.sort((a, b) => annotatedRevision(a) - annotatedRevision(b) || a.replicas - b.replicas);
    for (const object of replicaSets) this.#replicaSet(object);
    const revisionOf = (replicaSet: number): number => this.#store.replicaSet(replicaSet).revision;
    for (const deployment of this.#tables.deployments) {
      deployment.replicaSets = deployment.replicaSets.toSorted((a, b) => revisionOf(a) - revisionOf(b));
    }
    for (const object of objects) if (object.kind === "Pod") this.#pod(object);
    this.#adoptStatuses();
    this.#adoptJobCounts(objects);
    this.#adoptEndpoints();
  }

  #nodes(): void {
    // If the cluster's address range has too few pod CIDRs, the remaining nodes have no container network and
    // are not Ready.
    const nodesWithCidr = this.#model.network.podAddresses?.nodes ?? Infinity;
    const down = new Set(this.#model.downNodes);
    for (const { id, taints, unschedulable, joinsAtUs } of this.#model.topology.nodes) {
      const cordoned = unschedulable && taints.every(({ key }) => key !== UNSCHEDULABLE_TAINT.key);
      this.#tables.nodes.push({
        id,
        exists: joinsAtUs === undefined,
        ready: joinsAtUs !== undefined || down.has(id) ? "Unknown" : id < nodesWithCidr ? "True" : "False",
        // A cordoned node starts with the unschedulable taint, which the node lifecycle controller would have
        // added.
        taints: cordoned ? [...taints, UNSCHEDULABLE_TAINT] : taints,
        ownTaints: taints,
        unschedulable,
        memoryPressure: joinsAtUs === undefined && hasTaint(taints, MEMORY_PRESSURE_NO_SCHEDULE),
        diskPressure: false,
        pods: new Set(),
      });
    }
  }

  #service(service: Service): void {
    const {
      metadata,
      selector,
      type,
      routing,
      headless,
      publishNotReadyAddresses,
      invalidBackend,
      externalStore,
    } = service;
    // A Service without a selector has manually managed endpoints, and an ExternalName Service has none.
    const selects = selector !== undefined && Object.keys(selector).length > 0 && type !== "ExternalName";
    this.#tables.services.push({
      id: this.#tables.services.length,
      namespace: metadata.namespace,
      name: metadata.name,
      matches: selects ? compileMatchLabels(selector) : undefined,
      endpoints: [],
      routing,
      headless,
      publishNotReadyAddresses,
      isExternalName: type === "ExternalName" && externalStore === undefined,
      externalStore,
      invalidBackend,
      unreachablePort: service.unreachablePort,
    });
  }

  #workload({ controller, workload: object }: ManagedWorkload): void {
    const tables = this.#tables;
    switch (controller) {
      case "Deployment":
        this.#remember(object, tables.deployments.length);
        tables.deployments.push(deploymentRecord(object, tables.deployments.length));
        return;
      case "ReplicaSet":
        // An object of kind ReplicaSet may belong to a Deployment, so it is added after all Deployments.
        if (object.kind !== "ReplicaSet") this.#addReplicaSet(object, -1, subjectOf(object), 1);
        return;
      case "StatefulSet":
        this.#remember(object, tables.statefulSets.length);
        tables.statefulSets.push({
          id: tables.statefulSets.length,
          ...named(object),
          template: object.template,
          revision: 1,
          replicas: object.replicas,
          ...(object.members && { members: object.members }),
          parallel: object.podManagementPolicy === "Parallel",
          onDelete: object.updateStrategy === "OnDelete",
          partition: object.partition,
          maxUnavailable: this.#model.controlPlane.controllerManager.maxUnavailableStatefulSet
            ? object.maxUnavailable
            : undefined,
          minReadySeconds: object.minReadySeconds,
          status: { currentRevision: 1, currentReplicas: 0 },
          pods: new Set(),
        });
        return;
      case "DaemonSet":
        this.#remember(object, tables.daemonSets.length);
        tables.daemonSets.push({
          id: tables.daemonSets.length,
          ...named(object),
          template: daemonPodTemplate(object.template),
          revision: 1,
          onDelete: object.updateStrategy === "OnDelete",
          maxSurge: object.maxSurge,
          maxUnavailable: object.maxUnavailable,
          minReadySeconds: object.minReadySeconds,
          pods: new Set(),
        });
        return;
      case "Job":
        this.#remember(object, tables.jobs.length);
        tables.jobs.push(this.#job(object));
        return;
      default:
        unreachable(controller);
    }
  }

  #job(object: ManagedBy<"Job">): Writable<JobRecord> {
    const kueue = this.#kueue;
    const isQueued = kueue.queueNameOf(object.metadata) !== undefined;
    const awaitsAdmission = isQueued && !kueue.isStarted(object);
    // Kueue takes over `suspend`, so that it remains set only for a future run of a CronJob.
    const suspended = isQueued ? kueue.isFutureRun(object) : object.suspend;
    const job = {
      manifest: object,
      workload: subjectOf(object),
      name: object.metadata.name,
      template: jobPodTemplate(object),
      durationUs: durationOf(object.metadata, object.template),
      awaitsAdmission,
    };
    return {
      ...jobRecord(job, this.#tables.jobs.length, !suspended || isSubmitted(object) ? 0 : -1),
      suspended,
    };
  }

  #budget(object: PodDisruptionBudget): void {
    const tables = this.#tables;
    tables.podDisruptionBudgets.push({
      id: tables.podDisruptionBudgets.length,
      namespace: object.metadata.namespace,
      name: object.metadata.name,
      selector: object.selector,
      minAvailable: object.minAvailable,
      maxUnavailable: object.maxUnavailable,
      ...(object.unhealthyPodEvictionPolicy && {
        unhealthyPodEvictionPolicy: object.unhealthyPodEvictionPolicy,
      }),
    });
  }

  #replicaSet(object: ReplicaSet): void {
    const owner = this.#controllerOf(object.metadata);
    const id = owner?.kind === "Deployment" ? owner.id : undefined;
    if (id === undefined) {
      this.#addReplicaSet(object, -1, subjectOf(object), 1);
      return;
    }
    const deployment = present(this.#tables.deployments[id], "the owning Deployment is in the store");
    const annotated = annotatedRevision(object);
    const taken = deployment.replicaSets.map((replicaSet) => this.#store.replicaSet(replicaSet).revision);
    const revision = annotated > 0 && !taken.includes(annotated) ? annotated : Math.max(0, ...taken) + 1;
    const record = this.#addReplicaSet(object, id, deployment.workload, revision);
    record.desiredReplicas = deployment.replicas;
    deployment.replicaSets = [...deployment.replicaSets, record.id];
    // The newest ReplicaSet is taken to have the Deployment's current template.
    deployment.revision = Math.max(revision, taken.length === 0 ? 0 : deployment.revision);
  }

  #addReplicaSet(
    object: ManagedBy<"ReplicaSet">,
    deployment: number,
    workload: string,
    revision: number,
  ): Writable<ReplicaSetRecord> {
    const record: Writable<ReplicaSetRecord> = {
      id: this.#tables.replicaSets.length,
      ...named(object),
      workload,
      deployment,
      template: object.template,
      revision,
      minReadySeconds: object.minReadySeconds,
      replicas: object.replicas,
      desiredReplicas: -1,
      status: EMPTY_REPLICA_SET_STATUS,
      pods: new Set(),
    };
    this.#remember(object, record.id);
    this.#tables.replicaSets.push(record);
    return record;
  }

  #pod(pod: Pod): void {
    if (pod.spec.rejection !== undefined) return;
    const { metadata, status } = pod;
    const spec = countedSpec(pod);
    const template: PodTemplate = { labels: metadata.labels, annotations: metadata.annotations, spec };
    const node = spec.nodeName === undefined ? -1 : this.#nodeNamed(spec.nodeName);
    const store = this.#store;
    const outcome = store.apply(
      {
        type: "createPod",
        pod: { ...this.#ownership(pod, node), template, durationUs: durationOf(metadata, template) },
      },
      0,
    );
    const record = store.lastCreated;
    if (outcome !== "ok" || record === undefined) return;
    if (status.ready || status.fault)
      store.faults.adopt(record, status.fault && { ...status.fault, phase: status.phase });
    // A pod with `spec.nodeName` is bound from the start and bypasses the scheduler.
    if (node >= 0) {
      const isLive = metadata.deletionTimestamp === undefined && !isTerminal(status);
      const given = (isLive ? store.exact?.takeNode(record) : undefined) ?? node;
      if (given !== node) this.#move(record, given);
      store.apply({ type: "bindPod", pod: record.id, node: given }, 0);
    }
    if (status.phase !== "Pending" && (node >= 0 || status.phase !== "Running")) {
      const { phase, ready } = status;
      store.apply({ type: "podStatus", pod: record.id, phase, ready: ready && phase === "Running" }, 0);
    }
    if (metadata.deletionTimestamp !== undefined) {
      // Without a grace period, the store would remove a pod that is stuck.
      const graceUs = Math.max(gracePeriodUs(spec), status.fault ? SECOND : 0);
      store.apply({ type: "deletePod", pod: record.id, gracePeriodUs: graceUs }, 0);
    }
  }

  /**
   * Returns the pod's owner, together with the fields that depend on it, such as its workload, revision and
   * ordinal.
   */
  #ownership(pod: Pod, node: number) {
    const { metadata } = pod;
    const named = { namespace: metadata.namespace, name: metadata.name };
    const owner = this.#controllerOf(metadata);
    const base = { ...named, incarnation: 0, revision: 0, onlyNode: -1 };
    const store = this.#store;
    switch (owner?.kind) {
      case "ReplicaSet": {
        const { workload, revision } = store.replicaSet(owner.id);
        const controller = { kind: "ReplicaSet", id: owner.id } as const;
        return { ...base, workload, revision, owner: controller, ordinal: store.numberPod(controller) };
      }
      case "StatefulSet": {
        const { workload, revision, members } = store.statefulSet(owner.id);
        const controller = { kind: "StatefulSet", id: owner.id } as const;
        const ordinal =
          members?.findIndex(({ name }) => name === metadata.name) ?? statefulPodOrdinal(metadata.name);
        if (ordinal < 0) break;
        const incarnation = store.numberPod(controller, ordinal);
        return { ...base, workload, revision, owner: controller, ordinal, incarnation };
      }
      case "DaemonSet": {
        const { workload, revision } = store.daemonSet(owner.id);
        if (node < 0) break;
        const controller = { kind: "DaemonSet", id: owner.id } as const;
        const slot = { ordinal: node, onlyNode: node, incarnation: store.numberPod(controller, node) };
        return { ...base, workload, revision, owner: controller, ...slot };
      }
      case "Job": {
        const { workload, indexed } = store.job(owner.id);
        const controller = { kind: "Job", id: owner.id } as const;
        if (indexed) {
          const ordinal = Number(metadata.annotations["batch.kubernetes.io/job-completion-index"] ?? 0);
          const incarnation = store.numberPod(controller, ordinal);
          return { ...base, workload, owner: controller, ordinal, incarnation };
        }
        return { ...base, workload, owner: controller, ordinal: store.numberPod(controller) };
      }
      default:
        break;
    }
    return { ...base, workload: subjectOf(pod), owner: { kind: "None" } as const, ordinal: 0 };
  }

  /**
   * Sets the status of ReplicaSets that start with pods, because the Deployment controller relies on it from
   * its first sync.
   */
  #adoptStatuses(): void {
    for (const replicaSet of this.#tables.replicaSets) {
      let replicas = 0;
      let readyReplicas = 0;
      for (const { id } of replicaSet.pods) {
        const pod = present(this.#tables.pods[id], "an owner's pod is in the store");
        if (!isActive(pod)) continue;
        replicas++;
        if (pod.ready) {
          readyReplicas++;
          // Backdate the time at which the pod became Ready, so that it counts as available from the start.
          pod.readyChangedUs = 0 - replicaSet.minReadySeconds * SECOND;
        }
      }
      if (replicas === 0) continue;
      const observedReplicas = replicaSet.replicas;
      replicaSet.status = { replicas, readyReplicas, availableReplicas: readyReplicas, observedReplicas };
    }
  }

  /**
   * Raises each Job's succeeded and failed counts to the values in its status, because the status may include
   * pods that no longer exist.
   */
  #adoptJobCounts(objects: readonly KubernetesObject[]): void {
    for (const object of objects.flatMap((object) => managedBy("Job", object) ?? [])) {
      const { namespace, name } = object.metadata;
      const id = this.#ids.get(`${object.kind}/${namespace}/${name}`);
      const job = id === undefined ? undefined : this.#tables.jobs[id];
      if (job === undefined) continue;
      job.succeeded = Math.max(job.succeeded, object.status.succeeded);
      job.failed = Math.max(job.failed, object.status.failed);
    }
  }

  /** Adds the ready pods of a snapshot to their Services' endpoints. */
  #adoptEndpoints(): void {
    const ready = new Map<number, number[]>();
    for (const pod of this.#store.livePods) {
      if (pod.node < 0) continue;
      for (const service of pod.services) {
        const isListed = this.#store.service(service).publishNotReadyAddresses
          ? pod.phase === "Running"
          : pod.ready && pod.deletingUs < 0;
        if (!isListed || this.#store.service(service).unreachablePort !== undefined) continue;
        ready.getOrInsert(service, []).push(pod.id);
      }
    }
    for (const { id: service, namespace, name } of this.#store.services) {
      const pods = ready
        .get(service)
        ?.filter((id) =>
          startsAsEndpoint(this.#model, { namespace, name }, this.#named(this.#store.pod(id))),
        );
      if (pods !== undefined) this.#store.apply({ type: "endpoints", service, pods }, 0);
    }
  }

  #move({ id, template }: PodRecord, node: number): void {
    const pod = present(this.#tables.pods[id], "the pod is in the store");
    const { name: nodeName } = present(this.#model.topology.nodes[node], "the node is in the topology");
    pod.template = { ...template, spec: { ...template.spec, nodeName } };
    this.#store.exact?.moved.push(pod);
  }

  #named({ name, node }: PodRecord) {
    return { name, node: this.#model.topology.nodes[node]?.name ?? "" };
  }

  #controllerOf({
    namespace,
    ownerReferences,
  }: ObjectMeta): { kind: WorkloadController; id: number } | undefined {
    for (const { kind, name, controller } of ownerReferences) {
      if (!controller) continue;
      const id = this.#ids.get(`${kind}/${namespace}/${name}`);
      const entry = workloadKindOf(kind);
      if (id !== undefined && entry !== undefined) return { kind: entry.controller, id };
    }
    return undefined;
  }

  #remember({ kind, metadata }: KubernetesObject, id: number): void {
    this.#ids.set(`${kind}/${metadata.namespace}/${metadata.name}`, id);
  }

  #nodeNamed(name: string): number {
    return this.#nodeIds.get(name) ?? -1;
  }
}

/** Returns the revision in the ReplicaSet's annotation, or 0 if there is none. */
function annotatedRevision({ metadata }: ReplicaSet): number {
  const revision = Number(metadata.annotations[ANNOTATION_REVISION]);
  return Number.isSafeInteger(revision) && revision > 0 ? revision : 0;
}

/** Returns the run time from the duration annotation, or Infinity without one. */
function durationOf(metadata: ObjectMeta, template: PodTemplate): Micros {
  const annotated = template.annotations[DURATION_ANNOTATION] ?? metadata.annotations[DURATION_ANNOTATION];
  return (annotated === undefined ? undefined : parseDuration(annotated)) ?? Number.POSITIVE_INFINITY;
}

/**
 * A `progressDeadlineSeconds` of the largest int32 means that there is no deadline
 * (util.HasProgressDeadline).
 */
const NO_DEADLINE = 2_147_483_647;

function deploymentRecord(object: ManagedBy<"Deployment">, id: number) {
  const { strategy } = object;
  const rolling = strategy.type === "RollingUpdate";
  return {
    id,
    ...named(object),
    template: object.template,
    revision: 1,
    replicas: object.replicas,
    recreate: !rolling,
    maxSurge: rolling ? strategy.maxSurge : { absolute: 0 },
    maxUnavailable: rolling ? strategy.maxUnavailable : { absolute: 0 },
    minReadySeconds: object.minReadySeconds,
    paused: object.paused,
    previousRevision: 0,
    progressDeadlineUs:
      object.progressDeadlineSeconds === NO_DEADLINE
        ? Number.POSITIVE_INFINITY
        : object.progressDeadlineSeconds * SECOND,
    progress: undefined,
    replicaSets: [],
  };
}

function named(object: WorkloadObject) {
  const { namespace, name } = object.metadata;
  return { namespace, name, workload: subjectOf(object) };
}
