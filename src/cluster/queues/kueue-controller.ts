/**
 * Connects Kueue's decisions (policies/kueue) to the Jobs of a run. It submits each Job that Kueue manages,
 * resumes and suspends Jobs as they gain and lose quota, and keeps Kueue's timers. Kueue's own pod is not
 * simulated: the controller runs wherever the leading kube-controller-manager does.
 *
 * For a Job from a snapshot, the maximum execution time counts from the start of the run. If it was admitted in part
 * and is preempted, it asks for that part again.
 */
import { present } from "../../base/assert.ts";
import { MILLISECOND, type Micros, SECOND } from "../../base/units/time.ts";
import { hasKueue } from "../../kube/api/kueue.ts";
import type { PodTemplate } from "../../kube/api/pods.ts";
import type { Job } from "../../kube/api/workloads.ts";
import { addInitialWorkloads, sequenceUid } from "../../policies/kueue/initial-workloads.ts";
import {
  admittedCompletions,
  type JobRequest,
  KueueJobs,
  maxExecutionSeconds,
} from "../../policies/kueue/jobs.ts";
import { Kueue } from "../../policies/kueue/kueue.ts";
import type { Workload } from "../../policies/kueue/types.ts";
import { isActive } from "../controllers/pods.ts";
import type { ApiClient, ClusterCore, Controller } from "../core.ts";
import type { JobRecord } from "../store/records.ts";
import type { ApiChange, ApiWrite } from "../store/writes.ts";
import { JobReadiness, remainingPods } from "./job-progress.ts";
import { QueueResults } from "./queue-results.ts";

/** The defaults of `clientConnection` in Kueue's Configuration. */
const CLIENT_QPS = 300;
const CLIENT_BURST = 500;
/**
 * The time from the deletion of an evicted Job's pods until its quota is free, which takes a status update of
 * the Job and one of the Workload. The value is an assumption.
 */
const RELEASE_US: Micros = 100 * MILLISECOND;

/** The subjects of a `kueue` event. */
const [CYCLE, TICK, RELEASE] = [0, 1, 2];

interface Entry {
  readonly job: JobRecord;
  readonly workload: Workload;
  isWriting: boolean;
  /** When the Job is evicted unless its pods have become Ready, or when its back-off ends. -1 means neither. */
  dueUs: Micros;
  /** The number of evictions because the pods did not become Ready, and the back-off that the next requeue needs. */
  timeouts: number;
  backoffUs: Micros;
  readonly readiness: JobReadiness;
  /** The Workload's PodsReady condition. */
  isReady: boolean;
  /** What remains of the Job's maximum execution time, and when that ends. The end is -1 while it has no quota. */
  executionLeftUs: Micros;
  executionEndUs: Micros;
  /** Set once Kueue has deactivated the Workload, which is then never queued again. */
  deactivation: string | undefined;
}

export class KueueController implements Controller {
  readonly name = "kueue";
  readonly results: QueueResults;
  readonly #core: ClusterCore;
  readonly #client: ApiClient;
  readonly #jobs: KueueJobs;
  readonly #kueue: Kueue;
  readonly #byJob = new Map<number, Entry>();
  readonly #byWorkload = new Map<Workload, Entry>();
  /** Arriving Jobs share a manifest, and so they share their request and their admitted templates. */
  readonly #requests = new Map<Job, JobRequest | undefined>();
  readonly #templates = new WeakMap<PodTemplate, Map<string, PodTemplate>>();
  /** The evicted Workloads whose pods have stopped. */
  readonly #stopped = new Set<Workload>();
  readonly #scheduled = new Set<number>();
  #centre = -1;

  /** Returns undefined if the scenario has no ClusterQueue. The initial objects must already be in the store. */
  static of(core: ClusterCore): KueueController | undefined {
    return hasKueue(core.model.objects) ? new KueueController(core) : undefined;
  }

  private constructor(core: ClusterCore) {
    const { model, store } = core;
    this.#core = core;
    this.#client = core.api.client(this.name, () => this.#centre, CLIENT_QPS, CLIENT_BURST);
    this.#jobs = new KueueJobs(model.objects);
    this.#kueue = new Kueue(model.objects, this.#jobs.settings);
    this.results = new QueueResults(core, this.#kueue);
    const records = new Map(store.jobs.map((job) => [job.manifest, job]));
    for (const [workload, owner] of addInitialWorkloads(this.#kueue, this.#jobs, model.objects)) {
      const job = owner.kind === "Job" ? records.get(owner) : undefined;
      if (job !== undefined) this.#track(job, workload);
      this.results.submitted(workload, 0);
    }
    store.listen((change) => {
      if ("pod" in change && change.pod.owner.kind === "Job")
        this.#byJob.get(change.pod.owner.id)?.readiness.update(change.pod);
    });
  }

  readonly handlers = {
    kueue: (subject: number) => this.#run(subject),
    "kueue-job": (job: number) => this.#sync(this.#core.store.job(job)),
  };

  start(centre: number): void {
    this.#centre = centre;
    for (const job of this.#core.store.jobs) this.#sync(job);
    this.#schedule(CYCLE, 0);
    this.#schedule(RELEASE, RELEASE_US);
  }

  stop(): void {
    this.#centre = -1;
    this.#client.reset();
    for (const entry of this.#byJob.values()) entry.isWriting = false;
  }

  onChange(change: ApiChange): void {
    const { store } = this.#core;
    if (change.type === "workload" && change.kind === "Job") this.#sync(store.job(change.id));
    else if (change.type === "podStatus" || change.type === "podDeleting" || change.type === "podRemoved") {
      if (change.pod.owner.kind === "Job") this.#sync(store.job(change.pod.owner.id));
    }
  }

  /** The unfinished Workloads of Jobs, in order of submission. */
  get workloads(): Iterable<Workload> {
    return this.#byWorkload.keys();
  }

  #schedule(subject: number, afterUs: Micros): void {
    const { sim } = this.#core;
    if (!this.#scheduled.has(subject)) sim.after(afterUs, sim.kinds.kueue, subject);
    this.#scheduled.add(subject);
  }

  #run(subject: number): void {
    this.#scheduled.delete(subject);
    if (this.#centre < 0) return;
    if (subject === TICK) this.#kueue.tick();
    else if (subject === RELEASE) this.#releaseStopped();
    for (const { admitted, preempted } of this.#kueue.cycles(this.#core.sim.now)) {
      for (const workload of admitted) this.#changed(workload);
      for (const preemption of preempted) {
        this.results.preempted(preemption);
        this.#changed(preemption.workload);
      }
    }
    if (this.#kueue.needsTick) this.#schedule(TICK, SECOND);
  }

  #changed(workload: Workload): void {
    this.results.update(workload);
    const entry = this.#byWorkload.get(workload);
    if (entry === undefined) {
      // A Workload without a Job has no pods to wait for.
      if (workload.isEvicted) this.#hasStopped(workload);
      return;
    }
    entry.isReady = false;
    this.#setTimer(entry, workload.isEvicted ? undefined : this.#timeoutUs("timeoutSeconds"));
    this.#countExecutionTime(entry);
    this.#sync(entry.job);
  }

  /** Brings the Job and its Workload into agreement. */
  #sync(job: JobRecord): void {
    if (this.#centre < 0) return;
    const entry = this.#byJob.get(job.id) ?? this.#submit(job);
    if (entry === undefined) return;
    const { workload } = entry;
    if (job.finished !== "") {
      this.#finish(entry);
      return;
    }
    this.#checkTimers(entry);
    if (entry.isWriting) return;
    const mayRun = workload.admission !== undefined && !workload.isEvicted;
    if (mayRun === job.awaitsAdmission)
      this.#write(entry, mayRun ? this.#admission(entry) : { type: "evictJob", job: job.id });
    else if (workload.isEvicted && ![...job.pods].some(isActive)) this.#hasStopped(workload);
    else if (mayRun && job.succeeded > 0 && this.#kueue.shrink(workload, [remainingPods(job)])) {
      this.results.update(workload);
      this.#schedule(CYCLE, 0);
    }
  }

  #submit(job: JobRecord): Entry | undefined {
    const { id, namespace, name, manifest, suspended, finished, awaitsAdmission } = job;
    if (suspended || finished !== "" || this.#jobs.workloadOf(manifest.metadata)?.isActive === false)
      return undefined;
    if (!this.#requests.has(manifest)) this.#requests.set(manifest, this.#jobs.requestOf(manifest));
    const request = this.#requests.get(manifest);
    if (request === undefined) return undefined;
    const submission = { namespace, name, uid: sequenceUid(id), ...request, queuedUs: job.createdUs };
    // An etcd restore can bring back a Job that was running.
    const workload = awaitsAdmission
      ? this.#kueue.submit(submission)
      : this.#jobs.adopt(this.#kueue, submission);
    if (workload === undefined) return undefined;
    this.results.submitted(workload, job.createdUs);
    this.#schedule(CYCLE, 0);
    return this.#track(job, workload);
  }

  #track(job: JobRecord, workload: Workload): Entry {
    const entry: Entry = {
      job,
      workload,
      isWriting: false,
      dueUs: -1,
      timeouts: 0,
      backoffUs: 0,
      readiness: new JobReadiness(job),
      isReady: false,
      executionLeftUs: maxExecutionSeconds(job.manifest.metadata) * SECOND,
      executionEndUs: -1,
      deactivation: undefined,
    };
    this.#byJob.set(job.id, entry);
    this.#byWorkload.set(workload, entry);
    return entry;
  }

  #finish({ job, workload }: Entry): void {
    this.#kueue.remove(workload);
    this.results.finished(workload);
    this.#byJob.delete(job.id);
    this.#byWorkload.delete(workload);
    this.#stopped.delete(workload);
    this.#schedule(CYCLE, 0);
  }

  #admission({ job: { id, submittedTemplate: base, manifest }, workload }: Entry): ApiWrite {
    const [assignment = { count: 0, flavors: {} }] = workload.admission?.podSets ?? [];
    const byFlavors = this.#templates.get(base) ?? new Map<string, PodTemplate>();
    const key = Object.values(assignment.flavors).join();
    const template = byFlavors.get(key) ?? {
      labels: base.labels,
      annotations: base.annotations,
      spec: this.#jobs.admittedSpec(this.#jobs.submittedSpec(manifest.metadata, base.spec), assignment),
    };
    this.#templates.set(base, byFlavors.set(key, template));
    const isPartial = assignment.count < (workload.demand.podSets[0]?.count ?? 0);
    const parallelism = isPartial ? assignment.count : manifest.parallelism;
    const completions = admittedCompletions(manifest, parallelism) ?? -1;
    return { type: "admitJob", job: id, template, parallelism, completions };
  }

  #write(entry: Entry, write: ApiWrite): void {
    const { sim } = this.#core;
    entry.isWriting = true;
    this.#client.submit(write, (outcome) => {
      entry.isWriting = false;
      if (outcome === "ok") this.#sync(entry.job);
      else sim.after(SECOND, sim.kinds["kueue-job"], entry.job.id);
    });
  }

  #hasStopped(workload: Workload): void {
    this.#stopped.add(workload);
    this.#schedule(RELEASE, RELEASE_US);
  }

  #releaseStopped(): void {
    for (const workload of this.#stopped) {
      this.#kueue.remove(workload);
      this.results.update(workload);
      const entry = this.#byWorkload.get(workload);
      if (entry !== undefined && entry.job.succeeded > 0) {
        const { manifest, succeeded } = entry.job;
        workload.demand =
          this.#jobs.requestOf({ ...manifest, status: { succeeded, failed: 0 } })?.demand ?? workload.demand;
      }
      if (entry?.deactivation !== undefined) {
        this.results.deactivated(workload, entry.deactivation);
        this.#byWorkload.delete(workload);
      } else if (entry === undefined || entry.backoffUs === 0) this.#kueue.enqueue(workload);
      else this.#setTimer(entry, entry.backoffUs);
    }
    this.#stopped.clear();
  }

  /** An undefined or infinite delay only cancels the current timer. */
  #setTimer(entry: Entry, afterUs = Number.POSITIVE_INFINITY): void {
    const { sim } = this.#core;
    entry.dueUs = Number.isFinite(afterUs) ? sim.now + Math.round(afterUs) : -1;
    if (entry.dueUs >= 0) sim.schedule(entry.dueUs, sim.kinds["kueue-job"], entry.job.id);
  }

  #timeoutUs(key: "timeoutSeconds" | "recoveryTimeoutSeconds"): Micros {
    return (this.#jobs.settings.waitForPodsReady?.[key] ?? Number.POSITIVE_INFINITY) * SECOND;
  }

  /** Starts or stops the clock of the maximum execution time, which runs while the Workload is admitted. */
  #countExecutionTime(entry: Entry): void {
    const { sim } = this.#core;
    const { workload, executionLeftUs, executionEndUs, job } = entry;
    const isAdmitted = workload.admission !== undefined && !workload.isEvicted;
    if (!Number.isFinite(executionLeftUs) || isAdmitted === executionEndUs >= 0) return;
    entry.executionEndUs = isAdmitted ? sim.now + executionLeftUs : -1;
    if (isAdmitted) sim.schedule(entry.executionEndUs, sim.kinds["kueue-job"], job.id);
    else entry.executionLeftUs = Math.max(0, executionEndUs - sim.now);
  }

  #checkTimers(entry: Entry): void {
    const { workload } = entry;
    const hasEnded = (timeUs: Micros): boolean => timeUs >= 0 && timeUs <= this.#core.sim.now;
    if (workload.admission === undefined) {
      if (hasEnded(entry.dueUs)) this.#endBackoff(entry);
      return;
    }
    if (workload.isEvicted) return;
    this.#countExecutionTime(entry);
    if (entry.readiness.arePodsReady !== entry.isReady) {
      entry.isReady = !entry.isReady;
      this.#setTimer(entry, entry.isReady ? undefined : this.#timeoutUs("recoveryTimeoutSeconds"));
    }
    if (hasEnded(entry.executionEndUs)) {
      entry.deactivation = "it exceeded its maximum execution time";
      this.#evict(entry, "Exceeded the maximum execution time");
    } else if (hasEnded(entry.dueUs)) this.#evictUnready(entry);
  }

  #endBackoff(entry: Entry): void {
    entry.dueUs = -1;
    entry.backoffUs = 0;
    this.#kueue.enqueue(entry.workload);
    this.#schedule(CYCLE, 0);
  }

  /** Evicts a Job whose pods have not become Ready in time, or have not recovered in time (`waitForPodsReady`). */
  #evictUnready(entry: Entry): void {
    const settings = present(this.#jobs.settings.waitForPodsReady, "only waitForPodsReady sets a timeout");
    const { backoffBaseSeconds, backoffMaxSeconds, backoffLimitCount, requeuesByEvictionTime } = settings;
    entry.backoffUs =
      Math.min(backoffMaxSeconds, backoffBaseSeconds * 2 ** Math.min(30, entry.timeouts)) * SECOND;
    if (entry.timeouts++ >= backoffLimitCount)
      entry.deactivation = "its pods were not Ready in time, and backoffLimitCount allows no further attempt";
    if (requeuesByEvictionTime) entry.workload.queuedUs = this.#core.sim.now;
    this.results.timedOut(entry.workload);
    this.#evict(entry, "Exceeded the PodsReady timeout");
  }

  #evict(entry: Entry, message: string): void {
    entry.dueUs = -1;
    this.#kueue.evict(entry.workload, message);
    this.#countExecutionTime(entry);
    this.results.update(entry.workload);
  }
}
