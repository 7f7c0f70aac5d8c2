/**
 * Replaces experiments/runner/pool.ts in the browser: runs the simulation's jobs on Web Workers. If a worker dies, only its
 * current job fails, and a new worker takes its place.
 */

import * as trials from "../../../check/trials/task.ts";
import type { JobOutcome, JobSet, PoolOptions } from "../../../experiments/runner/pool.ts";
import type { RunIndex } from "../../../experiments/runner/runs.ts";
import { type Simulation as RunSimulation, runJob } from "../../../experiments/runner/task.ts";
import { workerCount } from "../../../experiments/runner/worker-count.ts";
import { errorText, inSteps, PLAIN_CONTEXT } from "../../../experiments/runner/worker-messages.ts";
import * as sampling from "../../../placement/sampling/task.ts";
import { FinishedJobs } from "./finished-jobs.ts";

/** The page has one script for all workers, so it runs the tasks of experiments, of the check and of sampling. */
export type Simulation = RunSimulation | trials.TrialsTask | sampling.SamplingTask;
/** A run of an experiment, or a part of another task. */
type Run = RunIndex | number;

/**
 * A message to a pool worker. The worker first receives a simulation, and then one job for each run of that
 * simulation.
 */
export type PoolMessage =
  | { readonly kind: "simulation"; readonly simulation: Simulation }
  | { readonly kind: "job"; readonly run: Run };

/** A pool worker reports the fraction of its job that is done from time to time, and then the outcome. */
export type PoolReply = JobOutcome<unknown> | { readonly status: "running"; readonly fraction: number };

/** The form in which the experiment runner and the check pass their jobs. */
interface SimulationJobs extends JobSet<Simulation, Run, unknown> {
  readonly common: (index: number) => Simulation;
  readonly jobs: readonly Run[];
}

/** A page gets no signals. */
export async function deliverSignals(): Promise<void> {}

let scriptUrl: string | undefined;
/** Workers are kept between experiments, because a new one has to compile the simulator again. */
const idleWorkers: Worker[] = [];
/** Firefox collects a worker to which only its own handlers refer, even during a job, whose outcome then never arrives. */
const busyWorkers = new Set<Worker>();
/** Sets of jobs that are submitted at the same time share the workers. These wait for one, the oldest first. */
const waiting: (() => void)[] = [];
let busyCount = 0;
/** A search for fixes in a study of 15 nodes keeps about a quarter of this. A desktop browser allows a worker at least 2 GiB. */
const finishedJobs = new FinishedJobs(128 * 2 ** 20);

/**
 * Sets the script that the pool's Web Workers execute, which is the same one as this worker's. If it is not
 * set, all jobs run in this thread.
 */
export function setWorkerScript(source: Blob): void {
  scriptUrl = URL.createObjectURL(source);
}

export async function runJobs(set: SimulationJobs, options: PoolOptions): Promise<void> {
  const startedCount = idleWorkers.length + busyCount;
  const workers = workerCount(options, set, startedCount);
  const queue = [...set.order];
  const url = scriptUrl;
  // A single run gains nothing from a new worker, which would have to compile the simulator first.
  const isAlone = queue.length === 1 && startedCount === 0;
  if (url === undefined || workers === 0 || isAlone || typeof Worker === "undefined") {
    for (const index of queue) {
      const onProgress = (fraction: number): void => set.onJobProgress?.(index, fraction);
      const [simulation, run] = [set.common(index), set.jobs[index] as Run];
      set.onOutcome(
        index,
        await finishedJobs.outcomeOf(simulation, run, () => outcomeOf(simulation, run, onProgress)),
      );
    }
    return;
  }
  const runLane = async (): Promise<void> => {
    if (busyCount < workers) busyCount++;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      while (queue.length > 0) await runWorker(url, set, queue);
    } finally {
      const next = waiting.shift();
      if (next) next();
      else busyCount--;
    }
  };
  await Promise.all(Array.from({ length: Math.min(workers, queue.length) }, runLane));
}

/** Runs one job in this thread. */
export async function outcomeOf(
  simulation: Simulation,
  run: Run,
  onProgress: (fraction: number) => void,
): Promise<JobOutcome<unknown>> {
  const context = { ...PLAIN_CONTEXT, onProgress: inSteps(onProgress) };
  try {
    const result =
      simulation.kind === "trials"
        ? await trials.runJob(simulation, run as number, context)
        : simulation.kind === "sampling"
          ? await sampling.runJob(simulation, run as number, context)
          : await runJob(simulation, run as RunIndex, context);
    return { status: "done", result };
  } catch (error) {
    return { status: "failed", error: errorText(error) };
  }
}

/** Gives jobs to one worker until the queue is empty or a job fails. */
async function runWorker(url: string, set: SimulationJobs, queue: number[]): Promise<void> {
  const worker = idleWorkers.pop() ?? new Worker(url);
  busyWorkers.add(worker);
  const post = (message: PoolMessage): void => worker.postMessage(message);
  let sent: Simulation | undefined;
  const send = (simulation: Simulation, run: Run, index: number): Promise<JobOutcome<unknown>> => {
    if (simulation !== sent) post({ kind: "simulation", simulation });
    sent = simulation;
    post({ kind: "job", run });
    return nextOutcome(worker, set, index);
  };
  let isReusable = false;
  try {
    for (let index = queue.shift(); index !== undefined; index = queue.shift()) {
      const [simulation, run] = [set.common(index), set.jobs[index] as Run];
      const outcome = await finishedJobs.outcomeOf(simulation, run, () => send(simulation, run, index));
      set.onOutcome(index, outcome);
      // An exception may have left the worker in an inconsistent state. `runJobs` starts a new worker for the
      // remaining jobs.
      if (outcome.status === "failed") return;
    }
    isReusable = true;
  } catch (error) {
    // A callback has rejected the whole set, so the other workers start no further job.
    queue.length = 0;
    throw error;
  } finally {
    busyWorkers.delete(worker);
    if (isReusable) idleWorkers.push(worker);
    else worker.terminate();
  }
}

function nextOutcome(worker: Worker, set: SimulationJobs, index: number): Promise<JobOutcome<unknown>> {
  return new Promise((resolve) => {
    worker.onmessage = ({ data }: MessageEvent<PoolReply>) => {
      if (data.status === "running") set.onJobProgress?.(index, data.fraction);
      else resolve(data);
    };
    worker.onerror = (event) => resolve({ status: "failed", error: event.message || "the worker died" });
    worker.onmessageerror = () =>
      resolve({ status: "failed", error: "a result could not be sent between two workers" });
  });
}
