import type { PoolCounts } from "./fitting-counts.js";
import type { UsageTree } from "./usage-tree.js";

/**
 * A pool is the set of live nodes in one node group that have the same allocatable CPU, memory and pod count.
 */
export interface Pool {
  /** Its index in the list of all pools. */
  readonly index: number;
  readonly group: number;
  readonly podsMax: number;
  /**
   * A k-d tree over the CPU and memory usage of the pool's nodes. It contains only the nodes that have a free
   * pod slot.
   */
  readonly tree: UsageTree;
  readonly fitting: PoolCounts;
  /** The number of nodes in the pool. */
  size: number;
  /** One node of the pool, or -1 if none has been chosen. */
  representative: number;
}
