/**
 * Computes how long CoreDNS and node-local caches serve stale DNS answers. Times are in µs, and random
 * numbers are uniform in [0, 1).
 */
import { type Micros, SECOND } from "../../../base/units/time.js";

/** How long NXDOMAIN is cached: the minimum TTL in CoreDNS's SOA record (plugin/kubernetes). */
const NEGATIVE_US = 30 * SECOND;
/** How long the node-local cache keeps NXDOMAIN (`denial 9984 5`). */
const NODE_NEGATIVE_US = 5 * SECOND;

/**
 * Returns the time from a Service's creation until its name resolves for clients that looked it up earlier
 * and got NXDOMAIN. `server` and `node` are random numbers that determine how long CoreDNS and the node-local
 * cache still keep that answer.
 */
export function resolvableAfterUs(nodeLocal: boolean, server: number, node: number): Micros {
  return Math.round(NEGATIVE_US * server + (nodeLocal ? NODE_NEGATIVE_US * node : 0));
}

/** The cache TTL in kubeadm's Corefile and in the node-local cache (`cache 30`). */
export const CACHE_US = 30 * SECOND;

/**
 * Returns the fraction of clients that still have the old addresses `sinceUs` after a change. The remaining
 * TTL in CoreDNS is uniformly distributed. A node-local cache fetches from CoreDNS and adds a second such
 * delay.
 */
export function staleFraction(nodeLocal: boolean, cacheUs: Micros, sinceUs: Micros): number {
  const t = cacheUs <= 0 ? 2 : Math.min(2, sinceUs / cacheUs);
  if (!nodeLocal) return Math.max(0, 1 - t);
  return t < 1 ? 1 - (t * t) / 2 : ((2 - t) * (2 - t)) / 2;
}

/**
 * Returns the fraction of names still in a node-local cache `sinceUs` after the last DNS server became
 * unreachable.
 */
export function cachedFraction(cacheUs: Micros, sinceUs: Micros): number {
  return cacheUs <= 0 ? 0 : Math.max(0, 1 - sinceUs / cacheUs);
}
