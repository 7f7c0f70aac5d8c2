/**
 * Models DNS as an entry point: how long a resolver serves a stale record, and how long a glibc lookup takes
 * when name servers are down. Measurements are in tools/recordings/front-doors. Times are in ms.
 */

/**
 * The extra time for which each resolver serves an expired record. Resolvers count TTLs in whole seconds.
 * unbound still serves a record during the second in which its TTL ends, whereas dnsmasq stops when that
 * second begins.
 */
const LAST_SECOND_MS = { unbound: 1000, dnsmasq: 0 } as const;

export type CachingResolver = keyof typeof LAST_SECOND_MS;

/**
 * Returns how long a resolver serves a record after fetching it. Resolvers count in whole seconds, and
 * `second`, in [0, 1), is how much of the current second had elapsed at the fetch. It is 0 if the name was
 * queried as soon as the previous record expired. NXDOMAIN is cached in the same way, with the zone's
 * negative TTL.
 */
export function recordCachedMs(ttlMs: number, second: number, resolver: CachingResolver = "unbound"): number {
  return ttlMs - 1000 * second + LAST_SECOND_MS[resolver];
}

export interface ResolverOptions {
  /** The number of name servers in resolv.conf. glibc uses at most three. */
  readonly servers: number;
  /** The `timeout` option applies to each server, and `attempts` counts passes over the whole list. */
  readonly timeoutMs: number;
  readonly attempts: number;
  /** The `rotate` option: each lookup starts at the next server. */
  readonly rotate: boolean;
}

export const RESOLVER_DEFAULTS: ResolverOptions = {
  servers: 1,
  timeoutMs: 5000,
  attempts: 2,
  rotate: false,
};

const SERVERS_MAX = 3;

/** Parses resolv.conf, using glibc's defaults for missing options. */
export function readResolvConf(text: string): ResolverOptions {
  const servers = [...text.matchAll(/^\s*nameserver\s+\S+/gm)].length;
  const options = [...text.matchAll(/^\s*options\s+(.*)$/gm)].flatMap(([, words = ""]) => words.split(/\s+/));
  const number = (name: string) => {
    const found = options.find((word) => word.startsWith(`${name}:`));
    return found === undefined ? undefined : Number(found.slice(name.length + 1));
  };
  return {
    servers: Math.min(SERVERS_MAX, Math.max(1, servers)),
    timeoutMs: 1000 * (number("timeout") ?? RESOLVER_DEFAULTS.timeoutMs / 1000),
    attempts: number("attempts") ?? RESOLVER_DEFAULTS.attempts,
    rotate: options.includes("rotate"),
  };
}

/** A server that `refuses` replies at once with an ICMP error, and a `silent` one never replies. */
export type ResolverState = "well" | "refuses" | "silent";

export interface Lookup {
  readonly found: boolean;
  readonly tookMs: number;
}

/**
 * Simulates one DNS lookup by glibc. glibc does not remember dead name servers, so each lookup starts at the
 * first server. With `rotate`, successive lookups start at successive servers, and `turn` is the number of
 * the lookup. glibc waits `timeout` for a silent first server, and `timeout` × 2^n / (number of servers) for
 * the server at index n.
 */
export function lookUp(
  options: ResolverOptions,
  stateOf: (server: number) => ResolverState,
  turn: number,
): Lookup {
  const { servers, timeoutMs, attempts, rotate } = options;
  let tookMs = 0;
  for (let step = 0; step < attempts * servers; step++) {
    const server = (step + (rotate ? turn : 0)) % servers;
    const state = stateOf(server);
    if (state === "well") return { found: true, tookMs };
    if (state === "silent") tookMs += server === 0 ? timeoutMs : sharedWaitMs(options, server);
  }
  return { found: false, tookMs };
}

function sharedWaitMs({ servers, timeoutMs }: ResolverOptions, server: number): number {
  return 1000 * Math.max(1, Math.floor(((timeoutMs / 1000) * (1 << server)) / servers));
}
