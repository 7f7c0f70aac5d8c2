/**
 * Decides how many workers a set of jobs gets. V8 compiles and optimises the simulator again in each worker, which takes
 * seconds of CPU time, so a small set ends sooner in the thread that has read the input.
 */

export interface WorkerLimit {
  /** The number of worker threads. With 0, the jobs run one after another in this thread. */
  readonly workers: number;
  /** Makes `workers` an upper limit for sets of jobs that estimate their work. */
  readonly savesWorkers?: boolean | undefined;
}

export interface WorkEstimate {
  /** The CPU time of all jobs, divided by what it costs to start a worker. */
  readonly workInStarts?: number | undefined;
}

/** A single worker gains nothing, because this thread only waits for it. */
export const USEFUL_WORKERS_MIN = 2;

/** Returns 0 if the jobs should run in this thread. Workers that exist have been paid for, so they are always used. */
export function workerCount(
  { workers, savesWorkers }: WorkerLimit,
  { workInStarts }: WorkEstimate,
  startedCount: number,
): number {
  if (savesWorkers !== true || workInStarts === undefined) return workers;
  const repaid = workInStarts < USEFUL_WORKERS_MIN ? 0 : Math.floor(workInStarts);
  return Math.min(workers, Math.max(repaid, startedCount));
}
