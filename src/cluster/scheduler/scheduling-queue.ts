/**
 * kube-scheduler's queue (pkg/scheduler/backend/queue), which holds active, backing-off, unschedulable and
 * gated pods.
 *
 * By default, active pods are ordered by priority, then by the time of their arrival or last failed attempt.
 * A rejected pod stays in the unschedulable pool until an event occurs that one of the rejecting plugins has
 * registered for, or until a timeout. It then waits for the rest of its back-off, which by default starts at
 * 1 s and doubles with each rejection, up to 10 s. While the active queue is empty, pods are popped from the
 * back-off queue early (SchedulerPopFromBackoffQ), except those that back off after an error.
 */
import { assert } from "../../base/assert.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { IdMap } from "../../engine/id-map.ts";
import type { ClusterEvent, QueueEvent } from "../../policies/framework/cluster-events.ts";
import type { QueuedPod } from "../../policies/framework/plugin.ts";
import type { PodInfo } from "../../policies/framework/pod-info.ts";
import type { PodRecord } from "../store/records.ts";
import { Heap } from "./heap.ts";

export interface QueueLimits {
  readonly backoffInitialUs: Micros;
  readonly backoffMaxUs: Micros;
  readonly unschedulableTimeoutUs: Micros;
  readonly popFromBackoff: boolean;
}

export type SubQueue =
  "active" | "backoff" | "errorBackoff" | "unschedulable" | "gated" | "inFlight" | "gone";

/** A pod in the scheduling queue. */
export interface WaitingPod extends QueuedPod {
  readonly record: PodRecord;
  /**
   * The time at which the pod arrived or last failed to schedule. The active queue sorts by this time, and
   * the pod's back-off is measured from it.
   */
  timestampUs: Micros;
  subQueue: SubQueue;
  /**
   * Incremented whenever the pod moves to another sub-queue. A heap entry with an older stamp is stale and is
   * skipped.
   */
  stamp: number;
  /** The number of attempts that found no node (UnschedulableCount). */
  rejections: number;
  /** The number of consecutive attempts that failed with an error (ConsecutiveErrorsCount). */
  errors: number;
  /** The plugins that rejected the pod in its last attempt. Empty if the attempt failed with an error. */
  rejectedBy: ReadonlySet<string>;
  /**
   * Whether the pod's preemption victims are being evicted. The pod is not retried until that is done
   * (PreEnqueue of DefaultPreemption).
   */
  preempting: boolean;
  backoffUntilUs: Micros;
}

interface Entry {
  readonly pod: WaitingPod;
  readonly stamp: number;
}

/** The functions of the pod's profile that the queue needs. */
export interface QueueRules {
  /** Returns a negative number if `a` goes first (PrioritySort). */
  compare(a: QueuedPod, b: QueuedPod): number;
  /** Returns whether an event of this kind can help a pod that these plugins rejected. */
  listens(pod: PodInfo, rejectedBy: ReadonlySet<string>, kind: ClusterEvent): boolean;
  /** Returns whether this particular event may help the pod. */
  mayRequeue(pod: PodInfo, rejectedBy: ReadonlySet<string>, event: QueueEvent): boolean;
}

const NO_PLUGINS: ReadonlySet<string> = new Set();

/** What the scheduler needs from a queue. A policy that decides when jobs start gets the one in job-queue.ts. */
export type PodQueue = Omit<SchedulingQueue, "activeCount" | "gatedCount">;

export function waitingPod(record: PodRecord, pod: PodInfo, now: Micros, sequence: number): WaitingPod {
  return {
    record,
    pod,
    sequence,
    timestampUs: now,
    subQueue: "gone",
    stamp: 0,
    rejections: 0,
    errors: 0,
    rejectedBy: NO_PLUGINS,
    preempting: false,
    backoffUntilUs: 0,
  };
}

export class SchedulingQueue {
  readonly #limits: QueueLimits;
  readonly #rules: QueueRules;
  readonly #active: Heap<Entry>;
  readonly #backoff: Heap<Entry>;
  readonly #errorBackoff: Heap<Entry>;
  /**
   * Unschedulable pods, grouped by the plugins that rejected them, so that an event can skip the groups that
   * it cannot help.
   */
  readonly #unschedulable = new Map<string, Set<WaitingPod>>();
  readonly #pods = new IdMap<WaitingPod>();
  readonly #counts: Record<SubQueue, number> = {
    active: 0,
    backoff: 0,
    errorBackoff: 0,
    unschedulable: 0,
    gated: 0,
    inFlight: 0,
    gone: 0,
  };
  /**
   * The cluster events since the last pod was popped. If that pod is rejected, they are checked to see
   * whether it should be retried without waiting for another event.
   */
  readonly #sincePop: QueueEvent[] = [];
  #nextSequence = 0;

  constructor(limits: QueueLimits, rules: QueueRules) {
    this.#limits = limits;
    this.#rules = rules;
    const activeFirst = (a: Entry, b: Entry): boolean => rules.compare(a.pod, b.pod) < 0;
    const expiresFirst = (a: Entry, b: Entry): boolean =>
      a.pod.backoffUntilUs < b.pod.backoffUntilUs ||
      (a.pod.backoffUntilUs === b.pod.backoffUntilUs && activeFirst(a, b));
    this.#active = new Heap(activeFirst);
    this.#backoff = new Heap(expiresFirst);
    this.#errorBackoff = new Heap(expiresFirst);
  }

  get activeCount(): number {
    return this.#counts.active;
  }
  /** The number of pods that back off after a rejection or an error. */
  get backoffCount(): number {
    return this.#counts.backoff + this.#counts.errorBackoff;
  }
  get unschedulableCount(): number {
    return this.#counts.unschedulable;
  }
  get gatedCount(): number {
    return this.#counts.gated;
  }

  /** Whether `pop` would return a pod. */
  get canPop(): boolean {
    return this.#counts.active > 0 || (this.#limits.popFromBackoff && this.#counts.backoff > 0);
  }

  find(podId: number): WaitingPod | undefined {
    return this.#pods.get(podId);
  }

  /** Adds a new unscheduled pod. A `gated` pod is not tried until {@link ungate} is called. */
  add(record: PodRecord, info: PodInfo, now: Micros, gated = false): void {
    if (this.#pods.has(record.id)) return;
    const pod = waitingPod(record, info, now, this.#nextSequence++);
    this.#pods.set(record.id, pod);
    if (gated) this.#moveTo(pod, "gated");
    else this.#toActive(pod);
  }

  /** Activates a pod whose scheduling gates were removed, and replaces its pod info with `info`. */
  ungate(podId: number, info: PodInfo): void {
    const gated = this.#pods.get(podId);
    if (gated?.subQueue !== "gated") return;
    this.#moveTo(gated, "gone");
    const pod = { ...gated, pod: info };
    this.#pods.set(podId, pod);
    this.#toActive(pod);
  }

  /** Retries an unschedulable pod without a cluster event (PodActivator). */
  activate(pod: WaitingPod): void {
    if (pod.subQueue === "unschedulable" && !pod.preempting) this.#toActive(pod);
  }

  /** Removes a pod that was bound or deleted. */
  delete(podId: number): void {
    const pod = this.#pods.get(podId);
    if (pod === undefined) return;
    this.#moveTo(pod, "gone");
    this.#pods.delete(podId);
  }

  /**
   * Returns the next pod to try, or undefined. The pod is in flight until `rejected`, `failed` or `delete` is
   * called.
   */
  pop(): WaitingPod | undefined {
    let pod = this.#take(this.#active, "active");
    if (pod === undefined && this.#limits.popFromBackoff) pod = this.#take(this.#backoff, "backoff");
    if (pod === undefined) return undefined;
    this.#moveTo(pod, "inFlight");
    pod.rejectedBy = NO_PLUGINS;
    this.#sincePop.length = 0;
    return pod;
  }

  /** Takes another member of the popped pod's gang out of whichever sub-queue it is in. */
  popMember(podId: number): WaitingPod | undefined {
    const pod = this.#pods.get(podId);
    if (pod !== undefined) this.#moveTo(pod, "inFlight");
    return pod;
  }

  /**
   * Requeues a popped pod that found no node, taking into account the cluster events since it was popped. If
   * `plugins` is empty, which happens when there are no nodes, the attempt counts as an error.
   */
  rejected(pod: WaitingPod, plugins: ReadonlySet<string>, now: Micros): void {
    if (plugins.size === 0) {
      this.failed(pod, now);
      return;
    }
    if (pod.subQueue !== "inFlight") return;
    pod.rejections++;
    pod.errors = 0;
    pod.rejectedBy = plugins;
    this.#restamp(pod, now);
    if (this.#sincePop.some((event) => this.#rules.mayRequeue(pod.pod, plugins, event))) {
      this.#requeue(pod, now);
    } else this.#toUnschedulable(pod);
  }

  /**
   * Requeues an in-flight pod after an error, such as a failed bind. It backs off regardless of cluster
   * events.
   */
  failed(pod: WaitingPod, now: Micros): void {
    if (pod.subQueue !== "inFlight") return;
    pod.errors++;
    this.#restamp(pod, now);
    this.#requeue(pod, now);
  }

  /** Moves the pods that a cluster event may help out of the unschedulable pool. */
  moveOn(event: QueueEvent, now: Micros): void {
    this.#sincePop.push(event);
    for (const group of [...this.#unschedulable.values()]) {
      const [first] = group;
      if (first === undefined || !this.#rules.listens(first.pod, first.rejectedBy, event.kind)) continue;
      for (const pod of [...group]) {
        if (this.#rules.mayRequeue(pod.pod, pod.rejectedBy, event)) this.#requeue(pod, now);
      }
    }
  }

  /**
   * Moves the pods whose back-off has ended to the active queue. The scheduler calls it at each whole second
   * while any pod backs off.
   */
  flushBackoff(now: Micros): void {
    this.#flush(this.#backoff, "backoff", now);
    this.#flush(this.#errorBackoff, "errorBackoff", now);
  }

  /**
   * Requeues the pods that have been unschedulable for longer than `unschedulableTimeoutUs`. The scheduler
   * calls it periodically, by default every 30 s.
   */
  flushUnschedulable(now: Micros): void {
    for (const group of [...this.#unschedulable.values()]) {
      for (const pod of [...group]) {
        if (now - pod.timestampUs > this.#limits.unschedulableTimeoutUs) this.#requeue(pod, now);
      }
    }
  }

  /** Retries all unschedulable pods, at a time that a policy has asked for. */
  retryAll(): void {
    for (const group of [...this.#unschedulable.values()]) for (const pod of [...group]) this.activate(pod);
  }

  #flush(heap: Heap<Entry>, subQueue: "backoff" | "errorBackoff", now: Micros): void {
    for (;;) {
      const top = heap.peek();
      if (top === undefined) return;
      if (isFresh(top, subQueue) && this.#isBackingOff(top.pod, now)) return;
      heap.pop();
      if (isFresh(top, subQueue)) this.#toActive(top.pod);
    }
  }

  #restamp(pod: WaitingPod, now: Micros): void {
    const count = pod.errors > 0 ? pod.errors : pod.rejections;
    const doubled = this.#limits.backoffInitialUs * 2 ** Math.min(30, count - 1);
    pod.timestampUs = now;
    pod.backoffUntilUs = this.#window(now + Math.min(this.#limits.backoffMaxUs, doubled));
  }

  /**
   * Whether the pod is still backing off. With SchedulerPopFromBackoffQ, a back-off lasts until the end of
   * the second in which it expires (isPodBackingoff in backoff_queue.go).
   */
  #isBackingOff(pod: WaitingPod, now: Micros): boolean {
    return pod.backoffUntilUs >= this.#window(now);
  }

  /** Rounds a time down to a whole second if SchedulerPopFromBackoffQ is enabled (alignToWindow). */
  #window(at: Micros): Micros {
    return this.#limits.popFromBackoff ? Math.floor(at / SECOND) * SECOND : at;
  }

  #requeue(pod: WaitingPod, now: Micros): void {
    if (pod.preempting) {
      // A preemptor stays in the unschedulable pool while its victims are being evicted.
      if (pod.subQueue !== "unschedulable") this.#toUnschedulable(pod);
      return;
    }
    if (!this.#isBackingOff(pod, now)) {
      this.#toActive(pod);
      return;
    }
    const subQueue = pod.rejectedBy.size === 0 ? "errorBackoff" : "backoff";
    this.#moveTo(pod, subQueue);
    (subQueue === "backoff" ? this.#backoff : this.#errorBackoff).push({ pod, stamp: pod.stamp });
  }

  #toActive(pod: WaitingPod): void {
    this.#moveTo(pod, "active");
    this.#active.push({ pod, stamp: pod.stamp });
  }

  #toUnschedulable(pod: WaitingPod): void {
    this.#moveTo(pod, "unschedulable");
    const key = groupOf(pod);
    const group = this.#unschedulable.get(key);
    if (group === undefined) this.#unschedulable.set(key, new Set([pod]));
    else group.add(pod);
  }

  /** Records that the pod moves to `subQueue`. The caller adds it to the corresponding heap or pool. */
  #moveTo(pod: WaitingPod, subQueue: SubQueue): void {
    if (pod.subQueue === "unschedulable") {
      const key = groupOf(pod);
      const group = this.#unschedulable.get(key);
      group?.delete(pod);
      if (group?.size === 0) this.#unschedulable.delete(key);
    }
    this.#counts[pod.subQueue]--;
    this.#counts[subQueue]++;
    assert(
      pod.subQueue === "gone" || this.#counts[pod.subQueue] >= 0,
      "a sub-queue's pod count is not negative",
    );
    pod.subQueue = subQueue;
    pod.stamp++;
  }

  #take(heap: Heap<Entry>, subQueue: SubQueue): WaitingPod | undefined {
    for (;;) {
      const entry = heap.pop();
      if (entry === undefined || isFresh(entry, subQueue)) return entry?.pod;
    }
  }
}

function isFresh({ pod, stamp }: Entry, subQueue: SubQueue): boolean {
  return pod.stamp === stamp && pod.subQueue === subQueue;
}

/**
 * Returns the key of the pod's group in the unschedulable pool. Pods share a key if they use the same
 * scheduler profile and were rejected by the same plugins.
 */
export function groupOf({ pod, rejectedBy }: WaitingPod): string {
  return `${pod.shape.schedulerName}:${[...rejectedBy].sort().join(",")}`;
}
