import { CountedPlaces } from "./counted-places.js";
import { Score } from "./layout.js";
import type { Pool } from "./pool.js";
import type { PoolPlaces } from "./pool-places.js";
import { Change, type ResourcePools } from "./resource-pools.js";
import type { ResourceWorth } from "./resource-worth.js";
import { searchTree } from "./tree-search.js";
import type { Winners } from "./winners.js";

/** So few best nodes are listed, and those after them are known, too: a sample may have none of the few. */
const MOST_LISTED = 64;
/** Pools share so many places of the list, for each decision looks at all of it. Changes may make it twice as long. */
const LISTED_IN_ALL = 128;

/**
 * The best nodes of each pool for pods that ask for the same, by their resources alone: a few that are listed, and many that are worth
 * as much as each other.
 */
export class KnownNodes {
  /** By pool: what the many are worth. NaN: not known; -Infinity: no node has room but for those listed. */
  readonly best: Float64Array;
  /** Where they stand; nowhere of a pool that is not known. */
  readonly many: CountedPlaces;
  /** *Invariant:* where the many of a pool are known, exactly those of its nodes that are worth more, and what they are worth. */
  readonly listed = new Map<number, number>();
  /** Of each pool. */
  readonly #mostListed: number;
  readonly #pools: ResourcePools;

  /** Nothing is known yet. Valid as long as nodes stay in their pools. */
  constructor(pools: ResourcePools, places: PoolPlaces) {
    this.#pools = pools;
    this.#mostListed = Math.min(MOST_LISTED, Math.floor(LISTED_IN_ALL / pools.all.length));
    this.best = new Float64Array(pools.all.length).fill(Number.NaN);
    this.many = new CountedPlaces(places, pools.all.length);
  }

  get bytes(): number {
    return this.many.bytes + this.best.byteLength;
  }

  /** The node that has changed may be one of the best now, or no longer. `at`: of the change, in {@link ResourcePools.changed}. */
  look(worth: ResourceWorth, at: number): void {
    const pools = this.#pools;
    const { changed } = pools;
    const node = (changed[at + Change.Node] as number) | 0;
    const index = (changed[at + Change.Pool] as number) | 0;
    const best = this.best[index] as number;
    if (Number.isNaN(best)) return;
    const pool = pools.all[index] as Pool;
    const place = (changed[at + Change.Place] as number) | 0;
    const isOne = this.many.has(place);
    const score = worth.score(pool.tree.capacity, changed, at);
    const now = score === Score.NoRoom ? Number.NEGATIVE_INFINITY : score;
    if (!isOne && now < best) {
      // As nearly all.
      if (this.listed.size > 0) this.listed.delete(node);
      return;
    }
    if (now > best) this.listed.set(node, now);
    else this.listed.delete(node);
    if (now === best && now > Number.NEGATIVE_INFINITY) {
      if (isOne) return;
      this.many.add(place, index);
    } else if (isOne) {
      this.many.delete(place, index);
      if (this.many.counts[index] === 0) this.#forget(index);
    }
    if (this.listed.size > 2 * LISTED_IN_ALL) this.#forget(index);
  }

  /** Forgets what is known of pools that have this best total, and few such nodes. False: there is none. `own`: by group. */
  forgetFew(own: Float64Array, best: number): boolean {
    let isAny = false;
    for (const { group, index } of this.#pools.all) {
      const count = this.many.counts[index] as number;
      const total = (own[group] as number) + (this.best[index] as number);
      if (count === 0 || count > this.#mostListed || total !== best) continue;
      this.#forget(index);
      isAny = true;
    }
    return isAny;
  }

  /** Lists the best nodes of the pool while they are few; returns what the many after them are worth. */
  search(worth: ResourceWorth, pool: Pool, winners: Winners): number {
    let listed = 0;
    for (;;) {
      winners.begin(listed === 0 ? undefined : this.listed, undefined);
      searchTree(pool.tree, this.#pools.judgeOf(worth), 0, winners);
      listed += winners.count;
      if (winners.count === 0 || listed > this.#mostListed) break;
      for (const node of winners.all()) this.listed.set(node, winners.best);
    }
    for (let i = 0; i < winners.count; i++) this.many.add(winners.places[i] as number, pool.index);
    this.best[pool.index] = winners.best;
    return winners.best;
  }

  #forget(pool: number): void {
    this.many.clear(pool);
    this.best[pool] = Number.NaN;
    for (const node of this.listed.keys())
      if (this.#pools.poolOf(node)?.index === pool) this.listed.delete(node);
  }
}
