/** Reads the annotations of external-dns. */
import type { Labels } from "../../kube/api/metadata.ts";

/**
 * The default prefix since 0.22.0, and the one before (source/annotations/annotations.go). A controller reads only one.
 * The manifests rarely show which, and have both during a migration, so each counts.
 */
export const EXTERNAL_DNS_PREFIXES = ["external-dns.kubernetes.io/", "external-dns.alpha.kubernetes.io/"];

/** Returns the distinct names or addresses that an annotation lists under either prefix, without a final dot. */
export function externalDnsNames(annotations: Labels, key: "hostname" | "target"): string[] {
  const names = EXTERNAL_DNS_PREFIXES.flatMap((prefix) => annotations[`${prefix}${key}`]?.split(",") ?? []);
  return [...new Set(names.map((name) => name.trim().replace(/\.$/, "")))].filter((name) => name !== "");
}

/** Returns the TTLs as they are written. A record that Cloudflare proxies has no TTL of its own. */
export function externalDnsTtls(annotations: Labels): string[] {
  return EXTERNAL_DNS_PREFIXES.filter(
    (prefix) => annotations[`${prefix}cloudflare-proxied`] !== "true",
  ).flatMap((prefix) => annotations[`${prefix}ttl`] || []);
}
