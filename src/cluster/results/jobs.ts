/**
 * Computes the metrics of batch scheduling from the store at the end of a run. A job is a Job object, or a
 * bare pod with a run time, which is how the tasks of a trace are replayed.
 */

import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { quantileSorted } from "../../base/metrics/quantiles.ts";
import { meanOf } from "../../base/units/lists.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { DURATION_ANNOTATION } from "../../kube/api/well-known.ts";
import { managedBy } from "../../kube/rules/workload-kinds.ts";
import type { Model } from "../model/model.ts";
import type { JobRecord, PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import { CENSORED_FRACTION_MAX, censoredFractionOf, sortedSeconds, type Wait } from "./waits.ts";

/**
 * Shorter jobs count as this long, so that they do not dominate the mean slowdown (Feitelson et al., "Theory
 * and Practice in Parallel Job Scheduling", 1997).
 */
const SLOWDOWN_BOUND_US = 10 * SECOND;

/** The wait of a job is the time for which it existed without any pod on a node. */
export interface JobOutcome extends Wait {
  readonly createdUs: Micros;
  /** When the job ended, or the end of the run if it is unfinished. */
  readonly untilUs: Micros;
  readonly state: "waiting" | "running" | "succeeded" | "failed";
  /** How long the job takes at full parallelism. It is Infinity if its pods do not exit. */
  readonly runTimeUs: Micros;
  readonly periods: readonly Period[];
}

/** A time in which a job had pods on nodes without interruption. `endUs` is Infinity if it still has. */
export interface Period {
  readonly startUs: Micros;
  endUs: Micros;
  readonly pods: PodRecord[];
}

export function mayHaveJobs({ arrivals, objects }: Model): boolean {
  return (
    arrivals.some(({ classes }) => classes.some(({ job, durationUs }) => job ?? durationUs)) ||
    objects.some((one) => managedBy("Job", one) ?? one.metadata.annotations[DURATION_ANNOTATION])
  );
}

/** Returns the outcomes of the jobs that were created after the warm-up. */
export function jobOutcomes(
  { arrivals, warmUpUs, horizonUs, finishJobs }: Model,
  store: ClusterStore,
): JobOutcome[] {
  // An arriving pod that would outlast the run has no run time, but it is a job like the others in its stream.
  const batchStreams = new Set(
    arrivals
      .filter(({ classes }) => classes.some(({ durationUs }) => durationUs !== undefined))
      .map(({ name }) => `arrival/${name}`),
  );
  const outcomes: JobOutcome[] = [];
  const podsByJob = store.jobs.map((): PodRecord[] => []);
  for (const pod of store.pods) {
    if (pod.owner.kind === "Job") podsByJob[pod.owner.id]?.push(pod);
    else if (pod.owner.kind === "None" && (Number.isFinite(pod.durationUs) || batchStreams.has(pod.workload)))
      outcomes.push(barePodOutcome(pod, horizonUs));
  }
  for (const job of store.jobs) outcomes.push(jobOutcome(job, podsByJob[job.id] ?? [], horizonUs));
  // A job that ended at time 0 had already finished in the snapshot from which the run starts.
  const measured = outcomes.filter(({ createdUs, untilUs }) => createdUs >= warmUpUs && untilUs > 0);
  return finishJobs ? measured.map((job) => (job.isCensored ? { ...job, isStarved: true } : job)) : measured;
}

export function jobMetrics(jobs: readonly JobOutcome[]): Measurement[] {
  if (jobs.length === 0) return [];
  const firstUs = jobs.reduce((first, job) => Math.min(first, job.createdUs), Number.POSITIVE_INFINITY);
  const lastUs = jobs.reduce((last, job) => Math.max(last, job.untilUs), 0);
  const isUnfinished = jobs.some(({ state }) => state === "waiting" || state === "running");
  return [
    ...jobWaitMetrics("cluster", jobs),
    measurement("jobsCompleted", "cluster", jobs.filter(({ state }) => state === "succeeded").length),
    measurement("makespan", "cluster", (lastUs - firstUs) / SECOND, isUnfinished),
    ...tenantMetrics(jobs),
  ];
}

export function jobWaitMetrics(of: string, jobs: readonly JobOutcome[]): Measurement[] {
  const [seconds, censoredFraction] = [sortedSeconds(jobs), censoredFractionOf(jobs)];
  return [
    ...meanMetrics(of, jobs),
    measurement("jobWaitP95", of, quantileSorted(seconds, 0.95) ?? 0, censoredFraction > 0.05),
    measurement("jobWaitMax", of, seconds.at(-1) ?? 0, censoredFraction > 0),
  ];
}

function barePodOutcome(pod: PodRecord, horizonUs: Micros): JobOutcome {
  const { createdUs, boundUs, endedUs, phase, durationUs } = pod;
  const untilUs = endedUs < 0 ? horizonUs : endedUs;
  const unfinished = boundUs < 0 ? "waiting" : "running";
  const state = phase === "Succeeded" ? "succeeded" : endedUs < 0 ? unfinished : "failed";
  return {
    source: pod,
    job: undefined,
    createdUs,
    untilUs,
    state,
    isCensored: state === "waiting",
    waitUs: (boundUs < 0 ? untilUs : boundUs) - createdUs,
    runTimeUs: durationUs,
    periods: periodsOf([pod]),
  };
}

function jobOutcome(job: JobRecord, pods: readonly PodRecord[], horizonUs: Micros): JobOutcome {
  const { createdUs, completions, parallelism, durationUs } = job;
  const periods = periodsOf(pods);
  const endOf = ({ endedUs }: PodRecord): Micros => (endedUs < 0 ? horizonUs : endedUs);
  const state = endOfJob(job) ?? (periods.at(-1)?.endUs === Number.POSITIVE_INFINITY ? "running" : "waiting");
  const lastEndUs = pods.reduce((last, pod) => Math.max(last, endOf(pod)), createdUs);
  const untilUs = state === "waiting" || state === "running" ? horizonUs : lastEndUs;
  const placedUs = periods.reduce((sum, { startUs, endUs }) => sum + Math.min(endUs, untilUs) - startUs, 0);
  const waitUs = untilUs - createdUs - placedUs;
  const waves = Math.max(1, Math.ceil(completions / Math.max(1, parallelism)));
  const isCensored = state === "waiting";
  const runTimeUs = waves * durationUs;
  return { source: job, job, createdUs, untilUs, state, isCensored, waitUs, runTimeUs, periods };
}

function periodsOf(pods: readonly PodRecord[]): Period[] {
  const periods: Period[] = [];
  for (const pod of pods.filter(({ boundUs }) => boundUs >= 0).sort((a, b) => a.boundUs - b.boundUs)) {
    const endUs = pod.endedUs < 0 ? Number.POSITIVE_INFINITY : pod.endedUs;
    const last = periods.at(-1);
    if (last !== undefined && (pod.boundUs < last.endUs || pod.boundUs === last.startUs)) {
      last.endUs = Math.max(last.endUs, endUs);
      last.pods.push(pod);
    } else periods.push({ startUs: pod.boundUs, endUs, pods: [pod] });
  }
  return periods;
}

/** Returns undefined for a Job that is unfinished. */
export function endOfJob(job: JobRecord): "succeeded" | "failed" | undefined {
  if (job.finished === "Failed") return "failed";
  // The Job controller sets the Complete condition a moment after the last pod has succeeded.
  if (job.finished === "Complete" || (job.completions >= 0 && job.succeeded >= job.completions))
    return "succeeded";
  return undefined;
}

/** The fairness is that between namespaces if several have jobs, and otherwise that between users. */
function tenantMetrics(jobs: readonly JobOutcome[]): Measurement[] {
  const namespaces = sortedGroups(jobs, ({ source }) => source.namespace);
  const users = sortedGroups(jobs, ({ job }) => job?.user);
  const ofNamespaces =
    namespaces.length < 2 ? [] : namespaces.flatMap(([name, own]) => meanMetrics(`namespace/${name}`, own));
  const ofUsers = users.flatMap(([name, own]) => meanMetrics(`user/${name}`, own));
  return [...fairnessOf(namespaces.length < 2 ? ofUsers : ofNamespaces), ...ofNamespaces, ...ofUsers];
}

function sortedGroups(
  jobs: readonly JobOutcome[],
  nameOf: (job: JobOutcome) => string | undefined,
): (readonly [name: string, jobs: JobOutcome[]])[] {
  return [...Map.groupBy(jobs, nameOf)]
    .flatMap(([name, own]) => (name === undefined ? [] : [[name, own] as const]))
    .sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Jain, Chiu and Hawe, DEC-TR-301, 1984. */
function fairnessOf(means: readonly Measurement[]): Measurement[] {
  const slowdowns = means.filter(({ metric }) => metric === "jobSlowdown").map(({ value }) => value);
  if (slowdowns.length < 2) return [];
  const mean = meanOf(slowdowns);
  const index = (mean * mean) / meanOf(slowdowns.map((value) => value * value));
  return [measurement("fairness", "cluster", Math.min(1, index))];
}

function meanMetrics(of: string, jobs: readonly JobOutcome[]): Measurement[] {
  const isCensored = censoredFractionOf(jobs) > CENSORED_FRACTION_MAX;
  const slowdowns = jobs.flatMap((job) => slowdownOf(job) ?? []);
  return [
    measurement("jobWaitMean", of, meanOf(jobs.map(({ waitUs }) => waitUs / SECOND)), isCensored),
    ...(slowdowns.length === 0 ? [] : [measurement("jobSlowdown", of, meanOf(slowdowns), isCensored)]),
  ];
}

export function slowdownOf({ createdUs, untilUs, state, waitUs, runTimeUs }: JobOutcome): number | undefined {
  if (state === "failed" || !Number.isFinite(runTimeUs)) return undefined;
  const elapsedUs = untilUs - createdUs;
  const totalUs = state === "succeeded" ? elapsedUs : Math.max(elapsedUs, waitUs + runTimeUs);
  return Math.max(1, totalUs / Math.max(runTimeUs, SLOWDOWN_BOUND_US));
}
