/**
 * Finds the feasible nodes with the highest total score without scoring every node.
 *
 * A node's total is the sum of three parts: the base score of its group (all score plugins that do not look
 * at resources), plus its resource score, minus a penalty for the pods on the node (for example, from
 * spreading over hostnames). The plugins compute the base scores on one representative per group. A
 * branch-and-bound search over each pool's usage tree then finds the best resource scores, and skips pools
 * whose upper bound is below the best total so far. Exception nodes are scored individually.
 */
import type { SchedulerCache } from "../framework/cache.js";
import type { ClusterGroups } from "./cluster-groups.js";
import { FeasibleNodeFinder, type SearchFilters } from "./feasible-node-finder.js";
import type { FeasibleNodes } from "./feasible-nodes.js";
import type { FixedPointScorer } from "./fixed-point-scorer.js";
import { LinearSearch } from "./linear-search.js";
import type { Pool } from "./pool.js";
import { PoolPositions } from "./pool-positions.js";
import { ResourcePools } from "./resource-pools.js";
import type { ResourceQuery } from "./resource-query.js";
import type { WindowRequest } from "./scan-window.js";
import { TieCache } from "./tie-cache.js";
import { searchTree, upperBoundOf } from "./tree-search.js";
import { ListedTies, type Penalty, type PositionRange, type TiedNodes, Winners } from "./winners.js";

/**
 * What the search needs from the profile's plugins. They only see the representatives and the exception
 * nodes.
 */
export interface SearchPlugins extends SearchFilters {
  /** Returns the weighted totals without the resource scores. */
  score(feasible: FeasibleNodes): Float64Array;
  /**
   * Returns how much lower nodes score than their group's representative, apart from resources. Call it after
   * {@link score}.
   */
  penalty(): Penalty | undefined;
}

export interface SearchResult {
  /** The nodes that have the best total. Valid until the next search. */
  readonly ties: TiedNodes;
  /** How many of the evaluated nodes are feasible. */
  readonly feasible: number;
  readonly evaluated: number;
}

/**
 * If fewer than one node in this many is an exception or has a penalty, it is rare that all of the best nodes
 * are affected.
 */
const OPTIMISTIC_SEARCH_RATIO = 3;

export class BestNodeSearch {
  readonly #cache: SchedulerCache;
  readonly #groups: ClusterGroups;
  readonly #pools: ResourcePools;
  /** The feasible nodes of the last {@link find}. */
  readonly finder: FeasibleNodeFinder;
  /** By group: the base score, or -Infinity if the group has no feasible node. */
  #baseScores = new Float64Array(0);
  /** By pool: an upper bound on the totals of its nodes. */
  #bounds = new Float64Array(0);
  readonly #winners = new Winners();
  readonly #listedTies: ListedTies;
  readonly #tieCache: TieCache;
  /** Used for a scan window for which the tie cache has no answer. */
  readonly #linearSearch = new LinearSearch();
  readonly #windowTies: ListedTies;

  constructor(groups: ClusterGroups) {
    this.#groups = groups;
    this.#cache = groups.cache;
    this.#pools = ResourcePools.of(groups);
    this.#listedTies = new ListedTies(groups.cache, this.#winners);
    const positions = new PoolPositions(groups.cache, this.#pools);
    this.#tieCache = new TieCache(groups.cache, this.#pools, positions);
    this.finder = new FeasibleNodeFinder(groups, this.#pools, positions);
    this.#windowTies = new ListedTies(groups.cache, this.#linearSearch.winners);
  }

  /**
   * Returns the best nodes of the cluster, or of the scan window if one is requested. Returns "none" if no
   * node is feasible, and undefined if the search does not apply (see {@link FeasibleNodeFinder.find}).
   */
  find(
    query: ResourceQuery,
    plugins: SearchPlugins,
    windowRequest?: WindowRequest,
  ): SearchResult | "none" | undefined {
    const { finder } = this;
    if (!finder.find(query, plugins, windowRequest)) return undefined;
    if (finder.count === 0) return "none";
    const found = finder.feasible();
    const { nodes, unnamed: represented } = found;
    represented.mayOverrate =
      finder.window === undefined && nodes.length === represented.samples && !this.#tieCache.isCached(query);
    let ties: TiedNodes | undefined;
    // This loop runs at most twice: first with approximate totals, then with exact ones.
    while (ties === undefined) {
      ties = this.#search(query, nodes, plugins.score(found), represented.samples, plugins.penalty());
      represented.mayOverrate = false;
    }
    return {
      ties,
      feasible: finder.count,
      evaluated: finder.window?.length ?? this.#cache.nodeOrder.length,
    };
  }

  /**
   * The first `representativeCount` nodes stand for their groups, and the others are exception nodes. Returns
   * undefined if the totals were approximate and exact ones are needed.
   */
  #search(
    query: ResourceQuery,
    nodes: Int32Array,
    totals: Float64Array,
    representativeCount: number,
    penalty: Penalty | undefined,
  ): TiedNodes | undefined {
    const { of: groupOf } = this.#groups.nodes;
    const winners = this.#winners;
    const pools = this.#pools;
    if (this.#baseScores.length !== this.#groups.nodes.count)
      this.#baseScores = new Float64Array(this.#groups.nodes.count);
    const baseScores = this.#baseScores;
    for (let group = 0; group < baseScores.length; group++) baseScores[group] = Number.NEGATIVE_INFINITY;
    for (let i = 0; i < representativeCount; i++)
      baseScores[groupOf[nodes[i] as number] as number] = totals[i] as number;
    let maxTotal = Number.NEGATIVE_INFINITY;
    for (let i = representativeCount; i < nodes.length; i++) {
      const node = nodes[i] as number;
      totals[i] = (totals[i] as number) + pools.scoreOf(query, node);
      maxTotal = Math.max(maxTotal, totals[i] as number);
    }
    const { exceptionNodes, window: scanWindow } = this.finder;
    const exceptions = { exceptionNodes, maxTotal, penalty, scanWindow };
    const cached = this.#tieCache.find(query, baseScores, exceptions);
    if (cached !== undefined) return cached;
    if (scanWindow?.isOfWholeGroups === true) {
      // The number of ties is not known yet. Report the size of the window, which is the work that the tie
      // cache would save.
      this.#tieCache.recordTies(query, scanWindow.length);
      return this.#searchWindow(scanWindow, query, baseScores, penalty);
    }
    if (!this.#searchOptimistically(query, baseScores, penalty)) {
      if (penalty?.isRough === true) return undefined;
      winners.begin(exceptionNodes.ifNotEmpty, penalty, scanWindow);
      this.#searchPools(query, baseScores);
    }
    for (let i = representativeCount; i < nodes.length; i++)
      winners.add(nodes[i] as number, totals[i] as number);
    this.#tieCache.recordTies(query, winners.count);
    return this.#listedTies;
  }

  /**
   * Searches as if there were no exceptions and no penalties, then drops the winners that turn out to be
   * affected. This avoids a cache miss for each candidate. Returns false if too many nodes are affected to
   * try, or if no winner is left.
   */
  #searchOptimistically(
    query: ResourceQuery,
    baseScores: Float64Array,
    penalty: Penalty | undefined,
  ): boolean {
    const { exceptionNodes, window } = this.finder;
    if (
      (exceptionNodes.listed + (penalty?.listed ?? 0)) * OPTIMISTIC_SEARCH_RATIO >=
      this.#cache.nodeOrder.length
    )
      return false;
    const winners = this.#winners;
    winners.begin(undefined, undefined, window);
    this.#searchPools(query, baseScores);
    return (
      (exceptionNodes.listed === 0 || winners.drop(exceptionNodes)) &&
      (penalty === undefined || winners.drop(penalty))
    );
  }

  #searchPools(query: ResourceQuery, baseScores: Float64Array): void {
    const pools = this.#pools;
    const winners = this.#winners;
    if (this.#bounds.length < pools.all.length) this.#bounds = new Float64Array(2 * pools.all.length);
    const bounds = this.#bounds;
    const scorer = pools.scorerFor(query);
    // Search the pool with the highest bound first, so that most other pools can be skipped.
    let first: Pool | undefined;
    let maxTotal = Number.NEGATIVE_INFINITY;
    for (const pool of pools.all) {
      const baseScore = baseScores[pool.group] as number;
      const bound =
        baseScore === Number.NEGATIVE_INFINITY ? baseScore : baseScore + upperBoundOf(pool.tree, scorer);
      bounds[pool.index] = bound;
      if (bound <= maxTotal) continue;
      first = pool;
      maxTotal = bound;
    }
    if (first !== undefined) this.#searchPool(first, scorer, baseScores);
    for (const pool of pools.all) {
      const bound = bounds[pool.index] as number;
      if (pool !== first && bound >= winners.best && bound > Number.NEGATIVE_INFINITY)
        this.#searchPool(pool, scorer, baseScores);
    }
  }

  #searchPool({ tree, group }: Pool, scorer: FixedPointScorer, baseScores: Float64Array): void {
    const winners = this.#winners;
    const { best, count } = winners;
    searchTree(tree, scorer, baseScores[group] as number, winners);
    winners.setGroup(group, winners.best === best ? count : 0);
  }

  /** Scores each feasible node of the scan window. */
  #searchWindow(
    { start, length }: PositionRange,
    query: ResourceQuery,
    baseScores: Float64Array,
    penalty: Penalty | undefined,
  ): TiedNodes {
    const { of: groupOf } = this.#groups.nodes;
    const order = this.#cache.nodeOrder;
    const nodes = new Int32Array(length);
    const totals = new Float64Array(length);
    let count = 0;
    for (
      let i = 0, position = start;
      i < length;
      i++, position = position + 1 === order.length ? 0 : position + 1
    ) {
      const node = order[position] as number;
      const total = baseScores[groupOf[node] as number] as number;
      if (total === Number.NEGATIVE_INFINITY) continue;
      nodes[count] = node;
      totals[count++] = total;
    }
    this.#linearSearch.find(query, this.#cache.columns, nodes.subarray(0, count), totals, penalty);
    return this.#windowTies;
  }
}
