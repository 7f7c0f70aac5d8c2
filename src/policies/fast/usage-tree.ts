/**
 * Nodes of one capacity in a tree over what is in use on them, with a bounding box at each branch. A leaf is halved when somebody looks
 * into it, not when it grows: the tree is fine where the best nodes are, and all others lie in a few large leaves. So it stays small
 * enough for the processor's caches however many nodes there are, and a node moves in a few steps.
 */
import { withLength } from "../../base/units/columns.js";
import { enclose, extend, isOnBorder, isPoint, unite } from "./boxes.js";
import { At, Axis, Branch, Entry, Leaf } from "./layout.js";
import type { NodeRows } from "./node-rows.js";
import type { Capacity } from "./resource-worth.js";
import { shareOf } from "./share-judge.js";

/** Entries that a block has space for besides those that go by its nodes. */
const SPARE = 8;
/**
 * The best nodes are elsewhere as time goes by, and leave branches behind. After so many steps down the tree for each of its nodes it
 * is one leaf again: halving it anew costs a small part of these steps.
 */
const STEPS_A_NODE = 64;
const STEPS_ANYWAY = 8192;

/** Of the node that is added. */
const ADDED = new Int32Array(Entry.Size);

export class UsageTree {
  /** Read only, like {@link entries}, and others after {@link add} and {@link open}. */
  branches = new Int32Array(Branch.Size);
  entries = new Int32Array(0);
  readonly capacity: Capacity;
  readonly #rows: NodeRows;
  #branchesEnd: number = Branch.Size;
  #entriesEnd = 0;
  /** Down the tree, since it was one leaf; who searches it counts its own. */
  steps = 0;

  constructor(capacity: Capacity, rows: NodeRows) {
    this.capacity = capacity;
    this.#rows = rows;
    this.#makeLeaf(At.Root, At.None, 0, 0, 0);
  }

  /** Nodes of the branch. */
  count(at: number): number {
    return this.branches[at + Branch.Count] as number;
  }

  /** The first of the two branches below; {@link At.None} of a leaf. */
  below(at: number): number {
    return this.branches[at + Branch.Below] as number;
  }

  /** Where the leaf's entries begin. */
  block(leaf: number): number {
    return this.branches[leaf + Branch.Block] as number;
  }

  /** The node is in no tree, and its row says what is in use on it. `place`: in the order of nodes. */
  add(node: number, place: number): void {
    const { cpuMax, memoryMax } = this.capacity;
    const rows = this.#rows;
    ADDED[Axis.CpuUsed] = shareOf(rows.used(node, Axis.CpuUsed), cpuMax);
    ADDED[Axis.MemoryUsed] = shareOf(rows.used(node, Axis.MemoryUsed), memoryMax);
    ADDED[Axis.CpuNonZero] = shareOf(rows.used(node, Axis.CpuNonZero), cpuMax);
    ADDED[Axis.MemoryNonZero] = shareOf(rows.used(node, Axis.MemoryNonZero), memoryMax);
    ADDED[Entry.Node] = node;
    ADDED[Entry.Place] = place;
    if (this.steps > STEPS_ANYWAY + STEPS_A_NODE * this.count(At.Root)) this.#gather();
    const { branches } = this;
    let leaf: number = At.Root;
    for (let below = this.below(leaf); below !== At.None; below = this.below(leaf)) {
      const value = ADDED[branches[leaf + Branch.Axis] as number] as number;
      leaf = below + (Branch.Size & ~((value - (branches[leaf + Branch.Border] as number)) >> 31));
      this.steps++;
    }
    if (this.count(leaf) === branches[leaf + Branch.Space]) leaf = this.#makeSpace(leaf);
    this.#seat(leaf, this.count(leaf), ADDED, 0);
    for (let at = leaf, isWider = true; at !== At.None; at = this.#above(at)) {
      branches[at + Branch.Count] = (branches[at + Branch.Count] as number) + 1;
      if (isWider) isWider = extend(branches, at, ADDED, 0);
    }
  }

  /** The node is in this tree. */
  remove(node: number): void {
    const { branches, entries } = this;
    const leaf = this.#rows.leafOf(node);
    const nth = this.#rows.seatOf(node);
    for (let at = leaf; at !== At.None; at = this.#above(at))
      branches[at + Branch.Count] = (branches[at + Branch.Count] as number) - 1;
    const left = this.count(leaf);
    const block = this.block(leaf);
    if (left === 0) this.#tighten(leaf);
    else if (
      branches[leaf + Branch.IsLoose] === 0 &&
      isOnBorder(branches, leaf, entries, block + nth * Entry.Size)
    )
      branches[leaf + Branch.IsLoose] = 1;
    if (nth < left) this.#seat(leaf, nth, entries, block + left * Entry.Size);
    let sparse = leaf;
    while (sparse !== At.Root && this.count(this.#above(sparse)) <= Leaf.Joined) sparse = this.#above(sparse);
    if (sparse !== leaf) this.#join(sparse);
  }

  /** Makes one leaf of a branch, if there is space: the best nodes are taken, and leave boxes that cost more than the few nodes in them. */
  #join(at: number): void {
    const block = this.#entriesEnd;
    if (block + Leaf.Nodes * Entry.Size > this.entries.length) return;
    this.#entriesEnd += Leaf.Nodes * Entry.Size;
    const count = this.count(at);
    this.#moveOut(at, block);
    this.#makeLeaf(at, this.#above(at), block, count, Leaf.Nodes);
  }

  /** The entries of a branch go elsewhere; returns their end. Its leaves stay behind without nodes. */
  #moveOut(at: number, to: number): number {
    const below = this.below(at);
    if (below !== At.None) return this.#moveOut(below + Branch.Size, this.#moveOut(below, to));
    const length = this.count(at) * Entry.Size;
    this.entries.copyWithin(to, this.block(at), this.block(at) + length);
    this.branches[at + Branch.Count] = 0;
    return to + length;
  }

  /** As {@link below}, for somebody who looks at no more than `most` nodes of a leaf: one that has more is halved, unless all are alike. */
  open(at: number, most: number): number {
    if (this.below(at) === At.None) {
      if (this.branches[at + Branch.IsLoose] === 1) this.#tighten(at);
      if (this.count(at) > most && !isPoint(this.branches, at)) this.#halve(at);
    }
    return this.below(at);
  }

  /** The order of nodes has changed. */
  reorder(order: { nodePosition(node: number): number }): void {
    const { entries } = this;
    for (const leaf of this.#leaves())
      for (let left = this.count(leaf), at = this.block(leaf); left > 0; left--, at += Entry.Size)
        entries[at + Entry.Place] = order.nodePosition(entries[at + Entry.Node] as number);
  }

  #leaves(): number[] {
    const all: number[] = [];
    for (let at: number = At.Root; at < this.#branchesEnd; at += Branch.Size)
      if (this.below(at) === At.None) all.push(at);
    return all;
  }

  #above(at: number): number {
    return this.branches[at + Branch.Above] as number;
  }

  #seat(leaf: number, nth: number, from: Int32Array, entry: number): void {
    const { entries } = this;
    const to = this.block(leaf) + nth * Entry.Size;
    for (let i = 0; i < Entry.Size; i++) entries[to + i] = from[entry + i] as number;
    this.#rows.seat(from[entry + Entry.Node] as number, leaf, nth);
  }

  #tighten(leaf: number): void {
    const { branches } = this;
    branches[leaf + Branch.IsLoose] = 0;
    enclose(branches, leaf, this.entries, this.block(leaf), this.count(leaf));
    let at = this.#above(leaf);
    while (at !== At.None && unite(branches, at, this.below(at), this.below(at) + Branch.Size))
      at = this.#above(at);
  }

  /** Across the middle of its longest side. The box is tight and no point: both halves have nodes. */
  #halve(leaf: number): void {
    const below = this.#branchesEnd;
    this.#branchesEnd += 2 * Branch.Size;
    if (this.#branchesEnd > this.branches.length)
      this.branches = withLength(this.branches, 2 * this.#branchesEnd);
    const { branches, entries } = this;
    const axis = this.#longestSide(leaf);
    const low = branches[leaf + axis] as number;
    const high = branches[leaf + Branch.High + axis] as number;
    const border = (low + high + 1) >> 1;
    const block = this.block(leaf);
    const count = this.count(leaf);
    const first = partition(entries, block, count, axis, border);
    const space = branches[leaf + Branch.Space] as number;
    const firstSpace = Math.floor((space * first) / count);
    const secondBlock = block + firstSpace * Entry.Size;
    entries.copyWithin(secondBlock, block + first * Entry.Size, block + count * Entry.Size);
    this.#makeLeaf(below, leaf, block, first, firstSpace);
    this.#makeLeaf(below + Branch.Size, leaf, secondBlock, count - first, space - firstSpace);
    branches[leaf + Branch.Below] = below;
    branches[leaf + Branch.Axis] = axis;
    branches[leaf + Branch.Border] = border;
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

  /** Of entries that are there already. */
  #makeLeaf(at: number, above: number, block: number, count: number, space: number): void {
    const { branches, entries } = this;
    branches[at + Branch.Above] = above;
    branches[at + Branch.Below] = At.None;
    branches[at + Branch.Count] = count;
    branches[at + Branch.Block] = block;
    branches[at + Branch.Space] = space;
    branches[at + Branch.IsLoose] = 0;
    enclose(branches, at, entries, block, count);
    for (let nth = 0; nth < count; nth++)
      this.#rows.seat(entries[block + nth * Entry.Size + Entry.Node] as number, at, nth);
  }

  /** Moves a full leaf to a larger block behind all others; returns the leaf that has its nodes now. */
  #makeSpace(leaf: number): number {
    const count = this.count(leaf);
    const space = spaceFor(count);
    const to = this.#entriesEnd;
    if (leaf === At.Root || to + space * Entry.Size > this.entries.length) {
      this.#gather();
      return At.Root;
    }
    this.#entriesEnd += space * Entry.Size;
    this.entries.copyWithin(to, this.block(leaf), this.block(leaf) + count * Entry.Size);
    this.branches[leaf + Branch.Block] = to;
    this.branches[leaf + Branch.Space] = space;
    return leaf;
  }

  /** All nodes into one leaf, which frees the blocks that leaves have moved out of. */
  #gather(): void {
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
    this.#makeLeaf(At.Root, At.None, 0, count, space);
  }
}

function spaceFor(count: number): number {
  return count + (count >> 1) + SPARE;
}

/** Moves entries with less than the border on this axis before the others, and returns how many they are. */
function partition(entries: Int32Array, from: number, count: number, axis: number, border: number): number {
  let low = from;
  let high = from + (count - 1) * Entry.Size;
  for (;;) {
    while (low <= high && (entries[low + axis] as number) < border) low += Entry.Size;
    while (low <= high && (entries[high + axis] as number) >= border) high -= Entry.Size;
    if (low > high) return (low - from) / Entry.Size;
    for (let i = 0; i < Entry.Size; i++) {
      const swapped = entries[low + i] as number;
      entries[low + i] = entries[high + i] as number;
      entries[high + i] = swapped;
    }
  }
}
