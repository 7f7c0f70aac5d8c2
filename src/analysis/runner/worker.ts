/** A worker thread of the pool: takes cells one after the other until it is ended. */
import { parentPort, workerData } from "node:worker_threads";
import { present } from "../../base/assert.js";
import {
  type CellAnswer,
  type CellOrder,
  errorText,
  type TaskModule,
  type WorkerStart,
} from "./worker-messages.js";

const pool = present(parentPort, "worker.js runs in a worker thread only");
// What the jobs are is between who gave them and the task: the worker only carries them.
let start: WorkerStart<unknown> = { study: undefined, task: workerData as string };
// Now, since a worker may be started ahead of its cells. A task that cannot be loaded fails each of them, below.
import(start.task).catch(() => undefined);

pool.on("message", async (message: CellOrder<unknown> | WorkerStart<unknown>) => {
  if ("task" in message) {
    start = message;
    return;
  }
  const { index, cell } = message;
  const post = (answer: CellAnswer<unknown>): void => pool.postMessage(answer);
  try {
    const { runCell } = (await import(start.task)) as TaskModule<unknown, unknown, unknown>;
    post({ index, replication: await runCell(start.study, cell) });
  } catch (error) {
    // The task's own error, or a result that cannot be sent to another thread.
    post({ index, error: errorText(error) });
  }
});
