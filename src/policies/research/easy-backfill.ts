import { present } from "../../base/assert.js";
import type { SchedulerCache } from "../framework/cache.js";
import type { PluginFactory, PodInfo, QueuedPod, Rejection, SchedulerView } from "../framework/types.js";

const KEPT: Rejection = {
  plugin: "EasyBackfill",
  code: "UnschedulableAndUnresolvable",
  reasons: ["node(s) kept room for a pod that has waited longer"],
};

/** Who refuses a node that will do once others have ended. */
const FOR_NOW: ReadonlySet<string> = new Set(["NodeResourcesFit", KEPT.plugin]);

/**
 * EASY backfilling (Lifka, JSSPP 1995; Mu'alem and Feitelson, IEEE TPDS 12, 2001): first come, first served, and the first pod that
 * finds no room is promised the node where it will, by how long the pods there run. Later ones may go before it if they end by
 * then, or fit beside it. What pods say of their length is taken to be true; those that never end make no room.
 */
export const easyBackfill: PluginFactory = {
  name: "EasyBackfill",
  description:
    "Goes by arrival, and lets a later pod go first only where it delays the first that waits by nothing.",
  origin: "research",
  ordersQueue: true,
  create: (_, { cache, now }) => {
    const line = new Line(
      present(cache, "who keeps room sees the cluster"),
      present(now, "who keeps room knows the time"),
    );
    return {
      name: "EasyBackfill",
      dependsOn: "cluster",
      queueSort: ({ pod: a }: QueuedPod, { pod: b }: QueuedPod) => compare(a, b),
      filter: (view, pod, node) => (line.mayTake(view, pod, node) ? undefined : KEPT),
      postFilter: (_context, pod, rejections) => {
        const nodes = [...rejections].flatMap(([node, { plugin }]) => (FOR_NOW.has(plugin) ? [node] : []));
        line.wait(pod, nodes);
        return { kind: "unschedulable", message: "Waits for others to end." };
      },
      reserve: (_view, pod) => line.leave(pod),
      forget: (pod) => line.leave(pod),
    };
  },
};

/** Higher priority first, then the pod that came first, however often it was refused. */
function compare(a: PodInfo, b: PodInfo): number {
  return b.shape.priority - a.shape.priority || a.id - b.id;
}

interface Promised {
  readonly pod: PodInfo;
  readonly node: number;
  readonly atUs: number;
}

/** Pods that found no room, and what the first of them is promised. */
class Line {
  readonly #cache: SchedulerCache;
  readonly #now: () => number;
  /** With the nodes that would do if others ended. */
  readonly #waiting = new Map<PodInfo, readonly number[]>();
  /** undefined: to be found anew; null: nobody is promised anything. */
  #promise: Promised | null | undefined = null;

  constructor(cache: SchedulerCache, now: () => number) {
    this.#cache = cache;
    this.#now = now;
  }

  wait(pod: PodInfo, nodes: readonly number[]): void {
    this.#waiting.set(pod, nodes);
    this.#promise = undefined;
  }

  leave(pod: PodInfo): void {
    if (this.#waiting.delete(pod)) this.#promise = undefined;
  }

  mayTake(view: SchedulerView, pod: PodInfo, node: number): boolean {
    const promise = this.#promised();
    if (promise === null || promise.node !== node || compare(pod, promise.pod) <= 0) return true;
    if (this.#now() + lengthUs(pod) <= promise.atUs) return true;
    const beside = this.#stillThere(view, node, promise.atUs);
    return fits(view, beside, [promise.pod, pod], node, promise.pod);
  }

  #promised(): Promised | null {
    const known = this.#promise;
    if (known !== undefined && (known === null || this.#cache.nodePosition(known.node) >= 0)) return known;
    this.#promise = null;
    // One that no end of another helps must not keep the next from being promised something.
    for (const [pod, nodes] of [...this.#waiting].sort(([a], [b]) => compare(a, b))) {
      for (const node of nodes) {
        const atUs = this.#earliest(pod, node);
        if (atUs < (this.#promise?.atUs ?? Number.POSITIVE_INFINITY)) this.#promise = { pod, node, atUs };
      }
      if (this.#promise !== null) break;
    }
    return this.#promise;
  }

  /** When the node has room for the pod, if nobody else comes; Infinity: never. */
  #earliest(pod: PodInfo, node: number): number {
    if (this.#cache.nodePosition(node) < 0) return Number.POSITIVE_INFINITY;
    const ends = [...new Set(this.#cache.podsOn(node).map((other) => this.#endUs(other)))];
    for (const atUs of [this.#now(), ...ends.sort((a, b) => a - b)]) {
      if (atUs === Number.POSITIVE_INFINITY) break;
      if (fits(this.#cache, this.#stillThere(this.#cache, node, atUs), [pod], node, pod)) return atUs;
    }
    return Number.POSITIVE_INFINITY;
  }

  /** The pods that will still be on the node. */
  #stillThere(view: SchedulerView, node: number, atUs: number): PodInfo[] {
    return view.podsOn(node).filter((other) => this.#endUs(other) > atUs);
  }

  /** One that is overdue is expected to end at once. */
  #endUs(pod: PodInfo): number {
    const now = this.#now();
    if (pod.terminating) return now;
    const startedUs = Number.isFinite(pod.startTimeUs) ? pod.startTimeUs : now;
    return Math.max(now, startedUs + lengthUs(pod));
  }
}

function lengthUs({ durationUs = Number.POSITIVE_INFINITY }: PodInfo): number {
  return durationUs;
}

/** Is there enough of all that `of` asks for, with `others` on the node and `added` too? */
function fits(
  view: SchedulerView,
  others: readonly PodInfo[],
  added: readonly PodInfo[],
  node: number,
  of: PodInfo,
): boolean {
  const all = [...others, ...added];
  if (all.length > view.podsMax(node)) return false;
  return of.shape.requests.every(
    ({ resource }) =>
      all.reduce((sum, { shape }) => sum + shape.requestOf(resource), 0) <= view.allocatable(node, resource),
  );
}
