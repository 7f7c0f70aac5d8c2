/** Predictions about jobs, for policies that reserve capacity. They count requests, and no other constraint. */
import type { PolicyJob } from "./framework/jobs.js";
import type { PodInfo } from "./framework/pod-info.js";
import type { SchedulerView } from "./framework/view.js";
import type { PolicyContext } from "./policy.js";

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

/**
 * Returns the reservation of the first waiting job that the end of running jobs will let start. It passes over a job
 * that can never start, and one that waits for something other than free resources, because either would block the
 * queue for ever.
 */
export function firstReservation(context: PolicyContext, estimate = requestedTime): Reservation | undefined {
  const { jobs, now, view } = context;
  // A job that is ending, or has exceeded its estimate, is expected to end at any moment.
  const endUsOf = (job: PolicyJob): number =>
    Math.max(now() + 1, job.isEnding ? 0 : Math.min(job.startedUs, now()) + estimate(job));
  const ending = jobs.running
    .map((job) => ({ job, endUs: endUsOf(job) }))
    .filter(({ endUs }) => Number.isFinite(endUs))
    .sort((a, b) => a.endUs - b.endUs);
  if (ending.length === 0) return undefined;
  for (const job of jobs.waiting) {
    if (job.pods.length < job.size) continue;
    const nodes = jobs.possibleNodes(job);
    const gone = new Set<PodInfo>();
    const podsThatFit = counterOf(job, gone);
    const counts: number[] = [];
    let missing = job.size;
    for (const node of nodes) {
      counts[node] = podsThatFit(view, node);
      missing -= counts[node];
    }
    if (missing <= 0) continue;
    for (const [index, { job: ended, endUs }] of ending.entries()) {
      for (const pod of ended.pods) gone.add(pod);
      for (const node of new Set(ended.nodes)) {
        const before = counts[node];
        if (before === undefined) continue;
        counts[node] = podsThatFit(view, node);
        missing -= counts[node] - before;
      }
      if (missing <= 0 && ending[index + 1]?.endUs !== endUs)
        return { job, atUs: endUs, nodes, podsThatFit, outlasts: (other) => endUsOf(other) > endUs };
    }
  }
  return undefined;
}

/** Returns how many more pods than the reserved job needs will fit at its time. */
export function sparePods(view: SchedulerView, { job, nodes, podsThatFit }: Reservation): number {
  return nodes.reduce((count, node) => count + podsThatFit(view, node), -job.size);
}

/** Returns a function that counts how many of the job's pods fit on a node without the pods in `gone`. */
function counterOf(job: PolicyJob, gone: ReadonlySet<PodInfo>): Reservation["podsThatFit"] {
  const requests = largestRequests(job);
  return (view, node, added) => {
    const pods = view.podsOn(node);
    let count = view.podsMax(node) - (added === undefined ? 0 : 1);
    for (const pod of pods) if (!gone.has(pod)) count--;
    for (const { resource, amount } of requests) {
      let free = view.allocatable(node, resource) - (added?.shape.requestOf(resource) ?? 0);
      for (const pod of pods) if (!gone.has(pod)) free -= pod.shape.requestOf(resource);
      count = Math.min(count, Math.floor(free / amount));
    }
    return Math.max(0, count);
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

/** Returns a function that calls `plan` once for each pass over the queue, and otherwise repeats its result. */
export function oncePerPass<Plan>({ jobs }: PolicyContext, plan: () => Plan): () => Plan {
  let last: { readonly version: number; readonly plan: Plan } | undefined;
  return () => {
    if (last?.version !== jobs.version) last = { version: jobs.version, plan: plan() };
    return last.plan;
  };
}
