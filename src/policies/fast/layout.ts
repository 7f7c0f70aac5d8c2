/**
 * The memory layout of the k-d trees of node usage, which are stored in typed arrays. The offsets are `const
 * enum`s because the build replaces those with number literals. V8 loads and checks an imported `const` at
 * every use, which in these loops costs more than the arithmetic.
 */

/**
 * The four dimensions of a node's resource usage, in the order in which they are stored. "Used" is the sum of
 * the pods' requests. "NonZero" is the sum that NodeResourcesFit scores, with defaults for missing requests.
 */
export const enum Axis {
  CpuUsed,
  MemoryUsed,
  CpuNonZero,
  MemoryNonZero,
  Count,
}

/**
 * The k-d trees of node usage store amounts as fixed-point fractions of the node's allocatable amount,
 * rounded down and capped at `All` (100 %). Shifting a fraction right by `Bits` gives whole percent.
 */
export const enum Fraction {
  Bits = 22,
  PerCent = 1 << Bits,
  All = 100 * PerCent,
  /**
   * A safety margin for rounding errors, in fixed-point units. A sum of two fractions, or the difference of
   * two such sums, is off by less than 3.
   */
  Margin = 4,
  /**
   * Twice the highest NodeResourcesBalancedAllocation score, in fixed point, plus `Margin`. A node gets that
   * score if its CPU and memory usage fractions are equal.
   */
  Even = 2 * All + Margin,
}

/**
 * The layout of a cluster node's entry in a leaf of the k-d tree of node usage. The entry starts with the
 * four usage fractions in {@link Axis} order, and these fields follow.
 */
export const enum Entry {
  Node = 4,
  /** The cluster node's position in the scheduler's node order. */
  Position,
  Size,
}

/**
 * The layout of one box (an inner vertex or a leaf) of the k-d tree of node usage. The record starts with the
 * low corner of the box, which is the minimum usage on each {@link Axis}, and these fields follow. A box is
 * identified by its offset in the array.
 */
export const enum Branch {
  /** The high corner of the bounding box: the maximum usage on each axis. */
  High = 4,
  Parent = 8,
  /**
   * The offset of the first child box, or `BranchId.None` in a leaf. The second child directly follows the
   * first.
   */
  FirstChild,
  /** The number of cluster nodes in this box of the k-d tree. */
  Count,
  /** Cluster nodes whose usage on `Axis` is less than `SplitValue` belong to the first child box. */
  Axis,
  SplitValue,
  /**
   * These three fields apply only to leaves of the k-d tree. `Block` is the offset at which the entries for
   * the leaf's cluster nodes start, and `Capacity` is how many entries fit there. `IsLoose` is 1 if the
   * bounding box may be larger than necessary.
   */
  Block,
  Capacity,
  IsLoose,
  Size,
}

/**
 * A search splits a leaf of the k-d tree of node usage if it holds more than `Nodes` cluster nodes. Scanning
 * that many consecutive entries costs no more than testing further bounding boxes.
 */
export const enum Leaf {
  Nodes = 32,
  /** A subtree that holds this many cluster nodes or fewer is merged back into one leaf. */
  MergeThreshold = 20,
}

/** Special values for the offset of a box in the k-d tree. */
export const enum BranchId {
  None = -1,
  Root,
}

/** Special score values. Real scores are never negative, so -1 can mean that the pod does not fit. */
export const enum Score {
  NoFit = -1,
  /** The highest score of one plugin, before weighting. */
  Max = 100,
}
