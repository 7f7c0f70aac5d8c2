/**
 * Steps of a pod's start before its own containers (kuberuntime_manager.go, computeInitContainerActions): each init container runs to
 * its end; a sidecar among them stays, and the next step begins when it has started. The kubelet sees either with its next look.
 */

import type { Micros } from "../../base/units/time.js";
import type { Variate } from "../../base/units/variate.js";
import type { Container } from "../../kube/api/objects.js";
import { isSidecar } from "../../kube/api/pods.js";
import type { KubeletModel } from "../model.js";
import { containerVerdict, startupVerdict } from "./container-probes.js";

export interface InitStep {
  /** The next step begins, or this one has failed. */
  readonly endUs: Micros;
  /** A sidecar's startup probe gave up: it has to be stopped and started again. */
  readonly failed: boolean;
  /** The pod is not Ready before; Infinity: never. */
  readonly readyUs: Micros;
}

/**
 * `admittedUs`: the kubelet began to look after the pod. `lasts`: how long an init container works. `draw` gives a part of the step its
 * length.
 */
export function initStep(
  container: Container,
  admittedUs: Micros,
  nowUs: Micros,
  lasts: Variate,
  start: KubeletModel["start"],
  draw: (part: string, variate: Variate) => Micros,
): InitStep {
  const startedUs = nowUs + draw("container", start.containerUs);
  const seenAfterUs = draw("relist", start.relistUs);
  if (!isSidecar(container)) {
    return { endUs: startedUs + draw("duration", lasts) + seenAfterUs, failed: false, readyUs: 0 };
  }
  const listeningUs = startedUs + draw("readiness", start.readinessUs);
  const moments = { admittedUs, startedUs, seenUs: startedUs + seenAfterUs, listeningUs };
  const { openUs, killedUs } = startupVerdict(container, moments);
  const failed = killedUs < openUs;
  const { readyUs } = containerVerdict(container, moments);
  return { endUs: Math.min(openUs, killedUs), failed, readyUs };
}
