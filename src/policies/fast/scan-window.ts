/**
 * With `percentageOfNodesToScore` below 100, kube-scheduler filters nodes from a rotating start index until
 * it has found enough feasible ones. The range of positions that it visits is the scan window.
 *
 * This module finds the end of the window, and each node group's number of feasible nodes in it, without
 * calling a plugin per node. If in every group either all nodes or none are feasible, the pools' position
 * bitmaps give the answer. Otherwise it uses `IndexedWindowFinder` or `LinearWindowFinder`.
 */
import { kthBit } from "../../base/units/bits.js";
import type { SchedulerCache } from "../framework/cache.js";
import { IndexedWindowFinder } from "./indexed-window-finder.js";
import { LinearWindowFinder, type WindowExceptions } from "./linear-window-finder.js";
import type { Pool } from "./pool.js";
import type { PoolPositions } from "./pool-positions.js";
import type { ResourcePools } from "./resource-pools.js";
import type { ResourceQuery } from "./resource-query.js";

/** Requests a scan window: the start position and the number of feasible nodes to find. */
export interface WindowRequest {
  readonly start: number;
  readonly wanted: number;
}

/** With more pools than this, a linear pass finds the end of a window faster than the position bitmaps do. */
const MAX_POOLS = 32;

export class ScanWindow {
  /** The number of positions in the current window, including those of infeasible nodes. */
  length = 0;
  /** The first position of the window. */
  start = 0;
  /**
   * True if the window was found by {@link locateByGroups}, which means that in each node group either all
   * nodes or none are feasible.
   */
  isOfWholeGroups = false;
  readonly #linearFinder: LinearWindowFinder;
  readonly #indexedFinder: IndexedWindowFinder;
  readonly #cache: SchedulerCache;
  readonly #pools: ResourcePools;
  readonly #positions: PoolPositions;
  /** The first {@link #feasiblePoolCount} entries are the indexes of the feasible pools. */
  readonly #feasiblePools = new Int32Array(MAX_POOLS);
  #feasiblePoolCount = 0;
  /** The length of the node order. */
  #total = 0;
  /**
   * How many positions of the window {@link some} has visited. `#byGroup` holds the nodes at those positions.
   */
  #visited = 0;
  readonly #byGroup = new Map<number, number[]>();

  constructor(cache: SchedulerCache, pools: ResourcePools, positions: PoolPositions) {
    this.#cache = cache;
    this.#pools = pools;
    this.#positions = positions;
    this.#linearFinder = new LinearWindowFinder(cache, pools);
    this.#indexedFinder = new IndexedWindowFinder(cache, pools, positions);
  }

  /**
   * Computes the window. On entry, `counts` holds each group's number of feasible nodes, without exception
   * nodes. On return, it holds how many of them are in the window. There must be more feasible nodes than
   * `wanted`.
   */
  locate(
    query: ResourceQuery,
    { start, wanted }: WindowRequest,
    counts: Int32Array,
    exceptions: WindowExceptions,
  ): void {
    const end =
      this.#indexedFinder.endOf(query, start, wanted, counts, exceptions) ??
      this.#linearFinder.endOf(query, start, wanted, counts, exceptions);
    this.#setRange(start, end, false);
  }

  /**
   * A faster {@link locate} that does not visit the nodes. It requires that in each node group either all
   * nodes or none are feasible. Returns false, without computing the window, if there are more than MAX_POOLS
   * pools.
   */
  locateByGroups({ start, wanted }: WindowRequest, counts: Int32Array): boolean {
    const pools = this.#pools.all;
    if (pools.length > MAX_POOLS) return false;
    const feasiblePools = this.#feasiblePools;
    this.#feasiblePoolCount = 0;
    for (let i = 0; i < pools.length; i++)
      if ((counts[(pools[i] as Pool).group] as number) > 0) feasiblePools[this.#feasiblePoolCount++] = i;
    const positions = this.#positions;
    positions.refresh();
    const total = positions.order.length;
    const all = this.#countBefore(total);
    // The window ends at the first feasible node beyond the wanted number, possibly after wrapping.
    const nth = (this.#countBefore(start) + wanted) % all;
    const last = all === total ? nth : this.#positionOf(nth);
    for (let i = 0; i < this.#feasiblePoolCount; i++)
      counts[(pools[feasiblePools[i] as number] as Pool).group] = 0;
    for (let i = 0; i < this.#feasiblePoolCount; i++) {
      const { group, index } = pools[feasiblePools[i] as number] as Pool;
      const wrapped = last < start ? positions.countBefore(index, total) : 0;
      const inWindow = positions.countBefore(index, last) - positions.countBefore(index, start) + wrapped;
      counts[group] = (counts[group] as number) + inWindow;
    }
    this.#setRange(start, last, true);
    return true;
  }

  #setRange(start: number, end: number, isOfWholeGroups: boolean): void {
    this.#total = this.#cache.nodeOrder.length;
    this.start = start;
    this.#visited = 0;
    this.length = end < start ? end + this.#total - start : end - start;
    this.isOfWholeGroups = isOfWholeGroups;
  }

  /** Returns the number of feasible nodes before this position. */
  #countBefore(position: number): number {
    let count = 0;
    for (let i = 0; i < this.#feasiblePoolCount; i++)
      count += this.#positions.countBefore(this.#feasiblePools[i] as number, position);
    return count;
  }

  /**
   * Returns the position of the `nth` feasible node (from 0), by a binary search over the words of the
   * bitmaps.
   */
  #positionOf(nth: number): number {
    const positions = this.#positions;
    let word = 0;
    for (let above = positions.words; word + 1 < above; ) {
      const middle = (word + above) >> 1;
      if (this.#countBefore(32 * middle) <= nth) word = middle;
      else above = middle;
    }
    let bits = 0;
    for (let i = 0; i < this.#feasiblePoolCount; i++)
      bits |= positions.of(this.#feasiblePools[i] as number)[word] as number;
    return 32 * word + kthBit(bits, nth - this.#countBefore(32 * word));
  }

  /**
   * Visits the group's nodes in the window until `visit` returns true. Across the calls for all groups, each
   * position is read only once.
   */
  some(groupOf: Int32Array, group: number, visit: (node: number) => boolean): void {
    if (this.#visited === 0) this.#byGroup.clear();
    if (this.#byGroup.get(group)?.some(visit) === true) return;
    const { nodeOrder } = this.#cache;
    while (this.#visited < this.length) {
      const node = nodeOrder[(this.start + this.#visited++) % this.#total] as number;
      const nodeGroup = groupOf[node] as number;
      const visitedNodes = this.#byGroup.get(nodeGroup);
      if (visitedNodes === undefined) this.#byGroup.set(nodeGroup, [node]);
      else visitedNodes.push(node);
      if (nodeGroup === group && visit(node)) return;
    }
  }

  /** Returns true if this live node is in the window. */
  includes(node: number): boolean {
    return this.hasPosition(this.#cache.nodePosition(node));
  }

  /**
   * Returns true if the position is in the window. `total & (distance >> 31)` adds the length of the order to
   * a negative distance, without a branch.
   */
  hasPosition(position: number): boolean {
    const distance = position - this.start;
    return distance + (this.#total & (distance >> 31)) < this.length;
  }
}
