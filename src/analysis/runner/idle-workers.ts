/**
 * Worker threads before a set of jobs and between two. A new one compiles the simulation for itself, which takes as long as some dozen short runs:
 * a search that asks for a few runs at a time would do little else.
 */
import type { Worker } from "node:worker_threads";

/** With the heap that each was given, MiB. */
const idle = new Map<Worker, number | undefined>();
let keepers = 0;

/** Until `work` is over, the workers of one set of jobs go on to the next. They keep the modules that they have imported. */
export async function keepingWorkers<Result>(work: () => Promise<Result>): Promise<Result> {
  keepers++;
  try {
    return await work();
  } finally {
    if (--keepers === 0) await endIdle([...idle.keys()]);
  }
}

/** Ends those of the workers that are idle. */
export async function endIdle(workers: readonly Worker[]): Promise<void> {
  await Promise.all(workers.filter((worker) => idle.delete(worker)).map((worker) => worker.terminate()));
}

/** One that has answered all its jobs; whoever listened to it hears no more. False: nobody wants it. */
export function keepWorker(worker: Worker, heapMiB: number | undefined): boolean {
  if (keepers === 0) return false;
  for (const event of ["message", "messageerror", "error", "exit"]) worker.removeAllListeners(event);
  leaveIdle(worker, heapMiB);
  return true;
}

/** Until it is taken or ended. */
export function leaveIdle(worker: Worker, heapMiB: number | undefined): void {
  idle.set(worker, heapMiB);
  // Its own start, or what a job has left behind, may still end it.
  for (const event of ["error", "exit"]) worker.on(event, () => idle.delete(worker));
}

/** undefined: none with such a heap is idle. */
export function takeWorker(heapMiB: number | undefined): Worker | undefined {
  for (const [worker, own] of idle) {
    if (own !== heapMiB) continue;
    idle.delete(worker);
    return worker;
  }
  return undefined;
}
