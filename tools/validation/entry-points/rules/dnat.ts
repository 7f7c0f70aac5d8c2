/**
 * Models the DNAT rules that kube-proxy writes, in both nftables and iptables mode. A new connection goes to
 * a random endpoint and an open one keeps its endpoint. There are no health checks or retries. Measurements
 * are in tools/recordings/front-doors.
 */

/** The number of ephemeral ports on Linux (`net.ipv4.ip_local_port_range`, 32768 to 60999). */
export const CLIENT_PORTS = 28_232;

/**
 * Picks the endpoint for a new connection, given a random number in [0, 1). Returns undefined if the Service
 * has none, in which case the connection is rejected.
 */
export function pickEndpoint<Endpoint>(endpoints: readonly Endpoint[], random: number): Endpoint | undefined {
  return endpoints[Math.floor(random * endpoints.length)];
}

/**
 * Returns the probability that a new connection goes to a dead endpoint although the rules are up to date.
 * That happens if it reuses the source port of a timed-out attempt whose conntrack entry (120 s) has not
 * expired.
 */
export function staleConntrackProbability(timedOutAttempts: number): number {
  return Math.min(1, timedOutAttempts / CLIENT_PORTS);
}
