/** The entry point of the script that holds all that a worker thread of the pool can run. */
import type { MessagePort } from "node:worker_threads";
import { serveJobs } from "../../../experiments/runner/worker.js";

export function runWorker(pool: MessagePort, taskToPreload: unknown): void {
  serveJobs(pool, taskToPreload, {
    simulation: () => import("../../../experiments/runner/task.js"),
    trials: () => import("../../../check/trials/task.js"),
    sampling: () => import("../../../placement/sampling/task.js"),
    "node-counts": () => import("../../../placement/pools/task.js"),
  });
}
