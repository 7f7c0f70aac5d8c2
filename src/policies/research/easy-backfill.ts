import { present } from "../../base/assert.js";
import type { SchedulerCache } from "../framework/cache.js";
import { unresolvable } from "../framework/decision.js";
import type { PluginFactory, QueuedPod } from "../framework/plugin.js";
import type { PodInfo } from "../framework/pod-info.js";
import type { SchedulerView } from "../framework/view.js";

const RESERVED = unresolvable("EasyBackfill", {
  code: "other",
  reason: "node(s) kept room for a pod that has waited longer",
});

/** The plugins whose rejections go away when other pods finish. */
const TEMPORARY_REJECTERS: ReadonlySet<string> = new Set(["NodeResourcesFit", RESERVED.plugin]);

/**
 * EASY backfilling (Lifka, JSSPP 1995; Mu'alem and Feitelson, IEEE TPDS 12, 2001). Pods are scheduled first
 * come, first served. The first pod that does not fit gets a reservation on the node where it will fit
 * earliest, given the durations of the pods there. A later pod may use that node only if it ends before the
 * reservation starts or fits next to the reserved pod. Declared durations are trusted, and pods without one
 * never free their resources.
 */
export const easyBackfill: PluginFactory = {
  name: "EasyBackfill",
  description:
    "Schedules in order of arrival, but lets a later pod go first if that does not delay the first waiting pod.",
  origin: "research",
  ordersQueue: true,
  create: (_, { cache, now }) => {
    const queue = new BackfillQueue(
      present(cache, "EasyBackfill has access to the scheduler cache"),
      present(now, "EasyBackfill has access to the clock"),
    );
    return {
      name: "EasyBackfill",
      dependsOn: "cluster",
      queueSort: ({ pod: a }: QueuedPod, { pod: b }: QueuedPod) => compare(a, b),
      filter: (view, pod, node) => (queue.mayUse(view, pod, node) ? undefined : RESERVED),
      postFilter: (_context, pod, rejections) => {
        const nodes = [...rejections].flatMap(([node, { plugin }]) =>
          TEMPORARY_REJECTERS.has(plugin) ? [node] : [],
        );
        queue.wait(pod, nodes);
        return { kind: "unschedulable", message: "Waits for others to end." };
      },
      reserve: (_view, pod) => queue.leave(pod),
      forget: (pod) => queue.leave(pod),
    };
  },
};

/** Orders by higher priority, then by creation order, regardless of how often a pod was rejected. */
function compare(a: PodInfo, b: PodInfo): number {
  return b.shape.priority - a.shape.priority || a.id - b.id;
}

interface Reservation {
  readonly pod: PodInfo;
  readonly node: number;
  readonly atUs: number;
}

/** The pods that did not fit, and the reservation for the first of them. */
class BackfillQueue {
  readonly #cache: SchedulerCache;
  readonly #now: () => number;
  /** For each waiting pod, the nodes that would be feasible once other pods finish. */
  readonly #waiting = new Map<PodInfo, readonly number[]>();
  /**
   * The cached reservation for the first waiting pod. It is undefined if it must be recomputed, and null if
   * there is none.
   */
  #reservation: Reservation | null | undefined = null;

  constructor(cache: SchedulerCache, now: () => number) {
    this.#cache = cache;
    this.#now = now;
  }

  wait(pod: PodInfo, nodes: readonly number[]): void {
    this.#waiting.set(pod, nodes);
    this.#reservation = undefined;
  }

  leave(pod: PodInfo): void {
    if (this.#waiting.delete(pod)) this.#reservation = undefined;
  }

  mayUse(view: SchedulerView, pod: PodInfo, node: number): boolean {
    const reservation = this.#currentReservation();
    if (reservation === null || reservation.node !== node || compare(pod, reservation.pod) <= 0) return true;
    if (this.#now() + durationUsOf(pod) <= reservation.atUs) return true;
    const remaining = this.#runningAt(view, node, reservation.atUs);
    return fits(view, remaining, [reservation.pod, pod], node, reservation.pod);
  }

  #currentReservation(): Reservation | null {
    const cached = this.#reservation;
    if (cached !== undefined && (cached === null || this.#cache.nodePosition(cached.node) >= 0))
      return cached;
    this.#reservation = null;
    // A pod that can never fit must not prevent the next one from getting a reservation.
    for (const [pod, nodes] of [...this.#waiting].sort(([a], [b]) => compare(a, b))) {
      for (const node of nodes) {
        const atUs = this.#earliest(pod, node);
        if (atUs < (this.#reservation?.atUs ?? Number.POSITIVE_INFINITY))
          this.#reservation = { pod, node, atUs };
      }
      if (this.#reservation !== null) break;
    }
    return this.#reservation;
  }

  /**
   * Returns the earliest time at which the pod will fit on the node if no other pod arrives, or Infinity if
   * it never will.
   */
  #earliest(pod: PodInfo, node: number): number {
    if (this.#cache.nodePosition(node) < 0) return Number.POSITIVE_INFINITY;
    const ends = [...new Set(this.#cache.podsOn(node).map((other) => this.#endUs(other)))];
    for (const atUs of [this.#now(), ...ends.sort((a, b) => a - b)]) {
      if (atUs === Number.POSITIVE_INFINITY) break;
      if (fits(this.#cache, this.#runningAt(this.#cache, node, atUs), [pod], node, pod)) return atUs;
    }
    return Number.POSITIVE_INFINITY;
  }

  /** Returns the pods that will still be running on the node at `atUs`. */
  #runningAt(view: SchedulerView, node: number, atUs: number): PodInfo[] {
    return view.podsOn(node).filter((other) => this.#endUs(other) > atUs);
  }

  /**
   * Returns the time at which the pod is expected to end. A pod that is terminating or has exceeded its
   * declared duration is expected to end now.
   */
  #endUs(pod: PodInfo): number {
    const now = this.#now();
    if (pod.terminating) return now;
    const startedUs = Number.isFinite(pod.startTimeUs) ? pod.startTimeUs : now;
    return Math.max(now, startedUs + durationUsOf(pod));
  }
}

function durationUsOf({ durationUs = Number.POSITIVE_INFINITY }: PodInfo): number {
  return durationUs;
}

/**
 * Returns true if the node can hold `others` and `added` together, checking the pod limit and the resources
 * that `requester` requests.
 */
function fits(
  view: SchedulerView,
  others: readonly PodInfo[],
  added: readonly PodInfo[],
  node: number,
  requester: PodInfo,
): boolean {
  const all = [...others, ...added];
  if (all.length > view.podsMax(node)) return false;
  return requester.shape.requests.every(
    ({ resource }) =>
      all.reduce((sum, { shape }) => sum + shape.requestOf(resource), 0) <= view.allocatable(node, resource),
  );
}
