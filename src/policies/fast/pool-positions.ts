import { countBits, setBit } from "../../base/units/bits.js";
import type { SchedulerCache } from "../framework/cache.js";
import type { ResourcePools } from "./resource-pools.js";

/**
 * Keeps one bitmap for each set of equivalent nodes with the same capacity (`Pool`). The bitmap says where
 * the set's nodes are in the scheduler's node order.
 */
export class PoolPositions {
  readonly #cache: SchedulerCache;
  readonly #pools: ResourcePools;
  #order: Int32Array = new Int32Array(0);
  #membership = -1;
  /** One bitmap of node positions per set of equivalent nodes with the same capacity, built on first use. */
  #members: Int32Array[] = [];
  /** `#before[i][word]` is the number of set bits in the bitmap `#members[i]` before that 32-bit word. */
  #before: Int32Array[] = [];
  /**
   * Incremented when nodes were added or removed, or moved to another set of equivalent nodes with the same
   * capacity.
   */
  version = 0;

  constructor(cache: SchedulerCache, pools: ResourcePools) {
    this.#cache = cache;
    this.#pools = pools;
  }

  /** The node order as of the last {@link refresh}. */
  get order(): Int32Array {
    return this.#order;
  }

  /** The length of a bitmap in 32-bit words. */
  get words(): number {
    return (this.#order.length + 31) >> 5;
  }

  refresh(): void {
    const { nodeOrder } = this.#cache;
    const { membership } = this.#pools;
    if (this.#order === nodeOrder && this.#membership === membership) return;
    this.#order = nodeOrder;
    this.#membership = membership;
    this.#members = [];
    this.version++;
  }

  of(pool: number): Int32Array {
    if (this.#members.length === 0) {
      const order = this.#order;
      this.#members = this.#pools.all.map(() => new Int32Array(this.words));
      for (let position = 0; position < order.length; position++) {
        const members = this.#members[this.#pools.poolOf(order[position] as number)?.index ?? -1];
        if (members !== undefined) setBit(members, position);
      }
      this.#before = this.#members.map(prefixCounts);
    }
    return this.#members[pool] as Int32Array;
  }

  /**
   * Returns how many nodes of this set of equivalent nodes with the same capacity come before `position` in
   * the node order. `~(-1 << n)` masks the lowest n bits of the last word.
   */
  countBefore(pool: number, position: number): number {
    const members = this.of(pool);
    const word = position >> 5;
    const inWord =
      (position & 31) === 0 ? 0 : countBits((members[word] as number) & ~(-1 << (position & 31)));
    return ((this.#before[pool] as Int32Array)[word] as number) + inWord;
  }
}

/** Returns the number of set bits before each word, followed by the total. */
function prefixCounts(bits: Int32Array): Int32Array<ArrayBuffer> {
  const sums = new Int32Array(bits.length + 1);
  for (let word = 0; word < bits.length; word++)
    sums[word + 1] = (sums[word] as number) + countBits(bits[word] as number);
  return sums;
}
