/**
 * A bitmap with one bit per node, in the scheduler's node order. It can quickly count its members in a range
 * and find its k-th member. Tie-breaking needs the k-th tied node from the start index, and
 * `percentageOfNodesToScore` needs the number of feasible nodes in a range. Counting bits one word at a time
 * would take time proportional to the cluster size.
 *
 * So the bitmap also stores the number of set bits in every block (256 nodes) and every span (4,096 nodes),
 * separately for each set of equivalent nodes with the same capacity. A lookup skips whole spans and blocks
 * by their counts and reads single words only at the ends.
 */
import { clearBit, countBits, hasBit, kthBit, rangeMask, setBit } from "../../base/units/bits.js";
import type { PoolPositions } from "./pool-positions.js";

/**
 * The sizes of a block (256 positions) and of a span (4,096 positions), in 32-bit words. The set keeps a
 * count of the members in each block and span.
 */
const enum Words {
  BlockBits = 3,
  Block = 1 << BlockBits,
  SpanBits = 7,
  Span = 1 << SpanBits,
}

type Positions = Pick<PoolPositions, "order" | "words" | "of">;

/** A count that is larger than any number of positions. */
const UNLIMITED = 2 ** 29;

/**
 * A set of nodes, identified by their positions in the scheduler's node order. Each node belongs to a `Pool`
 * (equivalent nodes with the same capacity). `poolAt`, `countIn` and `nth` see only the nodes whose `Pool`
 * was selected with {@link choose}. The set is valid as long as no node changes its `Pool` or position.
 */
export class PositionSet {
  /** For each set of equivalent nodes with the same capacity, how many of its nodes are in this bitmap. */
  readonly counts: Int32Array;
  readonly #positions: Positions;
  readonly #bits: Int32Array;
  /**
   * One row per set of equivalent nodes with the same capacity. A row says how many of those nodes are in the
   * bitmap, for each block of 256 positions. From index {@link #firstSpan} on, it holds the same counts for
   * each span of 4,096 positions.
   */
  readonly #sums: Uint16Array;
  readonly #firstSpan: number;
  readonly #row: number;
  /**
   * The sets of equivalent nodes with the same capacity that were selected with {@link choose}, and a bitmap
   * of the node positions of each. Only the first {@link #chosenCount} entries are valid.
   */
  readonly #chosen: number[] = [];
  readonly #members: Int32Array[] = [];
  #chosenCount = 0;
  /**
   * The nodes that {@link exclude} has temporarily removed. Each takes two entries, which are the arguments
   * of that call.
   */
  readonly #excluded: number[] = [];
  #excludedEnd = 0;

  constructor(positions: Positions, pools: number) {
    this.#positions = positions;
    this.counts = new Int32Array(pools);
    this.#bits = new Int32Array(positions.words);
    this.#firstSpan = (positions.words >> Words.BlockBits) + 1;
    this.#row = this.#firstSpan + (positions.words >> Words.SpanBits) + 1;
    this.#sums = new Uint16Array(pools * this.#row);
  }

  get bytes(): number {
    return this.#bits.byteLength + this.#sums.byteLength + this.counts.byteLength;
  }

  has(position: number): boolean {
    return hasBit(this.#bits, position);
  }

  /**
   * Adds the node at this position, which must not be a member yet. `pool` must be the index of the node's
   * set of equivalent nodes with the same capacity.
   */
  add(position: number, pool: number): void {
    setBit(this.#bits, position);
    this.#count(position >> 5, pool, 1);
  }

  /**
   * Removes the node at this position, which must be a member. `pool` must be the index of the node's set of
   * equivalent nodes with the same capacity.
   */
  delete(position: number, pool: number): void {
    clearBit(this.#bits, position);
    this.#count(position >> 5, pool, -1);
  }

  /** Deletes a position until {@link restore} is called. Nothing else may change the set in between. */
  exclude(position: number, pool: number): void {
    this.delete(position, pool);
    this.#excluded[this.#excludedEnd++] = position;
    this.#excluded[this.#excludedEnd++] = pool;
  }

  restore(): void {
    const excluded = this.#excluded;
    for (let i = 0; i < this.#excludedEnd; i += 2) this.add(excluded[i] as number, excluded[i + 1] as number);
    this.#excludedEnd = 0;
  }

  clear(pool: number): void {
    if (this.counts[pool] === 0) return;
    const bits = this.#bits;
    const members = this.#positions.of(pool);
    for (let word = 0; word < bits.length; word++)
      bits[word] = (bits[word] as number) & ~(members[word] as number);
    this.#sums.fill(0, pool * this.#row, (pool + 1) * this.#row);
    this.counts[pool] = 0;
  }

  chooseNone(): void {
    this.#chosenCount = 0;
  }

  /**
   * Selects one more set of equivalent nodes with the same capacity. `poolAt`, `countIn` and `nth` see only
   * the selected nodes.
   */
  choose(pool: number): void {
    this.#members[this.#chosenCount] = this.#positions.of(pool);
    this.#chosen[this.#chosenCount++] = pool;
  }

  /**
   * Returns the index of the set of equivalent nodes with the same capacity that contains the node at this
   * position. Returns -1 if the node is not in the bitmap, or was not selected with {@link choose}.
   */
  poolAt(position: number): number {
    if (!this.has(position)) return -1;
    for (let i = 0; i < this.#chosenCount; i++)
      if (hasBit(this.#members[i] as Int32Array, position)) return this.#chosen[i] as number;
    return -1;
  }

  /** Counts the members among `length` positions from `start` on, wrapping at the end. */
  countIn(start: number, length: number): number {
    const total = this.#positions.order.length;
    const end = start + length;
    const remaining = ~this.#skip(start, Math.min(end, total), UNLIMITED);
    return UNLIMITED - (end > total ? ~this.#skip(0, end - total, remaining) : remaining);
  }

  /**
   * Returns the `k`-th member (from 0), counting from `start` and wrapping at the end. There must be more
   * than `k` members.
   */
  nth(k: number, start: number): number {
    const position = this.#skip(start, this.#positions.order.length, k | 0);
    return position >= 0 ? position : this.#skip(0, start, ~position);
  }

  /**
   * Skips `k` members from position `from` on and returns the next one. If it reaches `end` first, it returns
   * `~n` (a negative number), where n members remain to be skipped.
   */
  #skip(from: number, end: number, k: number): number {
    const first = from >> 5;
    const last = (end - 1) >> 5;
    let remaining = k;
    for (let word = first; word <= last; ) {
      if (word > first && (word & (Words.Block - 1)) === 0 && word + Words.Block <= last) {
        const isSpan = (word & (Words.Span - 1)) === 0 && word + Words.Span <= last;
        const inSpan = isSpan ? this.#sum(this.#firstSpan + (word >> Words.SpanBits)) : UNLIMITED + 1;
        const skipped = inSpan <= remaining ? inSpan : this.#sum(word >> Words.BlockBits);
        if (skipped <= remaining) {
          word += inSpan <= remaining ? Words.Span : Words.Block;
          remaining -= skipped;
          continue;
        }
      }
      const bits = this.#word(word) & (word === first || word === last ? rangeMask(word, from, end) : -1);
      const inWord = countBits(bits);
      if (remaining < inWord) return 32 * word + kthBit(bits, remaining);
      remaining -= inWord;
      word++;
    }
    return ~remaining;
  }

  #count(word: number, pool: number, delta: 1 | -1): void {
    const sums = this.#sums;
    const block = pool * this.#row + (word >> Words.BlockBits);
    const span = pool * this.#row + this.#firstSpan + (word >> Words.SpanBits);
    sums[block] = (sums[block] as number) + delta;
    sums[span] = (sums[span] as number) + delta;
    this.counts[pool] = (this.counts[pool] as number) + delta;
  }

  #sum(at: number): number {
    let sum = 0;
    for (let i = 0; i < this.#chosenCount; i++)
      sum += this.#sums[(this.#chosen[i] as number) * this.#row + at] as number;
    return sum;
  }

  #word(at: number): number {
    let members = 0;
    for (let i = 0; i < this.#chosenCount; i++) members |= (this.#members[i] as Int32Array)[at] as number;
    return members & (this.#bits[at] as number);
  }
}
