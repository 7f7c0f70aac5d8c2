/**
 * Which nodes take a pod, without looking at each: of every group those with room, if a sample of it does. The few nodes that a rule
 * tells from their group by the pods on them are looked at one by one.
 */
import { assert } from "../../base/assert.js";
import { dropFirst } from "../../base/units/lists.js";
import { RejectionTally } from "../framework/tally.js";
import type { Rejection } from "../framework/types.js";
import { ApartNodes } from "./apart-nodes.js";
import type { ClusterGroups } from "./cluster-groups.js";
import type { FeasibleNodes } from "./feasible-nodes.js";
import type { NodeCounts } from "./node-counts.js";
import type { Pool } from "./pool.js";
import type { PoolPlaces } from "./pool-places.js";
import type { ResourcePools } from "./resource-pools.js";
import type { ResourceWorth } from "./resource-worth.js";
import type { Lacking } from "./room-counts.js";
import { type Sample, SampleWindow } from "./sample-window.js";
import { someFitting } from "./tree-search.js";

/** What is asked of the profile's filters, which see a few nodes that stand for all. */
export interface FiltersOnSamples {
  /** Writes the first refusal of each of the first `count` nodes, resources left out. `areOrdinary`: none of them is apart. */
  judge(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[], areOrdinary: boolean): void;
  /** The same of those filters alone that come before resources. */
  judgeFacts(nodes: Int32Array, count: number, verdicts: (Rejection | undefined)[]): void;
  /** Adds what the filter of resources says of these nodes. */
  tallyLacking(tally: RejectionTally, lacking: Lacking): void;
  /** Lists of nodes that may be refused where others of their group are not, or the other way round; or are refused. */
  apart(visit: (nodes: NodeCounts, areRefused: boolean) => void): void;
}

/** With more nodes apart than one in so many it is better to look at all. */
const APART_MOST = 2;
/** A pool costs as much as a look at so many nodes: it does not pay to count where they are smaller, unless they are few. */
const NODES_A_POOL = 4;
const MOST_POOLS_ANYWAY = 256;
/** The same for samples, whose nodes are looked for among all of each pool. */
const SAMPLED_A_POOL = 16;
const MOST_SAMPLED_POOLS_ANYWAY = 32;

/** All that it says is about the last pod of {@link find}. */
export class TakingNodes {
  /** How many they are. */
  count = 0;
  /** Where only some nodes are looked at: which. */
  window: SampleWindow | undefined;
  readonly apart: ApartNodes;
  readonly #groups: ClusterGroups;
  readonly #pools: ResourcePools;
  readonly #window: SampleWindow;
  #worth: ResourceWorth | undefined;
  /** By group, without the nodes apart: those with room, and those that take the pod. */
  #withRoom = new Int32Array(0);
  #unnamed = new Int32Array(0);
  /** By group: all that take it. */
  #feasible = new Int32Array(0);
  /** First a sample of each group that has room, then the nodes that are judged alone; and what the filters say of them. */
  #asked = new Int32Array(64);
  #samples = 0;
  #askedCount = 0;
  readonly #verdicts: (Rejection | undefined)[] = [];
  #groupOf = new Int32Array(64);
  readonly #takingGroups: number[] = [];
  readonly #firsts: number[] = [];
  readonly #includes = (node: number): boolean =>
    this.window?.includes(node) !== false &&
    this.#worth !== undefined &&
    this.#pools.rows.fits(this.#worth, node) &&
    (this.#unnamed[this.#pools.poolOf(node)?.group as number] as number) > 0 &&
    !this.apart.has(node);
  readonly #some = (group: number, visit: (node: number) => boolean): void => {
    assert(this.#worth !== undefined, "nodes were counted for a pod");
    if (this.window !== undefined) {
      const { of } = this.#groups.nodes;
      this.window.some(of, group, (node) => this.#includes(node) && visit(node));
      return;
    }
    const judge = this.#pools.judgeOf(this.#worth);
    const { ifAny } = this.apart;
    const unnamed = ifAny === undefined ? visit : (node: number) => !ifAny.has(node) && visit(node);
    this.#pools.inGroup(group).some(({ tree }) => someFitting(tree, judge, unnamed));
  };

  constructor(groups: ClusterGroups, pools: ResourcePools, places: PoolPlaces) {
    this.#groups = groups;
    this.#pools = pools;
    this.apart = new ApartNodes(pools);
    this.#window = new SampleWindow(groups.cache, pools, places);
  }

  /** Of all nodes, or of a sample. False where each has to be looked at, as where many differ from their groups. */
  find(worth: ResourceWorth, filters: FiltersOnSamples, sample: Sample | undefined): boolean {
    const { nodeIdsEnd, nodeOrder } = this.#groups.cache;
    const groups = this.#groups.nodes.count;
    const { apart } = this;
    const pools = this.#pools;
    const most =
      sample === undefined
        ? Math.max(MOST_POOLS_ANYWAY, nodeOrder.length / NODES_A_POOL)
        : Math.max(MOST_SAMPLED_POOLS_ANYWAY, sample.wanted / SAMPLED_A_POOL);
    if (Math.max(groups, pools.all.length) > most) return false;
    apart.clear(nodeIdsEnd);
    filters.apart(apart.add);
    if (sample !== undefined && apart.listed > sample.wanted) return false;
    pools.refresh();
    if (pools.isLacking) return false;
    this.#worth = worth;
    this.#clear(groups);
    pools.room.count(pools.all, worth, this.#withRoom);
    if (!apart.takeFrom(this.#withRoom, worth, nodeOrder.length / APART_MOST)) return false;
    this.#ask(filters);
    this.window = undefined;
    // Where no more take the pod than a sample has, the walk for it passes all nodes.
    if (sample !== undefined && this.count > sample.wanted) this.#takeSample(worth, sample);
    return true;
  }

  /** For those who score them; there is one at least. Called once. */
  feasible(): Required<FeasibleNodes> {
    const { of } = this.#groups.nodes;
    const asked = this.#asked;
    const counts = this.#feasible;
    const groupOf = this.#groupOf;
    const groups = this.#takingGroups;
    const firsts = this.#firsts;
    dropFirst(groups, groups.length);
    dropFirst(firsts, firsts.length);
    let samples = 0;
    let kept = 0;
    for (let i = 0; i < this.#askedCount; i++) {
      if (this.#verdicts[i] !== undefined) continue;
      const node = asked[i] as number;
      const group = of[node] as number;
      const count =
        i < this.#samples ? (this.#unnamed[group] as number) : +(this.window?.includes(node) !== false);
      if (count === 0) continue;
      if (i < this.#samples) samples++;
      if (counts[group] === 0) {
        groups.push(group);
        firsts.push(node);
      }
      counts[group] = (counts[group] as number) + count;
      groupOf[kept] = group;
      asked[kept++] = node;
    }
    const unnamed = {
      samples,
      counts: this.#unnamed,
      start: this.window?.start,
      mayOverrate: false,
      includes: this.#includes,
      some: this.#some,
      refuse: this.apart.refuse,
    };
    return { nodes: asked.subarray(0, kept), groupOf, counts, groups, samples: firsts, unnamed };
  }

  /** Why all nodes refuse the pod, where they do. No filter but those of facts comes before that of resources. */
  refusals(filters: FiltersOnSamples): RejectionTally {
    const worth = this.#worth;
    assert(worth !== undefined && this.count === 0, "no node takes the pod");
    const { of } = this.#groups.nodes;
    const pools = this.#pools;
    const verdicts = this.#verdicts;
    const tally = new RejectionTally();
    for (let i = 0; i < this.#askedCount; i++) {
      const group = of[this.#asked[i] as number] as number;
      tally.add(verdicts[i] as Rejection, i < this.#samples ? (this.#withRoom[group] as number) : 1);
    }
    const barred = this.apart.refusedWithRoom(worth);
    if (barred.length > 0) filters.judge(Int32Array.from(barred), barred.length, verdicts, false);
    for (let i = 0; i < barred.length; i++) tally.add(verdicts[i] as Rejection, 1);

    const tight = pools.all.filter((pool) => pools.room.without(pool) > 0);
    this.#reserve(tight.length);
    for (let i = 0; i < tight.length; i++) this.#asked[i] = pools.anyOf(tight[i] as Pool);
    filters.judgeFacts(this.#asked, tight.length, verdicts);
    const others: Pool[] = [];
    for (let i = 0; i < tight.length; i++) {
      const verdict = verdicts[i];
      if (verdict === undefined) others.push(tight[i] as Pool);
      else tally.add(verdict, pools.room.without(tight[i] as Pool));
    }
    filters.tallyLacking(tally, pools.room.lacking(others, pools.all, worth));
    return tally;
  }

  #clear(groups: number): void {
    if (this.#withRoom.length !== groups) {
      this.#withRoom = new Int32Array(groups);
      this.#unnamed = new Int32Array(groups);
      this.#feasible = new Int32Array(groups);
    }
    for (let group = 0; group < groups; group++) {
      this.#withRoom[group] = 0;
      this.#unnamed[group] = 0;
      this.#feasible[group] = 0;
    }
  }

  #reserve(nodes: number): void {
    if (this.#asked.length >= nodes) return;
    this.#asked = new Int32Array(2 * nodes);
    this.#groupOf = new Int32Array(2 * nodes);
  }

  #ask(filters: FiltersOnSamples): void {
    const { alone, ifAny } = this.apart;
    const unnamed = this.#unnamed;
    this.#reserve(unnamed.length + alone.length);
    const asked = this.#asked;
    let end = 0;
    for (const pool of this.#pools.all) {
      const { group } = pool;
      if (unnamed[group] === this.#withRoom[group]) continue;
      const sample = this.#pools.sampleOf(pool, ifAny);
      if (sample < 0) continue;
      unnamed[group] = this.#withRoom[group] as number;
      this.#groupOf[end] = group;
      asked[end++] = sample;
    }
    this.#samples = end;
    for (const node of alone) asked[end++] = node;
    this.#askedCount = end;
    filters.judge(asked, end, this.#verdicts, alone.length === 0);
    this.count = 0;
    for (let i = 0; i < this.#samples; i++) {
      const group = this.#groupOf[i] as number;
      if (this.#verdicts[i] !== undefined) unnamed[group] = 0;
      this.count += unnamed[group] as number;
    }
    for (let i = this.#samples; i < end; i++) if (this.#verdicts[i] === undefined) this.count++;
  }

  /** Leaves of each group what the sample has. */
  #takeSample(worth: ResourceWorth, sample: Sample): void {
    const counts = this.#unnamed;
    const { sizes } = this.#groups.nodes;
    const { lists, alone } = this.apart;
    this.window = this.#window;
    this.count = sample.wanted;
    let areWhole = lists.length === 0;
    for (let group = 0; areWhole && group < counts.length; group++)
      areWhole = counts[group] === 0 || counts[group] === sizes[group];
    if (areWhole && this.#window.takeWhole(sample, counts)) return;
    const taking = alone.filter((_, i) => this.#verdicts[this.#samples + i] === undefined);
    this.#window.take(worth, sample, counts, { lists, taking });
  }
}
