import { withLength } from "../../base/units/columns.js";
import { Axis } from "./layout.js";
import type { Capacity, ResourceWorth } from "./resource-worth.js";

/** A row begins with what is in use, by axis. */
const enum Amount {
  CpuFree = 4,
  MemoryFree,
  Row = 8,
}

/** Its last two amounts are four whole numbers. */
const enum Whole {
  Pool = 12,
  News,
  /** -1: the node takes no pod, and so is in no tree. */
  Leaf,
  Seat,
  Row,
}

/** All that the search knows of a node, as last counted, side by side: one wait for memory brings it. */
export class NodeRows {
  #amounts = new Float64Array(0);
  #wholes = new Int32Array(0);

  /** There has been no news of higher ones. */
  nodeIdsEnd = 0;

  /** The pool's place among all; -1: the node is in none. */
  poolOf(node: number): number {
    return node < this.nodeIdsEnd ? (this.#wholes[node * Whole.Row + Whole.Pool] as number) : -1;
  }

  /** Is it in a pool, and may have another pod? */
  isOpen(node: number): boolean {
    return node < this.nodeIdsEnd && this.leafOf(node) >= 0;
  }

  /** Infinity, like {@link memoryFree}, where the node is in no pool. */
  cpuFree(node: number): number {
    return this.#amounts[node * Amount.Row + Amount.CpuFree] as number;
  }

  memoryFree(node: number): number {
    return this.#amounts[node * Amount.Row + Amount.MemoryFree] as number;
  }

  used(node: number, axis: Axis): number {
    return this.#amounts[node * Amount.Row + axis] as number;
  }

  fits({ cpuMilli, memoryBytes }: ResourceWorth, node: number): boolean {
    return this.isOpen(node) && cpuMilli <= this.cpuFree(node) && memoryBytes <= this.memoryFree(node);
  }

  /** See {@link ResourceWorth.score}. */
  score(worth: ResourceWorth, capacity: Capacity, node: number): number {
    return worth.score(capacity, this.#amounts, node * Amount.Row);
  }

  /** Of a node that there has been news of, and that is in no tree. `used` has the amounts by axis from `at` on. */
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
    this.#wholes[node * Whole.Row + Whole.Pool] = pool;
    this.seat(node, isFull ? -1 : 0, 0);
  }

  /** The nodes with ids from `from` to before `end` are in no pool; news stay. */
  clear(from = 0, end = this.#wholes.length / Whole.Row): void {
    for (let node = from; node < end; node++) {
      this.#amounts[node * Amount.Row + Amount.CpuFree] = Number.POSITIVE_INFINITY;
      this.#amounts[node * Amount.Row + Amount.MemoryFree] = Number.POSITIVE_INFINITY;
      this.#wholes[node * Whole.Row + Whole.Pool] = -1;
      this.seat(node, -1, 0);
    }
  }

  /** Where the node is in its tree: the leaf, and which of its entries. */
  seat(node: number, leaf: number, nth: number): void {
    this.#wholes[node * Whole.Row + Whole.Leaf] = leaf;
    this.#wholes[node * Whole.Row + Whole.Seat] = nth;
  }

  leafOf(node: number): number {
    return this.#wholes[node * Whole.Row + Whole.Leaf] as number;
  }

  seatOf(node: number): number {
    return this.#wholes[node * Whole.Row + Whole.Seat] as number;
  }

  /** What has happened to the node since it was counted. Of several news the greatest counts; all are above 0. True of the first. */
  tell(node: number, news: number): boolean {
    if (node * Whole.Row >= this.#wholes.length) this.#grow(2 * node + 64);
    if (node >= this.nodeIdsEnd) this.nodeIdsEnd = node + 1;
    const before = this.#wholes[node * Whole.Row + Whole.News] as number;
    if (news > before) this.#wholes[node * Whole.Row + Whole.News] = news;
    return before === 0;
  }

  /** What was told since the last call. */
  takeNews(node: number): number {
    const news = this.#wholes[node * Whole.Row + Whole.News] as number;
    this.#wholes[node * Whole.Row + Whole.News] = 0;
    return news;
  }

  #grow(nodeIdsEnd: number): void {
    const known = this.#wholes.length / Whole.Row;
    this.#wholes = withLength(this.#wholes, nodeIdsEnd * Whole.Row);
    this.#amounts = new Float64Array(this.#wholes.buffer);
    this.clear(known);
  }
}
