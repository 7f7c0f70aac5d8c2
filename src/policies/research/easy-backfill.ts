import type { PolicyJob } from "../framework/jobs.ts";
import { CPU } from "../framework/resource-ids.ts";
import type { SchedulerView } from "../framework/view.ts";
import { type Reservation, requestedTime, reservationsAhead, sparePods } from "../job-helpers.ts";
import { definePolicy, type PolicyContext, type PolicyRules } from "../policy.ts";

/** EASY backfilling (Lifka, JSSPP 1995; Mu'alem and Feitelson, IEEE TPDS 12, 2001), in order of submission. */
export const easyBackfill = definePolicy({
  name: "EasyBackfill",
  description:
    "Starts jobs in order of submission, but lets a later job go first if that does not delay the first waiting job.",
  args: { times: { default: "requested", choices: ["requested", "actual"] } },
  create: (context, { times }) =>
    backfilling(context, times === "actual" ? (job) => job.runTimeUs : requestedTime),
});

/**
 * Returns the rules of EASY for any queue order. The first job that does not fit gets a reservation at the time at
 * which enough running jobs will have ended. A later job may start only if it ends before then, or leaves enough
 * capacity for the reserved job. The reservation is for a number of pods, and not for particular nodes.
 */
export function backfilling(context: PolicyContext, estimate = requestedTime): PolicyRules {
  const { jobs } = context;
  const reservationAhead = reservationsAhead(context, estimate);
  let last: Plan | undefined;
  /** Returns the plan if the job could delay the reserved one. */
  const planAtRisk = (job: PolicyJob | undefined): Plan | undefined => {
    const reservation = job && reservationAhead(job);
    if (job === undefined || reservation?.outlasts(job) !== true) return undefined;
    if (last?.reservation !== reservation) last = new Plan(context, reservation);
    return last;
  };
  return {
    hold: (_view, job) =>
      planAtRisk(job)?.lacksCpuFor(job) === true ? "would delay a job that has waited longer" : undefined,
    filter: (view, pod, node) => {
      const plan = planAtRisk(jobs.of(pod));
      if (plan === undefined || !plan.nodes.has(node)) return undefined;
      const { podsThatFit } = plan.reservation;
      const displaced = podsThatFit(view, node) - podsThatFit(view, node, pod);
      if (displaced === 0 || displaced <= plan.spare(view)) return undefined;
      return "node(s) kept room for a pod that has waited longer";
    },
  };
}

class Plan {
  readonly reservation: Reservation;
  readonly nodes: ReadonlySet<number>;
  /** The millicores that will be free in the whole cluster once the reserved job has started. */
  readonly #spareCpu: number;
  #spare: { readonly view: SchedulerView; readonly version: number; readonly pods: number } | undefined;

  constructor({ view, jobs: { running } }: PolicyContext, reservation: Reservation) {
    const { job, nodes, outlasts } = reservation;
    this.reservation = reservation;
    this.nodes = new Set(nodes);
    let free = 0;
    for (const node of view.nodeOrder) free += view.allocatable(node, CPU) - view.requested(node, CPU);
    for (const other of running) if (!outlasts(other)) free += other.requestOf(CPU);
    this.#spareCpu = free - leastCpuOf(job);
  }

  /** A sum that saves most attempts. The filter would reject such a job too, after trying its pods one by one. */
  lacksCpuFor(job: PolicyJob): boolean {
    return leastCpuOf(job) > Math.max(0, this.#spareCpu);
  }

  /** The view includes the members of a gang that have found a node so far. */
  spare(view: SchedulerView): number {
    if (this.#spare?.view !== view || this.#spare.version !== view.version)
      this.#spare = { view, version: view.version, pods: sparePods(view, this.reservation) };
    return this.#spare.pods;
  }
}

/** The least CPU with which the job can start. */
function leastCpuOf({ pods, size }: PolicyJob): number {
  return size * pods.reduce((least, { shape }) => Math.min(least, shape.requestOf(CPU)), Number.MAX_VALUE);
}
