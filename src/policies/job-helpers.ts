/** Predictions about jobs, for policies that reserve capacity. They count requests and single GPUs, and no other constraint. */
import { leastFreeCards, take } from "./framework/gpu-cards.ts";
import type { PolicyJob } from "./framework/jobs.ts";
import type { PodInfo } from "./framework/pod-info.ts";
import type { SchedulerView } from "./framework/view.ts";
import type { PolicyContext } from "./policy.ts";

/** The run time that a policy assumes for a job, in µs. */
export type Estimate = (job: PolicyJob) => number;

export const requestedTime: Estimate = (job) => job.requestedUs;

/** The time at which a blocked job can start, unless other jobs get in its way. */
export interface Reservation {
  readonly job: PolicyJob;
  readonly atUs: number;
  /** The nodes that the job can use. */
  readonly nodes: readonly number[];
  /** Returns how many of the job's pods will fit on the node at `atUs`, beside its pods that still run and `added`. */
  podsThatFit(view: SchedulerView, node: number, added?: PodInfo): number;
  /** Whether the job will still be running at `atUs`. A waiting job is assumed to start now. */
  outlasts(job: PolicyJob): boolean;
}

/** A gang whose pods are being created keeps its place for as long as they arrive at most this far apart. */
const CREATION_GAP_US = 60_000_000;

/**
 * Returns a function that finds the first blocked job ahead of a job in the queue, and gives its reservation. A job is
 * blocked if the end of running jobs will let it start. One that can never start, or that waits for something other
 * than free resources, is passed over, because it would block the queue for ever.
 */
export function reservationsAhead(
  context: PolicyContext,
  estimate = requestedTime,
): (job: PolicyJob) => Reservation | undefined {
  const { jobs } = context;
  const currentSearch = oncePerPass(context, () => ({
    reservationOf: reservations(context, estimate),
    /** The front of the queue, up to the blocked job if that has been found. */
    searched: new Set<PolicyJob>(),
    found: undefined as Reservation | undefined,
  }));
  return (job) => {
    const search = currentSearch();
    while (search.found === undefined && !search.searched.has(job)) {
      const next = jobs.waiting[search.searched.size];
      if (next === undefined || next === job) return undefined;
      search.searched.add(next);
      search.found = search.reservationOf(next);
    }
    return search.searched.has(job) ? undefined : search.found;
  };
}

/** Returns a function that gives a job's reservation, or undefined if the job is not blocked. */
function reservations(
  context: PolicyContext,
  estimate: Estimate,
): (job: PolicyJob) => Reservation | undefined {
  const { jobs, view } = context;
  const nowUs = context.now();
  const endUsOf = (job: PolicyJob): number => {
    const lengthUs = estimate(job);
    if (!(lengthUs >= 0))
      throw new Error(`the estimate of a run time is ${lengthUs}, expected a number of µs`);
    // A job that is ending, or has exceeded its estimate, is expected to end at any moment.
    return Math.max(nowUs + 1, job.isEnding ? 0 : Math.min(job.startedUs, nowUs) + lengthUs);
  };
  let ending: { readonly job: PolicyJob; readonly endUs: number }[] | undefined;
  return (job) => {
    const isIncomplete = job.pods.length < job.size;
    if (isIncomplete && nowUs >= job.lastPodUs + CREATION_GAP_US) return undefined;
    if (isIncomplete) jobs.retryAt(job.lastPodUs + CREATION_GAP_US);
    const nodes = jobs.possibleNodes(job);
    if (nodes.length === 0) return undefined;
    const gone = new Set<PodInfo>();
    const podsThatFit = counterOf(context, job, gone);
    const at = (atUs: number): Reservation => {
      return { job, atUs, nodes, podsThatFit, outlasts: (other) => endUsOf(other) > atUs };
    };
    const counts: number[] = [];
    let missing = job.size;
    for (const node of nodes) {
      counts[node] = podsThatFit(view, node);
      missing -= counts[node];
    }
    if (missing <= 0) return isIncomplete ? at(nowUs) : undefined;
    ending ??= jobs.running
      .map((one) => ({ job: one, endUs: endUsOf(one) }))
      .filter(({ endUs }) => Number.isFinite(endUs))
      .sort((a, b) => a.endUs - b.endUs);
    for (const [index, { job: ended, endUs }] of ending.entries()) {
      for (const pod of ended.pods) gone.add(pod);
      for (const node of new Set(ended.nodes)) {
        const before = counts[node];
        if (before === undefined) continue;
        counts[node] = podsThatFit(view, node);
        missing -= counts[node] - before;
      }
      if (missing <= 0 && ending[index + 1]?.endUs !== endUs) return at(endUs);
    }
    return undefined;
  };
}

/** Returns how many more pods than the reserved job needs will fit at its time. */
export function sparePods(view: SchedulerView, { job, nodes, podsThatFit }: Reservation): number {
  return nodes.reduce((count, node) => count + podsThatFit(view, node), -job.size);
}

/** Returns a function that counts how many of the job's pods fit on a node without the pods in `gone`. */
function counterOf(
  { cache }: PolicyContext,
  job: PolicyJob,
  gone: ReadonlySet<PodInfo>,
): Reservation["podsThatFit"] {
  const requests = largestRequests(job);
  const { gpus = 0, gpuMilli = 0 } = job.pods[0]?.shape ?? {};
  return (view, node, added) => {
    const pods = view.podsOn(node);
    let count = view.podsMax(node) - (added === undefined ? 0 : 1);
    for (const pod of pods) if (!gone.has(pod)) count--;
    for (const { resource, amount } of requests) {
      let free = view.allocatable(node, resource) - (added?.shape.requestOf(resource) ?? 0);
      for (const pod of pods) if (!gone.has(pod)) free -= pod.shape.requestOf(resource);
      count = Math.min(count, Math.floor(free / amount));
    }
    if (gpus === 0 || count <= 0 || cache === undefined) return Math.max(0, count);
    const free = [
      ...cache.gpuCards.freeWith(
        pods.filter((pod) => !gone.has(pod)),
        node,
      ),
    ];
    if (added !== undefined) take(free, added.shape, leastFreeCards(view.freeGpuMilli(node), added.shape));
    const shares = free.reduce((sum, milli) => sum + Math.floor(milli / gpuMilli), 0);
    return Math.min(count, Math.floor(shares / gpus));
  };
}

/** The pods of a gang can differ. Each then counts with the largest request for every resource. */
function largestRequests({ pods }: PolicyJob): PodInfo["shape"]["requests"] {
  const [first] = pods;
  if (first !== undefined && pods.every(({ shape }) => shape === first.shape)) return first.shape.requests;
  const amounts = new Map<number, number>();
  for (const { shape } of pods) {
    for (const { resource, amount } of shape.requests)
      amounts.set(resource, Math.max(amount, amounts.get(resource) ?? 0));
  }
  return Array.from(amounts, ([resource, amount]) => ({ resource, amount }));
}

/** Returns a function that repeats the result of `plan` until the jobs change, or the queue has been sorted again. */
export function oncePerPass<Plan>({ jobs }: PolicyContext, plan: () => Plan): () => Plan {
  let last: { readonly version: number; readonly plan: Plan } | undefined;
  return () => {
    if (last?.version !== jobs.version) last = { version: jobs.version, plan: plan() };
    return last.plan;
  };
}
