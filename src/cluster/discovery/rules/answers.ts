/** How long CoreDNS and a node's cache go on giving an answer that is no longer right. Times in µs; draws in [0, 1). */
import { type Micros, SECOND } from "../../../base/units/time.js";

/** The least time to live in CoreDNS' SOA (plugin/kubernetes): "no such name" is kept so long. */
const NEGATIVE_US = 30 * SECOND;
/** The same in the node's cache (`denial 9984 5`). */
const NODE_NEGATIVE_US = 5 * SECOND;

/** From a Service's making until its name is found by those who asked for it before. */
export function nameKnownAfterUs(nodeLocal: boolean, server: number, node: number): Micros {
  return Math.round(NEGATIVE_US * server + (nodeLocal ? NODE_NEGATIVE_US * node : 0));
}

/** kubeadm's Corefile and a node's cache keep an answer so long (`cache 30`). */
export const CACHE_US = 30 * SECOND;

/**
 * Share of the clients that still have the addresses of before a change. CoreDNS keeps them for up to the cache's time, each name since
 * another moment; a node's cache fetches them from there, and keeps them as long again.
 */
export function staleShare(nodeLocal: boolean, cacheUs: Micros, sinceUs: Micros): number {
  const t = cacheUs <= 0 ? 2 : Math.min(2, sinceUs / cacheUs);
  if (!nodeLocal) return Math.max(0, 1 - t);
  return t < 1 ? 1 - (t * t) / 2 : ((2 - t) * (2 - t)) / 2;
}

/** Share of the names that a node's cache still has, so long after the last server went. */
export function heldShare(cacheUs: Micros, sinceUs: Micros): number {
  return cacheUs <= 0 ? 0 : Math.max(0, 1 - sinceUs / cacheUs);
}
