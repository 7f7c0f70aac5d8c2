/**
 * How the search's structures lie in their columns. The build writes a `const enum` out as numbers; of an imported `const` V8 loads
 * and checks the value at each use, which in these loops is more work than the arithmetic.
 */

/** What is in use on a node, or bounds that on several: the order in which all rows have it. */
export const enum Axis {
  CpuUsed,
  MemoryUsed,
  CpuNonZero,
  MemoryNonZero,
  Count,
}

/** Amounts in trees are shares of a node in whole numbers, rounded down, and no more than all. */
export const enum Share {
  Bits = 22,
  PerCent = 1 << Bits,
  All = 100 * PerCent,
  /** A sum of two shares is less than 3 below the true one, and so near is the difference of two such sums. */
  Margin = 4,
  /** Twice the balance of a node whose two shares are equal, with the margin. */
  Even = 2 * All + Margin,
}

/** A node in a leaf: its shares by axis, then these. */
export const enum Entry {
  Node = 4,
  /** In the order of nodes. */
  Place,
  Size,
}

/** A branch of a tree: the low corner of its box by axis, then these. It is named by where it begins. */
export const enum Branch {
  /** The other corner. */
  High = 4,
  Above = 8,
  /** The first of the two below it, which are neighbours; a leaf has none. */
  Below,
  /** Nodes. */
  Count,
  /** Nodes with less than the border on this axis go to the first one below. */
  Axis,
  Border,
  /** Of a leaf: where its entries begin, for how many there is space, and 1 where its box may be wider than it has to be. */
  Block,
  Space,
  IsLoose,
  Size,
}

/** A leaf that a search looks into has so many nodes at most: in a row they cost no more than the boxes that would tell them apart. */
export const enum Leaf {
  Nodes = 32,
  /** A branch with so many nodes or fewer is one leaf again. */
  Joined = 20,
}

/** Names of branches. */
export const enum At {
  None = -1,
  Root,
}

/** Scores are 0 or more. */
export const enum Score {
  NoRoom = -1,
  /** Of each plugin, before it is weighted. */
  Most = 100,
}
