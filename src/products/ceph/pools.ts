/** Reads the settings of Rook's Ceph pools. Source: Documentation/CRDs/Block-Storage/ceph-block-pool-crd.md of rook/rook. */
import { valueAt } from "../../base/units/plain-data.ts";
import { groupOf } from "../../kube/read/api-groups.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";

export const GROUP = "ceph.rook.io";

export interface Pool {
  /** Its copies or chunks, and how many of them I/O needs. */
  readonly size: number;
  readonly needed: number;
  readonly domain: string;
  readonly copiesPerDomain: number;
  /** Whether the manifest gives its size. */
  readonly isSizeStated: boolean;
}

/** Ceph's default min_size is size - size / 2, or k + min(1, m - 1) with erasure coding (OSDMonitor::prepare_pool_size). */
export function poolOf(spec: unknown): Pool {
  const [k, m = 0] = ["dataChunks", "codingChunks"].map((key) => countIn(spec, "erasureCoded", key));
  const stated = k === undefined ? countIn(spec, "replicated", "size") : k + m;
  const size = stated ?? 3;
  return {
    size,
    needed:
      countIn(spec, "parameters", "min_size") ??
      (k === undefined ? Math.ceil(size / 2) : k + Math.min(1, m - 1)),
    domain: String(valueAt(spec, ["failureDomain"]) || "host"),
    copiesPerDomain: countIn(spec, "replicated", "replicasPerFailureDomain") ?? 1,
    isSizeStated: stated !== undefined,
  };
}

/** Returns the `spec` of a CephBlockPool for a reduced copy. It has only numbers and the name of a failure domain. */
export function reducedPool({ apiVersion, kind, spec }: Mapping): Mapping | undefined {
  if (groupOf(apiVersion) !== GROUP || kind !== "CephBlockPool") return undefined;
  const { size, needed, domain, copiesPerDomain, isSizeStated } = poolOf(spec);
  if (!isSizeStated || !/^[a-z]+$/.test(domain)) return undefined;
  return {
    spec: {
      failureDomain: domain,
      replicated: { size, replicasPerFailureDomain: copiesPerDomain },
      parameters: { min_size: String(needed) },
    },
  };
}

/** A count can be a number or text, because the `parameters` of a pool are text. */
function countIn(spec: unknown, ...path: string[]): number | undefined {
  const value = valueAt(spec, path);
  return /^[1-9]\d?$/.test(String(value)) ? Number(value) : undefined;
}
