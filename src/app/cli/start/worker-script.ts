/** The entry point of the script that holds all that a worker thread of the pool can run. */
import type { MessagePort } from "node:worker_threads";
import { serveJobs } from "../../../experiments/runner/worker.ts";

export function runWorker(pool: MessagePort, taskToPreload: unknown): void {
  serveJobs(pool, taskToPreload, {
    simulation: () => import("../../../experiments/runner/task.ts"),
    trials: () => import("../../../check/trials/task.ts"),
    sampling: () => import("../../../placement/sampling/task.ts"),
    "node-counts": () => import("../../../placement/pools/task.ts"),
  });
}
