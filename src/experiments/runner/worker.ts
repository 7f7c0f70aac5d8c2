/** A worker thread of the pool. It runs one job after another until it is terminated. */
import { parentPort, workerData } from "node:worker_threads";
import { present } from "../../base/assert.js";
import {
  errorText,
  inSteps,
  type JobProgress,
  type JobReply,
  type JobRequest,
  jobFunction,
  PLAIN_CONTEXT,
  type SharedData,
  type TaskModule,
} from "./worker-messages.js";

const pool = present(parentPort, "worker.js runs in a worker thread only");
const loadTask = (url: string): Promise<TaskModule<unknown, unknown, unknown>> => import(url);
let shared: SharedData<unknown> | undefined;

// A worker that is started early receives the URL of a task module to preload. An error is ignored here,
// because the first job loads the module again and reports it.
if (typeof workerData === "string") {
  loadTask(workerData)
    .then((task) => task.preload?.())
    .catch(() => undefined);
}

pool.on("message", async (message: JobRequest<unknown> | SharedData<unknown>) => {
  if ("task" in message) {
    shared = message;
    return;
  }
  const { index, job } = message;
  const reply = (answer: JobReply<unknown>): void => pool.postMessage(answer);
  try {
    const { task, common } = present(shared, "the shared data arrives before the first job");
    const onProgress = inSteps((fraction) => pool.postMessage({ index, fraction } satisfies JobProgress));
    const runJob = jobFunction(await loadTask(task));
    reply({ index, result: await runJob(common, job, { ...PLAIN_CONTEXT, onProgress }) });
  } catch (error) {
    // Either the task threw, or its result cannot be sent to another thread.
    reply({ index, error: errorText(error) });
  }
});
