/** Divides the waits of pods and jobs by workload, priority and ClusterQueue. */
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { quantileSorted } from "../../base/metrics/quantiles.ts";
import { WAIT_BUCKETS_S, type WaitHistogram } from "../../base/metrics/waits.ts";
import { countBelow } from "../../base/units/lists.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Job } from "../../kube/api/workloads.ts";
import { ownerSubjectOf } from "../../kube/rules/workload-kinds.ts";
import { KueueJobs } from "../../policies/kueue/jobs.ts";
import type { Model } from "../model/model.ts";
import type { JobRecord, PodRecord } from "../store/records.ts";

/** If more than this fraction of the waits is censored, so is their mean. */
export const CENSORED_FRACTION_MAX = 0.1;

export interface Wait {
  /** The pod or Job that waited. */
  readonly source: PodRecord | JobRecord;
  /** The Job that is the source, or that owns it. */
  readonly job: JobRecord | undefined;
  readonly waitUs: Micros;
  /** Set if the wait did not end with a start, so that `waitUs` is a lower bound. */
  readonly isCensored: boolean;
  /** Set if the wait would probably never end. It then censors every statistic that it is part of. */
  readonly isStarved?: boolean;
}

/** Returns the waits of each of the model's `waitSubjects` that has any, in the order of that list. */
export function waitsBySubject<One extends Wait>(model: Model, waits: readonly One[]): Map<string, One[]> {
  const { waitSubjects } = model.metrics;
  if (waitSubjects === undefined || waits.length === 0) return new Map();
  const jobs = new Set(waits.map(({ job }) => job?.manifest));
  const queues = clusterQueuesOf(model, jobs);
  const byPriority = Map.groupBy(waits, ({ source }) => source.template.spec.priority ?? 0);
  const groups = new Map([
    ...Map.groupBy(waits, ({ source, job }) =>
      job === undefined || job.arrival !== undefined ? source.workload : ownerSubjectOf(job.manifest),
    ),
    ...Array.from(byPriority, ([priority, own]) => [`priority/${priority}`, own] as const),
    ...Map.groupBy(waits, ({ job }) => queues.get(job?.manifest)),
  ]);
  return new Map(
    waitSubjects.map((of) => [of, groups.get(of) ?? []] as const).filter(([, own]) => own.length > 0),
  );
}

export function schedulingWaitMetrics(of: string, waits: readonly Wait[]): Measurement[] {
  const [seconds, censoredFraction] = [sortedSeconds(waits), censoredFractionOf(waits)];
  const mean = seconds.reduce((sum, one) => sum + one, 0) / seconds.length;
  return [
    measurement("schedulingWaitMean", of, mean, censoredFraction > CENSORED_FRACTION_MAX),
    measurement("schedulingWaitP99", of, quantileSorted(seconds, 0.99) ?? 0, censoredFraction > 0.01),
    measurement("schedulingWaitMax", of, seconds.at(-1) ?? 0, censoredFraction > 0),
  ];
}

export function sortedSeconds(waits: readonly Wait[]): Float64Array {
  return new Float64Array(waits.map(({ waitUs }) => waitUs / SECOND)).sort();
}

export function censoredFractionOf(waits: readonly Wait[]): number {
  if (waits.some(({ isStarved }) => isStarved)) return 1;
  return waits.filter(({ isCensored }) => isCensored).length / waits.length;
}

/** Returns the histogram of all waits, and that of each group. */
export function waitHistograms(
  unit: WaitHistogram["unit"],
  all: readonly Wait[],
  groups: ReadonlyMap<string, readonly Wait[]>,
): WaitHistogram[] {
  if (all.length === 0) return [];
  return [["cluster", all] as const, ...groups].map(([of, waits]) => {
    const counts = new Map<number, number>();
    let censored = 0;
    for (const { waitUs, isCensored } of waits) {
      const index = countBelow(WAIT_BUCKETS_S, waitUs / SECOND);
      if (isCensored) censored++;
      else counts.set(index, (counts.get(index) ?? 0) + 1);
    }
    return { unit, of, buckets: [...counts], censored };
  });
}

/** Returns `queue/NAME` for each Job that Kueue manages. */
function clusterQueuesOf({ objects }: Model, jobs: Iterable<Job | undefined>): Map<Job | undefined, string> {
  const localQueues = new Map<string, string>();
  for (const object of objects) {
    if (object.kind !== "LocalQueue") continue;
    localQueues.set(`${object.metadata.namespace}/${object.metadata.name}`, `queue/${object.clusterQueue}`);
  }
  const queues = new Map<Job | undefined, string>();
  if (localQueues.size === 0) return queues;
  const kueue = new KueueJobs(objects);
  for (const job of jobs) {
    const queue =
      job && localQueues.get(`${job.metadata.namespace}/${kueue.queueNameOf(job.metadata) ?? ""}`);
    if (queue !== undefined) queues.set(job, queue);
  }
  return queues;
}
