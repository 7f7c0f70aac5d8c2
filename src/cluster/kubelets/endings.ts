/**
 * How long containers take to end: their preStop hook, through which they serve, then SIGTERM until they have ended, and SIGKILL when the
 * grace period is over (kuberuntime_container.go, killContainer). Sidecars have their turn when all others have ended, the last one
 * first (kuberuntime_termination_order.go). Times in µs from the moment at which the pod is told to stop.
 */

import { type Micros, SECOND } from "../../base/units/time.js";
import type { Container } from "../../kube/api/objects.js";
import { preStopSeconds } from "../../kube/api/pods.js";

/** What a container gets after its preStop hook, however long that took (minimumGracePeriodInSeconds). */
const GRACE_MIN_US = 2 * SECOND;

/** Of containers that end side by side; `terminationUs`: SIGTERM to the last one's end. */
export function endingUs(containers: readonly Container[], graceUs: Micros, terminationUs: Micros): Micros {
  const hookUs = Math.min(graceUs, longestHookUs(containers));
  return hookUs + Math.min(leftUs(graceUs, hookUs), terminationUs);
}

/** When the last of these sidecars has ended, where the other containers need `othersUs`. */
export function sidecarsEndingUs(
  sidecars: readonly Container[],
  graceUs: Micros,
  othersUs: Micros,
  terminationUsOf: (sidecar: Container) => Micros,
): Micros {
  let endUs = othersUs;
  for (const sidecar of sidecars.toReversed()) {
    // Its hook runs at once; then it waits, but not beyond the grace period.
    const turnUs = Math.max(Math.min(graceUs, longestHookUs([sidecar])), Math.min(graceUs, endUs));
    endUs = Math.max(endUs, turnUs + Math.min(leftUs(graceUs, turnUs), terminationUsOf(sidecar)));
  }
  return endUs;
}

function leftUs(graceUs: Micros, goneUs: Micros): Micros {
  return goneUs === 0 ? graceUs : Math.max(GRACE_MIN_US, graceUs - goneUs);
}

function longestHookUs(containers: readonly Container[]): Micros {
  let longest = 0;
  for (const { preStop } of containers) longest = Math.max(longest, preStopSeconds(preStop));
  return Math.round(longest * SECOND);
}
