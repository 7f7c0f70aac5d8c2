/**
 * Implements `spec.finishJobs`. How long the jobs take depends on the policy and on the random numbers, so no horizon
 * suits all runs: an early one censors the waits, and a late one dilutes time averages with idle time. Each run therefore
 * continues after the last arrival for as long as its jobs make progress.
 */
import { DAY, MINUTE, type Micros, SECOND } from "../base/units/time.ts";
import type { Simulation } from "../engine/simulation.ts";
import type { EventName } from "./events.ts";
import type { Failures } from "./failures/failures.ts";
import type { Model } from "./model/model.ts";
import { endOfJob, jobOutcomes } from "./results/jobs.ts";
import type { PodRecord } from "./store/records.ts";
import type { ClusterStore } from "./store/store.ts";
import type { Arrivals } from "./workload-changes/arrivals.ts";

/**
 * The jobs that are left count as stuck if none has run for this long. It covers the scheduler's retry of
 * unschedulable pods (5 minutes) and the usual time to provision a node.
 */
const STUCK_US = 15 * MINUTE;
/** These limits keep the time series in memory, and the clock within exact integers. */
const EXTRA_ROWS_MAX = 100_000;
const EXTRA_US_MAX = 100 * 365 * DAY;

/** Returns the model for the components of a run. Its horizon is the latest time at which the run can end. */
export function withTimeToFinish(model: Model): Model {
  if (model.finishJobs !== true) return model;
  const extraUs = Math.min(EXTRA_ROWS_MAX * model.metrics.seriesIntervalUs, EXTRA_US_MAX);
  return { ...model, horizonUs: model.horizonUs + extraUs };
}

/** Continues the run until no job is left that could finish. */
export function finishJobs(
  model: Model,
  sim: Simulation<EventName>,
  store: ClusterStore,
  arrivals: Pick<Arrivals, "isCreating">,
  { repairs }: Pick<Failures, "repairs">,
  scheduler: { readonly nextRetryUs: Micros },
): void {
  /** The pods with a run time that have not ended. */
  let open: PodRecord[] = [];
  let seenCount = 0;
  // An open pod usually settles the question, without a look at all jobs.
  const hasWork = (): boolean =>
    arrivals.isCreating ||
    open.some(({ owner }) => owner.kind === "None" || endOfJob(store.job(owner.id)) === undefined) ||
    jobOutcomes({ ...model, warmUpUs: 0 }, store).some(
      ({ state, runTimeUs }) => state === "waiting" || (state === "running" && Number.isFinite(runTimeUs)),
    );
  let busyUntilUs: Micros = sim.now;
  while (sim.now < model.horizonUs) {
    open = open.concat(store.pods.slice(seenCount).filter(({ durationUs }) => Number.isFinite(durationUs)));
    seenCount = store.pods.length;
    for (const { boundUs, endedUs, durationUs } of open)
      if (boundUs >= 0) busyUntilUs = Math.max(busyUntilUs, endedUs < 0 ? boundUs + durationUs : endedUs);
    open = open.filter(({ endedUs }) => endedUs < 0);
    // A policy may hold jobs back until a time at which nothing else happens.
    if (Number.isFinite(scheduler.nextRetryUs)) busyUntilUs = Math.max(busyUntilUs, scheduler.nextRetryUs);
    // The jobs may be waiting for the repair of a failure. One that began after they stopped cannot be the reason.
    const stuckUs =
      STUCK_US +
      repairs.reduce(
        (last, one) => (one.beganUs <= busyUntilUs ? Math.max(last, one.dueUs) : last),
        busyUntilUs,
      );
    const idleUs = sim.now - busyUntilUs;
    if (sim.now >= stuckUs || (idleUs >= 0 && !hasWork())) return;
    // A pod ends a little later than its run time says, because it has to start first.
    const stepUs = idleUs < 0 ? -idleUs : Math.min(STUCK_US, Math.max(SECOND, Math.floor(idleUs / 4)));
    sim.run(Math.min(sim.now + stepUs, stuckUs, model.horizonUs));
  }
}
