/**
 * Groups the scheduler's pods into jobs, and follows their starts and ends for the policies that ask. It records
 * nothing unless a policy follows it.
 *
 * The members of a gang are placed one after the other, and a policy's filter runs in between. So that the policy sees
 * the same queue throughout, `place` only notes the node, and the job starts with the next `settle`.
 */
import { present } from "../../base/assert.ts";
import type { SchedulerCache } from "./cache.ts";
import { type Gangs, isGangMember } from "./gangs.ts";
import type { JobRules, PolicyJob, PolicyJobs, Submission } from "./jobs.ts";
import type { PodInfo } from "./pod-info.ts";
import { RetryLimit } from "./retry-limit.ts";

export interface JobTableParts {
  readonly cache: SchedulerCache;
  readonly gangs: Gangs;
  readonly now: () => number;
  readonly possibleNodes: (pod: PodInfo) => readonly number[];
  readonly retryAt: (timeUs: number) => void;
}

export class JobTable implements PolicyJobs {
  readonly #parts: JobTableParts;
  readonly #followers: JobRules[] = [];
  readonly #byPod = new Map<number, TrackedJob>();
  readonly #waitingGangs = new Map<string, TrackedJob>();
  /** The node of each pod that was placed since the last `settle`, by job. */
  readonly #starting = new Map<TrackedJob, Map<PodInfo, number>>();
  readonly #running = new Set<PolicyJob>();
  #runningList: readonly PolicyJob[] | undefined;
  /** It still contains the jobs in `#departed`, because removing each at once would make a burst quadratic. */
  #waiting: TrackedJob[] = [];
  readonly #departed = new Set<TrackedJob>();
  #possibleNodes = new WeakMap<PolicyJob, readonly number[]>();
  readonly #retryLimit = new RetryLimit();
  #version = 0;
  #nextId = 0;
  pass = 0;

  constructor(parts: JobTableParts) {
    this.#parts = parts;
  }

  /** Call it before the first pod is added. */
  follow(rules: JobRules): void {
    if (this.#followers.includes(rules) || this.#followers.push(rules) > 1) return;
    const forgetNodes = (): void => {
      this.#possibleNodes = new WeakMap();
    };
    const ignore = (): void => {};
    this.#parts.cache.follow({
      nodeJoined: forgetNodes,
      nodeLeaves: forgetNodes,
      podJoined: ignore,
      podLeft: ignore,
      namespacesChanged: ignore,
    });
  }

  get isFollowed(): boolean {
    return this.#followers.length > 0;
  }

  get waiting(): readonly PolicyJob[] {
    this.#dropDeparted();
    return this.#waiting;
  }

  get running(): readonly PolicyJob[] {
    this.#runningList ??= [...this.#running];
    return this.#runningList;
  }

  get version(): number {
    return this.#version;
  }

  of(pod: PodInfo): PolicyJob | undefined {
    return this.#byPod.get(pod.id);
  }

  isRunning(job: PolicyJob): boolean {
    return this.#running.has(job);
  }

  possibleNodes(job: PolicyJob): readonly number[] {
    return this.#possibleNodes.getOrInsertComputed(job, () =>
      job.pods[0] === undefined ? [] : this.#parts.possibleNodes(job.pods[0]),
    );
  }

  /** Other pods can rule out nodes, for example by anti-affinity, so each failed attempt renews the answer. */
  forgetPossibleNodes(job: PolicyJob): void {
    this.#possibleNodes.delete(job);
  }

  retryAt(timeUs: number): void {
    const nowUs = this.#parts.now();
    if (!(timeUs > nowUs)) return;
    this.#retryLimit.count(nowUs, Math.ceil(timeUs));
    this.#parts.retryAt(Math.ceil(timeUs));
  }

  /** Adds a waiting pod that reached the scheduler at `seenUs`, unless it is known already. */
  add(pod: PodInfo, submission: Submission, seenUs: number): void {
    if (!this.isFollowed || this.#byPod.has(pod.id)) return;
    const key = gangKeyOf(pod);
    let job = key === undefined ? undefined : this.#waitingGangs.get(key);
    if (job === undefined) {
      job = new TrackedJob(this.#nextId++, pod, submission, this.#parts.gangs);
      this.#waiting.push(job);
      if (key !== undefined) this.#waitingGangs.set(key, job);
    }
    job.pods.push(pod);
    job.lastPodUs = seenUs;
    this.#byPod.set(pod.id, job);
    this.#version++;
  }

  place(pod: PodInfo, node: number): void {
    const job = this.#byPod.get(pod.id);
    if (job === undefined || this.#running.has(job)) return;
    this.#starting.set(job, (this.#starting.get(job) ?? new Map<PodInfo, number>()).set(pod, node));
  }

  /** Starts the jobs whose pods were placed. Members of a gang that found no node become a waiting job of their own. */
  settle(): void {
    if (this.#starting.size === 0) return;
    const starting = new Map(this.#starting);
    this.#starting.clear();
    for (const [job, nodes] of starting) {
      const left = job.pods.filter((pod) => !nodes.has(pod));
      job.start(nodes, this.#parts.now());
      this.#running.add(job);
      this.#depart(job);
      for (const pod of left) {
        this.#byPod.delete(pod.id);
        this.add(pod, job, job.lastPodUs);
      }
    }
    this.#changed();
    for (const job of starting.keys()) for (const rules of this.#followers) rules.started?.(job);
  }

  /** Removes a pod that was deleted, has ended or has lost its node. */
  remove(pod: PodInfo, hasSucceeded = false): void {
    if (!this.#byPod.has(pod.id)) return;
    this.settle();
    const job = present(this.#byPod.get(pod.id), "a known pod has a job");
    this.#byPod.delete(pod.id);
    this.#changed();
    if (!this.#running.has(job)) {
      job.pods = job.pods.filter(({ id }) => id !== pod.id);
      if (job.pods.length === 0) this.#depart(job);
      return;
    }
    job.hasSucceededPod ||= hasSucceeded;
    if (++job.leftCount < job.pods.length) return;
    this.#running.delete(job);
    for (const rules of this.#followers) rules.ended?.(job);
  }

  /** Begins a pass over the queue. */
  sort(rules: JobRules): void {
    this.settle();
    this.pass++;
    this.#version++;
    this.#dropDeparted();
    this.#waiting = this.#waiting.toSorted((a, b) => compareJobs(rules, a, b));
    this.#version++;
  }

  #depart(job: TrackedJob): void {
    if (job.gangKey !== undefined) this.#waitingGangs.delete(job.gangKey);
    if (2 * this.#departed.add(job).size > this.#waiting.length) this.#dropDeparted();
  }

  #dropDeparted(): void {
    if (this.#departed.size === 0) return;
    this.#waiting = this.#waiting.filter((job) => !this.#departed.has(job));
    this.#departed.clear();
  }

  #changed(): void {
    this.#retryLimit.reset();
    this.#runningList = undefined;
    this.#version++;
  }
}

/** Without a `queueSort`, higher priority goes first. NaN, as from two endless run times, counts as equal. */
function compareJobs({ queueSort }: JobRules, a: PolicyJob, b: PolicyJob): number {
  const order = queueSort === undefined ? b.priority - a.priority : queueSort(a, b);
  return order || a.submittedUs - b.submittedUs || a.sequence - b.sequence || a.id - b.id;
}

function gangKeyOf(pod: PodInfo): string | undefined {
  return isGangMember(pod) ? pod.shape.podGroup?.key : undefined;
}

class TrackedJob implements PolicyJob {
  readonly id: number;
  readonly name: string;
  readonly namespace: string;
  readonly user: string;
  readonly priority: number;
  readonly submittedUs: number;
  readonly sequence: number;
  readonly requestedUs: number;
  readonly runTimeUs: number;
  readonly gangKey: string | undefined;
  readonly #gangs: Gangs;
  pods: PodInfo[] = [];
  nodes: readonly number[] = [];
  startedUs = Number.POSITIVE_INFINITY;
  lastPodUs = 0;
  /** The number of its pods that have left their nodes. */
  leftCount = 0;
  hasSucceededPod = false;

  constructor(id: number, pod: PodInfo, submission: Submission, gangs: Gangs) {
    this.id = id;
    this.name = submission.name;
    this.namespace = pod.shape.namespace;
    this.user = submission.user;
    this.priority = pod.shape.priority;
    this.submittedUs = submission.submittedUs;
    this.sequence = submission.sequence;
    this.requestedUs = submission.requestedUs;
    this.runTimeUs = submission.runTimeUs;
    this.gangKey = gangKeyOf(pod);
    this.#gangs = gangs;
  }

  get size(): number {
    const [pod] = this.pods;
    if (pod === undefined || this.gangKey === undefined || this.nodes.length > 0) return this.pods.length;
    const others = this.#gangs.memberCount(pod) - this.pods.length;
    return Math.max(1, (pod.shape.podGroup?.minMember ?? 1) - others);
  }

  get isEnding(): boolean {
    return this.hasSucceededPod || this.pods.every(({ terminating }) => terminating);
  }

  requestOf(resource: number): number {
    if (typeof resource !== "number")
      throw new Error(
        `requestOf got ${JSON.stringify(resource)}, expected the number of a resource, such as CPU`,
      );
    return this.pods.reduce((sum, { shape }) => sum + shape.requestOf(resource), 0);
  }

  /** A new leader finds pods that started before `now`. */
  start(nodes: ReadonlyMap<PodInfo, number>, now: number): void {
    this.pods = [...nodes.keys()];
    this.nodes = [...nodes.values()];
    this.startedUs = this.pods.reduce((first, { startTimeUs }) => Math.min(first, startTimeUs), now);
  }
}
