import { between, clearBit, countBits, hasBit, kthBit, setBit } from "../../base/units/bits.js";
import type { PoolPlaces } from "./pool-places.js";

/** Places are counted by blocks of so many words of 32, and by spans of so many. */
const enum Words {
  BlockBits = 3,
  Block = 1 << BlockBits,
  SpanBits = 7,
  Span = 1 << SpanBits,
}

type Places = Pick<PoolPlaces, "order" | "words" | "of">;

/** More than there are places. */
const ALL = 2 ** 29;

/**
 * Some places of the order of nodes. How many of them the chosen pools have in a stretch, and which is the k-th, is found in a few dozen
 * steps however long it is. Valid as long as nodes stay in their pools.
 */
export class CountedPlaces {
  /** By pool: how many it has. */
  readonly counts: Int32Array;
  readonly #places: Places;
  readonly #bits: Int32Array;
  /** A row for each pool: its counts by block, then from {@link #firstSpan} on by span. */
  readonly #sums: Uint16Array;
  readonly #firstSpan: number;
  readonly #row: number;
  /** The first {@link #chosenCount} of both: pools, and where their nodes stand. */
  readonly #chosen: number[] = [];
  readonly #members: Int32Array[] = [];
  #chosenCount = 0;
  /** Left out for a while: a place, then its pool. */
  readonly #missing: number[] = [];
  #missingEnd = 0;

  constructor(places: Places, pools: number) {
    this.#places = places;
    this.counts = new Int32Array(pools);
    this.#bits = new Int32Array(places.words);
    this.#firstSpan = (places.words >> Words.BlockBits) + 1;
    this.#row = this.#firstSpan + (places.words >> Words.SpanBits) + 1;
    this.#sums = new Uint16Array(pools * this.#row);
  }

  get bytes(): number {
    return this.#bits.byteLength + this.#sums.byteLength + this.counts.byteLength;
  }

  has(place: number): boolean {
    return hasBit(this.#bits, place);
  }

  /** A node of the pool stands there, and it is not one of them yet. */
  add(place: number, pool: number): void {
    setBit(this.#bits, place);
    this.#count(place >> 5, pool, 1);
  }

  /** It is one of them, and of this pool. */
  delete(place: number, pool: number): void {
    clearBit(this.#bits, place);
    this.#count(place >> 5, pool, -1);
  }

  /** As {@link delete}, until {@link restore}; nothing else changes meanwhile. */
  leaveOut(place: number, pool: number): void {
    this.delete(place, pool);
    this.#missing[this.#missingEnd++] = place;
    this.#missing[this.#missingEnd++] = pool;
  }

  restore(): void {
    const missing = this.#missing;
    for (let i = 0; i < this.#missingEnd; i += 2) this.add(missing[i] as number, missing[i + 1] as number);
    this.#missingEnd = 0;
  }

  clear(pool: number): void {
    if (this.counts[pool] === 0) return;
    const bits = this.#bits;
    const members = this.#places.of(pool);
    for (let word = 0; word < bits.length; word++)
      bits[word] = (bits[word] as number) & ~(members[word] as number);
    this.#sums.fill(0, pool * this.#row, (pool + 1) * this.#row);
    this.counts[pool] = 0;
  }

  chooseNone(): void {
    this.#chosenCount = 0;
  }

  /** Besides those chosen so far. What follows is about the places of chosen pools. */
  choose(pool: number): void {
    this.#members[this.#chosenCount] = this.#places.of(pool);
    this.#chosen[this.#chosenCount++] = pool;
  }

  /** Whose place it is; -1 where it is not one of them. */
  poolAt(place: number): number {
    if (!this.has(place)) return -1;
    for (let i = 0; i < this.#chosenCount; i++)
      if (hasBit(this.#members[i] as Int32Array, place)) return this.#chosen[i] as number;
    return -1;
  }

  /** How many are among so many places from `start` on, around. */
  countIn(start: number, length: number): number {
    const total = this.#places.order.length;
    const end = start + length;
    const left = ~this.#pass(start, Math.min(end, total), ALL);
    return ALL - (end > total ? ~this.#pass(0, end - total, left) : left);
  }

  /** The `k`-th from 0, counted from `start` and around. There are more than `k`. */
  nth(k: number, start: number): number {
    const place = this.#pass(start, this.#places.order.length, k | 0);
    return place >= 0 ? place : this.#pass(0, start, ~place);
  }

  /** Passes `k` of them from `from` on and returns the next. Where `end` comes first: `~n`, and n are still to pass. */
  #pass(from: number, end: number, k: number): number {
    const first = from >> 5;
    const last = (end - 1) >> 5;
    let left = k;
    for (let word = first; word <= last; ) {
      if (word > first && (word & (Words.Block - 1)) === 0 && word + Words.Block <= last) {
        const isSpan = (word & (Words.Span - 1)) === 0 && word + Words.Span <= last;
        const inSpan = isSpan ? this.#sum(this.#firstSpan + (word >> Words.SpanBits)) : ALL + 1;
        const passed = inSpan <= left ? inSpan : this.#sum(word >> Words.BlockBits);
        if (passed <= left) {
          word += inSpan <= left ? Words.Span : Words.Block;
          left -= passed;
          continue;
        }
      }
      const bits = this.#word(word) & (word === first || word === last ? between(word, from, end) : -1);
      const here = countBits(bits);
      if (left < here) return 32 * word + kthBit(bits, left);
      left -= here;
      word++;
    }
    return ~left;
  }

  #count(word: number, pool: number, by: 1 | -1): void {
    const sums = this.#sums;
    const block = pool * this.#row + (word >> Words.BlockBits);
    const span = pool * this.#row + this.#firstSpan + (word >> Words.SpanBits);
    sums[block] = (sums[block] as number) + by;
    sums[span] = (sums[span] as number) + by;
    this.counts[pool] = (this.counts[pool] as number) + by;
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
