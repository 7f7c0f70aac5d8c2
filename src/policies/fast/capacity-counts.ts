/**
 * Answers how many nodes of each pool have enough free capacity for a pod, and which resources the other
 * nodes are short of. It owns the three kinds of incremental counts (fitting nodes, shortages and blocked
 * nodes) and passes every node change on to them.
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
 * The first count of a new CPU and memory request splits the leaves of a usage tree only down to about 1/16
 * of the tree's nodes. That count is then updated incrementally, and smaller leaves would only slow down
 * later changes to the tree.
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
  /** For each pool, the number of nodes with enough free capacity, as of the last {@link count}. */
  readonly #fittingByPool: number[] = [];

  constructor(rows: NodeRows) {
    this.#rows = rows;
    this.blocked = new BlockedNodes(rows);
  }

  /**
   * Counts the nodes that have enough free capacity for the query, and adds them to `counts`, which is
   * indexed by node group. `pools` must be all pools.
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

  /** Returns how many nodes of the pool lack free capacity. Valid after {@link count}. */
  unfittingCount(pool: Pool): number {
    return pool.size - (this.#fittingByPool[pool.index] as number);
  }

  /**
   * Counts the nodes in the `selected` pools that lack pod slots, CPU or memory for the query. `pools` must
   * be all pools. Call {@link count} first.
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
   * Stores a node's new resource usage (see {@link NodeRows.set}) and updates all counts. The node must be in
   * `pool` or in no pool. If `used` is omitted, the node is removed from the pool.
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
