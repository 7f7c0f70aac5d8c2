import { withLength } from "../../base/units/columns.js";
import { Axis } from "./layout.js";
import type { Capacity, ResourceQuery } from "./resource-query.js";

/**
 * Offsets in a node's row when it is read as doubles. The first four values of a row are the node's resource
 * usage, in {@link Axis} order.
 */
const enum Amount {
  CpuFree = 4,
  MemoryFree,
  Row = 8,
}

/**
 * Offsets in a node's row when it is read as 32-bit integers. These four fields occupy the last two doubles.
 */
const enum IntField {
  Pool = 12,
  PendingChange,
  /**
   * The leaf of the k-d tree of node usage that holds the cluster node, or -1 if the node accepts no more
   * pods and is therefore in no tree.
   */
  Leaf,
  EntryIndex,
  Row,
}

/**
 * Stores what the search for the best nodes needs to know about each cluster node in one 64-byte row, so that
 * one CPU cache miss loads all of it. A row holds the node's usage, its free capacity and its place in a k-d
 * tree of node usage. `ResourcePools.refresh` updates the rows.
 */
export class NodeRows {
  #amounts = new Float64Array(0);
  #ints = new Int32Array(0);

  /** One more than the highest node id that has been marked as changed. */
  nodeIdsEnd = 0;

  /**
   * Returns the index of the set of equivalent nodes with the same capacity that the node belongs to, or -1
   * if there is none.
   */
  poolOf(node: number): number {
    return node < this.nodeIdsEnd ? (this.#ints[node * IntField.Row + IntField.Pool] as number) : -1;
  }

  /** Returns true if the node was in the scheduler cache and had a free pod slot at the last refresh. */
  acceptsPods(node: number): boolean {
    return node < this.nodeIdsEnd && this.leafOf(node) >= 0;
  }

  /**
   * Returns the node's free CPU in millicores. Like {@link memoryFree}, it returns Infinity if the node's row
   * is empty, for example because the node was deleted.
   */
  cpuFree(node: number): number {
    return this.#amounts[node * Amount.Row + Amount.CpuFree] as number;
  }

  memoryFree(node: number): number {
    return this.#amounts[node * Amount.Row + Amount.MemoryFree] as number;
  }

  used(node: number, axis: Axis): number {
    return this.#amounts[node * Amount.Row + axis] as number;
  }

  fits({ cpuMilli, memoryBytes }: ResourceQuery, node: number): boolean {
    return this.acceptsPods(node) && cpuMilli <= this.cpuFree(node) && memoryBytes <= this.memoryFree(node);
  }

  /** Returns the node's exact CPU and memory score. See {@link ResourceQuery.score}. */
  score(query: ResourceQuery, capacity: Capacity, node: number): number {
    return query.score(capacity, this.#amounts, node * Amount.Row);
  }

  /**
   * Stores a node's resource usage and free capacity. `pool` identifies its set of equivalent nodes with the
   * same capacity. `used` holds the usage in {@link Axis} order, starting at offset `at`. The node must not
   * be in a k-d tree of node usage, and {@link markChanged} must have been called for it, which allocates its
   * row.
   */
  set(
    node: number,
    pool: number,
    { cpuMax, memoryMax }: Capacity,
    used: Float64Array,
    at: number,
    isFull = false,
  ): void {
    const amounts = this.#amounts;
    const row = node * Amount.Row;
    for (let axis = 0; axis < Axis.Count; axis++) amounts[row + axis] = used[at + axis] as number;
    amounts[row + Amount.CpuFree] = cpuMax - (used[at + Axis.CpuUsed] as number);
    amounts[row + Amount.MemoryFree] = memoryMax - (used[at + Axis.MemoryUsed] as number);
    this.#ints[node * IntField.Row + IntField.Pool] = pool;
    this.setEntry(node, isFull ? -1 : 0, 0);
  }

  /**
   * Empties the rows of the nodes with ids in `[from, end)`. The marks set by {@link markChanged} are kept.
   */
  clear(from = 0, end = this.#ints.length / IntField.Row): void {
    for (let node = from; node < end; node++) {
      this.#amounts[node * Amount.Row + Amount.CpuFree] = Number.POSITIVE_INFINITY;
      this.#amounts[node * Amount.Row + Amount.MemoryFree] = Number.POSITIVE_INFINITY;
      this.#ints[node * IntField.Row + IntField.Pool] = -1;
      this.setEntry(node, -1, 0);
    }
  }

  /**
   * Records where the cluster node is stored in its k-d tree of node usage: the leaf, and the index of its
   * entry in that leaf.
   */
  setEntry(node: number, leaf: number, nth: number): void {
    this.#ints[node * IntField.Row + IntField.Leaf] = leaf;
    this.#ints[node * IntField.Row + IntField.EntryIndex] = nth;
  }

  leafOf(node: number): number {
    return this.#ints[node * IntField.Row + IntField.Leaf] as number;
  }

  entryIndexOf(node: number): number {
    return this.#ints[node * IntField.Row + IntField.EntryIndex] as number;
  }

  /**
   * Marks the node as changed since the last refresh. `kind` says what changed and must be above 0. If the
   * node is already marked, the greater kind is kept. Returns true if the node was not marked before.
   */
  markChanged(node: number, kind: number): boolean {
    if (node * IntField.Row >= this.#ints.length) this.#grow(2 * node + 64);
    if (node >= this.nodeIdsEnd) this.nodeIdsEnd = node + 1;
    const before = this.#ints[node * IntField.Row + IntField.PendingChange] as number;
    if (kind > before) this.#ints[node * IntField.Row + IntField.PendingChange] = kind;
    return before === 0;
  }

  /**
   * Returns the kind of change that {@link markChanged} recorded for the node (0 for none), and clears it.
   */
  takePendingChange(node: number): number {
    const kind = this.#ints[node * IntField.Row + IntField.PendingChange] as number;
    this.#ints[node * IntField.Row + IntField.PendingChange] = 0;
    return kind;
  }

  #grow(nodeIdsEnd: number): void {
    const oldEnd = this.#ints.length / IntField.Row;
    this.#ints = withLength(this.#ints, nodeIdsEnd * IntField.Row);
    this.#amounts = new Float64Array(this.#ints.buffer);
    this.clear(oldEnd);
  }
}
