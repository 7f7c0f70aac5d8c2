/** Pod predicates that the controllers share (pkg/controller, pkg/api/v1/pod). */

import { type Micros, SECOND } from "../../base/units/time.ts";
import { isTerminal } from "../../kube/api/pods.ts";
import type { PodRecord } from "../store/records.ts";

export function isTerminating(pod: PodRecord): boolean {
  return pod.deletingUs >= 0;
}

/** Returns whether the pod is neither terminating nor terminated (controller.IsPodActive). */
export function isActive(pod: PodRecord): boolean {
  return !isTerminating(pod) && !isTerminal(pod);
}

/** Returns whether the pod has been Ready for at least `minReadySeconds`. */
export function isAvailable(pod: PodRecord, minReadySeconds: number, now: Micros): boolean {
  return pod.ready && now - pod.readyChangedUs >= minReadySeconds * SECOND;
}

/** Adds the pod to the set or removes it, according to `belongs`. Returns the change in the set's size. */
export function setMembership(pods: Set<PodRecord>, pod: PodRecord, belongs: boolean): number {
  const { size } = pods;
  if (belongs) pods.add(pod);
  else pods.delete(pod);
  return pods.size - size;
}
