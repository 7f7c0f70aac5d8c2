/** A task for the pool: a cell as ever, which also says who ran it from when to when, in ms of that thread's clock. */
import { threadId } from "node:worker_threads";
import { runJob as run } from "../dist/workers/task.js";

export async function runJob(study, cell) {
  const beganMs = performance.now();
  const replication = await run(study, cell);
  return { ...replication, span: { threadId, beganMs, endedMs: performance.now() } };
}
