/**
 * Where many nodes are equally good for a pod, as where a cluster fills: who they are is remembered by what the pod asks for. For the
 * next such pod only those nodes are looked at that pods have come to or left since.
 */
import type { SchedulerCache } from "../framework/cache.js";
import type { ApartNodes } from "./apart-nodes.js";
import { CountedPlaces } from "./counted-places.js";
import { KnownNodes } from "./known-nodes.js";
import type { PoolPlaces } from "./pool-places.js";
import type { ResourcePools } from "./resource-pools.js";
import type { ResourceWorth } from "./resource-worth.js";
import type { SampleWindow } from "./sample-window.js";
import { mostOf } from "./tree-search.js";
import { type Deduction, type EquallyGood, ListedEquals, Winners } from "./winners.js";

/** With fewer a search costs no more than to keep them. */
const MANY = 64;
/** To follow a change costs about as much as to search for this many equals. */
const EQUALS_A_CHANGE = 4;
const CHANGES_ANYWAY = 64;
/** To find out who they are costs as much as to follow this many times as many changes: it pays where such pods come often. */
const OFTEN = 16;
/** So many one after another, by which time it is no chance. */
const IN_A_ROW = 3;
/** To follow so many changes costs less than to search for one more pod. */
const CHANGES_A_POD = 64;
/** Equals are known by pool: of smaller ones, on average, they are used up before that has paid. */
const NODES_A_POOL = 128;
const POOLS_ANYWAY = 8;
/** For all that is remembered. */
const MOST_BYTES = 64 * 2 ** 20;

/** Pods that ask for the same. */
interface Request {
  /** How many changes of the pools the last one has seen. */
  seen: number;
  /** Nodes that were equally good for it. */
  equals: number;
  /** So many such pods came in a row, with few changes between them; and so many in the row before. */
  row: number;
  rowBefore: number;
  known: KnownNodes | undefined;
}

/** Which nodes a pod leaves out or judges by themselves. */
export interface Exceptions {
  /** These are not to be found. */
  readonly apart: ApartNodes;
  /** The best total among them. */
  readonly most: number;
  readonly less: Deduction | undefined;
  /** Where only a sample is looked at. */
  readonly sample: SampleWindow | undefined;
}

export class EqualNodes implements EquallyGood {
  /** Of the last {@link find}. */
  count = 0;
  readonly #cache: SchedulerCache;
  readonly #pools: ResourcePools;
  readonly #requests = new Map<ResourceWorth, Request>();
  /** Of how many of them something is known. */
  #kept = 0;
  readonly #places: PoolPlaces;
  /** What is known is about this version of them. */
  #version = -1;
  readonly #winners = new Winners();
  readonly #listed: ListedEquals;
  /** Of the last {@link find}. */
  #many: CountedPlaces;
  /** So many of them are not among the many, but in {@link #winners}. */
  #listedToo = 0;
  /** At this place or after it stands the first of them. */
  #first = 0;

  constructor(cache: SchedulerCache, pools: ResourcePools, places: PoolPlaces) {
    this.#cache = cache;
    this.#pools = pools;
    this.#places = places;
    this.#many = new CountedPlaces(places, 0);
    this.#listed = new ListedEquals(cache, this.#winners);
  }

  /** So many nodes were equally good for this pod, or might be. Where they are many, the next {@link find} may know them. */
  remember(worth: ResourceWorth, equals: number): void {
    const seen = this.#pools.changes;
    const request = this.#requests.get(worth);
    if (request === undefined) {
      this.#requests.set(worth, { seen, equals, row: 0, rowBefore: 0, known: undefined });
      return;
    }
    request.equals = equals;
    if (request.known === undefined) request.seen = seen;
  }

  /** Is it kept who is equally good for such pods? */
  knows(worth: ResourceWorth): boolean {
    return this.#kept > 0 && this.#requests.get(worth)?.known !== undefined;
  }

  /**
   * The best nodes for a pod, valid until the next call. `own`: by group, what nodes are worth without their resources; -Infinity where
   * the pod can't go. undefined: they are not known, and a search costs less than to find out.
   */
  find(worth: ResourceWorth, own: Float64Array, exceptions: Exceptions): EquallyGood | undefined {
    this.#many.restore();
    if (this.#pools.all.length > Math.max(POOLS_ANYWAY, this.#cache.nodeOrder.length / NODES_A_POOL))
      return undefined;
    this.#follow();
    const request = this.#requests.get(worth);
    if (request === undefined) return undefined;
    // Each node that is worth less is looked at: that may be the dearer way.
    const otherwise = Math.max(
      request.equals,
      exceptions.sample?.isOfWholeGroups === true ? exceptions.sample.looked : 0,
    );
    if ((exceptions.less?.listed ?? 0) > MANY + otherwise) return undefined;
    const known = this.#upToDate(request, worth, otherwise);
    if (known === undefined || exceptions.less?.isRough === true) return undefined;
    this.#first = exceptions.sample?.start ?? 0;
    const winners = this.#winners;
    for (let isAgain = false; ; isAgain = true) {
      const best = this.#bestOfMany(known, worth, own, exceptions);
      if (exceptions.most >= Math.max(best, winners.best)) return undefined;
      if (winners.best > best) return this.#listed;
      this.#turnTo(known, own, best);
      request.equals = this.count;
      if (exceptions.sample !== undefined)
        this.count = known.many.countIn(this.#first, exceptions.sample.looked);
      this.#leaveOut(exceptions);
      this.#listedToo = winners.best === best ? winners.count : 0;
      this.count += this.#listedToo;
      if (this.count > 0) return this;
      this.#many.restore();
      // Where the many have become few, they are listed, and others are known after them.
      if (isAgain || !known.forgetFew(own, best)) return undefined;
    }
  }

  nth(k: number, start: number): number {
    const { order } = this.#places;
    let ofMany = k;
    if (this.#listedToo > 0) {
      const distanceOf = (node: number) =>
        (this.#cache.nodePosition(node) - start + order.length) % order.length;
      for (const distance of this.#winners.all().map(distanceOf).sort()) {
        const before = this.#many.countIn(start, distance);
        if (ofMany < before) break;
        if (ofMany-- === before) return order[(start + distance) % order.length] as number;
      }
    }
    return order[this.#many.nth(ofMany, start)] as number;
  }

  all(): Int32Array {
    const all = new Int32Array(this.count);
    if (this.#listedToo > 0) all.set(this.#winners.all());
    for (let i = this.#listedToo, from = this.#first; i < all.length; i++) {
      const place = this.#many.nth(0, from);
      all[i] = this.#places.order[place] as number;
      from = place + 1;
    }
    return all;
  }

  /** Forgets everything where nodes came, left or changed their pools. */
  #follow(): void {
    this.#places.refresh();
    if (this.#version === this.#places.version) return;
    this.#version = this.#places.version;
    this.#requests.clear();
    this.#kept = 0;
  }

  /** `otherwise`: so many nodes are looked at where it does not pay. */
  #upToDate(request: Request, worth: ResourceWorth, otherwise: number): KnownNodes | undefined {
    const pools = this.#pools;
    const changes = pools.changes - request.seen;
    const most = CHANGES_ANYWAY + otherwise / EQUALS_A_CHANGE;
    if (changes <= most / OFTEN) request.row++;
    else {
      request.rowBefore = request.row;
      request.row = 0;
    }
    // Who came in a row before is likely to do so again.
    if (otherwise < MANY || changes > Math.min(pools.changesKept, most + CHANGES_A_POD * request.rowBefore)) {
      if (request.known !== undefined) this.#kept--;
      request.known = undefined;
      return undefined;
    }
    if (request.known === undefined) {
      if (request.row < IN_A_ROW) return undefined;
      request.known = this.#nothing();
    } else {
      for (let nth = request.seen; nth < pools.changes; nth++)
        request.known.look(worth, pools.changedAt(nth));
    }
    request.seen = pools.changes;
    return request.known;
  }

  #nothing(): KnownNodes {
    const known = new KnownNodes(this.#pools, this.#places);
    if (known.bytes * ++this.#kept > MOST_BYTES) {
      for (const request of this.#requests.values()) request.known = undefined;
      this.#kept = 1;
    }
    return known;
  }

  /**
   * The best total of the many, and in `#winners` the best of those listed; what is not known of a pool that may have better ones is
   * found out.
   */
  #bestOfMany(known: KnownNodes, worth: ResourceWorth, own: Float64Array, exceptions: Exceptions): number {
    const pools = this.#pools;
    let best = Number.NEGATIVE_INFINITY;
    for (const { group, index } of pools.all) {
      const total = (own[group] as number) + (known.best[index] as number);
      if (total > best) best = total;
    }
    this.#compareListed(known, own, exceptions);
    for (const pool of pools.all) {
      const ofGroup = own[pool.group] as number;
      if (ofGroup === Number.NEGATIVE_INFINITY || !Number.isNaN(known.best[pool.index])) continue;
      if (ofGroup + mostOf(pool.tree, pools.judgeOf(worth)) < Math.max(best, this.#winners.best)) continue;
      best = Math.max(best, ofGroup + known.search(worth, pool, this.#winners));
      this.#compareListed(known, own, exceptions);
    }
    return best;
  }

  #compareListed({ listed }: KnownNodes, own: Float64Array, { apart, less, sample }: Exceptions): void {
    const winners = this.#winners;
    winners.begin(apart.ifAny, less);
    // Not by its iterator, which makes an object for each.
    listed.forEach((score, node) => {
      if (sample?.includes(node) === false) return;
      const total = (own[this.#pools.poolOf(node)?.group as number] as number) + score;
      if (total > Number.NEGATIVE_INFINITY) winners.offer(node, total);
    });
  }

  /** To the best nodes of those pools whose total this is. */
  #turnTo(known: KnownNodes, own: Float64Array, best: number): void {
    const { many } = known;
    this.#many = many;
    many.chooseNone();
    this.count = 0;
    for (const { group, index } of this.#pools.all) {
      if ((own[group] as number) + (known.best[index] as number) !== best) continue;
      this.count += many.counts[index] as number;
      many.choose(index);
    }
  }

  #leaveOut({ apart, less, sample }: Exceptions): void {
    for (const { nodes } of apart.lists) this.#leaveOutOf(nodes, sample, undefined);
    if (less !== undefined) for (const nodes of less.lists) this.#leaveOutOf(nodes, sample, less);
  }

  /** With `less` only those that are worth less. */
  #leaveOutOf(nodes: readonly number[], sample: SampleWindow | undefined, less: Deduction | undefined): void {
    const cache = this.#cache;
    const many = this.#many;
    for (let i = 0; i < nodes.length; i++) {
      const node = nodes[i] as number;
      const place = cache.nodePosition(node);
      // These may be many, and most of them not in the sample.
      if (place < 0 || sample?.hasPlace(place) === false) continue;
      const pool = many.poolAt(place);
      if (pool < 0 || less?.of(node) === 0) continue;
      many.leaveOut(place, pool);
      this.count--;
    }
  }
}
