/** A set of changes that would let a Pending pod be scheduled. */
import type { Change } from "./changes.ts";

export interface Fix {
  readonly side: Side;
  readonly changes: readonly Change[];
}

/** What a fix changes: the pod's spec, the node, or the other pods that block it. */
export type Side = "pod" | "node" | "evict";

/** A suggested fix may evict at most this many pods. */
export const EVICTIONS_MAX = 5;
