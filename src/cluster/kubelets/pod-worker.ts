/**
 * The kubelet's state for one pod that it runs.
 *
 * A pod's regular containers crash together. They also start together, except for a mesh's proxy.
 */

import { MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import { RESTART_MAX_US } from "../model/fixed-timers.ts";
import type { Observer } from "../observer.ts";
import type { PodRecord } from "../store/records.ts";
import type { ProbeOutcome } from "./container-probes.ts";
import type { PodStatus } from "./status-manager.ts";

/**
 * CrashLoopBackOff: the initial delay, the maximum delay, and the run time that resets the back-off
 * (pkg/kubelet).
 */
const RESTART_FIRST_US = 10 * SECOND;
const RESTART_RESET_US = 10 * MINUTE;

/**
 * The stages of a pod on its node:
 * - `mounting`: a volume is not attached yet.
 * - `awaitingAddress`: no pod address is free.
 * - `pulling`: images may still be missing.
 * - `initialising`: init containers run, one after another.
 * - `starting`: the sandbox, the image pull or the container start is in progress.
 * - `running`: the regular containers run.
 * - `waiting`: the containers wait for their restart back-off.
 * - `killed`: the containers are being stopped after a failed probe or a lost sandbox.
 * - `terminating`: the containers are being stopped with their pod.
 * - `stoppingSidecars`: only sidecars are left, and they are being stopped.
 * - `ended`: the containers have exited and are not restarted.
 */
type Stage =
  | "mounting"
  | "awaitingAddress"
  | "pulling"
  | "initialising"
  | "starting"
  | "running"
  | "waiting"
  | "killed"
  | "terminating"
  | "stoppingSidecars"
  | "ended";

/** Why the readiness probe of a running application fails: overload, a callee that is down, or missing peers. */
export type ProbeFailure = "load" | "call" | "peers";

const NO_PROBE_OUTCOME: ProbeOutcome = {
  readyUs: Number.POSITIVE_INFINITY,
  killedUs: Number.POSITIVE_INFINITY,
};

/**
 * `startedUs` and `sidecarsReadyUs` are assigned in the constructor instead of by field initialisers, which
 * avoids a V8 deoptimisation (see store/stored-pod.ts).
 */
export class PodWorker {
  readonly pod: PodRecord;
  readonly status: PodStatus;
  admittedUs: Micros;
  stage: Stage = "starting";
  /**
   * Each of the pod's timers carries this number and is ignored if it differs, so changing it cancels the
   * timers.
   */
  generation: number;
  /** The containers are running. */
  running = false;
  /** The application in the containers responds. */
  listening = false;
  /** Whether the application has stopped listening, but still finishes the requests that it has accepted. */
  isDraining = false;
  /** When the containers of a terminating pod get SIGKILL, or -1 if they exit before that. */
  sigkillUs = -1;
  /** The proxy of a mesh accepts requests. */
  proxyListening = false;
  startedUs: Micros;
  probes = NO_PROBE_OUTCOME;
  /** Undefined until the readiness probe of the current containers has failed. */
  probeFailures: Set<ProbeFailure> | undefined;
  starts = 0;
  /**
   * `initialised` is the number of init containers that have completed or, for sidecars, started.
   * `sidecarsReadyUs` is the time at which those sidecars are all ready.
   */
  initialised = 0;
  sidecarsReadyUs: Micros;
  /** Whether the sidecar that is currently starting will be killed by its startup probe. */
  startFails = false;
  /** How long the sidecars take to stop after the regular containers have exited. */
  sidecarsStopUs: Micros = 0;
  /** The phase that results from the containers' exit, if they exited on their own. */
  outcome: "Succeeded" | "Failed" | undefined;
  /**
   * Whether the containers are being stopped because their sandbox is gone. The pod then starts again in a
   * new sandbox.
   */
  sandboxLost = false;
  backoffUs: Micros = 0;
  /** Whether the pod is being terminated by a node shutdown. */
  shutDown = false;

  /** Creates the state of a pod that the kubelet has just observed and not yet started. */
  constructor(pod: PodRecord, status: PodStatus, admittedUs: Micros, generation: number) {
    this.pod = pod;
    this.status = status;
    this.admittedUs = admittedUs;
    this.generation = generation;
    this.startedUs = -1;
    this.sidecarsReadyUs = 0;
  }

  /** The times set the phases of the probes, and decide whether a crash resets the back-off. */
  takeOver(warm: PodWorker): boolean {
    this.admittedUs = warm.admittedUs;
    this.startedUs = warm.startedUs;
    this.sidecarsReadyUs = warm.sidecarsReadyUs;
    this.probes = warm.probes;
    return this.starts === warm.starts && this.listening === warm.listening && this.stage === warm.stage;
  }
}

/** Returns whether the pod is terminating or has ended. */
export function isTerminatingOrEnded({ stage }: PodWorker): boolean {
  return stage === "terminating" || stage === "stoppingSidecars" || stage === "ended";
}

/** Returns and reports the delay before the next restart, and increases the back-off. */
export function backOff(worker: PodWorker, observer: Observer): Micros {
  const { backoffUs } = worker;
  if (backoffUs > 0) observer.backOff(worker.pod);
  worker.backoffUs = Math.min(RESTART_MAX_US, Math.max(RESTART_FIRST_US, backoffUs * 2));
  return backoffUs;
}

/** Returns whether the containers ran for long enough to reset the back-off. */
export function resetsBackoff(startedUs: Micros, now: Micros): boolean {
  return now - startedUs >= RESTART_RESET_US;
}
