/**
 * Computes how long a container network takes to stop using a failed link and to use it again. Times are in
 * ms, and random numbers are uniform in [0, 1).
 */

import { holdExpiresMs, jittered } from "../../../entry-points/rules/bgp.ts";
import type { RandomSource } from "../../../entry-points/rules/host-failures.ts";
import type { Convergence } from "./types.ts";

/** Returns the time from a link failure until it is detected, or Infinity if it never is. */
export function detectionDelayMs(network: Convergence, random: RandomSource): number {
  switch (network.kind) {
    case "static":
      return Infinity;
    case "bgp":
      return Math.max(0, holdExpiresMs(network.holdMs, random(), random(), random()));
    case "mesh":
      // The last heartbeat arrived up to one interval before the failure.
      return (network.missed - random()) * network.heartbeatMs;
  }
}

/**
 * Returns the time from a link's recovery until pods are reachable over it. `lostMs` is how long ago the
 * failure was detected.
 */
export function recoveryDelayMs(network: Convergence, lostMs: number, random: RandomSource): number {
  if (network.kind !== "bgp") return 0;
  const remainingWaitMs = jittered(network.errorWaitMs, random()) - lostMs;
  if (remainingWaitMs > 0) return remainingWaitMs;
  // Each of the two BGP peers is at a random point between two connection attempts. The session is
  // established by the peer that tries first.
  const nextAttemptMs = () => random() * jittered(network.retryMs, random());
  return Math.min(nextAttemptMs(), nextAttemptMs());
}
