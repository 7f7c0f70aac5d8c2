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
  const ends = [...new Set(jobs.running.map(endUsOf))].filter(Number.isFinite).sort((a, b) => a - b);
  const lastUs = ends.at(-1);
  if (lastUs === undefined) return undefined;
  for (const job of jobs.waiting) {
    if (job.pods.length < job.size) continue;
    const at = reservationsOf(context, job, endUsOf);
    const fitsAt = (atUs: number): boolean => sparePods(view, at(atUs)) >= 0;
    if (!fitsAt(lastUs) || fitsAt(now())) continue;
    let [low, high] = [0, ends.length - 1];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (fitsAt(ends[middle] ?? lastUs)) high = middle;
      else low = middle + 1;
    }
    return at(ends[low] ?? lastUs);
  }
  return undefined;
}

/** Returns how many more pods than the reserved job needs will fit at its time. */
export function sparePods(view: SchedulerView, { job, nodes, podsThatFit }: Reservation): number {
  return nodes.reduce((count, node) => count + podsThatFit(view, node), -job.size);
}

function reservationsOf(
  { jobs }: PolicyContext,
  job: PolicyJob,
  endUsOf: (job: PolicyJob) => number,
): (atUs: number) => Reservation {
  const nodes = jobs.possibleNodes(job);
  const requests = largestRequests(job);
  return (atUs) => {
    const outlasts = (other: PolicyJob | undefined): boolean => other === undefined || endUsOf(other) > atUs;
    const podsThatFit = (view: SchedulerView, node: number, added?: PodInfo): number => {
      const staying = view.podsOn(node).filter((pod) => outlasts(jobs.of(pod)));
      if (added !== undefined) staying.push(added);
      let count = view.podsMax(node) - staying.length;
      for (const { resource, amount } of requests) {
        let free = view.allocatable(node, resource);
        for (const { shape } of staying) free -= shape.requestOf(resource);
        count = Math.min(count, Math.floor(free / amount));
      }
      return Math.max(0, count);
    };
    return { job, atUs, nodes, podsThatFit, outlasts };
  };
}

/** The pods of a gang can differ. Each then counts with the largest request for every resource. */
function largestRequests({ pods }: PolicyJob): PodInfo["shape"]["requests"] {
  const amounts = new Map<number, number>();
  for (const shape of new Set(pods.map((pod) => pod.shape))) {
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
