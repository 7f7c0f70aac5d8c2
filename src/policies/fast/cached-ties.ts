import { Score } from "./layout.js";
import type { Pool } from "./pool.js";
import type { PoolPositions } from "./pool-positions.js";
import { PositionSet } from "./position-set.js";
import { Change, type ResourcePools } from "./resource-pools.js";
import type { ResourceQuery } from "./resource-query.js";
import { searchTree } from "./tree-search.js";
import type { Winners } from "./winners.js";

/**
 * Up to this many of a pool's best nodes are listed, and the tied set holds the next best. A scan window may
 * contain none of the listed few.
 */
const MAX_LISTED_PER_POOL = 64;
/**
 * The length of the list for all pools together, which every decision reads in full. Changes may make it up
 * to twice as long.
 */
const MAX_LISTED = 128;

/**
 * One entry of the tie cache: the best nodes of each pool for one resource query, by resource score alone. A
 * pool has a tied set, which holds many nodes with one score, and a few listed nodes that score higher.
 */
export class CachedTies {
  /**
   * By pool: the score of the tied set. NaN means not cached, and -Infinity means that only the listed nodes
   * have enough free capacity.
   */
  readonly best: Float64Array;
  /** The positions of the tied nodes. It is empty for a pool that is not cached. */
  readonly tied: PositionSet;
  /**
   * Scores by node id. *Invariant:* for each cached pool, it holds exactly the nodes that score higher than
   * the tied set.
   */
  readonly listed = new Map<number, number>();
  /** The maximum number of nodes that a search lists per pool. */
  readonly #maxListedPerPool: number;
  readonly #pools: ResourcePools;

  /** Creates an empty entry. It is valid as long as all nodes stay in their pools. */
  constructor(pools: ResourcePools, positions: PoolPositions) {
    this.#pools = pools;
    this.#maxListedPerPool = Math.min(MAX_LISTED_PER_POOL, Math.floor(MAX_LISTED / pools.all.length));
    this.best = new Float64Array(pools.all.length).fill(Number.NaN);
    this.tied = new PositionSet(positions, pools.all.length);
  }

  get bytes(): number {
    return this.tied.bytes + this.best.byteLength;
  }

  /** Rescores a node that has changed. `at` is the offset of the change in {@link ResourcePools.changed}. */
  applyChange(query: ResourceQuery, at: number): void {
    const pools = this.#pools;
    const { changed } = pools;
    const node = (changed[at + Change.Node] as number) | 0;
    const index = (changed[at + Change.Pool] as number) | 0;
    const best = this.best[index] as number;
    if (Number.isNaN(best)) return;
    const pool = pools.all[index] as Pool;
    const position = (changed[at + Change.Position] as number) | 0;
    const isTied = this.tied.has(position);
    const score = query.score(pool.tree.capacity, changed, at);
    const newScore = score === Score.NoFit ? Number.NEGATIVE_INFINITY : score;
    if (!isTied && newScore < best) {
      // This is by far the most common case.
      if (this.listed.size > 0) this.listed.delete(node);
      return;
    }
    if (newScore > best) this.listed.set(node, newScore);
    else this.listed.delete(node);
    if (newScore === best && newScore > Number.NEGATIVE_INFINITY) {
      if (isTied) return;
      this.tied.add(position, index);
    } else if (isTied) {
      this.tied.delete(position, index);
      if (this.tied.counts[index] === 0) this.#dropPool(index);
    }
    if (this.listed.size > 2 * MAX_LISTED) this.#dropPool(index);
  }

  /**
   * Drops the cached pools whose total is `best` and that have few tied nodes left. Returns false if there is
   * no such pool. `baseScores` is indexed by group.
   */
  dropNearlyEmpty(baseScores: Float64Array, best: number): boolean {
    let hasDropped = false;
    for (const { group, index } of this.#pools.all) {
      const count = this.tied.counts[index] as number;
      const total = (baseScores[group] as number) + (this.best[index] as number);
      if (count === 0 || count > this.#maxListedPerPool || total !== best) continue;
      this.#dropPool(index);
      hasDropped = true;
    }
    return hasDropped;
  }

  /**
   * Searches the pool, lists its best nodes while they are few, and stores the next best as the tied set.
   * Returns the score of the tied set.
   */
  search(query: ResourceQuery, pool: Pool, winners: Winners): number {
    let listed = 0;
    for (;;) {
      winners.begin(listed === 0 ? undefined : this.listed, undefined);
      searchTree(pool.tree, this.#pools.scorerFor(query), 0, winners);
      listed += winners.count;
      if (winners.count === 0 || listed > this.#maxListedPerPool) break;
      for (const node of winners.all()) this.listed.set(node, winners.best);
    }
    for (let i = 0; i < winners.count; i++) this.tied.add(winners.positions[i] as number, pool.index);
    this.best[pool.index] = winners.best;
    return winners.best;
  }

  #dropPool(pool: number): void {
    this.tied.clear(pool);
    this.best[pool] = Number.NaN;
    for (const node of this.listed.keys())
      if (this.#pools.poolOf(node)?.index === pool) this.listed.delete(node);
  }
}
