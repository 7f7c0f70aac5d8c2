/**
 * Counts how many nodes have enough free capacity for a pod, and which resources the other nodes are short
 * of. The counts are kept per set of equivalent nodes with the same capacity, and are updated incrementally.
 * This module passes every node change on to the three classes that hold them: `FittingCounts`,
 * `ShortageCounts` and `BlockedNodes`.
 */
import { BlockedNodes } from "./blocked-nodes.js";
import { FittingCounts } from "./fitting-counts.js";
import { FixedPointScorer } from "./fixed-point-scorer.js";
import { Axis, BranchId, Leaf } from "./layout.js";
import type { NodeRows } from "./node-rows.js";
import type { Pool } from "./pool.js";
import type { ResourceQuery } from "./resource-query.js";
import { ShortageCounts } from "./shortage-counts.js";
import { countFitting } from "./tree-search.js";

/**
 * When counting the cluster nodes that fit a new request size, stop splitting a leaf of the k-d tree once it
 * holds about 1/16 of the tree's cluster nodes. The count is updated incrementally afterwards, so smaller
 * leaves would only slow down tree updates.
 */
const COARSE_LEAVES = 16;

/** Counts of the nodes that lack the free capacity for a pod. */
export interface Shortages {
  nodes: number;
  /** How many of these nodes would be too small for the pod even if they were empty. */
  tooSmall: number;
  /**
   * How many nodes are short of pod slots, of CPU and of memory. A node may be counted in several of these
   * fields.
   */
  pods: number;
  cpu: number;
  memory: number;
}

export class CapacityCounts {
  readonly blocked: BlockedNodes;
  readonly #rows: NodeRows;
  #fitting = new FittingCounts();
  readonly #cpuShortages = new ShortageCounts();
  readonly #memoryShortages = new ShortageCounts();
  /**
   * For each set of equivalent nodes with the same capacity, the number of nodes that had enough free
   * capacity in the last {@link count}.
   */
  readonly #fittingByPool: number[] = [];

  constructor(rows: NodeRows) {
    this.#rows = rows;
    this.blocked = new BlockedNodes(rows);
  }

  /**
   * Counts the nodes that have enough free capacity for the CPU and memory requests in `query`. It adds them
   * to `counts`, which has one entry per group of equivalent nodes. `pools` must cover all nodes of the
   * cluster.
   */
  count(pools: readonly Pool[], query: ResourceQuery, counts: Int32Array): void {
    const request = this.#fitting.idOf(query.cpuMilli, query.memoryBytes);
    if (request === undefined) this.#countInTrees(pools, query);
    for (const { index, group, fitting } of pools) {
      if (request !== undefined) this.#fittingByPool[index] = fitting.of(request);
      counts[group] = (counts[group] as number) + (this.#fittingByPool[index] as number);
    }
  }

  #countInTrees(pools: readonly Pool[], query: ResourceQuery): void {
    const request = this.#fitting.add(query.cpuMilli, query.memoryBytes);
    const scorer = new FixedPointScorer(query, this.#rows);
    for (const { index, tree, fitting } of pools) {
      const coarser = request === undefined ? 0 : Math.floor(tree.count(BranchId.Root) / COARSE_LEAVES);
      const nodes = countFitting(tree, scorer, Leaf.Nodes + coarser);
      this.#fittingByPool[index] = nodes;
      if (request !== undefined) fitting.set(request, nodes);
    }
  }

  /**
   * Returns how many nodes in this set of equivalent nodes with the same capacity lack the free capacity for
   * the pod. Valid after {@link count}.
   */
  unfittingCount(pool: Pool): number {
    return pool.size - (this.#fittingByPool[pool.index] as number);
  }

  /**
   * Counts the nodes in `selected` that lack a pod slot, CPU or memory for a pod with the given requests.
   * `pools` must cover all nodes of the cluster, and `selected` is a subset of it. Call {@link count} first.
   */
  shortages(
    selected: readonly Pool[],
    pools: readonly Pool[],
    { cpuMilli, memoryBytes }: ResourceQuery,
  ): Shortages {
    const cpu = this.#cpuShortages.indexOf(cpuMilli, () =>
      this.#countShortages(pools, Axis.CpuUsed, cpuMilli),
    );
    const memory = this.#memoryShortages.indexOf(memoryBytes, () =>
      this.#countShortages(pools, Axis.MemoryUsed, memoryBytes),
    );
    const shortages = { nodes: 0, tooSmall: 0, pods: 0, cpu: 0, memory: 0 };
    for (const pool of selected) {
      const { index, size, tree } = pool;
      shortages.nodes += this.unfittingCount(pool);
      if (cpuMilli > tree.capacity.cpuMax || memoryBytes > tree.capacity.memoryMax)
        shortages.tooSmall += size;
      shortages.pods += size - tree.count(BranchId.Root);
      shortages.cpu += this.#cpuShortages.of(index, cpu);
      shortages.memory += this.#memoryShortages.of(index, memory);
    }
    return shortages;
  }

  /**
   * Stores a node's new resource usage (see {@link NodeRows.set}) and updates all counts. `pool` is the set
   * of equivalent nodes with the same capacity that the node belongs to or is joining, and the node must not
   * be in another such set. If `used` is omitted, the node is removed from `pool`.
   */
  change(pool: Pool, node: number, used?: Float64Array, at = 0, isFull = false): void {
    const rows = this.#rows;
    const cpuBefore = rows.cpuFree(node);
    const memoryBefore = rows.memoryFree(node);
    const offeredBefore = rows.acceptsPods(node) ? cpuBefore : Number.NaN;
    if (used === undefined) rows.clear(node, node + 1);
    else rows.set(node, pool.index, pool.tree.capacity, used, at, isFull);
    const cpu = rows.cpuFree(node);
    const memory = rows.memoryFree(node);
    const offered = rows.acceptsPods(node) ? cpu : Number.NaN;
    this.blocked.changed(node, pool.index, offeredBefore, memoryBefore, offered, memory);
    this.#fitting.changed(pool.fitting, offeredBefore, memoryBefore, offered, memory);
    this.#cpuShortages.changed(pool.index, cpuBefore, cpu);
    this.#memoryShortages.changed(pool.index, memoryBefore, memory);
  }

  /** Drops all counts. They are recomputed on demand. */
  reset(): void {
    this.#fitting = new FittingCounts();
    this.#cpuShortages.reset();
    this.#memoryShortages.reset();
    this.blocked.reset();
  }

  #countShortages(pools: readonly Pool[], axis: Axis.CpuUsed | Axis.MemoryUsed, amount: number): Int32Array {
    const rows = this.#rows;
    const counts = new Int32Array(pools.length);
    for (let node = 0; node < rows.nodeIdsEnd; node++) {
      const pool = rows.poolOf(node);
      const free = axis === Axis.CpuUsed ? rows.cpuFree(node) : rows.memoryFree(node);
      if (pool >= 0) counts[pool] = (counts[pool] as number) + +(amount > free);
    }
    return counts;
  }
}
