/**
 * Workload objects in the store: their sizes, revisions and statuses, the ReplicaSets that Deployments
 * create, and each workload's set of pods.
 */

import { unreachable } from "../../base/assert.ts";
import type { Micros } from "../../base/units/time.ts";
import { LABEL_POD_TEMPLATE_HASH } from "../../kube/api/well-known.ts";
import type { RolloutProgress } from "../controllers/deployment-progress.ts";
import type { RevisionDefect } from "../model/workload.ts";
import type { ChangeLog } from "./changes.ts";
import { jobRecord, wasSuspended } from "./job-record.ts";
import {
  type DaemonSetRecord,
  type DeploymentRecord,
  EMPTY_REPLICA_SET_STATUS,
  type JobRecord,
  type PodOwner,
  type PodRecord,
  type ReplicaSetRecord,
  type ReplicaSetStatus,
  type StatefulSetRecord,
  type StatefulSetStatus,
  type Writable,
} from "./records.ts";
import { recordAt, type StoreTables } from "./tables.ts";
import type { ApiWrite, ApplyOutcome, NewJob, ScalableKind } from "./writes.ts";

export class WorkloadStorage {
  readonly #tables: StoreTables;
  readonly #log: ChangeLog;
  /** The `namespace/name` of the Jobs that were created during the run. */
  readonly #createdJobs = new Set<string>();
  /** The broken revisions, by `<workload>/<revision>`. */
  readonly defects = new Map<string, RevisionDefect>();

  constructor(tables: StoreTables, log: ChangeLog) {
    this.#tables = tables;
    this.#log = log;
  }

  scale(kind: ScalableKind, id: number, replicas: number): ApplyOutcome {
    switch (kind) {
      case "Deployment":
        this.#deployment(id).replicas = replicas;
        break;
      case "StatefulSet":
        this.#statefulSet(id).replicas = replicas;
        break;
      case "ReplicaSet":
        this.#replicaSet(id).replicas = replicas;
        this.#log.append({ type: "replicaSet", replicaSet: id });
        return "ok";
      case "DaemonSet":
        return "conflict";
      default:
        return unreachable(kind);
    }
    this.#log.append({ type: "workload", kind, id });
    return "ok";
  }

  /** Records a change of the workload's pod template. */
  newRevision(kind: ScalableKind, id: number, defect: RevisionDefect | undefined): ApplyOutcome {
    let record: { readonly workload: string; revision: number };
    switch (kind) {
      case "Deployment": {
        const deployment = this.#deployment(id);
        deployment.previousRevision = deployment.revision;
        deployment.revision = latestRevision(this.#tables, deployment) + 1;
        record = deployment;
        break;
      }
      case "StatefulSet":
        record = this.#statefulSet(id);
        record.revision++;
        break;
      case "DaemonSet":
        record = this.#daemonSet(id);
        record.revision++;
        break;
      case "ReplicaSet":
        // Changing a ReplicaSet's template does not affect existing pods.
        return "ok";
      default:
        return unreachable(kind);
    }
    // After an etcd restore, a revision number can be used a second time.
    const key = `${record.workload}/${record.revision}`;
    if (defect === undefined) this.defects.delete(key);
    else this.defects.set(key, defect);
    this.#log.append({ type: "workload", kind, id });
    return "ok";
  }

  /**
   * Rolls a Deployment back to its previous revision, as `kubectl rollout undo` does (rollback.go). Fails
   * with a conflict unless the Deployment is still at revision `from`.
   */
  undoRollout(id: number, from: number): ApplyOutcome {
    const deployment = this.#deployment(id);
    const { revision, previousRevision } = deployment;
    if (revision !== from) return "conflict";
    if (!this.#hasReplicaSet(deployment, previousRevision)) return "notFound";
    deployment.revision = previousRevision;
    deployment.previousRevision = revision;
    this.#log.append({ type: "workload", kind: "Deployment", id });
    return "ok";
  }

  /** The new template differs only in the annotation `restartedAt`, so a broken revision stays broken. */
  restartRollout({ kind, id, from }: Extract<ApiWrite, { type: "restartRollout" }>): ApplyOutcome {
    const { deployments, statefulSets, daemonSets } = this.#tables;
    const record = { Deployment: deployments, StatefulSet: statefulSets, DaemonSet: daemonSets }[kind][id];
    if (record?.revision !== from) return "conflict";
    return this.newRevision(kind, id, this.defects.get(`${record.workload}/${from}`));
  }

  setProgress(deployment: number, progress: RolloutProgress | undefined): ApplyOutcome {
    this.#deployment(deployment).progress = progress;
    return "ok";
  }

  /** Creates the ReplicaSet for the Deployment's current template. */
  createReplicaSet(deploymentId: number, replicas: number): ApplyOutcome {
    const deployment = this.#deployment(deploymentId);
    const { namespace, name, workload, template, revision, minReadySeconds } = deployment;
    if (this.#hasReplicaSet(deployment, revision)) return "conflict";
    const id = this.#tables.replicaSets.length;
    this.#tables.replicaSets.push({
      id,
      namespace,
      name: `${name}-${revision}`,
      workload,
      deployment: deploymentId,
      template: {
        labels: { ...template.labels, [LABEL_POD_TEMPLATE_HASH]: String(revision) },
        annotations: template.annotations,
        spec: template.spec,
      },
      revision,
      minReadySeconds,
      replicas,
      desiredReplicas: deployment.replicas,
      status: EMPTY_REPLICA_SET_STATUS,
      pods: new Set(),
    });
    deployment.replicaSets = [...deployment.replicaSets, id];
    this.#log.append({ type: "replicaSet", replicaSet: id });
    return "ok";
  }

  /**
   * Scales a ReplicaSet. `desired` is the replica count of its Deployment, which is stored as the
   * desired-replicas annotation. If `desired` is undefined, the annotation is unchanged.
   */
  scaleReplicaSet(id: number, replicas: number, desired: number | undefined): ApplyOutcome {
    const replicaSet = this.#replicaSet(id);
    const desiredReplicas = desired ?? replicaSet.desiredReplicas;
    if (replicaSet.replicas === replicas && replicaSet.desiredReplicas === desiredReplicas) return "ok";
    replicaSet.replicas = replicas;
    replicaSet.desiredReplicas = desiredReplicas;
    this.#log.append({ type: "replicaSet", replicaSet: id });
    return "ok";
  }

  setReplicaSetStatus(id: number, status: ReplicaSetStatus): ApplyOutcome {
    this.#replicaSet(id).status = status;
    this.#log.append({ type: "replicaSet", replicaSet: id });
    return "ok";
  }

  setStatefulSetStatus(id: number, status: StatefulSetStatus): ApplyOutcome {
    this.#statefulSet(id).status = status;
    return "ok";
  }

  createJob(job: NewJob, now: Micros): ApplyOutcome {
    const key = `${job.manifest.metadata.namespace}/${job.name}`;
    if (this.#createdJobs.has(key)) return "conflict";
    this.#createdJobs.add(key);
    const id = this.#tables.jobs.length;
    this.#tables.jobs.push(jobRecord(job, id, now));
    this.#log.append({ type: "workload", kind: "Job", id });
    return "ok";
  }

  admitJob({
    job: id,
    template,
    parallelism,
    completions,
  }: Extract<ApiWrite, { type: "admitJob" }>): ApplyOutcome {
    const job = this.#job(id);
    if (!job.awaitsAdmission) return "conflict";
    job.awaitsAdmission = false;
    job.firstPodSinceAdmission = this.#tables.pods.length;
    job.template = template;
    job.parallelism = parallelism;
    job.completions = completions;
    this.#log.append({ type: "workload", kind: "Job", id });
    return "ok";
  }

  evictJob(id: number): ApplyOutcome {
    const job = this.#job(id);
    if (!job.awaitsAdmission) job.requeues++;
    job.awaitsAdmission = true;
    job.startedUs = -1;
    this.#log.append({ type: "workload", kind: "Job", id });
    return "ok";
  }

  /** The next pods form a new gang, so that the scheduler does not count the earlier ones as its members. */
  requeueJob({ job: id, requeues }: Extract<ApiWrite, { type: "requeueJob" }>): ApplyOutcome {
    const job = this.#job(id);
    if (job.requeues !== requeues) return "conflict";
    job.requeues++;
    job.firstPodSinceAdmission = this.#tables.pods.length;
    job.succeeded = 0;
    job.failed = 0;
    const { spec } = job.template;
    if (spec.schedulingGroup !== undefined) {
      const schedulingGroup = { ...spec.schedulingGroup, replicaKey: String(job.requeues) };
      job.template = { ...job.template, spec: { ...spec, schedulingGroup } };
    }
    this.#log.append({ type: "workload", kind: "Job", id });
    return "ok";
  }

  resumeJob(id: number, now: Micros): ApplyOutcome {
    const job = this.#job(id);
    job.suspended = false;
    if (job.createdUs < 0) job.createdUs = now;
    this.#log.append({ type: "workload", kind: "Job", id });
    return "ok";
  }

  startJob(id: number, now: Micros): ApplyOutcome {
    this.#job(id).startedUs = now;
    return "ok";
  }

  finishJob(
    { job: id, outcome, reason }: Extract<ApiWrite, { type: "jobFinished" }>,
    now: Micros,
  ): ApplyOutcome {
    const job = this.#job(id);
    job.finished = outcome;
    if (reason !== undefined) job.failure = { reason, atUs: now };
    this.#log.append({ type: "workload", kind: "Job", id });
    return "ok";
  }

  /** Returns the owner's existing pods, or undefined for a pod without an owner. */
  podsOf(owner: PodOwner): Set<PodRecord> | undefined {
    switch (owner.kind) {
      case "ReplicaSet":
        return this.#replicaSet(owner.id).pods;
      case "StatefulSet":
        return this.#statefulSet(owner.id).pods;
      case "DaemonSet":
        return this.#daemonSet(owner.id).pods;
      case "Job":
        return this.#job(owner.id).pods;
      case "None":
        return undefined;
      default:
        return unreachable(owner);
    }
  }

  /**
   * Updates a Job's counts when one of its pods ends. A pod that is removed before it terminates counts as
   * failed (isPodFailed in the Job controller).
   */
  countEnded(pod: PodRecord): void {
    if (pod.owner.kind !== "Job") return;
    const job = this.#job(pod.owner.id);
    if (job.manifest.requeue && wasSuspended(job, pod)) return;
    if (pod.phase !== "Succeeded") {
      if (!wasSuspended(job, pod)) countFailure(job, pod);
    } else if (!job.indexed) job.succeeded++;
    else if (!job.doneIndexes.has(pod.ordinal)) {
      // Only the first successful pod of a completion index counts.
      job.succeeded++;
      job.doneIndexes.add(pod.ordinal);
    }
  }

  #hasReplicaSet({ replicaSets }: DeploymentRecord, revision: number): boolean {
    return replicaSets.some((id) => this.#replicaSet(id).revision === revision);
  }

  #replicaSet(id: number): Writable<ReplicaSetRecord> {
    return recordAt(this.#tables.replicaSets, id, "ReplicaSet");
  }
  #deployment(id: number): Writable<DeploymentRecord> {
    return recordAt(this.#tables.deployments, id, "Deployment");
  }
  #statefulSet(id: number): Writable<StatefulSetRecord> {
    return recordAt(this.#tables.statefulSets, id, "StatefulSet");
  }
  #daemonSet(id: number): Writable<DaemonSetRecord> {
    return recordAt(this.#tables.daemonSets, id, "DaemonSet");
  }
  #job(id: number): Writable<JobRecord> {
    return recordAt(this.#tables.jobs, id, "Job");
  }
}

/**
 * Returns the highest revision that the Deployment has ever had. After an undo, its current revision is
 * lower.
 */
function latestRevision(
  tables: { readonly replicaSets: readonly ReplicaSetRecord[] },
  { revision, replicaSets }: DeploymentRecord,
): number {
  return replicaSets.reduce(
    (latest, id) => Math.max(latest, recordAt(tables.replicaSets, id, "ReplicaSet").revision),
    revision,
  );
}

/**
 * Counts a failed pod according to the Job's `podFailurePolicy` (pkg/controller/job/pod_failure_policy.go).
 */
function countFailure(job: Writable<JobRecord>, pod: PodRecord): void {
  const rule = pod.disruptionReason === "" ? undefined : job.onDisruption;
  if (rule !== "Ignore") job.failed++;
  if (rule === "FailJob") job.failedByRule = true;
}
