/**
 * Keeps idle worker threads alive, both before their first jobs and between two sets of jobs. Starting a
 * worker is expensive, because V8 must compile the simulator again, which takes as long as a few dozen short
 * runs. A search that requests only a few runs at a time would otherwise spend most of its time starting
 * workers.
 */
import type { Worker } from "node:worker_threads";

/** The idle workers, each with its heap limit in MiB. */
const idle = new Map<Worker, number | undefined>();
let keepers = 0;

/**
 * Runs `work`, and lets the sets of jobs that it starts reuse the same worker threads. A reused worker keeps
 * the modules that it has imported. The idle workers are terminated when the last such call ends.
 */
export async function keepingWorkers<Result>(work: () => Promise<Result>): Promise<Result> {
  keepers++;
  try {
    return await work();
  } finally {
    if (--keepers === 0) await endIdle();
  }
}

export function idleCount(): number {
  return idle.size;
}

async function endIdle(): Promise<void> {
  const workers = [...idle.keys()];
  idle.clear();
  await Promise.all(workers.map((worker) => worker.terminate()));
}

/**
 * Puts a worker that has finished its jobs on the idle list, and removes its event listeners. If no
 * `keepingWorkers` call is active, it does nothing and returns false.
 */
export function keepWorker(worker: Worker, heapMiB: number | undefined): boolean {
  if (keepers === 0) return false;
  for (const event of ["message", "messageerror", "error", "exit"]) worker.removeAllListeners(event);
  leaveIdle(worker, heapMiB);
  return true;
}

/** Keeps the worker until it is taken or terminated. */
export function leaveIdle(worker: Worker, heapMiB: number | undefined): void {
  idle.set(worker, heapMiB);
  // Drop the worker from the idle list if it dies. That can happen during its start-up, or because of a timer
  // that a job left behind.
  for (const event of ["error", "exit"]) worker.on(event, () => idle.delete(worker));
}

/** Returns an idle worker with this heap limit, if there is one. The one that was busy last has the most optimised code. */
export function takeWorker(heapMiB: number | undefined): Worker | undefined {
  for (const [worker, limitMiB] of [...idle].reverse()) {
    if (limitMiB !== heapMiB) continue;
    idle.delete(worker);
    return worker;
  }
  return undefined;
}
