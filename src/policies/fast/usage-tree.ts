/**
 * A k-d tree over the CPU and memory usage of equivalent cluster nodes with the same capacity. Here "node"
 * always means a cluster node. The tree's own vertices are boxes (`Branch` in the code), and a box without
 * children is a leaf. Each box bounds the usage of its nodes, from which a search derives bounds on their
 * scores. layout.ts describes the memory layout.
 *
 * Every scheduled pod changes a node's usage and so moves it in the tree, which means that updates must be as
 * cheap as searches. A leaf is therefore split when a search looks into it, not when it grows. The tree is
 * deep only where the best nodes are, and all other nodes stay in a few large leaves. This keeps the tree
 * small enough for the CPU caches, and moving a node takes only a few steps.
 */
import { withLength } from "../../base/units/columns.js";
import { enclose, extend, isOnBorder, isPoint, unite } from "./boxes.js";
import { fractionOf } from "./fixed-point-scorer.js";
import { Axis, Branch, BranchId, Entry, Leaf } from "./layout.js";
import type { NodeRows } from "./node-rows.js";
import type { Capacity } from "./resource-query.js";

/**
 * When a leaf of the k-d tree is allocated, it gets space for 1.5 times its number of cluster nodes, plus
 * this many entries.
 */
const SPARE = 8;
/**
 * Over time the best-scoring cluster nodes are found in other parts of the k-d tree, which leaves deep
 * subtrees that no search needs. The tree is therefore collapsed into one leaf after BASE_STEP_BUDGET descent
 * steps plus STEPS_PER_NODE for each cluster node. Splitting it again costs only a small fraction of those
 * steps.
 */
const STEPS_PER_NODE = 64;
const BASE_STEP_BUDGET = 8192;

/** A reused buffer for the entry of the cluster node that is being added to the tree. */
const ADDED = new Int32Array(Entry.Size);

export class UsageTree {
  /**
   * The boxes of the k-d tree, in the layout of {@link Branch}. Callers must not change this array or {@link
   * entries}, and must read them again after {@link add} or {@link expand}, which may replace them.
   */
  branches = new Int32Array(Branch.Size);
  entries = new Int32Array(0);
  readonly capacity: Capacity;
  readonly #rows: NodeRows;
  #branchesEnd: number = Branch.Size;
  #entriesEnd = 0;
  /**
   * The number of descents from a box to one of its children since the k-d tree was last collapsed into one
   * leaf. Searches add their own steps.
   */
  steps = 0;

  constructor(capacity: Capacity, rows: NodeRows) {
    this.capacity = capacity;
    this.#rows = rows;
    this.#makeLeaf(BranchId.Root, BranchId.None, 0, 0, 0);
  }

  /** Returns the number of cluster nodes in the box at offset `at`. */
  count(at: number): number {
    return this.branches[at + Branch.Count] as number;
  }

  /** Returns the first child of the box at offset `at`, or {@link BranchId.None} for a leaf. */
  firstChild(at: number): number {
    return this.branches[at + Branch.FirstChild] as number;
  }

  /** Returns the offset in {@link entries} at which the leaf's cluster nodes start. */
  block(leaf: number): number {
    return this.branches[leaf + Branch.Block] as number;
  }

  /**
   * Adds a cluster node, which must not be in this or any other k-d tree. `NodeRows` must already hold its
   * current usage. `position` is its index in the scheduler's node order.
   */
  add(node: number, position: number): void {
    const { cpuMax, memoryMax } = this.capacity;
    const rows = this.#rows;
    ADDED[Axis.CpuUsed] = fractionOf(rows.used(node, Axis.CpuUsed), cpuMax);
    ADDED[Axis.MemoryUsed] = fractionOf(rows.used(node, Axis.MemoryUsed), memoryMax);
    ADDED[Axis.CpuNonZero] = fractionOf(rows.used(node, Axis.CpuNonZero), cpuMax);
    ADDED[Axis.MemoryNonZero] = fractionOf(rows.used(node, Axis.MemoryNonZero), memoryMax);
    ADDED[Entry.Node] = node;
    ADDED[Entry.Position] = position;
    if (this.steps > BASE_STEP_BUDGET + STEPS_PER_NODE * this.count(BranchId.Root)) this.#collapse();
    const { branches } = this;
    let leaf: number = BranchId.Root;
    for (
      let firstChild = this.firstChild(leaf);
      firstChild !== BranchId.None;
      firstChild = this.firstChild(leaf)
    ) {
      const value = ADDED[branches[leaf + Branch.Axis] as number] as number;
      leaf = firstChild + (Branch.Size & ~((value - (branches[leaf + Branch.SplitValue] as number)) >> 31));
      this.steps++;
    }
    if (this.count(leaf) === branches[leaf + Branch.Capacity]) leaf = this.#growLeaf(leaf);
    this.#writeEntry(leaf, this.count(leaf), ADDED, 0);
    for (let at = leaf, isWider = true; at !== BranchId.None; at = this.#parentOf(at)) {
      branches[at + Branch.Count] = (branches[at + Branch.Count] as number) + 1;
      if (isWider) isWider = extend(branches, at, ADDED, 0);
    }
  }

  /** Removes a cluster node, which must be in this tree. */
  remove(node: number): void {
    const { branches, entries } = this;
    const leaf = this.#rows.leafOf(node);
    const nth = this.#rows.entryIndexOf(node);
    for (let at = leaf; at !== BranchId.None; at = this.#parentOf(at))
      branches[at + Branch.Count] = (branches[at + Branch.Count] as number) - 1;
    const left = this.count(leaf);
    const block = this.block(leaf);
    if (left === 0) this.#tighten(leaf);
    else if (
      branches[leaf + Branch.IsLoose] === 0 &&
      isOnBorder(branches, leaf, entries, block + nth * Entry.Size)
    )
      branches[leaf + Branch.IsLoose] = 1;
    if (nth < left) this.#writeEntry(leaf, nth, entries, block + left * Entry.Size);
    let sparse = leaf;
    while (sparse !== BranchId.Root && this.count(this.#parentOf(sparse)) <= Leaf.MergeThreshold)
      sparse = this.#parentOf(sparse);
    if (sparse !== leaf) this.#merge(sparse);
  }

  /**
   * Merges a subtree into one leaf if `entries` has space for it. As cluster nodes receive pods they move to
   * other leaves, and the nearly empty leaves that remain cost more to search than one merged leaf.
   */
  #merge(at: number): void {
    const block = this.#entriesEnd;
    if (block + Leaf.Nodes * Entry.Size > this.entries.length) return;
    this.#entriesEnd += Leaf.Nodes * Entry.Size;
    const count = this.count(at);
    this.#moveOut(at, block);
    this.#makeLeaf(at, this.#parentOf(at), block, count, Leaf.Nodes);
  }

  /**
   * Moves the entries of all cluster nodes in a subtree to offset `to`, and returns the offset after the last
   * one. The subtree's old leaves stay in the array, with a count of 0.
   */
  #moveOut(at: number, to: number): number {
    const firstChild = this.firstChild(at);
    if (firstChild !== BranchId.None)
      return this.#moveOut(firstChild + Branch.Size, this.#moveOut(firstChild, to));
    const length = this.count(at) * Entry.Size;
    this.entries.copyWithin(to, this.block(at), this.block(at) + length);
    this.branches[at + Branch.Count] = 0;
    return to + length;
  }

  /**
   * Like {@link firstChild}, but first splits a leaf with more than `maxLeafNodes` cluster nodes, unless all
   * of them have the same usage.
   */
  expand(at: number, maxLeafNodes: number): number {
    if (this.firstChild(at) === BranchId.None) {
      if (this.branches[at + Branch.IsLoose] === 1) this.#tighten(at);
      if (this.count(at) > maxLeafNodes && !isPoint(this.branches, at)) this.#split(at);
    }
    return this.firstChild(at);
  }

  /**
   * Each entry stores its cluster node's position in the scheduler's node order. This updates those positions
   * after the order changed.
   */
  reorder(order: { nodePosition(node: number): number }): void {
    const { entries } = this;
    for (const leaf of this.#leaves())
      for (let left = this.count(leaf), at = this.block(leaf); left > 0; left--, at += Entry.Size)
        entries[at + Entry.Position] = order.nodePosition(entries[at + Entry.Node] as number);
  }

  #leaves(): number[] {
    const all: number[] = [];
    for (let at: number = BranchId.Root; at < this.#branchesEnd; at += Branch.Size)
      if (this.firstChild(at) === BranchId.None) all.push(at);
    return all;
  }

  #parentOf(at: number): number {
    return this.branches[at + Branch.Parent] as number;
  }

  #writeEntry(leaf: number, nth: number, from: Int32Array, entry: number): void {
    const { entries } = this;
    const to = this.block(leaf) + nth * Entry.Size;
    for (let i = 0; i < Entry.Size; i++) entries[to + i] = from[entry + i] as number;
    this.#rows.setEntry(from[entry + Entry.Node] as number, leaf, nth);
  }

  #tighten(leaf: number): void {
    const { branches } = this;
    branches[leaf + Branch.IsLoose] = 0;
    enclose(branches, leaf, this.entries, this.block(leaf), this.count(leaf));
    let at = this.#parentOf(leaf);
    while (
      at !== BranchId.None &&
      unite(branches, at, this.firstChild(at), this.firstChild(at) + Branch.Size)
    )
      at = this.#parentOf(at);
  }

  /**
   * Splits a leaf at the middle of the longest side of its bounding box. The box must be minimal and its
   * cluster nodes must not all have the same usage, so that neither half is empty.
   */
  #split(leaf: number): void {
    const firstChild = this.#branchesEnd;
    this.#branchesEnd += 2 * Branch.Size;
    if (this.#branchesEnd > this.branches.length)
      this.branches = withLength(this.branches, 2 * this.#branchesEnd);
    const { branches, entries } = this;
    const axis = this.#longestSide(leaf);
    const low = branches[leaf + axis] as number;
    const high = branches[leaf + Branch.High + axis] as number;
    const splitValue = (low + high + 1) >> 1;
    const block = this.block(leaf);
    const count = this.count(leaf);
    const first = partition(entries, block, count, axis, splitValue);
    const space = branches[leaf + Branch.Capacity] as number;
    const firstSpace = Math.floor((space * first) / count);
    const secondBlock = block + firstSpace * Entry.Size;
    entries.copyWithin(secondBlock, block + first * Entry.Size, block + count * Entry.Size);
    this.#makeLeaf(firstChild, leaf, block, first, firstSpace);
    this.#makeLeaf(firstChild + Branch.Size, leaf, secondBlock, count - first, space - firstSpace);
    branches[leaf + Branch.FirstChild] = firstChild;
    branches[leaf + Branch.Axis] = axis;
    branches[leaf + Branch.SplitValue] = splitValue;
  }

  #longestSide(at: number): number {
    let found = 0;
    for (let axis = 0, longest = 0; axis < Axis.Count; axis++) {
      const side = (this.branches[at + Branch.High + axis] as number) - (this.branches[at + axis] as number);
      if (side <= longest) continue;
      found = axis;
      longest = side;
    }
    return found;
  }

  /**
   * Creates a leaf of the k-d tree for `count` cluster nodes whose entries are already stored at offset
   * `block`.
   */
  #makeLeaf(at: number, parent: number, block: number, count: number, space: number): void {
    const { branches, entries } = this;
    branches[at + Branch.Parent] = parent;
    branches[at + Branch.FirstChild] = BranchId.None;
    branches[at + Branch.Count] = count;
    branches[at + Branch.Block] = block;
    branches[at + Branch.Capacity] = space;
    branches[at + Branch.IsLoose] = 0;
    enclose(branches, at, entries, block, count);
    for (let nth = 0; nth < count; nth++)
      this.#rows.setEntry(entries[block + nth * Entry.Size + Entry.Node] as number, at, nth);
  }

  /**
   * Moves a full leaf's entries to a larger block at the end of `entries`. If there is no space, or the leaf
   * is the root, it rebuilds the tree as one leaf instead. Returns the leaf that holds those entries
   * afterwards.
   */
  #growLeaf(leaf: number): number {
    const count = this.count(leaf);
    const space = spaceFor(count);
    const to = this.#entriesEnd;
    if (leaf === BranchId.Root || to + space * Entry.Size > this.entries.length) {
      this.#collapse();
      return BranchId.Root;
    }
    this.#entriesEnd += space * Entry.Size;
    this.entries.copyWithin(to, this.block(leaf), this.block(leaf) + count * Entry.Size);
    this.branches[leaf + Branch.Block] = to;
    this.branches[leaf + Branch.Capacity] = space;
    return leaf;
  }

  /**
   * Collapses the k-d tree into one leaf. This also reclaims the unused space in `entries`, which builds up
   * as leaves grow or merge.
   */
  #collapse(): void {
    let count = 0;
    for (const leaf of this.#leaves().sort((a, b) => this.block(a) - this.block(b))) {
      this.entries.copyWithin(
        count * Entry.Size,
        this.block(leaf),
        this.block(leaf) + this.count(leaf) * Entry.Size,
      );
      count += this.count(leaf);
    }
    const space = spaceFor(count);
    this.#entriesEnd = space * Entry.Size;
    if (this.entries.length < 3 * this.#entriesEnd)
      this.entries = withLength(this.entries.subarray(0, count * Entry.Size), 4 * this.#entriesEnd);
    this.#branchesEnd = Branch.Size;
    this.steps = 0;
    this.#makeLeaf(BranchId.Root, BranchId.None, 0, count, space);
  }
}

function spaceFor(count: number): number {
  return count + (count >> 1) + SPARE;
}

/**
 * Moves the entries whose value on `axis` is less than `splitValue` to the front, and returns their number.
 */
function partition(
  entries: Int32Array,
  from: number,
  count: number,
  axis: number,
  splitValue: number,
): number {
  let low = from;
  let high = from + (count - 1) * Entry.Size;
  for (;;) {
    while (low <= high && (entries[low + axis] as number) < splitValue) low += Entry.Size;
    while (low <= high && (entries[high + axis] as number) >= splitValue) high -= Entry.Size;
    if (low > high) return (low - from) / Entry.Size;
    for (let i = 0; i < Entry.Size; i++) {
      const swapped = entries[low + i] as number;
      entries[low + i] = entries[high + i] as number;
      entries[high + i] = swapped;
    }
  }
}
