/** When the nodes of a container network stop using a line, and when they use it again. Times in ms; draws in [0, 1). */
import type { Draw } from "../../../entry-points/rules/absence.js";
import { holdExpiresMs, jittered } from "../../../entry-points/rules/bgp.js";
import type { Convergence } from "./types.js";

/** From the cut until the line is given up; Infinity: it never is. */
export function givenUpMs(network: Convergence, draw: Draw): number {
  switch (network.kind) {
    case "static":
      return Infinity;
    case "bgp":
      return Math.max(0, holdExpiresMs(network.holdMs, draw(), draw(), draw()));
    case "mesh":
      // The last heartbeat came up to one interval before the cut.
      return (network.missed - draw()) * network.heartbeatMs;
  }
}

/** From a line's return until pods are reached over it, where it was given up `lostMs` ago. */
export function usedAgainMs(network: Convergence, lostMs: number, draw: Draw): number {
  if (network.kind !== "bgp") return 0;
  const restMs = jittered(network.errorWaitMs, draw()) - lostMs;
  if (restMs > 0) return restMs;
  // Each side is somewhere between two tries; the first to come makes the session.
  const tries = () => draw() * jittered(network.retryMs, draw());
  return Math.min(tries(), tries());
}
