/**
 * What a container's probes make of an application that listens from some moment on (pkg/kubelet/prober: worker.go
 * `run` and `doProbe`, prober_manager.go `UpdatePodStatus`). Everything is known when the container starts, so nothing
 * has to be asked tick by tick. Times are µs; those of the run stand on its clock.
 */

import { type Micros, SECOND } from "../../base/units/time.js";
import type { Container, Probe } from "../../kube/api/objects.js";

export interface ContainerStart {
  /** The kubelet began to look after the pod: liveness and startup probes tick from then on, whatever starts meanwhile. */
  readonly admittedUs: Micros;
  readonly startedUs: Micros;
  /** The kubelet has seen that the container runs. */
  readonly seenUs: Micros;
  /** The application answers. */
  readonly listeningUs: Micros;
}

/** Infinity: never. */
export interface Verdict {
  readonly readyUs: Micros;
  /** A liveness or startup probe has it killed: maybe after it was called Ready, where nothing asks for readiness. */
  readonly killedUs: Micros;
}

/** What becomes of a pod's containers when they start: Ready when each of them is, killed as soon as one is. */
export function probeVerdict(containers: readonly Container[], start: ContainerStart): Verdict {
  let readyUs = start.seenUs;
  let killedUs = Number.POSITIVE_INFINITY;
  for (const container of containers) {
    const own = containerVerdict(container, start);
    readyUs = Math.max(readyUs, own.readyUs);
    killedUs = Math.min(killedUs, own.killedUs);
  }
  return { readyUs, killedUs };
}

export function containerVerdict(container: Container, start: ContainerStart): Verdict {
  const { readinessProbe, livenessProbe } = container;
  const { openUs, killedUs: givenUpUs } = startupVerdict(container, start);
  if (givenUpUs < openUs) return { readyUs: Number.POSITIVE_INFINITY, killedUs: givenUpUs };
  const liveness = livenessProbe === undefined ? undefined : untilAnswered(livenessProbe, start, openUs);
  const readyUs = readinessProbe === undefined ? openUs : readyFrom(readinessProbe, start, openUs);
  const killedUs =
    liveness !== undefined && liveness.killedUs < liveness.answeredUs
      ? liveness.killedUs
      : Number.POSITIVE_INFINITY;
  return { readyUs, killedUs };
}

/** The container counts as started, which other probes and init steps wait for; or its startup probe has it killed before. */
export function startupVerdict(
  { startupProbe }: Container,
  start: ContainerStart,
): { readonly openUs: Micros; readonly killedUs: Micros } {
  if (startupProbe === undefined) return { openUs: start.seenUs, killedUs: Number.POSITIVE_INFINITY };
  const { answeredUs, killedUs } = untilAnswered(startupProbe, start, start.seenUs);
  return { openUs: answeredUs, killedUs };
}

/** A liveness or startup probe: its first success, and the tick at which it has failed often enough. */
function untilAnswered(
  probe: Probe,
  { admittedUs, startedUs, listeningUs }: ContainerStart,
  openUs: Micros,
): { readonly answeredUs: Micros; readonly killedUs: Micros } {
  const periodUs = probe.periodSeconds * SECOND;
  const tickFrom = (atUs: Micros): Micros =>
    admittedUs + Math.ceil((atUs - admittedUs) / periodUs) * periodUs;
  const firstUs = tickFrom(Math.max(openUs, startedUs + probe.initialDelaySeconds * SECOND));
  return {
    answeredUs: Math.max(firstUs, tickFrom(listeningUs)),
    killedUs: firstUs + (probe.failureThreshold - 1) * periodUs,
  };
}

/**
 * A readiness probe is asked when the container is seen running, at once again after its first result, and from then on
 * at each tick of its period; ticks within the initial delay are left out.
 */
function readyFrom(probe: Probe, { startedUs, listeningUs }: ContainerStart, openUs: Micros): Micros {
  const periodUs = probe.periodSeconds * SECOND;
  const askedUs = Math.max(startedUs + probe.initialDelaySeconds * SECOND, listeningUs);
  const ticks = Math.max(0, Math.ceil((askedUs - openUs) / periodUs));
  const successesAtOnce = ticks === 0 ? 2 : 1;
  return openUs + (ticks + Math.max(0, probe.successThreshold - successesAtOnce)) * periodUs;
}
