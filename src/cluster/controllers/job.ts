/** The Job controller (pkg/controller/job): pods until enough have succeeded, or too many failed. */

import { MINUTE, type Micros, SECOND } from "../../base/units/time.js";
import { isTerminal } from "../../kube/api/pods.js";
import { desiredJobPods } from "../../kube/rules/desired-pods.js";
import type { ClusterCore, Controller } from "../core.js";
import type { JobRecord, PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";
import type { ApiChange, NewPod } from "../store/writes.js";
import { ControllerLoop } from "./controller-loop.js";
import { JobPods } from "./job-pods.js";
import { jobSurplus } from "./pod-ranking.js";
import { isTerminating } from "./pods.js";
import type { WorkQueues } from "./work-queue.js";

/** Creations or deletions of one sync at most (job.MaxPodCreateDeletePerSync). */
const BURST_PODS = 500;
/** After the n-th failure in a row the next pod waits 10 s × 2^(n−1), at most 10 minutes (job.DefaultJobPodFailureBackOff). */
const BACKOFF_BASE_US = 10 * SECOND;
const BACKOFF_MAX_US = 10 * MINUTE;

type Done = (ok: boolean) => void;

/** What the controller remembers of a Job. */
interface Memory {
  /** Pods whose end was counted (their finalizer is off). */
  readonly counted: Set<number>;
  /** Failures since the last success. */
  failures: number;
  lastFailureUs: Micros;
  /** A batched sync is on its way. */
  waiting: boolean;
  /** What it will end as, once its last pods are gone (the conditions FailureTarget and SuccessCriteriaMet). */
  outcome: JobRecord["finished"];
  status: string;
}

export class JobController implements Controller {
  readonly name = "job-controller";
  readonly #core: ClusterCore;
  readonly #loop: ControllerLoop;
  readonly #memory = new Map<number, Memory>();
  /** By Job, from its first sync to its end. */
  readonly #pods = new Map<number, JobPods>();

  constructor(core: ClusterCore, queues: WorkQueues) {
    this.#core = core;
    this.#loop = new ControllerLoop(core, queues, this.name, (id, done) => this.#sync(id, done));
    core.store.listen((change) => {
      if ("pod" in change && change.pod.owner.kind === "Job")
        this.#pods.get(change.pod.owner.id)?.note(change.pod);
    });
  }

  start(centre: number): void {
    this.#memory.clear();
    const { jobs } = this.#core.store;
    // What ended under an earlier leader is in the status already and delays nothing.
    for (const job of jobs) {
      const { counted } = this.#remember(job.id);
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
        this.#loop.saw(change.pod.owner.id, change.type, change.pod);
        this.#addBatched(change.pod.owner.id);
        return;
      case "podStatus":
        if (change.pod.owner.kind === "Job") this.#addBatched(change.pod.owner.id);
        return;
      default:
        return;
    }
  }

  /** Pod events are gathered; the first one starts the wait. */
  #addBatched(id: number): void {
    const memory = this.#remember(id);
    if (memory.waiting) return;
    memory.waiting = true;
    this.#loop.queue.addAfter(id, this.#core.model.controlPlane.controllerManager.jobSyncDelayUs);
  }

  #sync(id: number, done: Done): void {
    const job = this.#core.store.job(id);
    const memory = this.#remember(id);
    memory.waiting = false;
    if (job.finished !== "") {
      this.#pods.delete(id);
      done(true);
      return;
    }
    if (job.startedUs < 0 && !job.suspended && job.activeDeadlineUs < Number.POSITIVE_INFINITY) {
      this.#loop.client.submit({ type: "jobStarted", job: id }, (outcome) => {
        if (outcome === "ok") this.#sync(id, done);
        else done(false);
      });
      return;
    }
    const pods = this.#podsOf(job);
    const ended = this.#countEnded(job, memory, pods);
    if (memory.outcome === "") memory.outcome = this.#isOverdue(job) ? "Failed" : outcomeOf(job, pods);
    const { outcome } = memory;
    const finish = (ok: boolean): void => (ok ? this.#writeStatus(job, memory, ended, done) : done(false));
    if (outcome !== "") this.#finish(job, outcome, pods, finish);
    else if (this.#loop.expectations.satisfied(id)) this.#manage(job, memory, pods, finish);
    else finish(true);
  }

  /** The deadline runs from a Job's start, its first sync while it is not suspended (pastActiveDeadline). */
  #isOverdue({ id, suspended, activeDeadlineUs, startedUs }: JobRecord): boolean {
    if (suspended || startedUs < 0 || activeDeadlineUs === Number.POSITIVE_INFINITY) return false;
    const restUs = startedUs + activeDeadlineUs - this.#core.sim.now;
    if (restUs > 0) this.#loop.queue.addAfter(id, restUs);
    return restUs <= 0;
  }

  /** Pods that ended since the last look, with their part in the back-off. Returns how many. */
  #countEnded(job: JobRecord, memory: Memory, pods: JobPods): number {
    let ended = 0;
    const fresh = [...pods.takeEnded(), ...pods.terminating].filter(
      (pod) => !memory.counted.has(pod.id) && hasEnded(job, pod),
    );
    fresh.sort((a, b) => endedAt(a) - endedAt(b) || a.id - b.id);
    for (const pod of fresh) {
      memory.counted.add(pod.id);
      ended++;
      if (pod.phase === "Succeeded") {
        memory.failures = 0;
      } else {
        memory.failures++;
        memory.lastFailureUs = endedAt(pod);
      }
    }
    return ended;
  }

  #manage(job: JobRecord, memory: Memory, pods: JobPods, done: Done): void {
    const { active } = pods;
    const wanted = desiredJobPods(job, active.size);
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
    const waitUs = backoffEndUs(memory) - this.#core.sim.now;
    if (waitUs > 0) {
      this.#loop.queue.addAfter(job.id, waitUs);
      done(true);
      return;
    }
    const count = Math.min(missing, BURST_PODS);
    const indexes = pods.pendingIndexes(count);
    this.#loop.createPods(job.id, count, (nth) => newPodOf(this.#core.store, job, indexes[nth]), done);
  }

  /** The remaining pods go first; the Job has its last word when none runs any more. */
  #finish(job: JobRecord, outcome: "Complete" | "Failed", pods: JobPods, done: Done): void {
    if (pods.active.size > 0) {
      this.#loop.deletePods(job.id, [...pods.active], done);
      return;
    }
    if (pods.terminating.size > 0) {
      done(true);
      return;
    }
    this.#loop.client.submit({ type: "jobFinished", job: job.id, outcome }, (answer) =>
      done(answer === "ok"),
    );
  }

  /** One request for each ended pod (its finalizer) and one for the counts. */
  #writeStatus(job: JobRecord, memory: Memory, ended: number, done: Done): void {
    const { active, ready } = this.#podsOf(job);
    const status = [active.size, ready, job.succeeded, job.failed].join();
    for (let pod = 0; pod < ended; pod++) this.#loop.client.submitNoop();
    if (memory.status === status) {
      done(true);
      return;
    }
    this.#loop.client.submitNoop((outcome) => {
      if (outcome === "ok") memory.status = status;
      done(outcome === "ok");
    });
  }

  #podsOf(job: JobRecord): JobPods {
    const pods = this.#pods.get(job.id) ?? new JobPods(job);
    this.#pods.set(job.id, pods);
    return pods;
  }

  #remember(id: number): Memory {
    let memory = this.#memory.get(id);
    if (memory === undefined) {
      memory = { counted: new Set(), failures: 0, lastFailureUs: 0, waiting: false, outcome: "", status: "" };
      this.#memory.set(id, memory);
    }
    return memory;
  }
}

/** Ended, or (unless only failed pods are replaced) about to be: a deleted pod counts as a failure at once. */
function hasEnded(job: JobRecord, pod: PodRecord): boolean {
  return isTerminal(pod) || (isTerminating(pod) && !job.replaceFailedOnly);
}

/** When a pod ended as the back-off counts it: since it was last seen Ready, if it was lost before it was deleted. */
function endedAt(pod: PodRecord): Micros {
  if (!pod.ready && pod.readyChangedUs >= 0) return pod.readyChangedUs;
  return isTerminal(pod) ? pod.endedUs : pod.deletingUs;
}

function backoffEndUs(memory: Memory): Micros {
  if (memory.failures === 0) return 0;
  return memory.lastFailureUs + Math.min(BACKOFF_MAX_US, BACKOFF_BASE_US * 2 ** (memory.failures - 1));
}

function outcomeOf(job: JobRecord, { active, terminating }: JobPods): JobRecord["finished"] {
  let failed = job.failed;
  if (!job.replaceFailedOnly) {
    for (const pod of terminating) {
      const isIgnored = pod.disruptionReason !== "" && job.onDisruption === "Ignore";
      if (!isIgnored) failed++;
    }
  }
  if (job.failedByRule) return "Failed";
  if (failed > job.backoffLimit || isRestartedTooOften(job, active)) return "Failed";
  if (job.completions >= 0) return job.succeeded >= job.completions ? "Complete" : "";
  return job.succeeded > 0 && active.size === 0 ? "Complete" : "";
}

/** With restartPolicy OnFailure the limit counts restarts in place (pastBackoffLimitOnFailure). */
function isRestartedTooOften({ template, backoffLimit }: JobRecord, active: ReadonlySet<PodRecord>): boolean {
  if (template.spec.restartPolicy !== "OnFailure") return false;
  const restarts = [...active].reduce((sum, pod) => sum + pod.restarts, 0);
  return restarts > 0 && restarts >= backoffLimit;
}

/** `index`: its number in an indexed Job. */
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
    incarnation,
    revision: 0,
    onlyNode: -1,
    durationUs: job.durationUs,
  };
}
