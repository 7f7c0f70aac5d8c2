/**
 * Finds the node at which kube-scheduler would stop filtering under `percentageOfNodesToScore`, without
 * visiting the nodes before it. For a frequent request size (CPU and memory), it keeps the nodes with enough
 * free capacity in a bitmap ({@link PositionSet}), which can find its k-th member quickly. A cost model
 * decides which request sizes get such a bitmap.
 */
import type { SchedulerCache } from "../framework/cache.js";
import type { WindowExceptions } from "./linear-window-finder.js";
import type { Pool } from "./pool.js";
import type { PoolPositions } from "./pool-positions.js";
import { PositionSet } from "./position-set.js";
import { Change, type ResourcePools } from "./resource-pools.js";
import type { ResourceQuery } from "./resource-query.js";

/**
 * Estimated costs, where 1 is the cost of visiting one node in a linear pass. `Change` is the cost of
 * applying one node change to a bitmap of the nodes that fit a request. `Pool` is the cost of counting the
 * bits of one set of equivalent nodes with the same capacity. `Node` is the cost per node of building a
 * bitmap.
 */
const enum Cost {
  Change = 12,
  Pool = 64,
  Node = 4,
}

/**
 * No further bitmap of the nodes that fit a request is built once all bitmaps together use this much memory.
 */
const MAX_BYTES = 64 * 2 ** 20;

/** The state that is kept for pods with the same CPU and memory requests. */
interface QueryState {
  /**
   * The number of node changes that `ResourcePools` had logged when the last pod with these CPU and memory
   * requests was scheduled.
   */
  changesSeen: number;
  /**
   * The work that the bitmap `fitting` has recently saved, or would have saved if it existed, in the units of
   * `Cost`. It is capped at the cost of building the bitmap.
   */
  savings: number;
  fitting: PositionSet | undefined;
}

export class IndexedWindowFinder {
  readonly #cache: SchedulerCache;
  readonly #pools: ResourcePools;
  readonly #positions: PoolPositions;
  readonly #states = new Map<ResourceQuery, QueryState>();
  #bytes = 0;
  /** The `PoolPositions.version` for which the bitmaps in `#states` were built. */
  #version = -1;

  constructor(cache: SchedulerCache, pools: ResourcePools, positions: PoolPositions) {
    this.#cache = cache;
    this.#pools = pools;
    this.#positions = positions;
  }

  /**
   * Returns the position in the node order at which kube-scheduler would stop filtering, like
   * `LinearWindowFinder.endOf`. On entry, `counts` must hold the number of feasible nodes in each group of
   * equivalent nodes. Returns undefined if the caller must use `LinearWindowFinder`, because that is cheaper
   * or because an individually filtered node is feasible.
   */
  endOf(
    query: ResourceQuery,
    start: number,
    wanted: number,
    counts: Int32Array,
    exceptions: WindowExceptions,
  ): number | undefined {
    if (exceptions.feasible.length > 0) return undefined;
    const total = this.#cache.nodeOrder.length;
    const feasibleCount = counts.reduce((sum, count) => sum + count, 0);
    const fitting = this.#refresh(query, (wanted * total) / feasibleCount);
    if (fitting === undefined) return undefined;
    for (const { nodes } of exceptions.lists)
      for (const node of nodes) {
        const position = this.#cache.nodePosition(node);
        if (fitting.has(position)) fitting.exclude(position, this.#pools.rows.poolOf(node));
      }
    const pools = this.#pools.all.filter(({ group }) => counts[group] !== 0);
    fitting.chooseNone();
    for (const { index } of pools) fitting.choose(index);
    const end = fitting.nth(wanted, start);
    counts.fill(0);
    for (const { index, group } of pools) {
      fitting.chooseNone();
      fitting.choose(index);
      counts[group] = (counts[group] as number) + fitting.countIn(start, (end - start + total) % total);
    }
    fitting.restore();
    return end;
  }

  /**
   * Returns the up-to-date set of the nodes with enough free capacity for the CPU and memory requests in
   * `query`, or undefined if keeping a set does not pay. A set is built once its estimated savings reach the
   * cost of building it, and is dropped when they fall back to 0. `passLength` is the estimated number of
   * nodes that a linear pass would visit.
   */
  #refresh(query: ResourceQuery, passLength: number): PositionSet | undefined {
    const pools = this.#pools;
    const state = this.#stateOf(query);
    const { changesSeen, fitting } = state;
    const changes = pools.changes - changesSeen;
    const buildCost = Cost.Node * this.#positions.order.length;
    const savings = state.savings + passLength - Cost.Change * changes - Cost.Pool * pools.all.length;
    state.savings = changes > pools.changesKept ? 0 : Math.max(0, Math.min(buildCost, savings));
    state.changesSeen = pools.changes;
    if (state.savings === 0) state.fitting = undefined;
    else if (fitting !== undefined) this.#replayChanges(fitting, query, changesSeen);
    else if (state.savings === buildCost && this.#bytes < MAX_BYTES) state.fitting = this.#build(query);
    this.#bytes += (state.fitting?.bytes ?? 0) - (fitting?.bytes ?? 0);
    return state.fitting;
  }

  #stateOf(query: ResourceQuery): QueryState {
    this.#positions.refresh();
    if (this.#version !== this.#positions.version) {
      this.#version = this.#positions.version;
      this.#states.clear();
      this.#bytes = 0;
    }
    let state = this.#states.get(query);
    if (state === undefined) {
      state = { changesSeen: this.#pools.changes, savings: 0, fitting: undefined };
      this.#states.set(query, state);
    }
    return state;
  }

  #build(query: ResourceQuery): PositionSet {
    const { rows, all } = this.#pools;
    const { order } = this.#positions;
    const fitting = new PositionSet(this.#positions, all.length);
    for (let position = 0; position < order.length; position++) {
      const node = order[position] as number;
      if (rows.fits(query, node)) fitting.add(position, rows.poolOf(node));
    }
    return fitting;
  }

  #replayChanges(fitting: PositionSet, query: ResourceQuery, changesSeen: number): void {
    const pools = this.#pools;
    const { changed, changes, all } = pools;
    for (let nth = changesSeen; nth < changes; nth++) {
      const at = pools.changedAt(nth);
      const position = (changed[at + Change.Position] as number) | 0;
      const pool = (changed[at + Change.Pool] as number) | 0;
      const fits = query.fits((all[pool] as Pool).tree.capacity, changed, at);
      if (fits === fitting.has(position)) continue;
      if (fits) fitting.add(position, pool);
      else fitting.delete(position, pool);
    }
  }
}
