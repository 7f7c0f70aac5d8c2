/**
 * Finds the feasible nodes with the highest total score without scoring every node.
 *
 * A node's total score has three parts. The first comes from the plugins that ignore resource usage. It is
 * computed once per group of equivalent nodes, which are nodes with the same taints and relevant labels. The
 * node's CPU and memory score is added to it. Finally, the node may lose points because of the pods on it,
 * for example through spreading over hostnames.
 *
 * Equivalent nodes with the same capacity share a k-d tree of node usage. A branch-and-bound search finds the
 * best CPU and memory scores in these trees, and skips each tree whose upper bound is below the best total so
 * far. Nodes that differ from their group because of their pods or volumes are scored individually.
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
 * The calls that the search for the best nodes makes to the profile's plugins. The plugins run on only one
 * node of each group of equivalent nodes, and on the nodes that may differ from their group because of their
 * pods or volumes.
 */
export interface SearchPlugins extends SearchFilters {
  /**
   * Returns the weighted sum of the plugins' scores for each node in `feasible.nodes`, leaving out the CPU
   * and memory scores.
   */
  score(feasible: FeasibleNodes): Float64Array;
  /**
   * Returns the points that individual nodes lose because of the pods on them, compared with the score
   * computed for their group of equivalent nodes. Call it after {@link score}.
   */
  penalty(): Penalty | undefined;
}

export interface SearchResult {
  /** The nodes that have the best total score. Valid until the next search. */
  readonly ties: TiedNodes;
  /** How many of the evaluated nodes are feasible. */
  readonly feasible: number;
  readonly evaluated: number;
}

/**
 * `#searchOptimistically` first assumes that equivalent nodes all get the same plugin results, and afterwards
 * drops the best nodes for which that is wrong. It is tried only if fewer than one node in this many may get
 * a different result, so that it seldom has to drop all of the best nodes.
 */
const OPTIMISTIC_SEARCH_RATIO = 3;

export class BestNodeSearch {
  readonly #cache: SchedulerCache;
  readonly #groups: ClusterGroups;
  readonly #pools: ResourcePools;
  /** The feasible nodes of the last {@link find}. */
  readonly finder: FeasibleNodeFinder;
  /**
   * For each group of equivalent nodes, the sum of its scores other than the CPU and memory scores, or
   * -Infinity if the group has no feasible node.
   */
  #baseScores = new Float64Array(0);
  /**
   * For each set of equivalent nodes with the same capacity, an upper bound on the total scores of its nodes.
   */
  #bounds = new Float64Array(0);
  readonly #winners = new Winners();
  readonly #listedTies: ListedTies;
  readonly #tieCache: TieCache;
  /**
   * Scores nodes one by one. It is used if `percentageOfNodesToScore` limits the attempt to a range of nodes
   * and the best nodes for the pod are not cached.
   */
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
   * Returns the feasible nodes with the best total score. If `windowRequest` is given, it considers only the
   * nodes that kube-scheduler would visit under `percentageOfNodesToScore`. Returns "none" if no node is
   * feasible. Returns undefined if the caller must visit the nodes one by one instead (see {@link
   * FeasibleNodeFinder.find}).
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
    // This loop runs at most twice. The first iteration may use approximate scores. If they cannot decide the
    // winner, the second iteration uses exact ones.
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
   * Finds the best nodes, given the plugins' scores in `totals`. Each of the first `representativeCount`
   * entries of `nodes` was scored on behalf of a whole group of equivalent nodes. The remaining entries were
   * scored individually. Returns undefined if the scores were approximate and exact ones are needed.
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
      // The number of nodes that tie for the best score is not known yet. Record the number of nodes that
      // this attempt evaluates instead, because caching the tied nodes would save visiting that many.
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
   * Tries a cheaper search, which assumes that equivalent nodes all get the same plugin results. Afterwards
   * it drops those of the best nodes that must be evaluated individually or that lose points because of the
   * pods on them. Checking only the best nodes avoids a CPU cache miss for each candidate.
   *
   * Returns false if the caller must run the full search. That happens if the assumption may be wrong for too
   * many nodes, or if all of the best nodes were dropped.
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
    // Each set of equivalent nodes with the same capacity has its own k-d tree. Search the tree with the
    // highest score bound first, so that most other trees can be skipped.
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

  /**
   * Finds the best nodes in the range of nodes evaluated under `percentageOfNodesToScore`, by scoring the
   * feasible nodes of that range one by one.
   */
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
