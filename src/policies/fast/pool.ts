import type { PoolCounts } from "./fitting-counts.js";
import type { UsageTree } from "./usage-tree.js";

/**
 * A set of equivalent nodes with the same capacity. Its nodes have the same taints and relevant labels, and
 * the same allocatable CPU, memory and pod count. It is internal to the scheduler and unrelated to a cloud
 * provider's node pool.
 */
export interface Pool {
  /** Its index in `ResourcePools.all`. */
  readonly index: number;
  readonly group: number;
  readonly podsMax: number;
  /**
   * A k-d tree over the CPU and memory usage of these cluster nodes. It contains only the nodes that have a
   * free pod slot.
   */
  readonly tree: UsageTree;
  readonly fitting: PoolCounts;
  /** The number of nodes in this set. */
  size: number;
  /** A node of this set on which plugins can run on behalf of the others, or -1 if none has been chosen. */
  representative: number;
}
