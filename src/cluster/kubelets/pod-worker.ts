/** What a kubelet knows of one pod that it runs: how far its containers are, and what comes next. */
import { MINUTE, type Micros, SECOND } from "../../base/units/time.js";
import type { PodRecord } from "../store/records.js";
import type { Verdict } from "./container-probes.js";
import type { PodStatus } from "./status-manager.js";

/** CrashLoopBackOff: first wait, longest wait, and the run that makes it start anew (pkg/kubelet). */
const RESTART_FIRST_US = 10 * SECOND;
const RESTART_MAX_US = 5 * MINUTE;
const RESTART_RESET_US = 10 * MINUTE;

/**
 * mounting: a volume is not attached yet; unaddressed: there is no address for it; pulling: its images may be missing; initialising: init
 * containers run, one after the other; starting: sandbox, pull, container; running; waiting: between two runs; killed: a probe had it
 * stopped; ending: told to stop with its pod; closing: only sidecars are left, and end; ended: for good.
 */
type Stage =
  | "mounting"
  | "unaddressed"
  | "pulling"
  | "initialising"
  | "starting"
  | "running"
  | "waiting"
  | "killed"
  | "ending"
  | "closing"
  | "ended";

const NO_VERDICT: Verdict = { readyUs: Number.POSITIVE_INFINITY, killedUs: Number.POSITIVE_INFINITY };

/** Its moments are set by the constructor, for the reason given in `stored-pod.ts`. */
export class PodWorker {
  readonly pod: PodRecord;
  readonly status: PodStatus;
  readonly admittedUs: Micros;
  stage: Stage = "starting";
  /** Timers carry it; another one makes them stale. */
  generation: number;
  /** Containers run. */
  running = false;
  /** ... and the application in them answers. */
  listening = false;
  startedUs: Micros;
  verdict = NO_VERDICT;
  starts = 0;
  /** Init containers that are done, and when the sidecars among them are ready. */
  initialised = 0;
  sidecarsReadyUs: Micros;
  /** The sidecar that is being started will be killed by its startup probe. */
  startFails = false;
  /** How long sidecars need when the containers have ended. */
  closingUs: Micros = 0;
  /** What the containers ended with, where they did so by themselves. */
  outcome: "Succeeded" | "Failed" | undefined;
  /** The containers are stopped because their sandbox is gone: then all begins anew. */
  sandboxLost = false;
  backoffUs: Micros = 0;
  /** Its node goes down. */
  shutDown = false;

  /** A pod that has just been seen: nothing of it runs. */
  constructor(pod: PodRecord, status: PodStatus, admittedUs: Micros, generation: number) {
    this.pod = pod;
    this.status = status;
    this.admittedUs = admittedUs;
    this.generation = generation;
    this.startedUs = -1;
    this.sidecarsReadyUs = 0;
  }
}

/** Its containers have been told to stop, or have ended for good. */
export function isEnding({ stage }: PodWorker): boolean {
  return stage === "ending" || stage === "closing" || stage === "ended";
}

/** How long the next start waits; the one after it waits longer. */
export function backOff(worker: PodWorker): Micros {
  const { backoffUs } = worker;
  worker.backoffUs = Math.min(RESTART_MAX_US, Math.max(RESTART_FIRST_US, backoffUs * 2));
  return backoffUs;
}

/** After a run so long the next start waits for nothing. */
export function ranWell(startedUs: Micros, now: Micros): boolean {
  return now - startedUs >= RESTART_RESET_US;
}
