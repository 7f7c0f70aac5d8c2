/**
 * Finds the end of a scan window without a pass over its nodes. For a frequent resource query it keeps the
 * positions of the nodes with enough free capacity in a {@link PositionSet}, and finds the end by a select
 * query. A cost model decides which queries get such a set.
 */
import type { SchedulerCache } from "../framework/cache.js";
import type { WindowExceptions } from "./linear-window-finder.js";
import type { Pool } from "./pool.js";
import type { PoolPositions } from "./pool-positions.js";
import { PositionSet } from "./position-set.js";
import { Change, type ResourcePools } from "./resource-pools.js";
import type { ResourceQuery } from "./resource-query.js";

/**
 * Costs, in units of one position of a linear pass: to replay one change, to count one pool's nodes in a
 * window, and to add one node when building a set.
 */
const enum Cost {
  Change = 12,
  Pool = 64,
  Node = 4,
}

/** The memory limit for all sets together. */
const MAX_BYTES = 64 * 2 ** 20;

/** The state for one resource query. */
interface QueryState {
  /** The length of the pools' change log when the last such pod was scheduled. */
  changesSeen: number;
  /**
   * The cost that the set has recently saved, or would have saved. It is capped at the cost of building the
   * set.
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
  /** The version of the pool positions that the sets are valid for. */
  #version = -1;

  constructor(cache: SchedulerCache, pools: ResourcePools, positions: PoolPositions) {
    this.#cache = cache;
    this.#pools = pools;
    this.#positions = positions;
  }

  /**
   * Like `LinearWindowFinder.endOf`, but on entry `counts` must hold each group's number of feasible nodes.
   * Returns undefined if a linear pass is cheaper.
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
   * Returns the query's set, brought up to date. A set is built once it would have saved its building cost,
   * and dropped once it has lost as much. `passLength` is the estimated length of a linear pass.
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
