/**
 * The Job controller (pkg/controller/job), which creates pods until enough have succeeded or too many have
 * failed.
 */

import { MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import { desiredJobPods } from "../../kube/rules/desired-pods.ts";
import type { ClusterCore, Controller } from "../core.ts";
import { wasSuspended } from "../store/job-record.ts";
import type { JobFailureReason, JobRecord, PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import type { ApiChange, NewPod } from "../store/writes.ts";
import { ControllerLoop } from "./controller-loop.ts";
import { JobPods } from "./job-pods.ts";
import { jobSurplus } from "./pod-ranking.ts";
import { isTerminating } from "./pods.ts";
import type { WorkQueues } from "./work-queue.ts";

/** The maximum number of creations or deletions per sync (job.MaxPodCreateDeletePerSync). */
const BURST_PODS = 500;
/**
 * After the n-th consecutive failure, the next pod is delayed by 10 s × 2^(n−1), up to 10 minutes
 * (job.DefaultJobPodFailureBackOff).
 */
const BACKOFF_BASE_US = 10 * SECOND;
const BACKOFF_MAX_US = 10 * MINUTE;

const INCARNATIONS_PER_ARRIVAL = 16;

type Done = (ok: boolean) => void;

/** The controller's in-memory state for one Job. */
interface JobState {
  /** The pods that have been counted as finished, and whose finalizer is therefore removed. */
  readonly counted: Set<number>;
  /** The number of failures since the last success. */
  failures: number;
  lastFailureUs: Micros;
  /** True while a delayed sync is scheduled, which will handle all pod events that arrive until then. */
  waiting: boolean;
  /**
   * The outcome that the Job gets once its last pods are gone (the FailureTarget and SuccessCriteriaMet
   * conditions).
   */
  outcome: JobEnding;
  status: string;
}

/** It is empty while the Job is still running. */
type JobEnding = "" | "Complete" | JobFailureReason;

export class JobController implements Controller {
  readonly name = "job-controller";
  readonly #core: ClusterCore;
  readonly #loop: ControllerLoop;
  readonly #states = new Map<number, JobState>();
  /** The pods of each Job, kept from its first sync until it finishes. */
  readonly #pods = new Map<number, JobPods>();

  constructor(core: ClusterCore, queues: WorkQueues) {
    this.#core = core;
    this.#loop = new ControllerLoop(core, queues, this.name, (id, done) => this.#sync(id, done));
    core.store.listen((change) => {
      if ("pod" in change && change.pod.owner.kind === "Job")
        this.#pods.get(change.pod.owner.id)?.update(change.pod);
    });
  }

  start(centre: number): void {
    this.#states.clear();
    const { jobs } = this.#core.store;
    // Pods that ended under an earlier leader are already counted in the status and cause no back-off.
    for (const job of jobs) {
      const { counted } = this.#stateOf(job.id);
      for (const pod of job.pods) if (isTerminal(pod)) counted.add(pod.id);
    }
    this.#loop.start(centre, jobs.length);
  }

  stop(): void {
    this.#loop.stop();
  }

  onChange(change: ApiChange): void {
    switch (change.type) {
      case "workload":
        if (change.kind === "Job") this.#loop.queue.add(change.id);
        return;
      case "podAdded":
      case "podDeleting":
      case "podRemoved":
        if (change.pod.owner.kind !== "Job") return;
        this.#loop.observePod(change.pod.owner.id, change.type, change.pod);
        this.#addBatched(change.pod.owner.id);
        return;
      case "podStatus":
        if (change.pod.owner.kind === "Job") this.#addBatched(change.pod.owner.id);
        return;
      default:
        return;
    }
  }

  /**
   * Schedules one delayed sync for a batch of pod events. The delay starts with the first event, and later
   * events do not extend it.
   */
  #addBatched(id: number): void {
    const state = this.#stateOf(id);
    if (state.waiting) return;
    state.waiting = true;
    this.#loop.queue.addAfter(id, this.#core.model.controlPlane.controllerManager.jobSyncDelayUs);
  }

  #sync(id: number, done: Done): void {
    const job = this.#core.store.job(id);
    if (job.finished !== "") {
      this.#states.delete(id);
      this.#pods.delete(id);
      this.#loop.expectations.forget(id);
      done(true);
      return;
    }
    const state = this.#stateOf(id);
    state.waiting = false;
    if (
      job.startedUs < 0 &&
      !job.suspended &&
      !job.awaitsAdmission &&
      job.activeDeadlineUs < Number.POSITIVE_INFINITY
    ) {
      this.#loop.client.submit({ type: "jobStarted", job: id }, (outcome) => {
        if (outcome === "ok") this.#sync(id, done);
        else done(false);
      });
      return;
    }
    if (job.manifest.requeue && !job.awaitsAdmission && this.#requeue(job, done)) return;
    const pods = this.#podsOf(job);
    const ended = this.#countEnded(job, state, pods);
    if (state.outcome === "")
      state.outcome = this.#isOverdue(job) ? "DeadlineExceeded" : outcomeOf(job, pods);
    const { outcome } = state;
    const finish = (ok: boolean): void => (ok ? this.#writeStatus(job, state, ended, done) : done(false));
    if (outcome !== "") this.#finish(job, outcome, pods, finish);
    else if (this.#loop.expectations.satisfied(id)) this.#manage(job, state, pods, finish);
    else finish(true);
  }

  /**
   * Takes the next step in restarting a Job that has lost a pod, and returns whether there was one. The new pods are
   * created before the old ones are deleted, so that no later job can take the freed nodes first.
   */
  #requeue(job: JobRecord, done: Done): boolean {
    const { id, failed, requeues, parallelism, pods } = job;
    if (failed > 0) {
      this.#loop.client.submit({ type: "requeueJob", job: id, requeues }, (outcome) =>
        done(outcome === "ok"),
      );
      return true;
    }
    const old = requeues === 0 ? [] : [...pods].filter((pod) => wasSuspended(job, pod));
    if (old.length === 0) return false;
    const missing = Math.max(0, parallelism - (pods.size - old.length));
    const newPod = (): NewPod => newPodOf(this.#core.store, job);
    this.#loop.createPods(id, missing, newPod, () => this.#loop.deletePods(id, old, done));
    return true;
  }

  /**
   * Returns whether the Job has exceeded `activeDeadlineSeconds`, and otherwise queues a sync for the
   * deadline. The time counts from the first sync in which the Job is not suspended (pastActiveDeadline).
   */
  #isOverdue({ id, suspended, activeDeadlineUs, startedUs }: JobRecord): boolean {
    if (suspended || startedUs < 0 || activeDeadlineUs === Number.POSITIVE_INFINITY) return false;
    const remainingUs = startedUs + activeDeadlineUs - this.#core.sim.now;
    if (remainingUs > 0) this.#loop.queue.addAfter(id, remainingUs);
    return remainingUs <= 0;
  }

  /** Counts the pods that have ended since the last sync and updates the back-off. Returns their number. */
  #countEnded(job: JobRecord, state: JobState, pods: JobPods): number {
    let ended = 0;
    const newlyEnded = [...pods.takeEnded(), ...pods.terminating].filter(
      (pod) => !state.counted.has(pod.id) && hasEnded(job, pod),
    );
    newlyEnded.sort((a, b) => endedAt(a) - endedAt(b) || a.id - b.id);
    for (const pod of newlyEnded) {
      state.counted.add(pod.id);
      ended++;
      if (pod.phase === "Succeeded") {
        state.failures = 0;
      } else if (!wasSuspended(job, pod)) {
        state.failures++;
        state.lastFailureUs = endedAt(pod);
      }
    }
    return ended;
  }

  #manage(job: JobRecord, state: JobState, pods: JobPods, done: Done): void {
    const { active } = pods;
    const wanted = job.awaitsAdmission ? 0 : desiredJobPods(job, active.size);
    if (active.size > wanted) {
      const count = Math.min(active.size - wanted, BURST_PODS);
      this.#loop.deletePods(job.id, jobSurplus(this.#core, [...active], count), done);
      return;
    }
    const terminating = job.replaceFailedOnly ? pods.terminating.size : 0;
    const missing = wanted - active.size - terminating;
    if (missing <= 0) {
      done(true);
      return;
    }
    const waitUs = backoffEndUs(state) - this.#core.sim.now;
    if (waitUs > 0) {
      this.#loop.queue.addAfter(job.id, waitUs);
      done(true);
      return;
    }
    const count = Math.min(missing, BURST_PODS);
    const indexes = pods.pendingIndexes(count);
    this.#loop.createPods(job.id, count, (nth) => newPodOf(this.#core.store, job, indexes[nth]), done);
  }

  /** Deletes the remaining pods, and marks the Job finished once none of them is running. */
  #finish(job: JobRecord, outcome: Exclude<JobEnding, "">, pods: JobPods, done: Done): void {
    if (pods.active.size > 0) {
      this.#loop.deletePods(job.id, [...pods.active], done);
      return;
    }
    if (pods.terminating.size > 0) {
      done(true);
      return;
    }
    const status = outcome === "Complete" ? { outcome } : { outcome: "Failed" as const, reason: outcome };
    this.#loop.client.submit({ type: "jobFinished", job: job.id, ...status }, (result) =>
      done(result === "ok"),
    );
  }

  /** Sends one request per ended pod to remove its finalizer, and one to update the counts. */
  #writeStatus(job: JobRecord, state: JobState, ended: number, done: Done): void {
    const { active, ready } = this.#podsOf(job);
    const status = [active.size, ready, job.succeeded, job.failed].join();
    for (let pod = 0; pod < ended; pod++) this.#loop.client.submitNoop();
    if (state.status === status) {
      done(true);
      return;
    }
    this.#loop.client.submitNoop((outcome) => {
      if (outcome === "ok") state.status = status;
      done(outcome === "ok");
    });
  }

  #podsOf(job: JobRecord): JobPods {
    return this.#pods.getOrInsertComputed(job.id, () => new JobPods(job));
  }

  #stateOf(id: number): JobState {
    return this.#states.getOrInsertComputed(id, () => ({
      counted: new Set(),
      failures: 0,
      lastFailureUs: 0,
      waiting: false,
      outcome: "",
      status: "",
    }));
  }
}

/**
 * Returns whether the pod has ended. A terminating pod counts as failed immediately, unless
 * `podReplacementPolicy` is Failed.
 */
function hasEnded(job: JobRecord, pod: PodRecord): boolean {
  return isTerminal(pod) || (isTerminating(pod) && !job.replaceFailedOnly);
}

/**
 * Returns the time at which a pod is considered to have ended, from which the Job's failure back-off counts.
 * This is when its containers finished. If no kubelet has reported that, it is when the pod stopped being Ready
 * (getFinishedTime).
 */
function endedAt(pod: PodRecord): Micros {
  if (isTerminal(pod) && !pod.isFailedByPodGc) return pod.endedUs;
  if (!pod.ready && pod.readyChangedUs >= 0) return pod.readyChangedUs;
  return isTerminal(pod) ? pod.endedUs : pod.deletingUs;
}

function backoffEndUs(state: JobState): Micros {
  if (state.failures === 0) return 0;
  return state.lastFailureUs + Math.min(BACKOFF_MAX_US, BACKOFF_BASE_US * 2 ** (state.failures - 1));
}

function outcomeOf(job: JobRecord, { active, terminating }: JobPods): JobEnding {
  let failed = job.failed;
  if (!job.replaceFailedOnly) {
    for (const pod of terminating) {
      const isIgnored = pod.disruptionReason !== "" && job.onDisruption === "Ignore";
      if (!isIgnored && !wasSuspended(job, pod)) failed++;
    }
  }
  if (job.failedByRule) return "PodFailurePolicy";
  if (failed > job.backoffLimit || isRestartedTooOften(job, active)) return "BackoffLimitExceeded";
  if (job.completions >= 0) return job.succeeded >= job.completions ? "Complete" : "";
  return job.succeeded > 0 && active.size === 0 ? "Complete" : "";
}

/**
 * With `restartPolicy: OnFailure`, the back-off limit also applies to container restarts
 * (pastBackoffLimitOnFailure).
 */
function isRestartedTooOften({ template, backoffLimit }: JobRecord, active: ReadonlySet<PodRecord>): boolean {
  if (template.spec.restartPolicy !== "OnFailure") return false;
  const restarts = [...active].reduce((sum, pod) => sum + pod.restarts, 0);
  return restarts > 0 && restarts >= backoffLimit;
}

/** `index` is the completion index if the Job is indexed. */
function newPodOf(store: ClusterStore, job: JobRecord, index?: number): NewPod {
  const owner = { kind: "Job", id: job.id } as const;
  const incarnation = index === undefined ? 0 : store.numberPod(owner, index);
  const ordinal = index ?? store.numberPod(owner);
  return {
    namespace: job.namespace,
    name: index === undefined ? `${job.name}-${ordinal}` : `${job.name}-${index}-${incarnation}`,
    workload: job.workload,
    template: job.template,
    owner,
    ordinal,
    // The Jobs of an arrival stream share their workload name, and this gives their pods different random numbers.
    incarnation: incarnation + (job.arrival ?? 0) * INCARNATIONS_PER_ARRIVAL,
    revision: 0,
    onlyNode: -1,
    durationUs: job.durationUs,
  };
}
