/** What a worker thread of the pool does: it runs one job after another until it is terminated. */
import type { MessagePort } from "node:worker_threads";
import { present } from "../../base/assert.ts";
import { importModule } from "../../base/import-module.ts";
import {
  errorText,
  inSteps,
  type JobProgress,
  type JobReply,
  type JobRequest,
  PLAIN_CONTEXT,
  type SharedData,
  type TaskModule,
} from "./worker-messages.ts";

type AnyTask = TaskModule<unknown, unknown, unknown>;

/** Most task modules belong to higher layers, so the caller passes the functions that load them. */
export function serveJobs(
  pool: MessagePort,
  taskToPreload: unknown,
  bundled: Readonly<Record<string, () => Promise<unknown>>>,
): void {
  const loadTask = (task: string): Promise<AnyTask> =>
    (bundled[task]?.() ?? importModule(task)) as Promise<AnyTask>;
  let shared: SharedData<unknown> | undefined;

  // A worker that is started early receives a task to preload. An error is ignored here, because the first job
  // loads the module again and reports it.
  if (typeof taskToPreload === "string") {
    loadTask(taskToPreload)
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
      const { runJob } = await loadTask(task);
      reply({ index, result: await runJob(common, job, { ...PLAIN_CONTEXT, onProgress }) });
    } catch (error) {
      // Either the task threw, or its result cannot be sent to another thread.
      reply({ index, error: errorText(error) });
    }
  });
}
