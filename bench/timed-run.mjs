/**
 * A worker pool task that simulates one run. It adds the thread ID and the start and end times (in ms, on
 * that thread's clock) to the result.
 */
import { threadId } from "node:worker_threads";
import { runJob as simulate } from "../dist/workers/task.js";

export async function runJob(simulation, run) {
  const beganMs = performance.now();
  const replication = await simulate(simulation, run);
  return { ...replication, span: { threadId, beganMs, endedMs: performance.now() } };
}
