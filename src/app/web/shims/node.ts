/** Replaces node:crypto, node:os, node:url, node:util and node:v8 in the web page. */

export { createHash } from "./sha256.ts";
/** Only folders on disk are locked. */
export { unavailable as hostname } from "./unavailable.ts";

export function fileURLToPath(url: URL): string {
  return url.pathname;
}

/** It only has to format thrown values. */
export function inspect(value: unknown): string {
  return typeof value === "object" ? JSON.stringify(value) : String(value);
}

/** A worker cannot ask for its heap limit. Desktop browsers allow at least 2 GiB. */
export function getHeapStatistics(): { readonly heap_size_limit: number } {
  return { heap_size_limit: 2 ** 31 };
}
