/** The messages between the pool and its workers, and the interface of the module that a worker runs. */
import { inspect } from "node:util";
import type { LivelockError } from "../../engine/simulation.ts";

/** Sent before a worker's first job, and again whenever the jobs' shared data changes. */
export interface SharedData<Common> {
  readonly common: Common;
  /** The name of a bundled task module, or the file: URL of another task module. */
  readonly task: string;
}

export interface JobRequest<Job> {
  readonly index: number;
  readonly job: Job;
}

export type JobReply<Result> =
  { readonly index: number; readonly result: Result } | { readonly index: number; readonly error: string };

/** Sent by a worker during a long job. */
export interface JobProgress {
  readonly index: number;
  readonly fraction: number;
}

/** What the pool offers to a job while it runs. */
export interface JobContext {
  /** Reports the fraction of the job that is done. */
  readonly onProgress?: (fraction: number) => void;
  /** Runs the job's long synchronous part. In the main thread, it rejects if the job is interrupted. */
  readonly blocking: <Result>(work: () => Result) => Promise<Result>;
}

export const PLAIN_CONTEXT: JobContext = { blocking: async (work) => work() };

/** Passes on only steps of at least a thousandth, so that a long job does not flood the receiver. */
export function inSteps(onProgress: (fraction: number) => void): (fraction: number) => void {
  let reported = 0;
  return (fraction) => {
    if (fraction - reported < 0.001) return;
    reported = fraction;
    onProgress(fraction);
  };
}

/** Runs one job. The same arguments give the same result in any thread. */
export type RunJob<Common, Job, Result> = (common: Common, job: Job, context?: JobContext) => Promise<Result>;

export interface TaskModule<Common, Job, Result> {
  readonly runJob: RunJob<Common, Job, Result>;
  /**
   * Imports the modules that the jobs will probably need. A worker that starts before its jobs are known
   * calls it while it waits.
   */
  readonly preload?: () => Promise<unknown>;
}

/** Formats an error with its stack, which a bug report needs. */
export function errorText(error: unknown): string {
  if (error instanceof Error) return error.stack ?? `${error.name}: ${error.message}`;
  // Any value can be thrown, and an error from another thread may have lost its class.
  return typeof error === "string" ? error : inspect(error);
}

const LIVELOCK: LivelockError["name"] = "LivelockError";

/** Reads the result of `errorText`, which is the form in which journals and shards store an error. */
export function parseErrorText(text: string): {
  readonly summary: string;
  readonly topFrame: string;
  readonly isLivelock: boolean;
} {
  const [summary = "", ...rest] = text.split("\n");
  return {
    summary,
    topFrame: rest.find((line) => /^\s+at /.test(line)) ?? "",
    isLivelock: summary.startsWith(`${LIVELOCK}:`),
  };
}
