/**
 * Proxies that learn from failed requests alone: when a server is left out, how long, and what further tries are worth. nginx: max_fails,
 * fail_timeout, proxy_next_upstream_tries; Envoy: outlier detection, max_ejection_percent. Draws in [0, 1).
 */

export interface PassiveHealth {
  /** So many failed requests take a server out. */
  readonly failures: number;
  readonly forMs: number;
  /** Share of the servers that may be out at a time; below 1 one may always be, and where none is left all are asked. */
  readonly most: number;
}

/** From a server's first refusal until a proxy leaves it out, which gets so many requests a second for each server. */
export function leftOutAfterMs({ failures }: PassiveHealth, requestsPerSecond: number): number {
  return requestsPerSecond > 0 ? (1000 * failures) / requestsPerSecond : Infinity;
}

/**
 * The same until all of the servers are left out, where each passes requests on to the same pods, `refused` of which refuse: a request goes on
 * from server to server until one answers, and takes out those before.
 */
export function allLeftOutAfterMs(
  { failures }: PassiveHealth,
  servers: number,
  refused: number,
  requestsPerSecond: number,
): number {
  const requests = failures * Math.max(1, (servers * (1 - refused)) / refused);
  return requestsPerSecond > 0 ? (1000 * requests) / requestsPerSecond : Infinity;
}

/** Until one request tries it again: nginx' clock counts whole seconds. */
export function triedAgainAfterMs({ forMs }: PassiveHealth, draw: number): number {
  return forMs + 1000 * draw;
}

/** Which of the servers that are marked stay out, in their order. */
export function leftOutOf(servers: number, marked: number, most: number): number {
  if (most >= 1) return marked;
  const out = Math.min(marked, Math.max(1, Math.floor(most * servers)));
  return out === servers ? 0 : out;
}

/** Share of the requests that fail at every try: each goes to a server that it has not met, so many of which fail. */
export function lostInAll(tries: number, failing: number, servers: number): number {
  if (failing === servers) return servers === 0 ? 0 : 1;
  if (tries > failing) return 0;
  let lost = 1;
  for (let nth = 0; nth < tries; nth++) lost *= (failing - nth) / (servers - nth);
  return lost;
}
