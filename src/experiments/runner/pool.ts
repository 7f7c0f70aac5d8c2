/**
 * Runs jobs on worker threads. All sets of jobs wait in one queue, in the order in which they were submitted, so callers can
 * submit independent work at the same time. If a worker dies, only its current job fails, and a new worker takes its place.
 */
import { setMaxListeners } from "node:events";
import { Worker } from "node:worker_threads";
import { assert, present } from "../../base/assert.ts";
import { importModule } from "../../base/import-module.ts";
import { builtFile } from "../../base/package-files.ts";
import { idleCount, keepingWorkers, keepWorker, leaveIdle, takeWorker } from "./idle-workers.ts";
import { type JobKinds, JobQueue } from "./job-queue.ts";
import { USEFUL_WORKERS_MIN, type WorkEstimate, type WorkerLimit, workerCount } from "./worker-count.ts";
import {
  errorText,
  inSteps,
  type JobContext,
  type JobProgress,
  type JobReply,
  type JobRequest,
  type SharedData,
  type TaskModule,
} from "./worker-messages.ts";

export interface PoolOptions extends WorkerLimit {
  /** After an abort no job starts, and the jobs that workers are running are abandoned. */
  readonly signal?: AbortSignal;
  /** The heap limit of each worker. The default is that of Node.js. */
  readonly workerHeapMiB?: number;
}

export type JobOutcome<Result> =
  | { readonly status: "done"; readonly result: Result }
  | { readonly status: "failed"; readonly error: string }
  | { readonly status: "skipped" };

/**
 * A set of jobs and the data that they share. Both are sent to worker threads, so they must be plain data.
 * Either can be given as a function of the job's index, which is called when that job starts.
 */
export interface JobSet<Common, Job, Result> extends WorkEstimate {
  /**
   * The data that the jobs share. It is copied to a worker only if it is a different object from the one that
   * the worker received last.
   */
  readonly common: Common | ((index: number) => Common);
  readonly jobs: readonly Job[] | ((index: number) => Job);
  /** The indices of the jobs in the order in which they start. */
  readonly order: readonly number[];
  /**
   * Groups the jobs by the code that they run, for example by policy. If it is set, each worker prefers a few
   * of the groups, and may take jobs slightly ahead of `order` to stay with them.
   */
  readonly kinds?: JobKinds;
  /** The file: URL of a {@link TaskModule}. The default is that of `bundle`. */
  readonly task?: string;
  /** The name of a task module in app/cli/start/worker-script.ts. The default is task.ts, the simulation. */
  readonly bundle?: string;
  /**
   * Loads the task module if the jobs run in this thread (`workers` is 0). By default, the URL in `task` is
   * imported.
   */
  readonly load?: () => Promise<TaskModule<Common, Job, Result>>;
  /** A worker that has run one of these jobs is never kept idle, and runs only further jobs that have this flag. */
  readonly endsWorkers?: boolean;
  /** Called as each job ends. It is not called for skipped jobs. */
  readonly onOutcome: (index: number, outcome: JobOutcome<Result>) => void;
  /** Called during a long job, with the fraction of it that is done. */
  readonly onJobProgress?: (index: number, fraction: number) => void;
}

type Guard = <Result>(work: () => Result) => Result;

const guards = new WeakMap<AbortSignal, Guard>();

/**
 * A job that blocks the main thread keeps `signal` from being aborted. The signal's owner can register a function
 * that runs the blocking part of each such job, and that aborts the signal and throws to interrupt it.
 */
export function guardMainThread(signal: AbortSignal, guard: Guard): void {
  guards.set(signal, guard);
}

/**
 * Resolves once the listeners of every signal that has arrived have run. The event loop reads signals in its poll phase.
 * An immediate that is set during that phase runs before the next poll, so a second one is needed.
 */
export function deliverSignals(): Promise<void> {
  return new Promise((resolve) => setImmediate(() => setImmediate(resolve)));
}

/**
 * Runs the jobs until all have ended or the signal aborts. A failed job is reported to `onOutcome` and does
 * not stop the others. If a callback in `set` throws, all jobs stop and the promise is rejected.
 */
export async function runJobs<Common, Job, Result>(
  set: JobSet<Common, Job, Result>,
  options: PoolOptions,
): Promise<void> {
  assert(
    Number.isInteger(options.workers) && options.workers >= 0,
    "workers must be a whole number of at least 0",
  );
  const workers = workerCount(options, set, idleCount() + busyLanes.size);
  if (workers === 0) await runInline(set, options);
  else await runInWorkers(set, { ...options, workers });
}

/**
 * Tells the pool that at least this many runs will follow, so that it can start worker threads early. It can
 * be called again with a higher number.
 */
export type ExpectRuns = (runs: number) => void;

/**
 * Runs `work`, and starts worker threads as soon as `work` calls `expectRuns`. The workers then load the
 * simulator while `work` is still reading its input. All its sets of jobs share the workers, which are terminated when
 * `work` ends.
 */
export function withEarlyWorkers<Result>(
  { workers, workerHeapMiB, savesWorkers }: PoolOptions,
  work: (expectRuns: ExpectRuns) => Promise<Result>,
): Promise<Result> {
  let started = 0;
  const most = savesWorkers === true ? Math.min(workers, USEFUL_WORKERS_MIN) : workers;
  const expectRuns: ExpectRuns = (runs) => {
    for (; started < Math.min(most, runs); started++)
      leaveIdle(newWorker(workerHeapMiB, "simulation"), workerHeapMiB);
  };
  return keepingWorkers(() => work(expectRuns));
}

function jobOf<Common, Job, Result>({ jobs }: JobSet<Common, Job, Result>, index: number): Job {
  return typeof jobs === "function" ? jobs(index) : (jobs[index] as Job);
}

function commonOf<Common, Job, Result>({ common }: JobSet<Common, Job, Result>, index: number): Common {
  return typeof common === "function" ? (common as (index: number) => Common)(index) : common;
}

async function runInline<Common, Job, Result>(
  set: JobSet<Common, Job, Result>,
  { workers, signal }: PoolOptions,
): Promise<void> {
  const task = set.load?.() ?? (set.task === undefined ? import("./task.ts") : importModule(set.task));
  const { runJob } = (await task) as TaskModule<Common, Job, Result>;
  // Jobs that are too short for a worker need no guard. A signal can wait for their end, and temporary files are removed.
  const guard = signal && workers === 0 ? guards.get(signal) : undefined;
  const blocking: JobContext["blocking"] = async (work) => {
    // The guard replaces the signal listeners, and Node.js drops a pending signal with them. No work may come in between.
    await deliverSignals();
    signal?.throwIfAborted();
    return guard === undefined ? work() : guard(work);
  };
  for (const index of set.order) {
    await deliverSignals();
    if (signal?.aborted) return;
    const [common, job] = [commonOf(set, index), jobOf(set, index)];
    let outcome: JobOutcome<Result>;
    try {
      const onProgress = inSteps((fraction) => set.onJobProgress?.(index, fraction));
      outcome = { status: "done", result: await runJob(common, job, { blocking, onProgress }) };
    } catch (error) {
      if (signal?.aborted) return;
      outcome = { status: "failed", error: errorText(error) };
    }
    set.onOutcome(index, outcome);
  }
}

/** A set of jobs in the queue. */
interface Batch extends PoolOptions {
  readonly set: JobSet<unknown, unknown, unknown>;
  readonly jobs: JobQueue;
  /** For each worker whose latest job is of this batch, the function that terminates it. */
  readonly stops: Set<() => void>;
  /** Runs `action`. If it throws, the batch is stopped. */
  guard(action: () => void): void;
  /** Is called when a worker no longer belongs to the batch. */
  release(stop: () => void): void;
}

/** The batches that have jobs to start, the oldest first. */
const queue = new Set<Batch>();
/** A lane is a numbered slot for one worker. A batch may use the lanes below its number of workers. */
const busyLanes = new Set<number>();
const lastSent = new WeakMap<Worker, SharedData<unknown>>();

async function runInWorkers<Common, Job, Result>(
  set: JobSet<Common, Job, Result>,
  options: PoolOptions,
): Promise<void> {
  const { workers, signal } = options;
  if (set.order.length === 0 || signal?.aborted) return;
  // Node.js would warn of a leak if more than ten batches wait.
  if (signal) setMaxListeners(0, signal);
  const errors: unknown[] = [];
  await new Promise<void>((resolve) => {
    const stops = new Set<() => void>();
    const endIfDone = (): void => {
      if (queue.has(batch) || stops.size > 0) return;
      signal?.removeEventListener("abort", stopAll);
      resolve();
    };
    const stopAll = (): void => {
      queue.delete(batch);
      for (const stop of stops) stop();
      endIfDone();
    };
    const batch: Batch = {
      ...options,
      set: set as JobSet<unknown, unknown, unknown>,
      jobs: new JobQueue(set.order, Math.min(workers, set.order.length), set.kinds),
      stops,
      guard(action) {
        try {
          action();
        } catch (error) {
          errors.push(error);
          stopAll();
        }
      },
      release(stop) {
        stops.delete(stop);
        endIfDone();
      },
    };
    signal?.addEventListener("abort", stopAll, { once: true });
    queue.add(batch);
    fillLanes();
  });
  if (errors.length > 0) throw errors[0];
}

function batchFor(lane: number): Batch | undefined {
  for (const batch of queue) if (lane < batch.workers) return batch;
  return undefined;
}

function fillLanes(): void {
  for (let lane = 0, batch = batchFor(0); batch !== undefined; batch = batchFor(++lane))
    if (!busyLanes.has(lane)) runWorker(lane, batch);
}

/** Gives jobs to one worker until none is left for it, its batch is stopped, or it dies. */
function runWorker(lane: number, first: Batch): void {
  const { workerHeapMiB: heapMiB } = first;
  const worker = takeWorker(heapMiB) ?? newWorker(heapMiB);
  let batch = first;
  let current: number | undefined;
  let causeOfDeath: string | undefined;
  const stop = (): void => {
    current = undefined;
    void worker.terminate();
  };
  const end = (): void => {
    busyLanes.delete(lane);
    batch.release(stop);
    fillLanes();
  };
  const startJob = (): void => {
    const { set, jobs } = batch;
    const index = present(jobs.take(lane), "a batch in the queue has a job");
    if (jobs.isEmpty) queue.delete(batch);
    const shared = { common: commonOf(set, index), task: set.task ?? set.bundle ?? "simulation" };
    const sent = lastSent.get(worker);
    if (sent?.task !== shared.task || sent.common !== shared.common) worker.postMessage(shared);
    lastSent.set(worker, shared);
    const request: JobRequest<unknown> = { index, job: jobOf(set, index) };
    current = index;
    worker.postMessage(request);
  };
  const startNextJob = (): void => {
    const [next, mustEnd] = [batchFor(lane), batch.set.endsWorkers === true];
    if (next === undefined || next.workerHeapMiB !== heapMiB || (mustEnd && next.set.endsWorkers !== true)) {
      if (!mustEnd && keepWorker(worker, heapMiB)) end();
      else stop();
      return;
    }
    if (next !== batch) batch.release(stop);
    batch = next;
    batch.stops.add(stop);
    batch.guard(startJob);
  };
  const report = ({ set, guard }: Batch, index: number, outcome: JobOutcome<unknown>): void =>
    guard(() => set.onOutcome(index, outcome));
  worker.on("message", (reply: JobReply<unknown> | JobProgress) => {
    // A reply that arrives after the jobs were stopped is dropped, and its job counts as skipped.
    if (current === undefined) return;
    const own = batch;
    if ("fraction" in reply) own.guard(() => own.set.onJobProgress?.(reply.index, reply.fraction));
    else if ("error" in reply) {
      report(own, reply.index, { status: "failed", error: reply.error });
      // The exception may have left the worker in an inconsistent state, so a new worker takes over its lane.
      stop();
    } else {
      // The next job goes out first, so that the worker does not wait while its result is stored.
      startNextJob();
      report(own, reply.index, { status: "done", result: reply.result });
    }
  });
  worker.on("error", (error) => {
    causeOfDeath = errorText(error);
  });
  worker.on("messageerror", (error) => {
    causeOfDeath = errorText(error);
    void worker.terminate();
  });
  worker.on("exit", (code) => {
    const error = causeOfDeath ?? `the worker thread exited with code ${code}`;
    if (current !== undefined) report(batch, current, { status: "failed", error });
    end();
  });
  busyLanes.add(lane);
  batch.stops.add(stop);
  batch.guard(startJob);
}

/** Worker threads use the build even when the tests run from the source, because it starts faster. */
function newWorker(heapMiB: number | undefined, taskToPreload?: string): Worker {
  return new Worker(builtFile("workers/worker.js"), {
    workerData: taskToPreload,
    // The worker must not inherit the parent's loaders and inspector.
    execArgv: [],
    ...(heapMiB === undefined ? {} : { resourceLimits: { maxOldGenerationSizeMb: heapMiB } }),
  });
}
