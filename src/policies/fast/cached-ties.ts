import { Score } from "./layout.js";
import type { Pool } from "./pool.js";
import type { PoolPositions } from "./pool-positions.js";
import { PositionSet } from "./position-set.js";
import { Change, type ResourcePools } from "./resource-pools.js";
import type { ResourceQuery } from "./resource-query.js";
import { searchTree } from "./tree-search.js";
import type { Winners } from "./winners.js";

/**
 * Up to this many of a pool's best-scoring nodes are stored individually (`listed`), and the nodes with the
 * next best score are stored as a bitmap (`tied`). Caching only the few best nodes would not be enough,
 * because a scan window may contain none of them.
 */
const MAX_LISTED_PER_POOL = 64;
/**
 * The limit on individually stored nodes (`listed`) for all pools together, because every scheduling decision
 * reads all of them. Node changes may grow the list to twice this length before a pool is dropped from the
 * cache.
 */
const MAX_LISTED = 128;

/**
 * One entry of the tie cache. It holds the nodes of each pool that have the best CPU and memory score for one
 * resource query. For each pool it stores a tied set, which holds many nodes with the same score, and a list
 * of the few nodes that score higher.
 */
export class CachedTies {
  /**
   * For each pool, the score that its nodes in `tied` share. NaN means that the pool is not cached. -Infinity
   * means that only the nodes in `listed` have enough free capacity.
   */
  readonly best: Float64Array;
  /** The tied nodes of the cached pools, as positions in the scheduler's node order. */
  readonly tied: PositionSet;
  /**
   * Maps node ids to resource scores. *Invariant:* for each cached pool, it holds exactly the nodes that
   * score higher than the pool's nodes in `tied`.
   */
  readonly listed = new Map<number, number>();
  /** The maximum number of nodes per pool that {@link search} puts into `listed`. */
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
      // The node was not among the tied nodes and scores below them. This is by far the most common case.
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
   * Drops a pool from the cache if its tied nodes have the total score `best` and only a few of them are
   * left, so that the pool is searched again. Returns false if no pool was dropped. `baseScores` is indexed
   * by node group.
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
   * Fills the cache for one pool. Starting from the best score, it adds nodes to `listed` until the nodes
   * with the next score would exceed the per-pool limit. Those nodes become the pool's tied set, and their
   * score is returned.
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
