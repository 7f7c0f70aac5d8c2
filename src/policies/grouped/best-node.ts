/**
 * The best of all nodes without looking at each: every node is worth what its group is worth to the pod, plus what its
 * resources are, less what a rule says of the pods on it. The few nodes that a rule may refuse by the pods on them are looked at
 * one by one.
 */
import type { SchedulerCache } from "../framework/cache.js";
import type { Rejection } from "../framework/types.js";
import { ApartNodes } from "./apart-nodes.js";
import type { ClusterGroups } from "./cluster-groups.js";
import { EqualNodes } from "./equal-nodes.js";
import type { FeasibleNodes } from "./feasible-nodes.js";
import type { NodeCounts } from "./node-counts.js";
import { PoolPlaces } from "./pool-places.js";
import { type Pool, ResourcePools } from "./resource-pools.js";
import type { ResourceWorth } from "./resource-worth.js";
import { SampleSearch } from "./sample-search.js";
import { type Sample, SampleWindow } from "./sample-window.js";
import { mostOf, searchTree } from "./tree-search.js";
import { type Deduction, type EquallyGood, ListedEquals, Winners } from "./winners.js";

/** What a search asks of the profile's plugins, which see a few nodes that stand for all. */
export interface PluginsOnSamples {
  /** Writes the first refusal of each of the first `count` nodes, resources left out. `areOrdinary`: none of them is apart. */
  judge(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[], areOrdinary: boolean): void;
  /** Weighted totals, resources left out. */
  score(feasible: FeasibleNodes): Float64Array;
  /** Lists of nodes that may be refused where others of their group are not, or the other way round; or are refused. */
  apart(visit: (nodes: NodeCounts, areRefused: boolean) => void): void;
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

/** With more nodes apart than one in so many it is better to look at all. */
const APART_MOST = 2;
/** Nor does a search pay where groups are that small, unless they are few. */
const NODES_A_GROUP = 8;
const MOST_GROUPS_ANYWAY = 256;

/** Where at most one node in so many is worth less than its group, hardly ever all of the best are. */
const LESS_RARELY = 8;

/** After so many samples of which fewer than half were found, so many are looked at before this is tried again. */
const TRIES = 128;
const REST = 1024;

export class BestNodeSearch {
  readonly #cache: SchedulerCache;
  readonly #groups: ClusterGroups;
  readonly #pools: ResourcePools;
  readonly #apart: ApartNodes;
  /** By group, of this attempt: nodes with room, without those apart; the total of such nodes, NaN where they are refused. */
  #counts = new Int32Array(0);
  #own = new Float64Array(0);
  /** By pool: no node of it has a higher total. */
  #bounds = new Float64Array(0);
  /** By group: how many nodes would take the pod. */
  #feasible = new Int32Array(0);
  #asked = new Int32Array(64);
  #groupOf = new Int32Array(64);
  readonly #verdicts: (Rejection | undefined)[] = [];
  readonly #winners = new Winners();
  readonly #listed: ListedEquals;
  readonly #equalNodes: EqualNodes;
  readonly #places: PoolPlaces;
  readonly #window: SampleWindow;
  /** For samples in which none of the best of all nodes stands. */
  readonly #sampleSearch = new SampleSearch();
  readonly #listedOfSample: ListedEquals;
  #sample: Sample | undefined;
  /** Samples that were searched for since the last count, and how many of them were found. */
  #tries = 0;
  #found = 0;
  #rest = 0;
  #worth: ResourceWorth | undefined;
  readonly #includes = (node: number): boolean => {
    const group = this.#groups.nodes.of[node] as number;
    return (
      (this.#counts[group] as number) > 0 &&
      this.#worth !== undefined &&
      this.#pools.rows.fits(this.#worth, node) &&
      !this.#apart.has(node) &&
      (this.#sample === undefined || this.#window.includes(node))
    );
  };

  constructor(groups: ClusterGroups) {
    this.#groups = groups;
    this.#cache = groups.cache;
    this.#pools = ResourcePools.of(groups);
    this.#apart = new ApartNodes(this.#pools);
    this.#listed = new ListedEquals(groups.cache, this.#winners);
    this.#places = new PoolPlaces(groups.cache, this.#pools);
    this.#equalNodes = new EqualNodes(groups.cache, this.#pools, this.#places);
    this.#window = new SampleWindow(groups.cache, this.#pools, this.#places);
    this.#listedOfSample = new ListedEquals(groups.cache, this.#sampleSearch.winners);
  }

  /**
   * The best of a sample, where there is one. undefined where fewer than two nodes would take the pod, many nodes differ from their
   * groups, or each node of the sample has to be asked about.
   */
  find(worth: ResourceWorth, plugins: PluginsOnSamples, sample?: Sample): BestNodes | undefined {
    this.#sample = sample;
    if (sample === undefined) return this.#findAmongAll(worth, plugins);
    if (this.#rest > 0) {
      this.#rest--;
      return undefined;
    }
    const found = this.#findAmongAll(worth, plugins);
    if (found !== undefined) this.#found++;
    if (++this.#tries === TRIES) {
      if (2 * this.#found < TRIES) this.#rest = REST;
      this.#tries = 0;
      this.#found = 0;
    }
    return found;
  }

  #findAmongAll(worth: ResourceWorth, plugins: PluginsOnSamples): BestNodes | undefined {
    const { nodeIdsEnd, nodeOrder } = this.#cache;
    const groups = this.#groups.nodes.count;
    if (groups * NODES_A_GROUP > nodeOrder.length && groups > MOST_GROUPS_ANYWAY) return undefined;
    const apart = this.#apart;
    apart.clear(nodeIdsEnd);
    plugins.apart(apart.add);
    if (this.#sample !== undefined && apart.ifAny !== undefined) return undefined;
    this.#pools.refresh();
    if (this.#pools.isLacking) return undefined;
    this.#countRoom(worth, groups);
    if (!apart.takeFrom(this.#counts, worth, nodeOrder.length / APART_MOST)) return undefined;
    return this.#find(worth, plugins);
  }

  #find(worth: ResourceWorth, plugins: PluginsOnSamples): BestNodes | undefined {
    const { of: groupOf, count: groupCount } = this.#groups.nodes;
    const counts = this.#counts;
    const feasible = this.#feasible.fill(0, 0, groupCount);
    // First a sample of each group, then the nodes apart that have room.
    const samples = this.#listSamples(groupCount);
    let end = samples;
    const asked = this.#asked;
    for (const node of this.#apart.alone) asked[end++] = node;
    const verdicts = this.#verdicts;
    for (let i = 0; i < end; i++) verdicts[i] = undefined;
    plugins.judge(asked, end, verdicts, end === samples);
    for (let i = 0; i < samples; i++)
      if (verdicts[i] !== undefined) counts[groupOf[asked[i] as number] as number] = 0;
    if (this.#sample !== undefined && !this.#takeSample(this.#sample, groupCount)) return undefined;

    // Those that would take the pod, in place.
    let sum = 0;
    let ordinary = 0;
    for (let i = 0; i < samples; i++) {
      const node = asked[i] as number;
      const group = groupOf[node] as number;
      const count = counts[group] as number;
      if (count === 0) continue;
      feasible[group] = count;
      sum += count;
      asked[ordinary++] = node;
    }
    let kept = ordinary;
    for (let i = samples; i < end; i++) {
      if (verdicts[i] !== undefined) continue;
      const node = asked[i] as number;
      const group = groupOf[node] as number;
      feasible[group] = (feasible[group] as number) + 1;
      sum++;
      asked[kept++] = node;
    }
    if (sum < 2) return undefined;
    this.#worth = worth;
    const found = this.#feasibleNodes(asked.subarray(0, kept), ordinary);
    const totals = plugins.score(found);
    const equals = this.#search(worth, found.nodes, totals, ordinary, plugins.less());
    const evaluated = this.#sample === undefined ? this.#cache.nodeOrder.length : this.#window.looked;
    return { equals, feasible: sum, evaluated };
  }

  /** Leaves of each group what the sample has. False: its nodes have to be looked at. */
  #takeSample(sample: Sample, groupCount: number): boolean {
    const counts = this.#counts;
    const { sizes } = this.#groups.nodes;
    for (let group = 0; group < groupCount; group++)
      if (counts[group] !== 0 && counts[group] !== sizes[group]) return false;
    this.#places.refresh();
    return this.#window.take(sample, counts);
  }

  /** By group, how many nodes have room for the pod. */
  #countRoom(worth: ResourceWorth, groupCount: number): void {
    if (this.#counts.length < groupCount) {
      this.#counts = new Int32Array(2 * groupCount);
      this.#feasible = new Int32Array(2 * groupCount);
      this.#own = new Float64Array(2 * groupCount);
    }
    this.#pools.countRoom(worth, this.#counts.fill(0, 0, groupCount));
  }

  /** Puts a node of each group that stands for the group into `asked`; none where all its nodes are apart. */
  #listSamples(groupCount: number): number {
    const most = groupCount + this.#apart.alone.length;
    if (this.#asked.length < most) {
      this.#asked = new Int32Array(2 * most);
      this.#groupOf = new Int32Array(2 * most);
    }
    const hasSample = this.#own.fill(0, 0, groupCount);
    let samples = 0;
    for (const pool of this.#pools.all) {
      const { group } = pool;
      if (hasSample[group] === 1 || this.#counts[group] === 0) continue;
      const sample = this.#pools.sampleOf(pool, this.#apart.ifAny);
      if (sample < 0) continue;
      hasSample[group] = 1;
      this.#asked[samples++] = sample;
    }
    return samples;
  }

  #feasibleNodes(nodes: Int32Array, samples: number): FeasibleNodes {
    const { of } = this.#groups.nodes;
    const groupOf = this.#groupOf;
    const seen = this.#own.fill(0);
    const groups: number[] = [];
    const firsts: number[] = [];
    for (let i = 0; i < nodes.length; i++) {
      const node = nodes[i] as number;
      const group = of[node] as number;
      groupOf[i] = group;
      if (seen[group] === 1) continue;
      seen[group] = 1;
      groups.push(group);
      firsts.push(node);
    }
    const start = this.#sample === undefined ? undefined : this.#window.start;
    const unnamed = {
      samples,
      counts: this.#counts,
      start,
      includes: this.#includes,
      refuse: this.#apart.refuse,
    };
    return { nodes, groupOf, counts: this.#feasible, groups, samples: firsts, unnamed };
  }

  /** The first `ordinary` nodes stand for their groups, the others for themselves. */
  #search(
    worth: ResourceWorth,
    nodes: Int32Array,
    totals: Float64Array,
    ordinary: number,
    less: Deduction | undefined,
  ): EquallyGood {
    const { of: groupOf } = this.#groups.nodes;
    const winners = this.#winners;
    const pools = this.#pools;
    const own = this.#own.fill(Number.NEGATIVE_INFINITY);
    for (let i = 0; i < ordinary; i++) own[groupOf[nodes[i] as number] as number] = totals[i] as number;
    let most = Number.NEGATIVE_INFINITY;
    for (let i = ordinary; i < nodes.length; i++) {
      const node = nodes[i] as number;
      totals[i] = (totals[i] as number) + pools.scoreOf(worth, node);
      most = Math.max(most, totals[i] as number);
    }
    const sample = this.#sample === undefined ? undefined : this.#window;
    const exceptions = { apart: this.#apart, most, less, sample };
    const known = this.#equalNodes.find(worth, own, exceptions);
    if (known !== undefined) return known;
    if (sample !== undefined) {
      // How many are equally good is not known before somebody looks: as many as the sample has would be worth it.
      this.#equalNodes.remember(worth, sample.looked);
      return this.#searchSample(worth, own, less);
    }
    // Where few nodes are worth less than their group, only the best are asked about, all at once: what is known of them is far apart
    // in memory. If all of those are among the few, everybody is asked.
    const isRare = less !== undefined && less.nodes.length * LESS_RARELY < this.#cache.nodeOrder.length;
    this.#searchPools(worth, own, isRare ? undefined : less);
    if (isRare && !winners.drop(less)) this.#searchPools(worth, own, less);
    for (let i = ordinary; i < nodes.length; i++) winners.take(nodes[i] as number, totals[i] as number);
    this.#equalNodes.remember(worth, winners.count);
    return this.#listed;
  }

  #searchPools(worth: ResourceWorth, own: Float64Array, less: Deduction | undefined): void {
    const pools = this.#pools;
    const winners = this.#winners;
    winners.begin(this.#apart.ifAny, less);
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
    if (first !== undefined) searchTree(first.tree, judge, own[first.group] as number, winners);
    for (const pool of pools.all) {
      const bound = bounds[pool.index] as number;
      if (pool !== first && bound >= winners.best && bound > Number.NEGATIVE_INFINITY)
        searchTree(pool.tree, judge, own[pool.group] as number, winners);
    }
  }

  /** Looks at each node of the sample that takes the pod. */
  #searchSample(worth: ResourceWorth, own: Float64Array, less: Deduction | undefined): EquallyGood {
    const { of: groupOf } = this.#groups.nodes;
    const { order } = this.#places;
    const { start, looked } = this.#window;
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
