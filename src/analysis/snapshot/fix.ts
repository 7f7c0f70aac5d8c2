/** A set of changes that would let a Pending pod be scheduled. */
import type { Change } from "./changes.js";

export interface Fix {
  readonly side: Side;
  readonly changes: readonly Change[];
}

/** Who would have to change: the author of the pod, the owner of the node, or the pods that are in the way. */
export type Side = "pod" | "node" | "evict";
