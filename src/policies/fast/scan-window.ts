/**
 * With `percentageOfNodesToScore` below 100, kube-scheduler filters nodes from a rotating start index until
 * it has found enough feasible ones. A `ScanWindow` is the range of nodes that it visits.
 *
 * This module finds the end of that range without calling a plugin per node. It also counts the feasible
 * nodes in the range for each group of equivalent nodes. If in every group either all nodes or none are
 * feasible, bitmaps of the node positions give the answer. Otherwise it uses `IndexedWindowFinder` or
 * `LinearWindowFinder`.
 */
import { kthBit } from "../../base/units/bits.js";
import type { SchedulerCache } from "../framework/cache.js";
import { IndexedWindowFinder } from "./indexed-window-finder.js";
import { LinearWindowFinder, type WindowExceptions } from "./linear-window-finder.js";
import type { Pool } from "./pool.js";
import type { PoolPositions } from "./pool-positions.js";
import type { ResourcePools } from "./resource-pools.js";
import type { ResourceQuery } from "./resource-query.js";

/**
 * Limits an attempt as `percentageOfNodesToScore` does. Filtering begins at position `start` of the node
 * order and stops after `wanted` feasible nodes.
 */
export interface WindowRequest {
  readonly start: number;
  readonly wanted: number;
}

/**
 * Each set of equivalent nodes with the same capacity has a bitmap of its node positions. With more sets than
 * this, a linear pass over the nodes is faster than these bitmaps at finding where kube-scheduler would stop
 * filtering.
 */
const MAX_POOLS = 32;

export class ScanWindow {
  /** The number of nodes that kube-scheduler would visit in this attempt, including the infeasible ones. */
  length = 0;
  /** The position in the node order at which kube-scheduler would start filtering. */
  start = 0;
  /**
   * True if the range of evaluated nodes was found by {@link locateByGroups}. In each group of equivalent
   * nodes, either all nodes or none are then feasible.
   */
  isOfWholeGroups = false;
  readonly #linearFinder: LinearWindowFinder;
  readonly #indexedFinder: IndexedWindowFinder;
  readonly #cache: SchedulerCache;
  readonly #pools: ResourcePools;
  readonly #positions: PoolPositions;
  /**
   * The indexes of the sets of equivalent nodes with the same capacity whose nodes are feasible. Only the
   * first {@link #feasiblePoolCount} entries are valid.
   */
  readonly #feasiblePools = new Int32Array(MAX_POOLS);
  #feasiblePoolCount = 0;
  /** The length of the node order. */
  #total = 0;
  /**
   * How many nodes from the start of the range {@link some} has visited. `#byGroup` holds those nodes, by
   * group of equivalent nodes.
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
   * Computes the range of nodes that kube-scheduler would visit to find `wanted` feasible nodes. The cluster
   * must have more feasible nodes than that.
   *
   * On entry, `counts` holds the number of feasible nodes in each group of equivalent nodes, not counting the
   * individually filtered ones. On return, it holds how many of them are in the range.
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
   * A faster {@link locate} that does not visit the nodes. It requires that in each group of equivalent nodes
   * either all nodes or none are feasible. Returns false, without computing the range, if there are more than
   * MAX_POOLS sets of equivalent nodes with the same capacity.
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
    // kube-scheduler stops at the first feasible node beyond the wanted number, possibly after wrapping
    // around the end of the node order.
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
   * Calls `visit` for the nodes of one group of equivalent nodes that are in the evaluated range, until it
   * returns true. Across the calls for all groups, each position of the node order is read only once.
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

  /**
   * Returns true if the node is in the range of nodes evaluated under `percentageOfNodesToScore`. The node
   * must be in the scheduler cache.
   */
  includes(node: number): boolean {
    return this.hasPosition(this.#cache.nodePosition(node));
  }

  /**
   * Returns true if this position of the node order is in the evaluated range. `total & (distance >> 31)`
   * adds the length of the order to a negative distance, without a branch.
   */
  hasPosition(position: number): boolean {
    const distance = position - this.start;
    return distance + (this.#total & (distance >> 31)) < this.length;
  }
}
