import { kthBit } from "../../base/units/bits.js";
import type { SchedulerCache } from "../framework/cache.js";
import type { Pool } from "./pool.js";
import type { PoolPlaces } from "./pool-places.js";
import type { ResourcePools } from "./resource-pools.js";
import type { ResourceWorth } from "./resource-worth.js";
import { RoomInOrder, type Singled } from "./room-in-order.js";
import { RoomPlaces } from "./room-places.js";

/** An attempt that looks at some nodes: from which place on, and how many that take the pod it needs. */
export interface Sample {
  readonly start: number;
  readonly wanted: number;
}

/** With more pools it costs less to find the end of a sample by a pass over its nodes. */
const MOST_POOLS = 32;

/** The nodes of a sample without asking a plugin about each: so many of each group stand from one place of the order to another. */
export class SampleWindow {
  /** How many places the last sample has, those of nodes that refuse the pod included. */
  looked = 0;
  /** The first of them. */
  start = 0;
  /** Has it all nodes there of some groups, and none of the others? */
  isOfWholeGroups = false;
  readonly #room: RoomInOrder;
  readonly #counted: RoomPlaces;
  readonly #cache: SchedulerCache;
  readonly #pools: ResourcePools;
  readonly #places: PoolPlaces;
  /** The first {@link #takingCount} are the pools whose nodes take the pod, by their places among all. */
  readonly #taking = new Int32Array(MOST_POOLS);
  #takingCount = 0;
  /** Places of the whole order. */
  #total = 0;
  /** The nodes at so many of its first places. */
  #passed = 0;
  readonly #byGroup = new Map<number, number[]>();

  constructor(cache: SchedulerCache, pools: ResourcePools, places: PoolPlaces) {
    this.#cache = cache;
    this.#pools = pools;
    this.#places = places;
    this.#room = new RoomInOrder(cache, pools);
    this.#counted = new RoomPlaces(cache, pools, places);
  }

  /**
   * Writes into `counts`, by group, how many nodes of the sample it has. `counts` says before how many take the pod, those singled
   * out aside. More nodes take it than the sample has.
   */
  take(worth: ResourceWorth, { start, wanted }: Sample, counts: Int32Array, singled: Singled): void {
    const end =
      this.#counted.endOf(worth, start, wanted, counts, singled) ??
      this.#room.endOf(worth, start, wanted, counts, singled);
    this.#lay(start, end, false);
  }

  /** The same without a pass over the nodes, where all of each group take the pod or none. False: that would cost more. */
  takeWhole({ start, wanted }: Sample, counts: Int32Array): boolean {
    const pools = this.#pools.all;
    if (pools.length > MOST_POOLS) return false;
    const taking = this.#taking;
    this.#takingCount = 0;
    for (let i = 0; i < pools.length; i++)
      if ((counts[(pools[i] as Pool).group] as number) > 0) taking[this.#takingCount++] = i;
    const places = this.#places;
    places.refresh();
    const total = places.order.length;
    const all = this.#countBefore(total);
    // The one after the last ends the walk, perhaps after another beginning.
    const nth = (this.#countBefore(start) + wanted) % all;
    const last = all === total ? nth : this.#placeOf(nth);
    for (let i = 0; i < this.#takingCount; i++) counts[(pools[taking[i] as number] as Pool).group] = 0;
    for (let i = 0; i < this.#takingCount; i++) {
      const { group, index } = pools[taking[i] as number] as Pool;
      const around = last < start ? places.countBefore(index, total) : 0;
      const here = places.countBefore(index, last) - places.countBefore(index, start) + around;
      counts[group] = (counts[group] as number) + here;
    }
    this.#lay(start, last, true);
    return true;
  }

  #lay(start: number, end: number, isOfWholeGroups: boolean): void {
    this.#total = this.#cache.nodeOrder.length;
    this.start = start;
    this.#passed = 0;
    this.looked = end < start ? end + this.#total - start : end - start;
    this.isOfWholeGroups = isOfWholeGroups;
  }

  /** How many nodes that take the pod stand before this place. */
  #countBefore(place: number): number {
    let count = 0;
    for (let i = 0; i < this.#takingCount; i++)
      count += this.#places.countBefore(this.#taking[i] as number, place);
    return count;
  }

  /** Where the `nth` from 0 of those nodes stands. */
  #placeOf(nth: number): number {
    const places = this.#places;
    let word = 0;
    for (let above = places.words; word + 1 < above; ) {
      const middle = (word + above) >> 1;
      if (this.#countBefore(32 * middle) <= nth) word = middle;
      else above = middle;
    }
    let bits = 0;
    for (let i = 0; i < this.#takingCount; i++) bits |= places.of(this.#taking[i] as number)[word] as number;
    return 32 * word + kthBit(bits, nth - this.#countBefore(32 * word));
  }

  /** Shows the nodes of a group at its places until `visit` says true. For all groups together each place is passed once. */
  some(groupOf: Int32Array, group: number, visit: (node: number) => boolean): void {
    if (this.#passed === 0) this.#byGroup.clear();
    if (this.#byGroup.get(group)?.some(visit) === true) return;
    const { nodeOrder } = this.#cache;
    while (this.#passed < this.looked) {
      const node = nodeOrder[(this.start + this.#passed++) % this.#total] as number;
      const own = groupOf[node] as number;
      const met = this.#byGroup.get(own);
      if (met === undefined) this.#byGroup.set(own, [node]);
      else met.push(node);
      if (own === group && visit(node)) return;
    }
  }

  /** Is this live node at one of the places? */
  includes(node: number): boolean {
    return this.hasPlace(this.#cache.nodePosition(node));
  }

  hasPlace(place: number): boolean {
    const distance = place - this.start;
    return distance + (this.#total & (distance >> 31)) < this.looked;
  }
}
