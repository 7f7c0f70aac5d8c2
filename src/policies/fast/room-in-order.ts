import { assert } from "../../base/assert.js";
import type { SchedulerCache } from "../framework/cache.js";
import type { NodeCounts } from "./node-counts.js";
import type { Pool } from "./pool.js";
import { Change, type ResourcePools } from "./resource-pools.js";
import type { ResourceWorth } from "./resource-worth.js";

/** Nodes that take a pod or refuse it whatever their groups do. */
export interface Singled {
  /** All of them. */
  readonly lists: readonly NodeCounts[];
  /** Those that take it. */
  readonly taking: readonly number[];
}

/** Instead of a group, for one walk; groups come after them. */
const REFUSES = 0;
const TAKES = 1;
const GROUPS = 2;

/** What each node has free and its group, in the order of nodes: where a sample ends is one pass over numbers that lie in a row. */
export class RoomInOrder {
  readonly #cache: SchedulerCache;
  readonly #pools: ResourcePools;
  /** By place cpu, then memory; NaN where the node takes no pod. */
  #free = new Float64Array(0);
  #groupAt = new Int32Array(0);
  /** What they were written for. */
  #order: Int32Array | undefined;
  #changes = 0;
  /** By group, of one walk: 1 where nodes with room take the pod, and how many of those were met. */
  #takes = new Int32Array(0);
  #met = new Int32Array(0);

  constructor(cache: SchedulerCache, pools: ResourcePools) {
    this.#cache = cache;
    this.#pools = pools;
  }

  /**
   * The place of the first node that takes the pod after `wanted` have, from `start` on and around; there is one. `counts`, by group,
   * is 0 where none takes it, and says afterwards how many of the `wanted` each has, those singled out aside.
   */
  endOf(worth: ResourceWorth, start: number, wanted: number, counts: Int32Array, singled: Singled): number {
    this.#follow();
    const cache = this.#cache;
    const groupAt = this.#groupAt;
    if (this.#takes.length < GROUPS + counts.length) {
      this.#takes = new Int32Array(GROUPS + counts.length);
      this.#met = new Int32Array(GROUPS + counts.length);
    }
    this.#takes[TAKES] = 1;
    for (let group = 0; group < counts.length; group++) this.#takes[GROUPS + group] = +(counts[group] !== 0);
    // A place, then what stood there.
    const replaced: number[] = [];
    for (const { nodes } of singled.lists) {
      for (const node of nodes) {
        const place = cache.nodePosition(node);
        if (groupAt[place] !== REFUSES) replaced.push(place, groupAt[place] as number);
        groupAt[place] = REFUSES;
      }
    }
    for (const node of singled.taking) groupAt[cache.nodePosition(node)] = TAKES;
    const end = this.#walk(worth, start, wanted);
    for (let i = 0; i < replaced.length; i += 2) groupAt[replaced[i] as number] = replaced[i + 1] as number;
    for (let group = 0; group < counts.length; group++) counts[group] = this.#met[GROUPS + group] as number;
    return end;
  }

  #walk(worth: ResourceWorth, start: number, wanted: number): number {
    const free = this.#free;
    const groupAt = this.#groupAt;
    const takes = this.#takes;
    const met = this.#met.fill(0);
    const { cpuMilli, memoryBytes } = worth;
    let left = wanted | 0;
    for (let looked = 0, place = start | 0; looked < groupAt.length; looked++, place++) {
      if (place === groupAt.length) place = 0;
      const group = groupAt[place] as number;
      // As many have room as have not: a guess would cost more than the arithmetic.
      const isOne =
        (takes[group] as number) &
        +(cpuMilli <= (free[2 * place] as number)) &
        +(memoryBytes <= (free[2 * place + 1] as number));
      left -= isOne;
      if (left < 0) return place;
      met[group] = (met[group] as number) + isOne;
    }
    assert(false, "more nodes take the pod than its sample has");
  }

  #follow(): void {
    const pools = this.#pools;
    const { nodeOrder } = this.#cache;
    if (this.#order === nodeOrder && pools.changes - this.#changes <= pools.changesKept) {
      for (let nth = this.#changes; nth < pools.changes; nth++) {
        const at = pools.changedAt(nth);
        this.#write(pools.changed[at + Change.Node] as number, pools.changed[at + Change.Place] as number);
      }
    } else {
      this.#order = nodeOrder;
      this.#free = new Float64Array(2 * nodeOrder.length);
      this.#groupAt = new Int32Array(nodeOrder.length);
      for (let place = 0; place < nodeOrder.length; place++) this.#write(nodeOrder[place] as number, place);
    }
    this.#changes = pools.changes;
  }

  #write(node: number, place: number): void {
    const { rows } = this.#pools;
    this.#free[2 * place] = rows.isOpen(node) ? rows.cpuFree(node) : Number.NaN;
    this.#free[2 * place + 1] = rows.memoryFree(node);
    this.#groupAt[place] = GROUPS + (this.#pools.poolOf(node) as Pool).group;
  }
}
