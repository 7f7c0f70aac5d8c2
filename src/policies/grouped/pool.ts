import type { Counted } from "./fitting-counts.js";
import type { UsageTree } from "./usage-tree.js";

/** Live nodes of one group with equal amounts to give. */
export interface Pool extends Counted {
  /** Its place among all pools. */
  readonly index: number;
  readonly group: number;
  readonly podsMax: number;
  /** Those of them that may have another pod. */
  readonly tree: UsageTree;
  /** How many they are. */
  size: number;
  /** One of them, or -1. */
  sample: number;
}
