/**
 * The memory layout of the usage trees, which are stored in typed arrays. The offsets are `const enum`s
 * because the build replaces those with number literals. V8 loads and checks an imported `const` at every
 * use, which in these loops costs more than the arithmetic.
 */

/**
 * The four dimensions of a node's usage, in the order in which all rows store them. "Used" is the sum of the
 * pods' requests. "NonZero" is the sum that NodeResourcesFit scores, with defaults for missing requests.
 */
export const enum Axis {
  CpuUsed,
  MemoryUsed,
  CpuNonZero,
  MemoryNonZero,
  Count,
}

/**
 * Usage trees store amounts as fixed-point fractions of the node's allocatable amount, rounded down and
 * capped at `All` (100 %). Shifting a fraction right by `Bits` gives whole percent.
 */
export const enum Fraction {
  Bits = 22,
  PerCent = 1 << Bits,
  All = 100 * PerCent,
  /**
   * Covers the rounding error: a sum of two fractions, or the difference of two such sums, is off by less
   * than 3.
   */
  Margin = 4,
  /**
   * Twice the balance score, in fixed point, of a node whose CPU and memory fractions are equal, plus the
   * margin.
   */
  Even = 2 * All + Margin,
}

/** The layout of a node's entry in a leaf: its four fractions by axis, followed by these fields. */
export const enum Entry {
  Node = 4,
  /** The node's position in the node order. */
  Position,
  Size,
}

/**
 * The layout of a branch: the low corner of its box by axis, followed by these fields. A branch is identified
 * by its offset.
 */
export const enum Branch {
  /** The high corner of the box. */
  High = 4,
  Parent = 8,
  /** The first child, or `BranchId.None` in a leaf. The second child directly follows the first. */
  FirstChild,
  /** The number of nodes. */
  Count,
  /** Nodes whose value on `Axis` is less than `SplitValue` belong to the first child. */
  Axis,
  SplitValue,
  /**
   * For a leaf: the offset of its entries, how many entries fit there, and 1 if its box may be larger than
   * necessary.
   */
  Block,
  Capacity,
  IsLoose,
  Size,
}

/**
 * A search splits leaves down to `Nodes` nodes. Scanning that many consecutive entries costs no more than
 * testing further boxes.
 */
export const enum Leaf {
  Nodes = 32,
  /** A branch with this many nodes or fewer is merged back into one leaf. */
  MergeThreshold = 20,
}

/** Special branch offsets. */
export const enum BranchId {
  None = -1,
  Root,
}

/** Real scores are never negative. */
export const enum Score {
  NoFit = -1,
  /** The highest score of one plugin, before weighting. */
  Max = 100,
}
