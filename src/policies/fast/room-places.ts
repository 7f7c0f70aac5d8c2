/** Where the nodes stand that have room for pods that come often: the end of their sample is found by counts, not by a pass. */
import type { SchedulerCache } from "../framework/cache.js";
import { CountedPlaces } from "./counted-places.js";
import type { Pool } from "./pool.js";
import type { PoolPlaces } from "./pool-places.js";
import { Change, type ResourcePools } from "./resource-pools.js";
import type { ResourceWorth } from "./resource-worth.js";
import type { Singled } from "./room-in-order.js";

/** In places of a pass: to follow a change, to count a pool's nodes in a sample, and for each node to find out anew. */
const enum Cost {
  Change = 12,
  Pool = 64,
  Node = 4,
}

/** For all that is remembered. */
const MOST_BYTES = 64 * 2 ** 20;

/** Pods that ask for the same. */
interface Request {
  /** How many changes of the pools the last one has seen. */
  seen: number;
  /** What counts have spared lately, or would have; no more than it costs to make them. */
  spared: number;
  withRoom: CountedPlaces | undefined;
}

export class RoomPlaces {
  readonly #cache: SchedulerCache;
  readonly #pools: ResourcePools;
  readonly #places: PoolPlaces;
  readonly #requests = new Map<ResourceWorth, Request>();
  #bytes = 0;
  /** Of the places that all this is about. */
  #version = -1;

  constructor(cache: SchedulerCache, pools: ResourcePools, places: PoolPlaces) {
    this.#cache = cache;
    this.#pools = pools;
    this.#places = places;
  }

  /** As `RoomInOrder.endOf`, where `counts` says how many of each group take the pod. undefined: a pass costs less. */
  endOf(
    worth: ResourceWorth,
    start: number,
    wanted: number,
    counts: Int32Array,
    singled: Singled,
  ): number | undefined {
    if (singled.taking.length > 0) return undefined;
    const total = this.#cache.nodeOrder.length;
    const taking = counts.reduce((sum, count) => sum + count, 0);
    const withRoom = this.#upToDate(worth, (wanted * total) / taking);
    if (withRoom === undefined) return undefined;
    for (const { nodes } of singled.lists)
      for (const node of nodes) {
        const place = this.#cache.nodePosition(node);
        if (withRoom.has(place)) withRoom.leaveOut(place, this.#pools.rows.poolOf(node));
      }
    const pools = this.#pools.all.filter(({ group }) => counts[group] !== 0);
    withRoom.chooseNone();
    for (const { index } of pools) withRoom.choose(index);
    const end = withRoom.nth(wanted, start);
    counts.fill(0);
    for (const { index, group } of pools) {
      withRoom.chooseNone();
      withRoom.choose(index);
      counts[group] = (counts[group] as number) + withRoom.countIn(start, (end - start + total) % total);
    }
    withRoom.restore();
    return end;
  }

  /** Made once they would have spared what that costs, and given up once they have lost as much. `pass`: its places, about. */
  #upToDate(worth: ResourceWorth, pass: number): CountedPlaces | undefined {
    const pools = this.#pools;
    const request = this.#requestOf(worth);
    const { seen, withRoom } = request;
    const changes = pools.changes - seen;
    const making = Cost.Node * this.#places.order.length;
    const spared = request.spared + pass - Cost.Change * changes - Cost.Pool * pools.all.length;
    request.spared = changes > pools.changesKept ? 0 : Math.max(0, Math.min(making, spared));
    request.seen = pools.changes;
    if (request.spared === 0) request.withRoom = undefined;
    else if (withRoom !== undefined) this.#follow(withRoom, worth, seen);
    else if (request.spared === making && this.#bytes < MOST_BYTES) request.withRoom = this.#make(worth);
    this.#bytes += (request.withRoom?.bytes ?? 0) - (withRoom?.bytes ?? 0);
    return request.withRoom;
  }

  #requestOf(worth: ResourceWorth): Request {
    this.#places.refresh();
    if (this.#version !== this.#places.version) {
      this.#version = this.#places.version;
      this.#requests.clear();
      this.#bytes = 0;
    }
    let request = this.#requests.get(worth);
    if (request === undefined) {
      request = { seen: this.#pools.changes, spared: 0, withRoom: undefined };
      this.#requests.set(worth, request);
    }
    return request;
  }

  #make(worth: ResourceWorth): CountedPlaces {
    const { rows, all } = this.#pools;
    const { order } = this.#places;
    const withRoom = new CountedPlaces(this.#places, all.length);
    for (let place = 0; place < order.length; place++) {
      const node = order[place] as number;
      if (rows.fits(worth, node)) withRoom.add(place, rows.poolOf(node));
    }
    return withRoom;
  }

  #follow(withRoom: CountedPlaces, worth: ResourceWorth, seen: number): void {
    const pools = this.#pools;
    const { changed, changes, all } = pools;
    for (let nth = seen; nth < changes; nth++) {
      const at = pools.changedAt(nth);
      const place = (changed[at + Change.Place] as number) | 0;
      const pool = (changed[at + Change.Pool] as number) | 0;
      const fits = worth.fits((all[pool] as Pool).tree.capacity, changed, at);
      if (fits === withRoom.has(place)) continue;
      if (fits) withRoom.add(place, pool);
      else withRoom.delete(place, pool);
    }
  }
}
