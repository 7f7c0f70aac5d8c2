import type { PoolCounts } from "./fitting-counts.js";
import type { UsageTree } from "./usage-tree.js";

/** Live nodes of one group with equal amounts to give. */
export interface Pool {
  /** Its place among all pools. */
  readonly index: number;
  readonly group: number;
  readonly podsMax: number;
  /** Those of them that may have another pod. */
  readonly tree: UsageTree;
  readonly fitting: PoolCounts;
  /** How many they are. */
  size: number;
  /** One of them, or -1. */
  sample: number;
}
