/**
 * What the input leaves open about how a workload's containers start and stop.
 *
 * Only `workload.timings` and the timestamps of a snapshot give values. A manifest gives bounds: a probe that kills a
 * slow container shows how long it needs at most, and the grace period how long it can go on after SIGTERM. A delay or
 * a generous startup probe proves nothing, but makes a start of that length plausible.
 */
import { namePattern } from "../../base/name-pattern.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { podProbeOutcome } from "../../cluster/kubelets/container-probes.ts";
import { containersTerminationUs } from "../../cluster/kubelets/termination-time.ts";
import type { Container, Probe } from "../../kube/api/containers.ts";
import { gracePeriodUs, type PodSpec } from "../../kube/api/pods.ts";
import type { Guess } from "../../scenario/init/part.ts";
import { specOf } from "../detection/workload-facts.ts";
import type { TrialSetup } from "../trials/setup.ts";
import type { OpenTiming } from "../trials/types.ts";

/**
 * The time to listen, in seconds. Every trial runs with `usual`. `min` and `max` are estimates: a small server,
 * and a large JVM with little CPU. No probe extends the range beyond `limit`, which is half the default progress
 * deadline.
 */
export const LISTEN_SECONDS = { min: 2, usual: 3, max: 90, limit: 300 } as const;

/** The entry of `workload.timings` that stands in for the timings that the input does not give. */
export const USUAL_TIMINGS = { of: "*/*/*", listen: `${LISTEN_SECONDS.usual}s`, stop: "0s" } as const;

/** Returns the longest plausible time to listen, or undefined if the input gives that time. */
export function slowestListenSeconds(setup: TrialSetup, workload: string): number | undefined {
  const retried = setup.job.slowStarts.find(({ of }) => of === workload);
  const spec = specOf(setup, workload);
  // Without a probe, the time until a pod was Ready says nothing about when it listened.
  const isGiven = givenTimings(setup, workload).some(
    ({ listen, ready }) => listen !== undefined || (ready !== undefined && isProbed(spec)),
  );
  if (isGiven && retried === undefined) return undefined;
  const expected = retried?.seconds ?? Math.max(LISTEN_SECONDS.max, ...spec.containers.map(expectedSeconds));
  const survivable = spec.containers.flatMap(
    ({ startupProbe, livenessProbe }) => startupProbe ?? livenessProbe ?? [],
  );
  const bounded = Math.min(expected, LISTEN_SECONDS.limit, ...survivable.map(toleratedSeconds));
  return Math.max(LISTEN_SECONDS.usual, bounded);
}

/** Returns the time from SIGTERM until SIGKILL, or undefined if the input says when the containers stop serving. */
export function slowestStopSeconds(setup: TrialSetup, workload: string): number | undefined {
  if (givenTimings(setup, workload).some(({ stop, close }) => (stop ?? close) !== undefined))
    return undefined;
  const spec = specOf(setup, workload);
  const exitUs = (stopUs: Micros) => containersTerminationUs(spec.containers, gracePeriodUs(spec), stopUs);
  return (exitUs(Number.POSITIVE_INFINITY) - exitUs(0)) / SECOND;
}

export function statesListen(setup: TrialSetup, workload: string): boolean {
  return givenTimings(setup, workload).some(({ listen }) => listen !== undefined);
}

/** Whether a pod becomes Ready only after its application responds. */
export function isProbed({ containers }: PodSpec): boolean {
  return containers.some(({ readinessProbe, startupProbe }) => readinessProbe ?? startupProbe);
}

/** The time from the start of the containers until the pod both is Ready and listens. */
export function servingSeconds({ containers }: PodSpec, listenSeconds: number): number {
  const listeningUs = listenSeconds * SECOND;
  const { readyUs } = podProbeOutcome(containers, {
    admittedUs: 0,
    startedUs: 0,
    observedUs: 0,
    listeningUs,
  });
  return Math.max(listeningUs, readyUs) / SECOND;
}

export function openTimingsOf(setup: TrialSetup, workload: string): OpenTiming[] {
  const listenSeconds = slowestListenSeconds(setup, workload) ?? 0;
  return [
    ...(listenSeconds > 0 ? ["listen" as const] : []),
    ...(listenSeconds > LISTEN_SECONDS.max ? ["lateListen" as const] : []),
    ...(slowestStopSeconds(setup, workload) ? ["stop" as const] : []),
  ];
}

export function timingAssumptions(open: readonly OpenTiming[]): Guess[] {
  const { min, usual, max } = LISTEN_SECONDS;
  const later = open.includes("lateListen") ? ", or as late as their probes allow" : "";
  const ranges = [
    ...(open.includes("listen")
      ? [`listen ${min}s to ${max}s after they start${later} (figures are for ${usual}s)`]
      : []),
    ...(open.includes("stop") ? ["exit on SIGTERM at once or within their grace period"] : []),
  ];
  return ranges.length === 0
    ? []
    : [{ text: `containers ${ranges.join(", and ")}`, field: "workload.timings" }];
}

function givenTimings({ job }: TrialSetup, workload: string) {
  return job.givenTimings.filter(
    ({ of }) => of === workload || (of.includes("*") && namePattern(of).test(workload)),
  );
}

/** The longest start that the author of the container's probes has allowed for. */
function expectedSeconds({ startupProbe, livenessProbe, readinessProbe }: Container): number {
  if (startupProbe !== undefined) return toleratedSeconds(startupProbe);
  return Math.max(livenessProbe?.initialDelaySeconds ?? 0, readinessProbe?.initialDelaySeconds ?? 0);
}

/** The longest start that a startup or liveness probe never kills, whatever the phase of its period. */
function toleratedSeconds({ initialDelaySeconds, periodSeconds, failureThreshold }: Probe): number {
  return initialDelaySeconds + (failureThreshold - 1) * periodSeconds;
}
