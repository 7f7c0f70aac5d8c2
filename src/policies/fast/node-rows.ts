import { withLength } from "../../base/units/columns.js";
import { Axis } from "./layout.js";
import type { Capacity, ResourceQuery } from "./resource-query.js";

/** Offsets in a row viewed as doubles. A row starts with the node's usage by {@link Axis}. */
const enum Amount {
  CpuFree = 4,
  MemoryFree,
  Row = 8,
}

/** Offsets in a row viewed as 32-bit integers. These four fields occupy the last two doubles. */
const enum IntField {
  Pool = 12,
  PendingChange,
  /** The node's leaf, or -1 if the node accepts no more pods and is therefore in no tree. */
  Leaf,
  EntryIndex,
  Row,
}

/**
 * Stores everything that the search knows about a node, as of the last refresh, in one 64-byte row, so that
 * one cache miss loads all of it.
 */
export class NodeRows {
  #amounts = new Float64Array(0);
  #ints = new Int32Array(0);

  /** One more than the highest node id that has been marked as changed. */
  nodeIdsEnd = 0;

  /** Returns the index of the node's pool, or -1 if it is in none. */
  poolOf(node: number): number {
    return node < this.nodeIdsEnd ? (this.#ints[node * IntField.Row + IntField.Pool] as number) : -1;
  }

  /** Returns true if the node is in a pool and has a free pod slot. */
  acceptsPods(node: number): boolean {
    return node < this.nodeIdsEnd && this.leafOf(node) >= 0;
  }

  /** Like {@link memoryFree}, this returns Infinity if the node is in no pool. */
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

  /** See {@link ResourceQuery.score}. */
  score(query: ResourceQuery, capacity: Capacity, node: number): number {
    return query.score(capacity, this.#amounts, node * Amount.Row);
  }

  /**
   * Writes the row of a node that has been marked as changed before and is currently in no tree. `used` holds
   * its usage by axis from offset `at` on.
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

  /** Removes the nodes with ids in `[from, end)` from their pools. Pending changes are kept. */
  clear(from = 0, end = this.#ints.length / IntField.Row): void {
    for (let node = from; node < end; node++) {
      this.#amounts[node * Amount.Row + Amount.CpuFree] = Number.POSITIVE_INFINITY;
      this.#amounts[node * Amount.Row + Amount.MemoryFree] = Number.POSITIVE_INFINITY;
      this.#ints[node * IntField.Row + IntField.Pool] = -1;
      this.setEntry(node, -1, 0);
    }
  }

  /** Records where the node is in its tree: the leaf, and the index of its entry in that leaf. */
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
   * Records a pending change. `kind` must be above 0, and the greatest of several kinds is kept. Returns true
   * if the node had no pending change.
   */
  markChanged(node: number, kind: number): boolean {
    if (node * IntField.Row >= this.#ints.length) this.#grow(2 * node + 64);
    if (node >= this.nodeIdsEnd) this.nodeIdsEnd = node + 1;
    const before = this.#ints[node * IntField.Row + IntField.PendingChange] as number;
    if (kind > before) this.#ints[node * IntField.Row + IntField.PendingChange] = kind;
    return before === 0;
  }

  /** Returns the node's pending change and clears it. */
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
