/**
 * What a policy knows about jobs. A job is what the scheduler places in one step: the Pending pods of a gang, or any
 * other single pod. Times are in µs since the start of the run.
 */
import type { PodInfo } from "./pod-info.ts";
import type { SchedulerView } from "./view.ts";

/** What a pod's owner says about its job. */
export interface Submission {
  readonly name: string;
  /** The label `seatrial.dev/user` or the user of a job log, and otherwise the namespace. */
  readonly user: string;
  /** A requeued job keeps its first submission time. */
  readonly submittedUs: number;
  /** Orders the jobs that were submitted at the same time. */
  readonly sequence: number;
  /** The run time that the user asked for, and otherwise `runTimeUs`. The job may take longer. */
  readonly requestedUs: number;
  /** The actual run time, which a real scheduler does not know. It is Infinity if the pods never end. */
  readonly runTimeUs: number;
}

export interface PolicyJob extends Submission {
  /** Unique within a run. A job that is queued again gets a new id. */
  readonly id: number;
  readonly namespace: string;
  readonly priority: number;
  readonly pods: readonly PodInfo[];
  /** The number of pods that must find a node together. It exceeds `pods.length` while a gang is being created. */
  readonly size: number;
  /** When the latest of its pods reached the scheduler. */
  readonly lastPodUs: number;
  /** Infinity while the job waits. */
  readonly startedUs: number;
  /** `nodes[i]` is the node of `pods[i]`. It is empty while the job waits. */
  readonly nodes: readonly number[];
  /** Whether one of its pods has succeeded, or all are terminating. */
  readonly isEnding: boolean;
  /** Returns the sum of its pods' requests. */
  requestOf(resource: number): number;
}

export interface PolicyJobs {
  /** The queue, in the policy's order. Within `queueSort`, it still has the order of the previous pass. */
  readonly waiting: readonly PolicyJob[];
  /** In the order in which they started. */
  readonly running: readonly PolicyJob[];
  /** Increases with every pass over the queue, and when a job arrives, starts or ends. Use it to cache a plan. */
  readonly version: number;
  /** Counts the passes over the queue. Unlike `version`, it is the same in `queueSort` and in the `hold` that follows. */
  readonly pass: number;
  /** Returns undefined for a pod that has a scheduling gate or belongs to no profile of this scheduler. */
  of(pod: PodInfo): PolicyJob | undefined;
  /** Returns the nodes on which at most a lack of free resources keeps the job's first pod from running. */
  possibleNodes(job: PolicyJob): readonly number[];
  /** Makes the scheduler try all waiting jobs again at this time, even if nothing else happens. */
  retryAt(timeUs: number): void;
}

/** The functions of a policy that concern whole jobs. */
export interface JobRules {
  /** Returns a negative number if `a` goes first. Equal jobs go in the order of their submission. */
  queueSort?(a: PolicyJob, b: PolicyJob): number;
  /** Returns a reason to keep the job waiting in this pass over the queue, or undefined to try it. */
  hold?(view: SchedulerView, job: PolicyJob): string | undefined;
  /** Called when the job does not fit. Returns the running jobs to stop for it. It replaces DefaultPreemption. */
  preempt?(view: SchedulerView, job: PolicyJob): readonly PolicyJob[] | undefined;
  /** Called when the job has been given its nodes. */
  started?(job: PolicyJob): void;
  /** Called when the last pod of a started job has left its node, for whatever reason. */
  ended?(job: PolicyJob): void;
}

/** Whether the rules decide when jobs start, so that they need the queue of jobs instead of kube-scheduler's. */
export function controlsQueue({ queueSort, hold, preempt }: JobRules): boolean {
  return (queueSort ?? hold ?? preempt) !== undefined;
}

/** Combines the rules of several plugins. The last order and the last `preempt` apply, and any plugin can hold a job. */
export function combinedRules(all: readonly JobRules[]): JobRules {
  const holds = all.flatMap(({ hold }) => hold ?? []);
  const rules: JobRules = Object.assign({}, ...all);
  if (holds.length < 2) return rules;
  return {
    ...rules,
    hold: (view, job) =>
      holds.reduce<string | undefined>((reason, hold) => reason ?? hold(view, job), undefined),
  };
}

/** For callers that run only a policy's filter. */
export const NO_JOBS: PolicyJobs = {
  waiting: [],
  running: [],
  version: 0,
  pass: 0,
  of: () => undefined,
  possibleNodes: () => [],
  retryAt: () => {},
};
