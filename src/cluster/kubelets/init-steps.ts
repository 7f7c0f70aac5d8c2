/**
 * Simulates the init containers of a pod, one per step (computeInitContainerActions in
 * kuberuntime_manager.go). The next step begins when an ordinary init container has completed, or when a
 * sidecar has started. The kubelet notices either event at its next PLEG relist.
 */

import type { Micros } from "../../base/units/time.ts";
import type { Variate } from "../../base/units/variate.ts";
import type { Container } from "../../kube/api/containers.ts";
import { isSidecar } from "../../kube/api/pods.ts";
import type { KubeletModel } from "../model/kubelet.ts";
import { containerProbeOutcome, startupProbeOutcome } from "./container-probes.ts";

export interface InitStep {
  /** When the next step begins, or when this step fails. */
  readonly endUs: Micros;
  /** The sidecar's startup probe failed, so the sidecar must be killed and restarted. */
  readonly failed: boolean;
  /** The earliest time at which the pod can be Ready. Infinity means never. */
  readonly readyUs: Micros;
}

/**
 * Computes the outcome of one init container. `admittedUs` is the time at which the kubelet admitted the pod,
 * and `duration` is the container's run time unless it is a sidecar. `sample` returns a random duration for a
 * named part of the step.
 */
export function initStep(
  container: Container,
  admittedUs: Micros,
  nowUs: Micros,
  duration: Variate,
  start: KubeletModel["start"],
  sample: (part: string, variate: Variate) => Micros,
): InitStep {
  const startedUs = nowUs + sample("container", start.containerUs);
  const relistDelayUs = sample("relist", start.relistUs);
  if (!isSidecar(container)) {
    return { endUs: startedUs + sample("duration", duration) + relistDelayUs, failed: false, readyUs: 0 };
  }
  const listeningUs = startedUs + sample("readiness", start.readinessUs);
  const times = { admittedUs, startedUs, observedUs: startedUs + relistDelayUs, listeningUs };
  const { startupDoneUs, killedUs } = startupProbeOutcome(container, times);
  const failed = killedUs < startupDoneUs;
  const { readyUs } = containerProbeOutcome(container, times);
  return { endUs: Math.min(startupDoneUs, killedUs), failed, readyUs };
}
