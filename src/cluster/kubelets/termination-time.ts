/**
 * Computes how long containers take to terminate. A container keeps serving during its preStop hook, then
 * receives SIGTERM, and receives SIGKILL when the grace period ends (killContainer in
 * kuberuntime_container.go). Sidecars terminate after all other containers, in reverse order
 * (kuberuntime_termination_order.go). Times are in µs from the start of the pod's termination.
 */

import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Container } from "../../kube/api/containers.ts";
import { preStopSeconds } from "../../kube/api/pods.ts";

/**
 * The minimum time that a container gets after its preStop hook, however long the hook took
 * (minimumGracePeriodInSeconds).
 */
const GRACE_MIN_US = 2 * SECOND;

/**
 * Returns the termination time of containers that stop in parallel. `terminationUs` is the time from SIGTERM
 * until the last of them exits.
 */
export function containersTerminationUs(
  containers: readonly Container[],
  graceUs: Micros,
  terminationUs: Micros,
): Micros {
  const hookUs = Math.min(graceUs, longestHookUs(containers));
  return hookUs + Math.min(remainingGraceUs(graceUs, hookUs), terminationUs);
}

/** Whether the grace period cuts the preStop hook or the shutdown of the containers short. */
export function exceedsGracePeriod(
  containers: readonly Container[],
  graceUs: Micros,
  terminationUs: Micros,
): boolean {
  return (
    containersTerminationUs(containers, graceUs, terminationUs) < longestHookUs(containers) + terminationUs
  );
}

/**
 * Returns the time at which the last sidecar exits, given that the other containers have exited at
 * `othersUs`.
 */
export function sidecarsTerminationUs(
  sidecars: readonly Container[],
  graceUs: Micros,
  othersUs: Micros,
  terminationUsOf: (sidecar: Container) => Micros,
): Micros {
  let endUs = othersUs;
  for (const sidecar of sidecars.toReversed()) {
    // The sidecar's preStop hook runs immediately. The sidecar then waits for the containers that must stop
    // before it, but not beyond the grace period.
    const turnUs = Math.max(Math.min(graceUs, longestHookUs([sidecar])), Math.min(graceUs, endUs));
    endUs = Math.max(endUs, turnUs + Math.min(remainingGraceUs(graceUs, turnUs), terminationUsOf(sidecar)));
  }
  return endUs;
}

function remainingGraceUs(graceUs: Micros, elapsedUs: Micros): Micros {
  return elapsedUs === 0 ? graceUs : Math.max(GRACE_MIN_US, graceUs - elapsedUs);
}

function longestHookUs(containers: readonly Container[]): Micros {
  let longest = 0;
  for (const { preStop } of containers) longest = Math.max(longest, preStopSeconds(preStop));
  return Math.round(longest * SECOND);
}
