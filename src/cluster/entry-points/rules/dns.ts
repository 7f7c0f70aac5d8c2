/**
 * Names as a front door: how long a resolver goes on giving an old answer, and how long glibc's lookup takes when resolvers
 * are dead. Figures: docs/validation/entry-points.md. Times in ms.
 */

/** Resolvers count in whole seconds: unbound gives an answer in the one in which its TTL ends, dnsmasq only until that begins. */
const LAST_SECOND_MS = { unbound: 1000, dnsmasq: 0 } as const;

export type CachingResolver = keyof typeof LAST_SECOND_MS;

/**
 * How long an answer is given after it was fetched. `second` in [0, 1): what had passed of the resolver's second; 0 where the name was asked for as
 * soon as the last answer ran out. "No such name" is kept the same, for the zone's negative TTL.
 */
export function answerKeptMs(ttlMs: number, second: number, resolver: CachingResolver = "unbound"): number {
  return ttlMs - 1000 * second + LAST_SECOND_MS[resolver];
}

export interface ResolverOptions {
  /** Servers of resolv.conf; glibc uses three at most. */
  readonly servers: number;
  /** `timeout` for each server and `attempts` at the whole list. */
  readonly timeoutMs: number;
  readonly attempts: number;
  /** `rotate`: each lookup starts at the next server. */
  readonly rotate: boolean;
}

export const RESOLVER_DEFAULTS: ResolverOptions = {
  servers: 1,
  timeoutMs: 5000,
  attempts: 2,
  rotate: false,
};

const MOST_SERVERS = 3;

/** Reads resolv.conf; what is not there is glibc's default. */
export function readResolvConf(text: string): ResolverOptions {
  const servers = [...text.matchAll(/^\s*nameserver\s+\S+/gm)].length;
  const options = [...text.matchAll(/^\s*options\s+(.*)$/gm)].flatMap(([, words = ""]) => words.split(/\s+/));
  const number = (name: string) => {
    const found = options.find((word) => word.startsWith(`${name}:`));
    return found === undefined ? undefined : Number(found.slice(name.length + 1));
  };
  return {
    servers: Math.min(MOST_SERVERS, Math.max(1, servers)),
    timeoutMs: 1000 * (number("timeout") ?? RESOLVER_DEFAULTS.timeoutMs / 1000),
    attempts: number("attempts") ?? RESOLVER_DEFAULTS.attempts,
    rotate: options.includes("rotate"),
  };
}

/** `refuses`: answers with an ICMP error, at once. `silent`: says nothing. */
export type ResolverState = "well" | "refuses" | "silent";

export interface Lookup {
  readonly found: boolean;
  readonly tookMs: number;
}

/**
 * One lookup. There is no memory of dead servers: each starts with the first (`rotate`: the next in turn, `turn` counts lookups). A silent
 * server is waited for by its place in the list: the first for `timeout`, the n-th for its 2^n-fold shared out among all servers.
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
