/**
 * Kernel DNAT rules as kube-proxy writes them (nftables and iptables alike): a new connection gets an endpoint at random, whatever became of
 * it; open connections keep theirs. No health, no retries: the rules are all that it believes. Figures: docs/validation/entry-points.md.
 */

/** Ports that Linux gives to outgoing connections (`net.ipv4.ip_local_port_range`, 32768 to 60999). */
export const CLIENT_PORTS = 28_232;

/** Endpoint of a new connection; undefined: the service has none and its connections are rejected. `draw` in [0, 1). */
export function pickEndpoint<Endpoint>(endpoints: readonly Endpoint[], draw: number): Endpoint | undefined {
  return endpoints[Math.floor(draw * endpoints.length)];
}

/**
 * Chance that a new connection is led to a dead endpoint by right rules: it reuses the port of an attempt that timed out, whose entry in the
 * connection table (120 s) still stands.
 */
export function staleEntryChance(timedOutAttempts: number): number {
  return Math.min(1, timedOutAttempts / CLIENT_PORTS);
}
