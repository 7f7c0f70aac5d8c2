/**
 * The queue for a policy that decides when jobs start. kube-scheduler's queue cannot serve such a policy, because its
 * back-off lets pods overtake each other.
 *
 * This queue works as a batch system does. After every change in the cluster, a pass goes through the waiting jobs in
 * the policy's order, and tries each job that the policy does not hold. A job that starts is a change, so the next
 * decision sees a new order. A job that found no node is left out until an event occurs that may help it.
 */
import type { Micros } from "../../base/units/time.ts";
import { IdMap } from "../../engine/id-map.ts";
import type { SchedulerCache } from "../../policies/framework/cache.ts";
import type { QueueEvent } from "../../policies/framework/cluster-events.ts";
import type { JobTable } from "../../policies/framework/job-table.ts";
import type { JobRules, PolicyJob } from "../../policies/framework/jobs.ts";
import type { PodInfo } from "../../policies/framework/pod-info.ts";
import type { PodRecord } from "../store/records.ts";
import { FreeCapacity } from "./free-capacity.ts";
import {
  groupOf,
  type PodQueue,
  type QueueLimits,
  type QueueRules,
  type WaitingPod,
  waitingPod,
} from "./scheduling-queue.ts";

export interface JobQueueParts {
  /** The plugins that `rules` come from. */
  readonly names: readonly string[];
  readonly rules: JobRules;
  readonly hints: QueueRules;
  readonly limits: QueueLimits;
  readonly jobs: JobTable;
  readonly cache: SchedulerCache;
  readonly now: () => Micros;
  /** If set, a job is also tried when a sum of requests shows that it cannot fit. */
  readonly referenceScan: boolean;
  readonly reportHeld: (pod: WaitingPod, reason: string) => void;
}

/** What the queue remembers of a waiting job. It is dropped when a pod joins the job. */
interface Attempts {
  /** The pod that stands for the job in its last failed attempt. */
  failed?: WaitingPod;
  /** Set until an event occurs that may help the job. */
  isParked: boolean;
  heldReason?: string;
}

export class JobQueue implements PodQueue {
  readonly #parts: JobQueueParts;
  readonly #capacity: FreeCapacity | undefined;
  readonly #pods = new IdMap<WaitingPod>();
  readonly #attempts = new WeakMap<PolicyJob, Attempts>();
  /** The parked jobs, grouped by the plugins that rejected them. */
  readonly #parked = new Map<string, Set<Attempts>>();
  /** The pods that wait after an error, such as a failed bind. */
  readonly #backingOff = new Set<WaitingPod>();
  /** Whether an event has occurred since the last `pop`. The job that is in flight is then not parked. */
  #hasEvent = false;
  #pass = { version: -1, next: 0 };
  /** The job for which the policy has stopped others. It gets their nodes before any other job is tried. */
  #preemption:
    | { readonly job: PolicyJob; readonly victims: readonly PolicyJob[]; readonly untilUs: Micros }
    | undefined;

  /** No timer retries jobs: a policy asks for one with `retryAt`. */
  readonly unschedulableCount = 0;

  constructor(parts: JobQueueParts) {
    this.#parts = parts;
    this.#capacity = parts.referenceScan ? undefined : new FreeCapacity(parts.cache);
  }

  get backoffCount(): number {
    return this.#backingOff.size;
  }

  get canPop(): boolean {
    const { jobs, now } = this.#parts;
    const { victims = [], untilUs = 0 } = this.#preemption ?? {};
    if (now() < untilUs && victims.some((victim) => jobs.isRunning(victim))) return false;
    return (this.#pass.version === jobs.version ? this.#pass.next : 0) < jobs.waiting.length;
  }

  find(podId: number): WaitingPod | undefined {
    return this.#pods.get(podId);
  }

  add(record: PodRecord, info: PodInfo, now: Micros, gated = false): void {
    const pod = waitingPod(record, info, now, record.id);
    pod.subQueue = gated ? "gated" : "active";
    this.#pods.set(record.id, pod);
    this.#forgetAttempts(info);
  }

  ungate(podId: number, info: PodInfo): void {
    const gated = this.#pods.get(podId);
    if (gated?.subQueue === "gated") this.add(gated.record, info, gated.timestampUs);
  }

  activate(pod: WaitingPod): void {
    this.#forgetAttempts(pod.pod);
  }

  delete(podId: number): void {
    const pod = this.#pods.get(podId);
    if (pod === undefined) return;
    pod.subQueue = "gone";
    this.#pods.delete(podId);
    this.#backingOff.delete(pod);
  }

  pop(): WaitingPod | undefined {
    if (!this.canPop) return undefined;
    const { jobs, rules } = this.#parts;
    const preemptor = this.#preemption?.job.pods[0];
    this.#preemption = undefined;
    this.#hasEvent = false;
    const first = preemptor && this.popMember(preemptor.id);
    if (first !== undefined) return first;
    if (this.#pass.version !== jobs.version) {
      jobs.sort(rules);
      this.#pass = { version: jobs.version, next: 0 };
    }
    for (let job = jobs.waiting[this.#pass.next]; job !== undefined; job = jobs.waiting[this.#pass.next]) {
      this.#pass.next++;
      if (this.#isWorthTrying(job)) return this.popMember(job.pods[0]?.id ?? -1);
    }
    return undefined;
  }

  #isWorthTrying(job: PolicyJob): boolean {
    const { rules, cache, reportHeld } = this.#parts;
    const attempts = this.#attemptsOf(job);
    if (attempts.isParked) return false;
    const reason = rules.hold?.(cache, job);
    if (reason !== undefined) {
      if (reason !== attempts.heldReason) for (const pod of this.#podsOf(job)) reportHeld(pod, reason);
      attempts.heldReason = reason;
      return false;
    }
    // The first attempt is always made, because it gives the pods their FailedScheduling message.
    const lackedResources = attempts.failed?.rejectedBy.has("NodeResourcesFit") === true;
    if (lackedResources && rules.preempt === undefined && this.#capacity?.isTooSmallFor(job) === true)
      return false;
    return !this.#podsOf(job).some((pod) => pod.preempting || this.#backingOff.has(pod));
  }

  popMember(podId: number): WaitingPod | undefined {
    const pod = this.#pods.get(podId);
    if (pod !== undefined) pod.subQueue = "inFlight";
    return pod;
  }

  rejected(pod: WaitingPod, plugins: ReadonlySet<string>, now: Micros): void {
    const job = this.#parts.jobs.of(pod.pod);
    if (pod.subQueue !== "inFlight" || job === undefined) return;
    // Parking would not end a cycle of pods that take a node and give it up at Permit.
    if (plugins.size === 0 || plugins.has("Permit")) {
      this.failed(pod, now);
      return;
    }
    pod.subQueue = "unschedulable";
    pod.rejectedBy = plugins;
    if (pod.pod.id !== job.pods[0]?.id) return;
    const attempts = this.#attemptsOf(job);
    attempts.failed = pod;
    this.#parts.jobs.forgetPossibleNodes(job);
    // The policy's own filter may depend on the queue, so it is asked again in every pass.
    if (this.#hasEvent || this.#parts.names.some((name) => plugins.has(name))) return;
    attempts.isParked = true;
    const key = groupOf(pod);
    this.#parked.set(key, (this.#parked.get(key) ?? new Set()).add(attempts));
  }

  failed(pod: WaitingPod, now: Micros): void {
    if (pod.subQueue !== "inFlight") return;
    const { backoffInitialUs, backoffMaxUs } = this.#parts.limits;
    pod.subQueue = "errorBackoff";
    pod.backoffUntilUs = now + Math.min(backoffMaxUs, backoffInitialUs * 2 ** pod.errors++);
    this.#backingOff.add(pod);
  }

  /** Asks the policy which jobs to stop for the pod's job, and returns their pods. */
  victimsFor({ pod }: WaitingPod): PodInfo[] {
    const { jobs, rules, cache, limits, now } = this.#parts;
    const job = jobs.of(pod);
    if (job === undefined) return [];
    const victims = [...new Set(rules.preempt?.(cache, job))].filter((victim) => jobs.isRunning(victim));
    if (victims.length === 0) return [];
    // The wait is limited, because a victim on a node that is down never ends.
    this.#preemption = { job, victims, untilUs: now() + limits.unschedulableTimeoutUs };
    jobs.retryAt(this.#preemption.untilUs);
    return victims.flatMap((victim) =>
      victim.pods.filter((one) => jobs.of(one) === victim && !one.terminating),
    );
  }

  moveOn(event: QueueEvent): void {
    const { hints } = this.#parts;
    this.#hasEvent = true;
    this.#pass.version = -1;
    for (const [key, group] of this.#parked) {
      for (const attempts of group) {
        const { failed } = attempts;
        if (failed !== undefined && !hints.listens(failed.pod, failed.rejectedBy, event.kind)) break;
        if (failed !== undefined && !hints.mayRequeue(failed.pod, failed.rejectedBy, event)) continue;
        attempts.isParked = false;
        group.delete(attempts);
      }
      if (group.size === 0) this.#parked.delete(key);
    }
  }

  flushBackoff(now: Micros): void {
    for (const pod of this.#backingOff) {
      if (pod.backoffUntilUs > now) continue;
      this.#backingOff.delete(pod);
      this.#forgetAttempts(pod.pod);
    }
  }

  flushUnschedulable(): void {}

  retryAll(): void {
    for (const group of this.#parked.values()) for (const attempts of group) attempts.isParked = false;
    this.#parked.clear();
    this.#pass.version = -1;
  }

  #attemptsOf(job: PolicyJob): Attempts {
    return this.#attempts.getOrInsertComputed(job, () => ({ isParked: false }));
  }

  #forgetAttempts(pod: PodInfo): void {
    const job = this.#parts.jobs.of(pod);
    if (job !== undefined) this.#attempts.delete(job);
    this.#hasEvent = true;
    this.#pass.version = -1;
  }

  #podsOf({ pods }: PolicyJob): WaitingPod[] {
    return pods.flatMap(({ id }) => this.#pods.get(id) ?? []);
  }
}
