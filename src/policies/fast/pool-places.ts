import { countBits, setBit } from "../../base/units/bits.js";
import type { SchedulerCache } from "../framework/cache.js";
import type { ResourcePools } from "./resource-pools.js";

/** Where the nodes of each pool stand in the order of nodes: a bit for each place. */
export class PoolPlaces {
  readonly #cache: SchedulerCache;
  readonly #pools: ResourcePools;
  #order: Int32Array = new Int32Array(0);
  #membership = -1;
  /** By pool; empty until somebody asks. */
  #members: Int32Array[] = [];
  /** By pool, then word: how many of its nodes stand before. */
  #before: Int32Array[] = [];
  /** Grows when nodes came, left or changed their pools. */
  version = 0;

  constructor(cache: SchedulerCache, pools: ResourcePools) {
    this.#cache = cache;
    this.#pools = pools;
  }

  /** The nodes in order, as of the last {@link refresh}. */
  get order(): Int32Array {
    return this.#order;
  }

  /** Words of 32 places. */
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
      for (let place = 0; place < order.length; place++) {
        const members = this.#members[this.#pools.poolOf(order[place] as number)?.index ?? -1];
        if (members !== undefined) setBit(members, place);
      }
      this.#before = this.#members.map(sumsOf);
    }
    return this.#members[pool] as Int32Array;
  }

  /** How many nodes of the pool stand before this place. */
  countBefore(pool: number, place: number): number {
    const members = this.of(pool);
    const word = place >> 5;
    const inWord = (place & 31) === 0 ? 0 : countBits((members[word] as number) & ~(-1 << (place & 31)));
    return ((this.#before[pool] as Int32Array)[word] as number) + inWord;
  }
}

/** Of each word, and behind the last one: how many bits are set before it. */
function sumsOf(bits: Int32Array): Int32Array<ArrayBuffer> {
  const sums = new Int32Array(bits.length + 1);
  for (let word = 0; word < bits.length; word++)
    sums[word + 1] = (sums[word] as number) + countBits(bits[word] as number);
  return sums;
}
