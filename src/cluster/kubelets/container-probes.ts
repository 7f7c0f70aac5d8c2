/**
 * Computes the outcome of a container's probes for an application that starts listening at a known time
 * (pkg/kubelet/prober: `run` and `doProbe` in worker.go, `UpdatePodStatus` in prober_manager.go). All inputs
 * are known when the container starts, so individual probes need not be simulated. All times are simulation
 * times in µs.
 */

import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Container, Probe } from "../../kube/api/containers.ts";

export interface ContainerStart {
  /**
   * When the kubelet admitted the pod. The periods of liveness and startup probes are aligned to this time,
   * even across container restarts.
   */
  readonly admittedUs: Micros;
  readonly startedUs: Micros;
  /** When the kubelet observes that the container is running. */
  readonly observedUs: Micros;
  /** When the application starts to respond. */
  readonly listeningUs: Micros;
}

/** The times that follow from the probes. Infinity means never. */
export interface ProbeOutcome {
  readonly readyUs: Micros;
  /**
   * When a liveness or startup probe kills the container. Without a readiness probe, this can be after the
   * pod became Ready.
   */
  readonly killedUs: Micros;
  /** The `terminationGracePeriodSeconds` of the probe that kills the container, if it has one. */
  readonly graceSeconds?: number | undefined;
}

/**
 * Returns the combined probe outcome for a pod. The pod is Ready when all its containers are ready, and its
 * kill time is the earliest at which a probe kills any container.
 */
export function podProbeOutcome(containers: readonly Container[], start: ContainerStart): ProbeOutcome {
  let readyUs = start.observedUs;
  let killedUs = Number.POSITIVE_INFINITY;
  let graceSeconds: number | undefined;
  for (const container of containers) {
    const outcome = containerProbeOutcome(container, start);
    readyUs = Math.max(readyUs, outcome.readyUs);
    if (outcome.killedUs < killedUs) ({ killedUs, graceSeconds } = outcome);
  }
  return { readyUs, killedUs, graceSeconds };
}

export function containerProbeOutcome(container: Container, start: ContainerStart): ProbeOutcome {
  const { readinessProbe, livenessProbe } = container;
  const { startupDoneUs, killedUs: startupKilledUs } = startupProbeOutcome(container, start);
  if (startupKilledUs < startupDoneUs)
    return {
      readyUs: Number.POSITIVE_INFINITY,
      killedUs: startupKilledUs,
      graceSeconds: container.startupProbe?.terminationGracePeriodSeconds,
    };
  const liveness =
    livenessProbe === undefined ? undefined : firstSuccessOrKill(livenessProbe, start, startupDoneUs);
  const readyUs =
    readinessProbe === undefined ? startupDoneUs : readinessTimeUs(readinessProbe, start, startupDoneUs);
  const killedUs =
    liveness !== undefined && liveness.killedUs < liveness.succeededUs
      ? liveness.killedUs
      : Number.POSITIVE_INFINITY;
  return { readyUs, killedUs, graceSeconds: livenessProbe?.terminationGracePeriodSeconds };
}

/**
 * Returns two times: when the container counts as started, and when its startup probe would kill it. Only the
 * earlier of the two takes effect. The container's other probes and any later init containers wait until it
 * has started.
 */
export function startupProbeOutcome(
  { startupProbe }: Container,
  start: ContainerStart,
): { readonly startupDoneUs: Micros; readonly killedUs: Micros } {
  if (startupProbe === undefined)
    return { startupDoneUs: start.observedUs, killedUs: Number.POSITIVE_INFINITY };
  const { succeededUs, killedUs } = firstSuccessOrKill(startupProbe, start, start.observedUs);
  return { startupDoneUs: succeededUs, killedUs };
}

/**
 * Returns the time of a liveness or startup probe's first success, and the time at which the probe would
 * reach its failure threshold if it kept failing.
 */
function firstSuccessOrKill(
  probe: Probe,
  { admittedUs, startedUs, listeningUs }: ContainerStart,
  startupDoneUs: Micros,
): { readonly succeededUs: Micros; readonly killedUs: Micros } {
  const periodUs = probe.periodSeconds * SECOND;
  const tickFrom = (atUs: Micros): Micros =>
    admittedUs + Math.ceil((atUs - admittedUs) / periodUs) * periodUs;
  const firstUs = tickFrom(Math.max(startupDoneUs, startedUs + probe.initialDelaySeconds * SECOND));
  return {
    succeededUs: Math.max(firstUs, tickFrom(listeningUs)),
    killedUs: firstUs + (probe.failureThreshold - 1) * periodUs,
  };
}

/**
 * Returns the time at which a readiness probe reaches its success threshold. The probe first runs when the
 * container counts as started, again immediately after its first result, and then once per period. Runs
 * within the initial delay are skipped.
 */
function readinessTimeUs(
  probe: Probe,
  { startedUs, listeningUs }: ContainerStart,
  startupDoneUs: Micros,
): Micros {
  const periodUs = probe.periodSeconds * SECOND;
  const earliestSuccessUs = Math.max(startedUs + probe.initialDelaySeconds * SECOND, listeningUs);
  const ticks = Math.max(0, Math.ceil((earliestSuccessUs - startupDoneUs) / periodUs));
  const successesAtOnce = ticks === 0 ? 2 : 1;
  return startupDoneUs + (ticks + Math.max(0, probe.successThreshold - successesAtOnce)) * periodUs;
}
