/**
 * Replaces analysis/runner/pool.ts in the browser: runs the simulation's jobs on Web Workers. If a worker dies, only its
 * current job fails, and a new worker takes its place.
 */
import type { JobOutcome, JobSet, PoolOptions } from "../../../analysis/runner/pool.js";
import type { RunIndex } from "../../../analysis/runner/runs.js";
import { runJob, type Simulation } from "../../../analysis/runner/task.js";
import { errorText } from "../../../analysis/runner/worker-messages.js";

/**
 * A message to a pool worker. The worker first receives a simulation, and then one job for each run of that
 * simulation.
 */
export type PoolMessage =
  | { readonly kind: "simulation"; readonly simulation: Simulation }
  | { readonly kind: "job"; readonly run: RunIndex };

/**
 * The form in which the experiment runner passes its jobs. The runner is the only user of the pool in the
 * browser.
 */
interface SimulationJobs extends JobSet<Simulation, RunIndex, unknown> {
  readonly common: (index: number) => Simulation;
  readonly jobs: readonly RunIndex[];
}

let script: Blob | undefined;

/**
 * Sets the script that the pool's Web Workers execute, which is the same one as this worker's. If it is not
 * set, all jobs run in this thread.
 */
export function setWorkerScript(source: Blob): void {
  script = source;
}

export async function runJobs(set: SimulationJobs, { workers }: PoolOptions): Promise<void> {
  const queue = [...set.order];
  if (script === undefined || workers === 0 || typeof Worker === "undefined") {
    for (const index of queue) {
      set.onOutcome(index, await outcomeOf(set.common(index), set.jobs[index] as RunIndex));
    }
    return;
  }
  const url = URL.createObjectURL(script);
  const runLane = async (): Promise<void> => {
    while (queue.length > 0) await runWorker(url, set, queue);
  };
  await Promise.all(Array.from({ length: Math.min(workers, queue.length) }, runLane));
  URL.revokeObjectURL(url);
}

/** Runs one job in this thread. */
export async function outcomeOf(simulation: Simulation, run: RunIndex): Promise<JobOutcome<unknown>> {
  try {
    return { status: "done", result: await runJob(simulation, run) };
  } catch (error) {
    return { status: "failed", error: errorText(error) };
  }
}

/** Gives jobs to one worker until the queue is empty or a job fails. */
function runWorker(url: string, set: SimulationJobs, queue: number[]): Promise<void> {
  return new Promise((resolve) => {
    const worker = new Worker(url);
    const post = (message: PoolMessage): void => worker.postMessage(message);
    let sent: Simulation | undefined;
    let current = -1;
    const end = (): void => {
      worker.terminate();
      resolve();
    };
    const startNextJob = (): void => {
      const index = queue.shift();
      if (index === undefined) {
        end();
        return;
      }
      current = index;
      const simulation = set.common(index);
      if (simulation !== sent) post({ kind: "simulation", simulation });
      sent = simulation;
      post({ kind: "job", run: set.jobs[index] as RunIndex });
    };
    const report = (outcome: JobOutcome<unknown>): void => {
      set.onOutcome(current, outcome);
      // An exception may have left the worker in an inconsistent state, so it is terminated. `runJobs` starts
      // a new worker for the remaining jobs.
      if (outcome.status === "failed") end();
      else startNextJob();
    };
    worker.onmessage = ({ data }: MessageEvent<JobOutcome<unknown>>) => report(data);
    worker.onerror = (event) => report({ status: "failed", error: event.message || "the worker died" });
    worker.onmessageerror = () =>
      report({ status: "failed", error: "a result could not be sent between two workers" });
    startNextJob();
  });
}
