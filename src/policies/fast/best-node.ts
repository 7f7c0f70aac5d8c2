/**
 * The best of all nodes without looking at each: every node is worth what its group is worth to the pod, plus what its
 * resources are, less what a rule says of the pods on it.
 */
import type { SchedulerCache } from "../framework/cache.js";
import type { ClusterGroups } from "./cluster-groups.js";
import { EqualNodes } from "./equal-nodes.js";
import type { FeasibleNodes } from "./feasible-nodes.js";
import type { Pool } from "./pool.js";
import { PoolPlaces } from "./pool-places.js";
import { ResourcePools } from "./resource-pools.js";
import type { ResourceWorth } from "./resource-worth.js";
import { SampleSearch } from "./sample-search.js";
import type { Sample } from "./sample-window.js";
import type { ShareJudge } from "./share-judge.js";
import { type FiltersOnSamples, TakingNodes } from "./taking-nodes.js";
import { mostOf, searchTree } from "./tree-search.js";
import { type Deduction, type EquallyGood, ListedEquals, type Stretch, Winners } from "./winners.js";

/** What a search asks of the profile's plugins, which see a few nodes that stand for all. */
export interface PluginsOnSamples extends FiltersOnSamples {
  /** Weighted totals, resources left out. */
  score(feasible: FeasibleNodes): Float64Array;
  /** After {@link score}: what nodes are worth less than the sample of their group, resources left out. */
  less(): Deduction | undefined;
}

export interface BestNodes {
  /** All of them have the best total. Valid until the next search. */
  readonly equals: EquallyGood;
  /** How many nodes would take the pod, of those looked at. */
  readonly feasible: number;
  readonly evaluated: number;
}

/** Where at most one node in so many is worth less than its group, seldom all of the best are. */
const LESS_RARELY = 3;

export class BestNodeSearch {
  readonly #cache: SchedulerCache;
  readonly #groups: ClusterGroups;
  readonly #pools: ResourcePools;
  /** Of the last {@link find}. */
  readonly taking: TakingNodes;
  /** By group: what its nodes are worth without their resources; -Infinity where the pod can't go. */
  #own = new Float64Array(0);
  /** By pool: no node of it has a higher total. */
  #bounds = new Float64Array(0);
  readonly #winners = new Winners();
  readonly #listed: ListedEquals;
  readonly #equalNodes: EqualNodes;
  /** For samples in which none of the best of all nodes stands. */
  readonly #sampleSearch = new SampleSearch();
  readonly #listedOfSample: ListedEquals;

  constructor(groups: ClusterGroups) {
    this.#groups = groups;
    this.#cache = groups.cache;
    this.#pools = ResourcePools.of(groups);
    this.#listed = new ListedEquals(groups.cache, this.#winners);
    const places = new PoolPlaces(groups.cache, this.#pools);
    this.#equalNodes = new EqualNodes(groups.cache, this.#pools, places);
    this.taking = new TakingNodes(groups, this.#pools, places);
    this.#listedOfSample = new ListedEquals(groups.cache, this.#sampleSearch.winners);
  }

  /** The best of a sample, where there is one. "none": no node takes the pod. undefined: see {@link TakingNodes.find}. */
  find(worth: ResourceWorth, plugins: PluginsOnSamples, sample?: Sample): BestNodes | "none" | undefined {
    const { taking } = this;
    if (!taking.find(worth, plugins, sample)) return undefined;
    if (taking.count === 0) return "none";
    const found = taking.feasible();
    const { nodes, unnamed } = found;
    unnamed.mayOverrate =
      taking.window === undefined && nodes.length === unnamed.samples && !this.#equalNodes.knows(worth);
    let equals: EquallyGood | undefined;
    // Twice at most.
    while (equals === undefined) {
      equals = this.#search(worth, nodes, plugins.score(found), unnamed.samples, plugins.less());
      unnamed.mayOverrate = false;
    }
    return {
      equals,
      feasible: taking.count,
      evaluated: taking.window?.looked ?? this.#cache.nodeOrder.length,
    };
  }

  /** The first `ordinary` nodes stand for their groups, the others for themselves. undefined: it takes exact totals. */
  #search(
    worth: ResourceWorth,
    nodes: Int32Array,
    totals: Float64Array,
    ordinary: number,
    less: Deduction | undefined,
  ): EquallyGood | undefined {
    const { of: groupOf } = this.#groups.nodes;
    const winners = this.#winners;
    const pools = this.#pools;
    if (this.#own.length !== this.#groups.nodes.count) this.#own = new Float64Array(this.#groups.nodes.count);
    const own = this.#own;
    for (let group = 0; group < own.length; group++) own[group] = Number.NEGATIVE_INFINITY;
    for (let i = 0; i < ordinary; i++) own[groupOf[nodes[i] as number] as number] = totals[i] as number;
    let most = Number.NEGATIVE_INFINITY;
    for (let i = ordinary; i < nodes.length; i++) {
      const node = nodes[i] as number;
      totals[i] = (totals[i] as number) + pools.scoreOf(worth, node);
      most = Math.max(most, totals[i] as number);
    }
    const { apart, window: sample } = this.taking;
    const exceptions = { apart, most, less, sample };
    const known = this.#equalNodes.find(worth, own, exceptions);
    if (known !== undefined) return known;
    if (sample?.isOfWholeGroups === true) {
      // How many are equally good is not known before somebody looks: as many as the sample has would be worth it.
      this.#equalNodes.remember(worth, sample.looked);
      return this.#searchSample(sample, worth, own, less);
    }
    if (!this.#searchHoping(worth, own, less)) {
      if (less?.isRough === true) return undefined;
      winners.begin(apart.ifAny, less, sample);
      this.#searchPools(worth, own);
    }
    for (let i = ordinary; i < nodes.length; i++) winners.take(nodes[i] as number, totals[i] as number);
    this.#equalNodes.remember(worth, winners.count);
    return this.#listed;
  }

  /**
   * Where few nodes are apart or worth less than their group, only the best are asked about, all at once: what is known of them is far
   * apart in memory. False where all of the best are among the few, or where those are not few.
   */
  #searchHoping(worth: ResourceWorth, own: Float64Array, less: Deduction | undefined): boolean {
    const { apart, window } = this.taking;
    if ((apart.listed + (less?.listed ?? 0)) * LESS_RARELY >= this.#cache.nodeOrder.length) return false;
    const winners = this.#winners;
    winners.begin(undefined, undefined, window);
    this.#searchPools(worth, own);
    return (apart.listed === 0 || winners.drop(apart)) && (less === undefined || winners.drop(less));
  }

  #searchPools(worth: ResourceWorth, own: Float64Array): void {
    const pools = this.#pools;
    const winners = this.#winners;
    if (this.#bounds.length < pools.all.length) this.#bounds = new Float64Array(2 * pools.all.length);
    const bounds = this.#bounds;
    const judge = pools.judgeOf(worth);
    // The most promising pool first: then most others have nothing to offer.
    let first: Pool | undefined;
    let most = Number.NEGATIVE_INFINITY;
    for (const pool of pools.all) {
      const ofGroup = own[pool.group] as number;
      const bound = ofGroup === Number.NEGATIVE_INFINITY ? ofGroup : ofGroup + mostOf(pool.tree, judge);
      bounds[pool.index] = bound;
      if (bound <= most) continue;
      first = pool;
      most = bound;
    }
    if (first !== undefined) this.#searchPool(first, judge, own);
    for (const pool of pools.all) {
      const bound = bounds[pool.index] as number;
      if (pool !== first && bound >= winners.best && bound > Number.NEGATIVE_INFINITY)
        this.#searchPool(pool, judge, own);
    }
  }

  #searchPool({ tree, group }: Pool, judge: ShareJudge, own: Float64Array): void {
    const winners = this.#winners;
    const { best, count } = winners;
    searchTree(tree, judge, own[group] as number, winners);
    winners.areOf(group, winners.best === best ? count : 0);
  }

  /** Looks at each node of the sample that takes the pod. */
  #searchSample(
    { start, looked }: Stretch,
    worth: ResourceWorth,
    own: Float64Array,
    less: Deduction | undefined,
  ): EquallyGood {
    const { of: groupOf } = this.#groups.nodes;
    const order = this.#cache.nodeOrder;
    const nodes = new Int32Array(looked);
    const totals = new Float64Array(looked);
    let count = 0;
    for (let i = 0, place = start; i < looked; i++, place = place + 1 === order.length ? 0 : place + 1) {
      const node = order[place] as number;
      const total = own[groupOf[node] as number] as number;
      if (total === Number.NEGATIVE_INFINITY) continue;
      nodes[count] = node;
      totals[count++] = total;
    }
    this.#sampleSearch.find(worth, this.#cache.columns, nodes.subarray(0, count), totals, less);
    return this.#listedOfSample;
  }
}
