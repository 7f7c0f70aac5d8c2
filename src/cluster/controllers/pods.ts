/** What controllers ask of pods (pkg/controller, pkg/api/v1/pod). */

import { type Micros, SECOND } from "../../base/units/time.js";
import { isTerminal } from "../../kube/api/pods.js";
import type { PodRecord } from "../store/records.js";

export function isTerminating(pod: PodRecord): boolean {
  return pod.deletingUs >= 0;
}

/** Neither terminating nor ended (controller.IsPodActive). */
export function isActive(pod: PodRecord): boolean {
  return !isTerminating(pod) && !isTerminal(pod);
}

/** Ready for at least `minReadySeconds`. */
export function isAvailable(pod: PodRecord, minReadySeconds: number, now: Micros): boolean {
  return pod.ready && now - pod.readyChangedUs >= minReadySeconds * SECOND;
}

/** Has the pod in the set or not, as it `belongs`. Returns by how many the set has grown. */
export function keepIn(pods: Set<PodRecord>, pod: PodRecord, belongs: boolean): number {
  const { size } = pods;
  if (belongs) pods.add(pod);
  else pods.delete(pod);
  return pods.size - size;
}
