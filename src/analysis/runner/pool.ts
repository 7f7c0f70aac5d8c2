/**
 * Runs the cells of a study over worker threads. The outcome does not depend on their number, nor on who finishes
 * first; a worker that dies takes its cell with it and nothing else.
 */

import { Worker } from "node:worker_threads";
import { assert } from "../../base/assert.js";
import type { Replication } from "../../base/metrics/replication.js";
import { builtFile } from "../../base/package-files.js";
import type { StudyModel } from "../../cluster/model.js";
import { endIdle, keepWorker, leaveIdle, takeWorker } from "./idle-workers.js";
import { type JobKinds, JobQueue } from "./job-queue.js";
import { type Cell, runOrder } from "./plan.js";
import {
  type CellAnswer,
  type CellOrder,
  errorText,
  type TaskModule,
  type WorkerStart,
} from "./worker-messages.js";

/** What became of a cell. `skipped`: the study was stopped before it was finished. */
export type CellOutcome<Run = Replication> =
  | { readonly status: "done"; readonly cell: Cell; readonly replication: Run }
  | { readonly status: "failed"; readonly cell: Cell; readonly error: string }
  | { readonly status: "skipped"; readonly cell: Cell };

export interface PoolOptions<Run = Replication> {
  /** Worker threads; 0 runs the cells in this thread, one after the other. */
  readonly workers: number;
  /** Once aborted, no further cell is begun, and those under way in workers are given up. */
  readonly signal?: AbortSignal;
  /** Called as each cell ends, in whatever order they do. */
  readonly onOutcome?: (outcome: CellOutcome<Run>) => void;
  /** Module that exports `runCell` (a file: URL); the simulation by default. */
  readonly task?: string;
  /** Heap of each worker in MiB; Node's default if absent. */
  readonly workerHeapMiB?: number;
}

/** What became of a job of {@link runJobs}. */
export type JobOutcome<Result> =
  | { readonly status: "done"; readonly result: Result }
  | { readonly status: "failed"; readonly error: string }
  | { readonly status: "skipped" };

/** Runs every cell; the outcomes stand in the order of `cells`. Never rejects because of a cell. */
export function runCells(
  study: StudyModel,
  cells: readonly Cell[],
  options: PoolOptions,
): Promise<CellOutcome[]> {
  return runCellsInto((run) => run, study, cells, options);
}

/** {@link runCells}, with what `keep` makes of each run as soon as that ends. Where it throws, the cell has failed. */
export async function runCellsInto<Run>(
  keep: (run: Replication, cell: Cell) => Run,
  study: StudyModel,
  cells: readonly Cell[],
  options: PoolOptions<Run>,
): Promise<CellOutcome<Run>[]> {
  const outcomes = cells.map((cell): CellOutcome<Run> => ({ status: "skipped", cell }));
  const kept = (run: Replication, cell: Cell): CellOutcome<Run> => {
    try {
      return { status: "done", cell, replication: keep(run, cell) };
    } catch (error) {
      return { status: "failed", cell, error: errorText(error) };
    }
  };
  const jobs: JobSet<StudyModel, Cell, Replication> = {
    common: study,
    jobs: cells,
    order: runOrder(cells),
    kinds: { count: study.policies.length, of: (index) => (cells[index] as Cell).policyIndex },
    endsWorkers: study.policies.some(({ file }) => file !== undefined),
    ...(options.task === undefined
      ? { task: RUN_CELL_FILE, load: () => import("./run-cell.js") }
      : { task: options.task }),
    onOutcome: (index, outcome) => {
      const cell = cells[index] as Cell;
      const told = outcome.status === "done" ? kept(outcome.result, cell) : { ...outcome, cell };
      outcomes[index] = told;
      options.onOutcome?.(told);
    },
  };
  await runJobs(jobs, options);
  return outcomes;
}

/** Jobs for the pool: plain data, as is `common`, which a job is given besides its own. */
export interface JobSet<Common, Job, Result> {
  /** A function says it for each job as that is handed out; a worker is sent a copy only where it is another object than its last. */
  readonly common: Common | ((index: number) => Common);
  /** A function makes each job when it is handed out, so that large ones need not all be there at once. */
  readonly jobs: readonly Job[] | ((index: number) => Job);
  /** Indices of the jobs in the order in which they are handed out. */
  readonly order: readonly number[];
  /** Where given, a worker keeps to few kinds, and for that may go a little ahead of the order. */
  readonly kinds?: JobKinds;
  /** A module that exports `runCell(common, job)`: a file: URL. */
  readonly task: string;
  /** They go on to no other jobs: what a user's file imports may remember these. */
  readonly endsWorkers?: boolean;
  /** Loads it in this thread; by default by the URL. */
  readonly load?: () => Promise<TaskModule<Common, Job, Result>>;
  /** Called as each job ends, in whatever order they do; not for those that were skipped. */
  readonly onOutcome: (index: number, outcome: JobOutcome<Result>) => void;
}

/** Runs every job. Never rejects because of a job. */
export async function runJobs<Common, Job, Result>(
  set: JobSet<Common, Job, Result>,
  options: Pick<PoolOptions, "workers" | "signal" | "workerHeapMiB">,
): Promise<void> {
  assert(
    Number.isInteger(options.workers) && options.workers >= 0,
    "workers must be a whole number of at least 0",
  );
  if (options.workers === 0) await runInline(set, options);
  else await runInWorkers(set, options);
}

/** Says how many cells there will be at least; it may be said again when more is known. */
export type ExpectCells = (cells: number) => void;

/** Lets workers load the simulation while `work` still prepares the study that it gives to the pool. Those that got no cell end with it. */
export async function withEarlyWorkers<Result>(
  { workers, workerHeapMiB }: Pick<PoolOptions, "workers" | "workerHeapMiB">,
  work: (expect: ExpectCells) => Promise<Result>,
): Promise<Result> {
  const early: Worker[] = [];
  try {
    return await work((cells) => {
      while (early.length < Math.min(workers, cells)) {
        const worker = newWorker(workerFile(RUN_CELL_FILE).href, workerHeapMiB);
        leaveIdle(worker, workerHeapMiB);
        early.push(worker);
      }
    });
  } finally {
    await endIdle(early);
  }
}

const RUN_CELL_FILE = "run-cell.js";

function orderOf<Common, Job, Result>({ jobs }: JobSet<Common, Job, Result>, index: number): CellOrder<Job> {
  return { index, cell: typeof jobs === "function" ? jobs(index) : (jobs[index] as Job) };
}

function commonOf<Common, Job, Result>({ common }: JobSet<Common, Job, Result>, index: number): Common {
  return typeof common === "function" ? (common as (index: number) => Common)(index) : common;
}

type WorkerOptions = Pick<PoolOptions, "workers" | "signal" | "workerHeapMiB">;

async function runInline<Common, Job, Result>(
  set: JobSet<Common, Job, Result>,
  options: WorkerOptions,
): Promise<void> {
  const { runCell } = await (set.load?.() ?? (import(set.task) as Promise<TaskModule<Common, Job, Result>>));
  for (const next of set.order) {
    // A turn of the event loop between cells, so that a signal can come through.
    await new Promise((resolve) => setImmediate(resolve));
    if (options.signal?.aborted) return;
    const common = commonOf(set, next);
    const { index, cell } = orderOf(set, next);
    try {
      set.onOutcome(index, { status: "done", result: await runCell(common, cell) });
    } catch (error) {
      set.onOutcome(index, { status: "failed", error: errorText(error) });
    }
  }
}

async function runInWorkers<Common, Job, Result>(
  set: JobSet<Common, Job, Result>,
  options: WorkerOptions,
): Promise<void> {
  const lanes = Math.min(options.workers, set.order.length);
  const queue = new JobQueue(set.order, lanes, set.kinds);
  const stops = new Set<() => void>();
  const stopAll = (): void => {
    for (const stop of stops) stop();
  };
  options.signal?.addEventListener("abort", stopAll, { once: true });
  // A lane is one worker at a time: when it dies, the lane goes on with a new one.
  const runLane = async (lane: number): Promise<void> => {
    const take = (): number | undefined => queue.take(lane);
    while (!queue.isEmpty && !options.signal?.aborted) await runWorker(set, take, options, stops);
  };
  await Promise.all(Array.from({ length: lanes }, (_, lane) => runLane(lane)));
  options.signal?.removeEventListener("abort", stopAll);
}

/** Feeds one worker until there is no job to `take`, the jobs are stopped (by `stops`), or the worker has died. */
function runWorker<Common, Job, Result>(
  set: JobSet<Common, Job, Result>,
  take: () => number | undefined,
  options: WorkerOptions,
  stops: Set<() => void>,
): Promise<void> {
  return new Promise((resolve) => {
    const heap = options.workerHeapMiB;
    const task = set.task === RUN_CELL_FILE ? workerFile(RUN_CELL_FILE).href : set.task;
    const worker = takeWorker(heap) ?? newWorker(task, heap);
    let sent: WorkerStart<Common> | undefined;
    let current: number | undefined;
    let death: string | undefined;
    const stop = (): void => {
      current = undefined;
      void worker.terminate();
    };
    const end = (): void => {
      stops.delete(stop);
      resolve();
    };
    const next = (): void => {
      const index = take();
      if (index === undefined) {
        if (set.endsWorkers !== true && keepWorker(worker, heap)) end();
        else stop();
        return;
      }
      const study = commonOf(set, index);
      if (sent === undefined || sent.study !== study) {
        sent = { study, task };
        worker.postMessage(sent);
      }
      const order = orderOf(set, index);
      current = order.index;
      worker.postMessage(order);
    };
    stops.add(stop);
    worker.on("message", (answer: CellAnswer<Result>) => {
      // An answer that comes after the study was stopped is dropped: its cell counts as given up.
      if (current === undefined) return;
      if ("error" in answer) {
        // What an exception has left behind is unknown: the lane goes on with a fresh worker.
        set.onOutcome(answer.index, { status: "failed", error: answer.error });
        stop();
      } else {
        // First, so that the worker does not wait while its result is written or shown.
        next();
        set.onOutcome(answer.index, { status: "done", result: answer.replication });
      }
    });
    worker.on("error", (error) => {
      death = errorText(error);
    });
    worker.on("messageerror", (error) => {
      death = errorText(error);
      void worker.terminate();
    });
    worker.on("exit", (code) => {
      if (current !== undefined) {
        const error = death ?? `the worker thread exited with code ${code}`;
        set.onOutcome(current, { status: "failed", error });
      }
      end();
    });
    next();
  });
}

/** It loads the task at once; what the jobs have in common comes with the first of them. */
function newWorker(task: string, heapMiB: number | undefined): Worker {
  return new Worker(workerFile("worker.js"), {
    workerData: task,
    // The parent's loaders and inspectors are not the worker's business.
    execArgv: [],
    ...(heapMiB === undefined ? {} : { resourceLimits: { maxOldGenerationSizeMb: heapMiB } }),
  });
}

/** The bundle of a module in this folder. Worker threads load JavaScript only, so tests use the bundles too. */
export function workerFile(name: string): URL {
  return builtFile(`workers/${name}`);
}
