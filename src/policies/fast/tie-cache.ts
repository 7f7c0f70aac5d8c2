/**
 * Caches the tied nodes per resource query. While a cluster fills up, thousands of nodes can share the best
 * score, and a tree search would list them all again for each pod.
 *
 * So when pods with the same query arrive often, the best nodes of each pool are kept (see cached-ties.ts).
 * The next such pod rescores only the nodes that have changed since, which it reads from the change log of
 * the pools. Exception nodes and nodes with a penalty are excluded for the duration of one attempt. The
 * constants below are a cost model that decides when the cache is cheaper than a search.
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

/** With fewer ties than this, a search costs no more than maintaining the cache. */
const MIN_TIES = 64;
/** Replaying one change costs about as much as finding this many ties by searching. */
const TIES_PER_CHANGE = 4;
const BASE_CHANGE_BUDGET = 64;
/**
 * Building an entry costs about this many times as much as the replay budget of one pod, so it pays only for
 * frequent queries.
 */
const BUILD_COST_FACTOR = 16;
/**
 * An entry is built after this many closely spaced pods with the same query, which is unlikely to be a
 * coincidence.
 */
const MIN_STREAK = 3;
/** Replaying this many changes costs less than one more search. */
const CHANGES_PER_POD = 64;
/**
 * Ties are cached per pool. If pools are smaller than this on average, their ties are used up before the
 * cache pays off.
 */
const MIN_NODES_PER_POOL = 128;
const ALWAYS_ALLOWED_POOLS = 8;
/** The memory limit for all entries together. */
const MAX_BYTES = 64 * 2 ** 20;

/** The state for one resource query. */
interface QueryState {
  /** The length of the pools' change log when the last such pod was scheduled. */
  changesSeen: number;
  /** The number of ties that the last such pod had. */
  tieCount: number;
  /**
   * How many such pods have arrived in a row with few changes between them, and the length of the previous
   * streak.
   */
  streak: number;
  previousStreak: number;
  cached: CachedTies | undefined;
}

/** The nodes that an attempt excludes or scores individually. */
export interface Exceptions {
  /** Exception nodes, which must not be part of the result. */
  readonly exceptionNodes: ExceptionNodes;
  /** The best total among the exception nodes. */
  readonly maxTotal: number;
  readonly penalty: Penalty | undefined;
  /** The scan window, or undefined if all nodes are evaluated. */
  readonly scanWindow: ScanWindow | undefined;
}

export class TieCache implements TiedNodes {
  /** The number of ties that the last {@link find} found. */
  count = 0;
  readonly #cache: SchedulerCache;
  readonly #pools: ResourcePools;
  readonly #states = new Map<ResourceQuery, QueryState>();
  /** How many queries have cached ties. */
  #cachedCount = 0;
  readonly #positions: PoolPositions;
  /** The version of the pool positions that the entries are valid for. */
  #version = -1;
  readonly #winners = new Winners();
  readonly #listedTies: ListedTies;
  /** The tied positions of the last {@link find}. */
  #tied: PositionSet;
  /** How many of the ties are in {@link #winners} instead of in the position set. */
  #listedTieCount = 0;
  /** The position from which the ties are enumerated. */
  #first = 0;

  constructor(cache: SchedulerCache, pools: ResourcePools, positions: PoolPositions) {
    this.#cache = cache;
    this.#pools = pools;
    this.#positions = positions;
    this.#tied = new PositionSet(positions, 0);
    this.#listedTies = new ListedTies(cache, this.#winners);
  }

  /**
   * Records that this query had, or may have, `tieCount` ties. If there are many, the next {@link find} may
   * cache them.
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

  /** Returns true if ties are cached for this query. */
  isCached(query: ResourceQuery): boolean {
    return this.#cachedCount > 0 && this.#states.get(query)?.cached !== undefined;
  }

  /**
   * Returns the best nodes for a pod, valid until the next call. `baseScores` is indexed by group and is
   * -Infinity for infeasible groups. Returns undefined if the ties are not cached and a search is cheaper
   * than caching them.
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
    // The cache must visit every node that has a penalty, which may cost more than the alternative.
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
      // If few tied nodes are left, rebuild those pools: the few are listed, and the nodes with the next
      // score become the tied set.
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

  /** Drops all entries if nodes were added, removed or moved to other pools. */
  #invalidateIfStale(): void {
    this.#positions.refresh();
    if (this.#version === this.#positions.version) return;
    this.#version = this.#positions.version;
    this.#states.clear();
    this.#cachedCount = 0;
  }

  /**
   * Returns the query's cached ties, brought up to date, or undefined if caching does not pay. `searchCost`
   * is the number of nodes that would be visited without the cache.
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
    // A query that had a long streak before is likely to have one again, so it may replay more changes.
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
   * Returns the best total among the pools' tied sets, and leaves the best of the listed nodes in `#winners`.
   * A pool that is not cached yet is searched if it may contain better nodes.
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

  /** Chooses the pools whose tied nodes have the total `best`. */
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
   * Excludes the nodes from the tied set. If `penalty` is given, only nodes that have a penalty are excluded.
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
      // The list may be long and mostly outside the scan window, so test that first.
      if (position < 0 || scanWindow?.hasPosition(position) === false) continue;
      const pool = tied.poolAt(position);
      if (pool < 0 || penalty?.of(node) === 0) continue;
      tied.exclude(position, pool);
      this.count--;
    }
  }
}
