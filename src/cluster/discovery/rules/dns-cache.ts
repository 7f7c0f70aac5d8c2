/**
 * Computes how long CoreDNS and node-local caches serve stale DNS answers. Times are in µs, and random
 * numbers are uniform in [0, 1).
 */
import { type Micros, SECOND } from "../../../base/units/time.ts";

/** The longest time for which NXDOMAIN is cached: the minimum TTL in CoreDNS's SOA record (plugin/kubernetes). */
const NEGATIVE_US = 30 * SECOND;
/** How long the node-local cache keeps NXDOMAIN (`denial 9984 5`). */
const NODE_NEGATIVE_US = 5 * SECOND;
/** The cache plugin keeps an answer at least this long, however little of its TTL is left (computeTTL). */
const MIN_TTL_US = 5 * SECOND;

/** The cache settings. `cacheUs` is the upper limit that `cache` in the Corefile puts on every TTL. */
export interface DnsCaches {
  readonly nodeLocal: boolean;
  readonly cacheUs: Micros;
}

/**
 * Returns the time from a Service's creation until its name resolves for clients that looked it up earlier
 * and got NXDOMAIN. `server` and `node` are random numbers that determine how long CoreDNS and the node-local
 * cache still keep that answer.
 */
export function resolvableAfterUs({ nodeLocal, cacheUs }: DnsCaches, server: number, node: number): Micros {
  const onNodeUs = nodeLocal ? Math.min(NODE_NEGATIVE_US, cacheUs) : 0;
  return Math.round(Math.min(NEGATIVE_US, cacheUs) * server + onNodeUs * node);
}

/** `cache 30`, the usual setting in a Corefile. */
export const CACHE_US = 30 * SECOND;

/**
 * Returns how long an old address can be served. CoreDNS hands out the remaining TTL (item.go in plugin/cache), so a
 * node-local cache adds only its minimum TTL.
 */
export function staleMaxUs({ nodeLocal, cacheUs }: DnsCaches): Micros {
  return cacheUs + (nodeLocal ? Math.min(MIN_TTL_US, cacheUs) : 0);
}

/**
 * Returns the fraction of clients that still have the old addresses `sinceUs` after a change. The remaining TTL in
 * CoreDNS is uniformly distributed, and so is the time that a node-local cache adds.
 */
export function staleFraction(caches: DnsCaches, sinceUs: Micros): number {
  const { cacheUs } = caches;
  const maxUs = staleMaxUs(caches);
  const addedUs = maxUs - cacheUs;
  if (sinceUs >= maxUs) return 0;
  if (sinceUs < addedUs) return 1 - (sinceUs * sinceUs) / (2 * cacheUs * addedUs);
  if (sinceUs <= cacheUs) return 1 - (sinceUs - addedUs / 2) / cacheUs;
  return ((maxUs - sinceUs) * (maxUs - sinceUs)) / (2 * cacheUs * addedUs);
}

/**
 * Returns the fraction of names still in a node-local cache `sinceUs` after the last DNS server became
 * unreachable.
 */
export function cachedFraction(cacheUs: Micros, sinceUs: Micros): number {
  return cacheUs <= 0 ? 0 : Math.max(0, 1 - sinceUs / cacheUs);
}
