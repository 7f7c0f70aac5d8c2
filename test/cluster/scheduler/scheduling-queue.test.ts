/**
 * Tests the scheduling queue's rules one by one, and compares the queue with a reference implementation under
 * random sequences of operations.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { MILLISECOND, MINUTE, SECOND } from "../../../src/base/units/time.ts";
import {
  type QueueRules,
  SchedulingQueue,
  type WaitingPod,
} from "../../../src/cluster/scheduler/scheduling-queue.ts";
import type { PodRecord } from "../../../src/cluster/store/records.ts";
import type { ClusterEvent, QueueEvent } from "../../../src/policies/framework/cluster-events.ts";
import type { PodInfo } from "../../../src/policies/framework/pod-info.ts";

const LIMITS = {
  backoffInitialUs: SECOND,
  backoffMaxUs: 10 * SECOND,
  unschedulableTimeoutUs: 5 * MINUTE,
  popFromBackoff: true,
};

/**
 * For each of two fake plugins, the cluster event that requeues the pods it rejected. The pod with id
 * `NEVER_HELPED` is an exception, which no event requeues.
 */
const REGISTERED_EVENTS: Readonly<Record<string, ClusterEvent>> = {
  Fit: "AssignedPodDelete",
  Taint: "NodeTaintUpdate",
};
const NEVER_HELPED = 13;

const RULES: QueueRules = {
  compare: (a, b) =>
    b.pod.shape.priority - a.pod.shape.priority || a.timestampUs - b.timestampUs || a.sequence - b.sequence,
  listens: (_, rejectedBy, kind) => [...rejectedBy].some((plugin) => REGISTERED_EVENTS[plugin] === kind),
  mayRequeue: (pod, rejectedBy, { kind }) =>
    pod.id !== NEVER_HELPED && [...rejectedBy].some((plugin) => REGISTERED_EVENTS[plugin] === kind),
};

function podOf(id: number, priority = 0): { record: PodRecord; info: PodInfo } {
  return {
    record: { id } as PodRecord,
    info: { id, name: `p${id}`, shape: { priority, schedulerName: "default-scheduler" } } as PodInfo,
  };
}

const DELETED = { kind: "AssignedPodDelete", pod: {} } as QueueEvent;
const RETAINTED = { kind: "NodeTaintUpdate" } as QueueEvent;
const FIT = new Set(["Fit"]);

function queueWith(limits: Partial<typeof LIMITS> = {}) {
  const queue = new SchedulingQueue({ ...LIMITS, ...limits }, RULES);
  const add = (id: number, now: number, priority = 0, gated = false): void => {
    const { record, info } = podOf(id, priority);
    queue.add(record, info, now, gated);
  };
  const popped = (): number => queue.pop()?.record.id ?? -1;
  /** Pops the next pod and returns it to the queue as unschedulable, rejected by `plugins`. */
  const reject = (now: number, plugins: ReadonlySet<string> = FIT): WaitingPod => {
    const pod = queue.pop();
    if (pod === undefined) throw new Error("there is a pod to reject");
    queue.rejected(pod, plugins, now);
    return pod;
  };
  return { queue, add, popped, reject };
}

describe("the scheduling queue", () => {
  it("pops by priority, then by arrival", () => {
    const { add, popped } = queueWith();
    add(1, 5);
    add(2, 3, 10);
    add(3, 4);
    expect([popped(), popped(), popped(), popped()]).toEqual([2, 3, 1, -1]);
  });

  it("keeps a rejected pod until an event that one of its plugins has registered for", () => {
    const { queue, add, popped, reject } = queueWith();
    add(1, 0);
    reject(10);
    queue.moveOn(RETAINTED, 20);
    expect([queue.unschedulableCount, popped()]).toEqual([1, -1]);
    queue.moveOn(DELETED, 30);
    expect([queue.unschedulableCount, queue.backoffCount]).toEqual([0, 1]);
  });

  it("checks whether an event helps the particular pod, not only the kind of event", () => {
    const { queue, add, reject } = queueWith();
    add(NEVER_HELPED, 0);
    reject(10);
    queue.moveOn(DELETED, 20);
    expect(queue.unschedulableCount).toBe(1);
  });

  it("replays the events of the current cycle, but not of earlier ones, when a pod is rejected", () => {
    const { queue, add } = queueWith();
    add(1, 0);
    add(2, 0);
    const first = queue.pop() as WaitingPod;
    queue.moveOn(DELETED, 5);
    queue.rejected(first, FIT, 10);
    expect(first.subQueue).toBe("backoff");
    const second = queue.pop() as WaitingPod;
    queue.rejected(second, FIT, 20);
    expect(second.subQueue).toBe("unschedulable");
  });

  it.each([
    [1, 1],
    [2, 2],
    [3, 4],
    [4, 8],
    [5, 10],
    [9, 10],
  ])("backs off after %d rejections for %d s, rounded down to whole seconds", (rejections, seconds) => {
    const { queue, add, reject } = queueWith();
    add(1, 0);
    let now = 0;
    for (let n = 1; n < rejections; n++) {
      reject(now);
      now += MINUTE;
      queue.moveOn(DELETED, now); // The back-off has ended by now, so the pod becomes active.
    }
    now += 300 * MILLISECOND;
    const pod = reject(now);
    queue.moveOn(DELETED, now);
    expect(pod.subQueue).toBe("backoff");
    expect(pod.backoffUntilUs).toBe(now + seconds * SECOND - 300 * MILLISECOND);
    // As in kube-scheduler's isPodBackingoff, times are compared in whole seconds. The pod therefore stays in
    // back-off until the end of the second in which its back-off expires.
    queue.flushBackoff(pod.backoffUntilUs);
    expect(pod.subQueue).toBe("backoff");
    queue.flushBackoff(pod.backoffUntilUs + SECOND);
    expect(pod.subQueue).toBe("active");
  });

  it("pops from the back-off queue while no pod is active, ordered by whole seconds and then by priority", () => {
    const { queue, add, popped, reject } = queueWith();
    add(1, 0);
    add(2, 1);
    add(3, 2, 5);
    for (const now of [100, 900, 1200]) reject(now * MILLISECOND);
    // Pod 3 has the highest priority and is rejected at 0.1 s, followed by pod 1 at 0.9 s and pod 2 at 1.2 s.
    // Rounded down to whole seconds, their 1 s back-offs end at 1 s, 1 s and 2 s.
    queue.moveOn(DELETED, 1300 * MILLISECOND);
    add(4, 1400 * MILLISECOND);
    expect([popped(), popped(), popped(), popped(), popped()]).toEqual([4, 3, 1, 2, -1]);
  });

  it("neither rounds the back-off nor pops from it early without SchedulerPopFromBackoffQ", () => {
    const { queue, add, popped, reject } = queueWith({ popFromBackoff: false });
    add(1, 0);
    const pod = reject(300 * MILLISECOND);
    queue.moveOn(DELETED, 400 * MILLISECOND);
    expect(popped()).toBe(-1);
    expect(pod.backoffUntilUs).toBe(1300 * MILLISECOND);
    queue.flushBackoff(SECOND);
    expect(popped()).toBe(-1);
    queue.flushBackoff(2 * SECOND);
    expect(popped()).toBe(1);
  });

  it("counts errors separately from rejections, and never pops a pod early after an error", () => {
    const { queue, add, popped, reject } = queueWith();
    add(1, 0);
    for (let n = 0; n < 3; n++) {
      reject(n * MINUTE);
      queue.moveOn(DELETED, (n + 1) * MINUTE);
    }
    const pod = queue.pop() as WaitingPod;
    queue.failed(pod, 4 * MINUTE);
    expect([pod.subQueue, pod.backoffUntilUs]).toEqual(["errorBackoff", 4 * MINUTE + SECOND]);
    expect(popped()).toBe(-1);
    queue.flushBackoff(4 * MINUTE + 2 * SECOND);
    expect(popped()).toBe(1);
    // This is the pod's fourth rejection, because the error does not count. The back-off doubles from 1 s, so
    // it is 8 s.
    queue.rejected(pod, FIT, 5 * MINUTE);
    expect([pod.errors, pod.backoffUntilUs]).toEqual([0, 5 * MINUTE + 8 * SECOND]);
  });

  it("treats an attempt that no plugin rejected (because there are no nodes) as an error", () => {
    const { add, reject } = queueWith();
    add(1, 0);
    expect(reject(0, new Set()).subQueue).toBe("errorBackoff");
  });

  it("activates a pod that has been unschedulable for more than five minutes", () => {
    const { queue, add, reject } = queueWith();
    add(1, 0);
    const pod = reject(SECOND);
    queue.flushUnschedulable(5 * MINUTE + SECOND);
    expect(pod.subQueue).toBe("unschedulable");
    queue.flushUnschedulable(5 * MINUTE + SECOND + 1);
    expect(pod.subQueue).toBe("active");
  });

  it("holds gated pods until their gates are removed, and keeps their position by arrival", () => {
    const { queue, add, popped } = queueWith();
    add(1, 0, 0, true);
    add(2, 10);
    queue.moveOn(DELETED, 20);
    queue.flushUnschedulable(MINUTE * 10);
    expect([queue.gatedCount, queue.canPop]).toEqual([1, true]);
    queue.ungate(1, podOf(1).info);
    expect([popped(), popped()]).toEqual([1, 2]);
  });

  it("holds a preemptor back while its victims are being evicted", () => {
    const { queue, add, popped } = queueWith();
    add(1, 0);
    const pod = queue.pop() as WaitingPod;
    pod.preempting = true;
    queue.moveOn(DELETED, 1);
    queue.rejected(pod, FIT, 2);
    queue.moveOn(DELETED, 3);
    expect([pod.subQueue, popped()]).toEqual(["unschedulable", -1]);
    pod.preempting = false;
    queue.moveOn(DELETED, 4);
    expect(popped()).toBe(1);
  });

  it("deletes a pod from any sub-queue, and ignores later results for it", () => {
    const { queue, add, popped, reject } = queueWith();
    add(1, 0);
    const pod = queue.pop() as WaitingPod;
    queue.delete(1);
    queue.rejected(pod, FIT, 5);
    queue.failed(pod, 6);
    add(2, 7);
    reject(8);
    queue.delete(2);
    add(3, 9);
    queue.delete(3);
    expect([queue.activeCount, queue.backoffCount, queue.unschedulableCount, popped()]).toEqual([
      0, 0, 0, -1,
    ]);
  });
});

/** One operation in a random sequence of queue operations. */
type Step =
  | { readonly do: "add"; readonly id: number; readonly priority: number; readonly gated: boolean }
  | { readonly do: "pop" }
  | { readonly do: "reject"; readonly plugin: string; readonly preempting: boolean }
  | { readonly do: "fail" }
  | { readonly do: "event"; readonly event: QueueEvent }
  | { readonly do: "flush" }
  | { readonly do: "flushUnschedulable" }
  | { readonly do: "delete" | "ungate" | "victimsEvicted"; readonly id: number };

const id = fc.integer({ min: 10, max: 16 });
const plugin = fc.constantFrom("Fit", "Fit", "Taint", "Taint", "");
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      do: fc.constant("add" as const),
      id,
      priority: fc.nat(1),
      gated: fc.nat(4).map((one) => one === 0),
    }),
  },
  { weight: 4, arbitrary: fc.record({ do: fc.constant("pop" as const) }) },
  {
    weight: 4,
    arbitrary: fc.record({
      do: fc.constant("reject" as const),
      plugin,
      preempting: fc.nat(5).map((one) => one === 0),
    }),
  },
  { weight: 1, arbitrary: fc.record({ do: fc.constant("fail" as const) }) },
  {
    weight: 4,
    arbitrary: fc.record({ do: fc.constant("event" as const), event: fc.constantFrom(DELETED, RETAINTED) }),
  },
  { weight: 4, arbitrary: fc.record({ do: fc.constant("flush" as const) }) },
  { weight: 1, arbitrary: fc.record({ do: fc.constant("flushUnschedulable" as const) }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constantFrom("delete", "ungate", "victimsEvicted"), id }) },
);

/** A pod in the reference implementation. */
interface ReferencePod {
  readonly id: number;
  readonly priority: number;
  readonly order: number;
  subQueue: string;
  since: number;
  rejections: number;
  errors: number;
  rejectedBy: string;
  preempting: boolean;
}

/**
 * A reference implementation of the scheduling queue. It keeps all pods in one list, which it searches and
 * sorts for each operation.
 */
class ReferenceQueue {
  pods: ReferencePod[] = [];
  inFlight: ReferencePod | undefined;
  #events: QueueEvent[] = [];
  #orders = 0;

  add(id: number, priority: number, gated: boolean, now: number): void {
    if (this.pods.some((pod) => pod.id === id)) return;
    this.pods.push({
      id,
      priority,
      order: this.#orders++,
      subQueue: gated ? "gated" : "active",
      since: now,
      rejections: 0,
      errors: 0,
      rejectedBy: "",
      preempting: false,
    });
  }

  pop(): ReferencePod | undefined {
    const active = this.pods.filter(({ subQueue }) => subQueue === "active").sort(byPriority);
    const backoff = this.pods
      .filter(({ subQueue }) => subQueue === "backoff")
      .sort((a, b) => endOf(a) - endOf(b) || byPriority(a, b));
    const pod = active[0] ?? backoff[0];
    if (pod === undefined) return undefined;
    pod.subQueue = "inFlight";
    this.#events = [];
    return pod;
  }

  reject(pod: ReferencePod, plugin: string, now: number): void {
    if (plugin === "") {
      this.fail(pod, now);
      return;
    }
    pod.rejections++;
    pod.errors = 0;
    pod.rejectedBy = plugin;
    pod.since = now;
    pod.subQueue = "unschedulable";
    if (this.#events.some((event) => helps(pod, event))) this.#move(pod, now);
  }

  fail(pod: ReferencePod, now: number): void {
    pod.errors++;
    pod.rejectedBy = "";
    pod.since = now;
    pod.subQueue = "unschedulable";
    this.#move(pod, now);
  }

  event(event: QueueEvent, now: number): void {
    this.#events.push(event);
    for (const pod of this.pods)
      if (pod.subQueue === "unschedulable" && helps(pod, event)) this.#move(pod, now);
  }

  flush(now: number): void {
    for (const pod of this.pods) {
      if (pod.subQueue.endsWith("ackoff") && endOf(pod) < wholeSecond(now)) pod.subQueue = "active";
    }
  }

  flushUnschedulable(now: number): void {
    for (const pod of this.pods) {
      if (pod.subQueue === "unschedulable" && now - pod.since > 5 * MINUTE) this.#move(pod, now);
    }
  }

  #move(pod: ReferencePod, now: number): void {
    if (pod.preempting) return;
    if (endOf(pod) < wholeSecond(now)) pod.subQueue = "active";
    else pod.subQueue = pod.rejectedBy === "" ? "errorBackoff" : "backoff";
  }
}

function helps(pod: ReferencePod, event: QueueEvent): boolean {
  return pod.id !== NEVER_HELPED && REGISTERED_EVENTS[pod.rejectedBy] === event.kind;
}

function wholeSecond(at: number): number {
  return Math.floor(at / SECOND) * SECOND;
}

function endOf({ errors, rejections, since }: ReferencePod): number {
  const failures = errors > 0 ? errors : rejections;
  let seconds = 1;
  for (let n = 1; n < failures; n++) seconds = Math.min(10, 2 * seconds);
  return wholeSecond(since + seconds * SECOND);
}

function byPriority(a: ReferencePod, b: ReferencePod): number {
  return b.priority - a.priority || a.since - b.since || a.order - b.order;
}

describe("the scheduling queue and its reference implementation", () => {
  it("agree on the sub-queue of every pod after every step of a random script", async () => {
    const timed = fc.tuple(fc.constantFrom(0, 0, 1, 150, 700, 1000, 2000, 200_000), step);
    await fc.assert(
      fc.property(fc.array(timed, { maxLength: 120 }), (script) => {
        const queue = new SchedulingQueue(LIMITS, RULES);
        const reference = new ReferenceQueue();
        let inFlight: WaitingPod | undefined;
        let now = 0;
        for (const [waitMs, action] of script) {
          now += waitMs * MILLISECOND;
          inFlight = applyStep(queue, reference, inFlight, action, now);
          const subQueues = reference.pods.map((pod) => [pod.id, pod.subQueue]);
          expect(reference.pods.map((pod) => [pod.id, queue.find(pod.id)?.subQueue])).toEqual(subQueues);
          const count = (subQueue: string): number =>
            reference.pods.filter((pod) => pod.subQueue === subQueue).length;
          expect([queue.activeCount, queue.backoffCount, queue.unschedulableCount, queue.gatedCount]).toEqual(
            [
              count("active"),
              count("backoff") + count("errorBackoff"),
              count("unschedulable"),
              count("gated"),
            ],
          );
        }
      }),
      { numRuns: 600, seed: 20 },
    );
  });
});

/**
 * Applies one operation to both the real and the reference queue. Returns the pod that is being scheduled (in
 * flight) afterwards, if any.
 */
function applyStep(
  queue: SchedulingQueue,
  reference: ReferenceQueue,
  inFlight: WaitingPod | undefined,
  action: Step,
  now: number,
): WaitingPod | undefined {
  const referencePod = reference.pods.find(
    (pod) => pod.id === inFlight?.record.id && pod.subQueue === "inFlight",
  );
  switch (action.do) {
    case "add": {
      const { record, info } = podOf(action.id, action.priority);
      queue.add(record, info, now, action.gated);
      reference.add(action.id, action.priority, action.gated, now);
      return inFlight;
    }
    case "pop": {
      if (inFlight !== undefined) return inFlight;
      const popped = queue.pop();
      expect(popped?.record.id).toBe(reference.pop()?.id);
      return popped;
    }
    case "reject":
      if (inFlight === undefined) return undefined;
      inFlight.preempting = action.preempting;
      if (referencePod !== undefined) referencePod.preempting = action.preempting;
      queue.rejected(inFlight, action.plugin === "" ? new Set() : new Set([action.plugin]), now);
      if (referencePod !== undefined) reference.reject(referencePod, action.plugin, now);
      return undefined;
    case "fail":
      if (inFlight === undefined) return undefined;
      queue.failed(inFlight, now);
      if (referencePod !== undefined) reference.fail(referencePod, now);
      return undefined;
    case "event":
      queue.moveOn(action.event, now);
      reference.event(action.event, now);
      return inFlight;
    case "flush":
      queue.flushBackoff(now);
      reference.flush(now);
      return inFlight;
    case "flushUnschedulable":
      queue.flushUnschedulable(now);
      reference.flushUnschedulable(now);
      return inFlight;
    case "delete":
      queue.delete(action.id);
      reference.pods = reference.pods.filter((pod) => pod.id !== action.id);
      return inFlight;
    case "ungate": {
      const gated = reference.pods.find((pod) => pod.id === action.id && pod.subQueue === "gated");
      queue.ungate(action.id, podOf(action.id, gated?.priority).info);
      if (gated !== undefined) gated.subQueue = "active";
      return inFlight;
    }
    case "victimsEvicted": {
      const waiting = queue.find(action.id);
      const pod = reference.pods.find((one) => one.id === action.id);
      if (waiting !== undefined && pod !== undefined) {
        waiting.preempting = false;
        pod.preempting = false;
      }
      return inFlight;
    }
  }
}
