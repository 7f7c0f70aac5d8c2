/**
 * Keeps worker threads alive before a set of jobs and between two sets. A new worker must compile the simulator, which
 * takes as long as a few dozen short runs. A search that requests a few runs at a time would spend most of its time on that.
 */
import type { Worker } from "node:worker_threads";

/** The idle workers, each with its heap limit in MiB. */
const idle = new Map<Worker, number | undefined>();
let keepers = 0;

/** Reuses workers from one set of jobs for the next until `work` ends. They keep the modules that they have imported. */
export async function keepingWorkers<Result>(work: () => Promise<Result>): Promise<Result> {
  keepers++;
  try {
    return await work();
  } finally {
    if (--keepers === 0) await endIdle([...idle.keys()]);
  }
}

/** Terminates those of the given workers that are idle. */
export async function endIdle(workers: readonly Worker[]): Promise<void> {
  await Promise.all(workers.filter((worker) => idle.delete(worker)).map((worker) => worker.terminate()));
}

/** Removes the listeners of a worker that has finished its jobs and keeps it. Returns false outside `keepingWorkers`. */
export function keepWorker(worker: Worker, heapMiB: number | undefined): boolean {
  if (keepers === 0) return false;
  for (const event of ["message", "messageerror", "error", "exit"]) worker.removeAllListeners(event);
  leaveIdle(worker, heapMiB);
  return true;
}

/** Keeps the worker until it is taken or terminated. */
export function leaveIdle(worker: Worker, heapMiB: number | undefined): void {
  idle.set(worker, heapMiB);
  // An idle worker can still die, during start-up or from a timer that a job left behind.
  for (const event of ["error", "exit"]) worker.on(event, () => idle.delete(worker));
}

/** Returns an idle worker with this heap limit, if there is one. */
export function takeWorker(heapMiB: number | undefined): Worker | undefined {
  for (const [worker, limitMiB] of idle) {
    if (limitMiB !== heapMiB) continue;
    idle.delete(worker);
    return worker;
  }
  return undefined;
}
