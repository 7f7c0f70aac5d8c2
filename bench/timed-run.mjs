/** A pool task that simulates a run and adds its thread, start time and end time, in ms on that thread's clock. */
import { threadId } from "node:worker_threads";
import { runJob as simulate } from "../dist/workers/task.js";

export async function runJob(simulation, run) {
  const beganMs = performance.now();
  const replication = await simulate(simulation, run);
  return { ...replication, span: { threadId, beganMs, endedMs: performance.now() } };
}
