import { Score } from "./layout.js";
import type { Pool } from "./pool.js";
import type { PoolPositions } from "./pool-positions.js";
import { PositionSet } from "./position-set.js";
import { Change, type ResourcePools } from "./resource-pools.js";
import type { ResourceQuery } from "./resource-query.js";
import { searchTree } from "./tree-search.js";
import type { Winners } from "./winners.js";

/**
 * For each set of equivalent nodes with the same capacity, the cache stores up to this many of the
 * best-scoring nodes individually. It stores the nodes with the next best score as a bitmap. Caching only the
 * few best nodes would not be enough, because the range of nodes evaluated under `percentageOfNodesToScore`
 * may contain none of them.
 */
const MAX_LISTED_PER_POOL = 64;
/**
 * The limit on the total number of best-scoring nodes that one cache entry stores individually (`listed`),
 * because every scheduling decision reads all of them. Node changes may grow the list to twice this length
 * before some of the cached results are dropped.
 */
const MAX_LISTED = 128;

/**
 * Caches the nodes with the best CPU and memory score for pods with the same CPU and memory requests. It
 * keeps a separate result for each set of equivalent nodes with the same capacity (`Pool`). A result consists
 * of many nodes that tie at one score (`tied`) and the few nodes that score higher (`listed`).
 */
export class CachedTies {
  /**
   * For each set of equivalent nodes with the same capacity, the score that its nodes in `tied` share. NaN
   * means that nothing is cached for the set. -Infinity means that only its nodes in `listed` have enough
   * free capacity.
   */
  readonly best: Float64Array;
  /** The nodes that tie at the scores in {@link best}, as positions in the scheduler's node order. */
  readonly tied: PositionSet;
  /**
   * Maps node ids to CPU and memory scores. *Invariant:* for each cached set of equivalent nodes with the
   * same capacity, the map holds exactly the nodes that score higher than that set's nodes in `tied`.
   */
  readonly listed = new Map<number, number>();
  /** The maximum number of nodes that one call of {@link search} puts into `listed`. */
  readonly #maxListedPerPool: number;
  readonly #pools: ResourcePools;

  /**
   * Creates an empty cache entry. It is valid until a node is added or removed, or moves to another set of
   * equivalent nodes with the same capacity.
   */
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
   * Drops cached results that are nearly used up, so that their nodes are searched again. The result for a
   * set of equivalent nodes with the same capacity is dropped if its tied nodes have the total score `best`
   * and only a few of them are left. Returns false if nothing was dropped. `baseScores` holds the scores
   * other than CPU and memory, by group of equivalent nodes.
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
   * Fills the cache for one set of equivalent nodes with the same capacity. Starting from the best score, it
   * adds nodes to `listed` until the nodes with the next score would exceed `#maxListedPerPool`. It stores
   * those nodes in `tied` and returns their score.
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
