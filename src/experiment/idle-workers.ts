/**
 * Worker threads between two sets of jobs. A new one compiles the simulation for itself, which takes as long as some dozen short runs:
 * a search that asks for a few runs at a time would do little else.
 */
import type { Worker } from "node:worker_threads";

/** With the heap that each was given, MiB. Empty while nobody keeps any. */
const idle = new Map<Worker, number | undefined>();
let keepers = 0;

/** Until `work` is over, the workers of one set of jobs go on to the next. They keep the modules that they have imported. */
export async function keepingWorkers<Result>(work: () => Promise<Result>): Promise<Result> {
  keepers++;
  try {
    return await work();
  } finally {
    if (--keepers === 0) {
      const workers = [...idle.keys()];
      idle.clear();
      await Promise.all(workers.map((worker) => worker.terminate()));
    }
  }
}

/** One that has answered all its jobs; whoever listened to it hears no more. False: nobody wants it. */
export function keepWorker(worker: Worker, heapMiB: number | undefined): boolean {
  if (keepers === 0) return false;
  idle.set(worker, heapMiB);
  for (const event of ["message", "messageerror", "error", "exit"]) worker.removeAllListeners(event);
  // What a job has left behind may still end it.
  for (const event of ["error", "exit"]) worker.on(event, () => idle.delete(worker));
  return true;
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
