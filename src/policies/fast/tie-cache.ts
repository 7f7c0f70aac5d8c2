/**
 * Caches the nodes that tie for the best score, for pods with the same CPU and memory requests. While a
 * cluster fills up, thousands of nodes can share the best score, and a search would list them all again for
 * each pod.
 *
 * So when pods with the same requests arrive often, the best nodes are kept (see cached-ties.ts). The next
 * such pod rescores only the nodes that have changed since, which it reads from the change log of
 * `ResourcePools`. Some nodes get a different result for this particular pod because of the pods or volumes
 * on them, and those are excluded for one attempt. The constants below are a cost model that decides when the
 * cache is cheaper than a search.
 */
import type { SchedulerCache } from "../framework/cache.js";
import { CachedTies } from "./cached-ties.js";
import type { ExceptionNodes } from "./exception-nodes.js";
import type { PoolPositions } from "./pool-positions.js";
import { PositionSet } from "./position-set.js";
import type { ResourcePools } from "./resource-pools.js";
import type { ResourceQuery } from "./resource-query.js";
import type { ScanWindow } from "./scan-window.js";
import { upperBoundOf } from "./tree-search.js";
import { ListedTies, type Penalty, type TiedNodes, Winners } from "./winners.js";

/**
 * If fewer nodes than this tie for the best score, they are not cached, because a search costs no more than
 * maintaining the cache.
 */
const MIN_TIES = 64;
/**
 * Applying one node change to a cache entry costs about as much as finding this many tied nodes by searching.
 */
const TIES_PER_CHANGE = 4;
const BASE_CHANGE_BUDGET = 64;
/**
 * Building a cache entry costs about this many times as much as one pod may spend on applying node changes.
 * So a pod counts towards building an entry only if its changes would use at most 1/16 of that budget.
 */
const BUILD_COST_FACTOR = 16;
/**
 * A cache entry is built once this many pods with the same CPU and memory requests have arrived with few node
 * changes between them, which is unlikely to be a coincidence.
 */
const MIN_STREAK = 3;
/**
 * If pods with the same requests last arrived in a long run, their cache entry is kept longer. For each pod
 * in that run, the entry may fall this many more node changes behind before it is dropped. Applying them
 * costs less than one search.
 */
const CHANGES_PER_POD = 64;
/**
 * The best-scoring nodes are cached per set of equivalent nodes with the same capacity. If the average set
 * has fewer nodes than this, new pods use up its cached nodes before the cache pays off. The cache is then
 * turned off, unless there are at most ALWAYS_ALLOWED_POOLS sets.
 */
const MIN_NODES_PER_POOL = 128;
const ALWAYS_ALLOWED_POOLS = 8;
/** The memory limit for all cached sets of best-scoring nodes together. */
const MAX_BYTES = 64 * 2 ** 20;

/** The state that is kept for pods with the same CPU and memory requests. */
interface QueryState {
  /**
   * The number of node changes that `ResourcePools` had logged when the last pod with these CPU and memory
   * requests was scheduled.
   */
  changesSeen: number;
  /** The number of nodes that tied for the best score for the last pod with these CPU and memory requests. */
  tieCount: number;
  /**
   * `streak` counts the consecutive pods with these CPU and memory requests that arrived with few node
   * changes between them. `previousStreak` is its value when it was last reset.
   */
  streak: number;
  previousStreak: number;
  cached: CachedTies | undefined;
}

/**
 * The parts of one scheduling attempt that the cached best nodes do not reflect. Some nodes are scored
 * individually, some lose points because of the pods on them, and `percentageOfNodesToScore` may limit the
 * attempt to a range of nodes.
 */
export interface Exceptions {
  /**
   * The nodes that are evaluated individually in this attempt. The cache must leave them out of its result.
   */
  readonly exceptionNodes: ExceptionNodes;
  /** The best total score among the individually scored nodes, or -Infinity if none is feasible. */
  readonly maxTotal: number;
  readonly penalty: Penalty | undefined;
  /**
   * The range of nodes that this attempt evaluates under `percentageOfNodesToScore`, or undefined if it
   * evaluates all nodes.
   */
  readonly scanWindow: ScanWindow | undefined;
}

export class TieCache implements TiedNodes {
  /** The number of nodes that tied for the best score in the last {@link find}. */
  count = 0;
  readonly #cache: SchedulerCache;
  readonly #pools: ResourcePools;
  readonly #states = new Map<ResourceQuery, QueryState>();
  /**
   * The number of cache entries. Each entry serves the pods with one combination of CPU and memory requests.
   */
  #cachedCount = 0;
  readonly #positions: PoolPositions;
  /** The `PoolPositions.version` for which the cache entries were built. */
  #version = -1;
  readonly #winners = new Winners();
  readonly #listedTies: ListedTies;
  /** The positions of the nodes that tied for the best score in the last {@link find}. */
  #tied: PositionSet;
  /** How many of the tied nodes are in {@link #winners} instead of in {@link #tied}. */
  #listedTieCount = 0;
  /**
   * The position in the node order from which {@link all} lists the tied nodes. It is the start of the range
   * of nodes evaluated under `percentageOfNodesToScore`, or 0 if all nodes are evaluated.
   */
  #first = 0;

  constructor(cache: SchedulerCache, pools: ResourcePools, positions: PoolPositions) {
    this.#cache = cache;
    this.#pools = pools;
    this.#positions = positions;
    this.#tied = new PositionSet(positions, 0);
    this.#listedTies = new ListedTies(cache, this.#winners);
  }

  /**
   * Records that up to `tieCount` nodes tied for the best score for a pod with these CPU and memory requests.
   * If that is a large number, a later {@link find} may cache the tied nodes.
   */
  recordTies(query: ResourceQuery, tieCount: number): void {
    const changesSeen = this.#pools.changes;
    const state = this.#states.get(query);
    if (state === undefined) {
      this.#states.set(query, { changesSeen, tieCount, streak: 0, previousStreak: 0, cached: undefined });
      return;
    }
    state.tieCount = tieCount;
    if (state.cached === undefined) state.changesSeen = changesSeen;
  }

  /** Returns true if the best nodes for pods with these CPU and memory requests are cached. */
  isCached(query: ResourceQuery): boolean {
    return this.#cachedCount > 0 && this.#states.get(query)?.cached !== undefined;
  }

  /**
   * Returns the best nodes for a pod, valid until the next call. `baseScores` holds the score of each group
   * of equivalent nodes without the CPU and memory scores, or -Infinity for an infeasible group. Returns
   * undefined if the caller must search instead, for example because pods with these requests are too rare
   * for caching to pay.
   */
  find(query: ResourceQuery, baseScores: Float64Array, exceptions: Exceptions): TiedNodes | undefined {
    this.#tied.restore();
    if (
      this.#pools.all.length >
      Math.max(ALWAYS_ALLOWED_POOLS, this.#cache.nodeOrder.length / MIN_NODES_PER_POOL)
    )
      return undefined;
    this.#invalidateIfStale();
    const state = this.#states.get(query);
    if (state === undefined) return undefined;
    // Using the cache means visiting every node that may lose points because of the pods on it. Give up if
    // that would cost more than a search.
    const searchCost = Math.max(
      state.tieCount,
      exceptions.scanWindow?.isOfWholeGroups === true ? exceptions.scanWindow.length : 0,
    );
    if ((exceptions.penalty?.listed ?? 0) > MIN_TIES + searchCost) return undefined;
    const cached = this.#refresh(state, query, searchCost);
    if (cached === undefined || exceptions.penalty?.isRough === true) return undefined;
    this.#first = exceptions.scanWindow?.start ?? 0;
    const winners = this.#winners;
    for (let isRetry = false; ; isRetry = true) {
      const best = this.#bestTiedTotal(cached, query, baseScores, exceptions);
      if (exceptions.maxTotal >= Math.max(best, winners.best)) return undefined;
      if (winners.best > best) return this.#listedTies;
      this.#choosePools(cached, baseScores, best);
      state.tieCount = this.count;
      if (exceptions.scanWindow !== undefined)
        this.count = cached.tied.countIn(this.#first, exceptions.scanWindow.length);
      this.#excludeExceptions(exceptions);
      this.#listedTieCount = winners.best === best ? winners.count : 0;
      this.count += this.#listedTieCount;
      if (this.count > 0) return this;
      this.#tied.restore();
      // All cached best nodes were excluded or lie outside the range of nodes that this attempt evaluates. If
      // only a few of them were left, drop them from the cache and retry once. The new search also caches the
      // nodes with the next best score.
      if (isRetry || !cached.dropNearlyEmpty(baseScores, best)) return undefined;
    }
  }

  nth(k: number, start: number): number {
    const { order } = this.#positions;
    let rank = k;
    if (this.#listedTieCount > 0) {
      const distanceOf = (node: number) =>
        (this.#cache.nodePosition(node) - start + order.length) % order.length;
      for (const distance of this.#winners.all().map(distanceOf).sort()) {
        const before = this.#tied.countIn(start, distance);
        if (rank < before) break;
        if (rank-- === before) return order[(start + distance) % order.length] as number;
      }
    }
    return order[this.#tied.nth(rank, start)] as number;
  }

  all(): Int32Array {
    const all = new Int32Array(this.count);
    if (this.#listedTieCount > 0) all.set(this.#winners.all());
    for (let i = this.#listedTieCount, from = this.#first; i < all.length; i++) {
      const position = this.#tied.nth(0, from);
      all[i] = this.#positions.order[position] as number;
      from = position + 1;
    }
    return all;
  }

  /**
   * Drops all cache entries if nodes were added or removed, or moved to another set of equivalent nodes with
   * the same capacity.
   */
  #invalidateIfStale(): void {
    this.#positions.refresh();
    if (this.#version === this.#positions.version) return;
    this.#version = this.#positions.version;
    this.#states.clear();
    this.#cachedCount = 0;
  }

  /**
   * Returns the cached best nodes for these CPU and memory requests, brought up to date, or undefined if
   * caching does not pay. `searchCost` is the number of nodes that would be visited without the cache.
   */
  #refresh(state: QueryState, query: ResourceQuery, searchCost: number): CachedTies | undefined {
    const pools = this.#pools;
    const changes = pools.changes - state.changesSeen;
    const changeBudget = BASE_CHANGE_BUDGET + searchCost / TIES_PER_CHANGE;
    if (changes <= changeBudget / BUILD_COST_FACTOR) state.streak++;
    else {
      state.previousStreak = state.streak;
      state.streak = 0;
    }
    // Drop the entry if there are few tied nodes or too many node changes to apply. If pods with these
    // requests came in a long run before, they are likely to do so again, so more changes are allowed.
    if (
      searchCost < MIN_TIES ||
      changes > Math.min(pools.changesKept, changeBudget + CHANGES_PER_POD * state.previousStreak)
    ) {
      if (state.cached !== undefined) this.#cachedCount--;
      state.cached = undefined;
      return undefined;
    }
    if (state.cached === undefined) {
      if (state.streak < MIN_STREAK) return undefined;
      state.cached = this.#createEntry();
    } else {
      for (let nth = state.changesSeen; nth < pools.changes; nth++)
        state.cached.applyChange(query, pools.changedAt(nth));
    }
    state.changesSeen = pools.changes;
    return state.cached;
  }

  #createEntry(): CachedTies {
    const cached = new CachedTies(this.#pools, this.#positions);
    if (cached.bytes * ++this.#cachedCount > MAX_BYTES) {
      for (const state of this.#states.values()) state.cached = undefined;
      this.#cachedCount = 1;
    }
    return cached;
  }

  /**
   * Returns the best total score among the nodes in `cached.tied`. It also stores the best of the
   * individually cached nodes (`cached.listed`) in `#winners`. If nothing is cached yet for a set of
   * equivalent nodes with the same capacity, that set is searched if it may contain a best node.
   */
  #bestTiedTotal(
    cached: CachedTies,
    query: ResourceQuery,
    baseScores: Float64Array,
    exceptions: Exceptions,
  ): number {
    const pools = this.#pools;
    let best = Number.NEGATIVE_INFINITY;
    for (const { group, index } of pools.all) {
      const total = (baseScores[group] as number) + (cached.best[index] as number);
      if (total > best) best = total;
    }
    this.#compareListed(cached, baseScores, exceptions);
    for (const pool of pools.all) {
      const baseScore = baseScores[pool.group] as number;
      if (baseScore === Number.NEGATIVE_INFINITY || !Number.isNaN(cached.best[pool.index])) continue;
      if (baseScore + upperBoundOf(pool.tree, pools.scorerFor(query)) < Math.max(best, this.#winners.best))
        continue;
      best = Math.max(best, baseScore + cached.search(query, pool, this.#winners));
      this.#compareListed(cached, baseScores, exceptions);
    }
    return best;
  }

  #compareListed(
    { listed }: CachedTies,
    baseScores: Float64Array,
    { exceptionNodes, penalty, scanWindow }: Exceptions,
  ): void {
    const winners = this.#winners;
    winners.begin(exceptionNodes.ifNotEmpty, penalty);
    // `forEach` avoids the iterator, which allocates an object per entry.
    listed.forEach((score, node) => {
      if (scanWindow?.includes(node) === false) return;
      const total = (baseScores[this.#pools.poolOf(node)?.group as number] as number) + score;
      if (total > Number.NEGATIVE_INFINITY) winners.offer(node, total);
    });
  }

  /**
   * Selects the cached tied nodes whose total score is `best`, and counts them. Nodes are selected one set of
   * equivalent nodes with the same capacity at a time.
   */
  #choosePools(cached: CachedTies, baseScores: Float64Array, best: number): void {
    const { tied } = cached;
    this.#tied = tied;
    tied.chooseNone();
    this.count = 0;
    for (const { group, index } of this.#pools.all) {
      if ((baseScores[group] as number) + (cached.best[index] as number) !== best) continue;
      this.count += tied.counts[index] as number;
      tied.choose(index);
    }
  }

  #excludeExceptions({ exceptionNodes, penalty, scanWindow }: Exceptions): void {
    for (const { nodes } of exceptionNodes.lists) this.#excludeNodes(nodes, scanWindow, undefined);
    if (penalty !== undefined)
      for (const nodes of penalty.lists) this.#excludeNodes(nodes, scanWindow, penalty);
  }

  /**
   * Removes the nodes from the set of tied nodes for this attempt. If `penalty` is given, it removes only the
   * nodes that lose points because of the pods on them.
   */
  #excludeNodes(
    nodes: readonly number[],
    scanWindow: ScanWindow | undefined,
    penalty: Penalty | undefined,
  ): void {
    const cache = this.#cache;
    const tied = this.#tied;
    for (let i = 0; i < nodes.length; i++) {
      const node = nodes[i] as number;
      const position = cache.nodePosition(node);
      // The list may be long and mostly outside the range of nodes that this attempt evaluates, so check the
      // range before the more expensive lookups.
      if (position < 0 || scanWindow?.hasPosition(position) === false) continue;
      const pool = tied.poolAt(position);
      if (pool < 0 || penalty?.of(node) === 0) continue;
      tied.exclude(position, pool);
      this.count--;
    }
  }
}
