/** How many nodes of each pool have room for a pod, and what the others lack: what is kept of that as nodes change. */
import { BarredNodes } from "./barred-nodes.js";
import { FittingCounts } from "./fitting-counts.js";
import { LackingCounts } from "./lacking-counts.js";
import { At, Axis, Leaf } from "./layout.js";
import type { NodeRows } from "./node-rows.js";
import type { Pool } from "./pool.js";
import type { ResourceWorth } from "./resource-worth.js";
import { ShareJudge } from "./share-judge.js";
import { countFitting } from "./tree-search.js";

/** A request that is counted only once has leaves halved down to this part of a tree: finer ones would slow each change. */
const COARSE_LEAVES = 16;

/** Nodes without room for a pod. */
export interface Lacking {
  nodes: number;
  /** Of them: those that have less than the pod asks for even when they are empty. */
  tooSmall: number;
  /** Those that lack each; a node may lack several. */
  pods: number;
  cpu: number;
  memory: number;
}

export class RoomCounts {
  readonly barred: BarredNodes;
  readonly #rows: NodeRows;
  #fitting = new FittingCounts();
  readonly #lackingCpu = new LackingCounts();
  readonly #lackingMemory = new LackingCounts();
  /** By pool, of the last {@link count}. */
  readonly #withRoom: number[] = [];

  constructor(rows: NodeRows) {
    this.#rows = rows;
    this.barred = new BarredNodes(rows);
  }

  /** Adds to `counts`, by group, how many nodes have room for the pod. `pools`: all. */
  count(pools: readonly Pool[], worth: ResourceWorth, counts: Int32Array): void {
    const request = this.#fitting.idOf(worth.cpuMilli, worth.memoryBytes);
    if (request === undefined) this.#countInTrees(pools, worth);
    for (const { index, group, fitting } of pools) {
      if (request !== undefined) this.#withRoom[index] = fitting.of(request);
      counts[group] = (counts[group] as number) + (this.#withRoom[index] as number);
    }
  }

  #countInTrees(pools: readonly Pool[], worth: ResourceWorth): void {
    const request = this.#fitting.add(worth.cpuMilli, worth.memoryBytes);
    const judge = new ShareJudge(worth, this.#rows);
    for (const { index, tree, fitting } of pools) {
      const coarser = request === undefined ? 0 : Math.floor(tree.count(At.Root) / COARSE_LEAVES);
      const nodes = countFitting(tree, judge, Leaf.Nodes + coarser);
      this.#withRoom[index] = nodes;
      if (request !== undefined) fitting.set(request, nodes);
    }
  }

  /** After {@link count}. */
  without(pool: Pool): number {
    return pool.size - (this.#withRoom[pool.index] as number);
  }

  /** After {@link count}: of `some` of all `pools`. */
  lacking(some: readonly Pool[], pools: readonly Pool[], { cpuMilli, memoryBytes }: ResourceWorth): Lacking {
    const cpu = this.#lackingCpu.placeOf(cpuMilli, () => this.#countLacking(pools, Axis.CpuUsed, cpuMilli));
    const memory = this.#lackingMemory.placeOf(memoryBytes, () =>
      this.#countLacking(pools, Axis.MemoryUsed, memoryBytes),
    );
    const lacking = { nodes: 0, tooSmall: 0, pods: 0, cpu: 0, memory: 0 };
    for (const pool of some) {
      const { index, size, tree } = pool;
      lacking.nodes += this.without(pool);
      if (cpuMilli > tree.capacity.cpuMax || memoryBytes > tree.capacity.memoryMax) lacking.tooSmall += size;
      lacking.pods += size - tree.count(At.Root);
      lacking.cpu += this.#lackingCpu.of(index, cpu);
      lacking.memory += this.#lackingMemory.of(index, memory);
    }
    return lacking;
  }

  /** Writes the row of a node that is in this pool or in none, see {@link NodeRows.set}. Without `used` it leaves the pool. */
  change(pool: Pool, node: number, used?: Float64Array, at = 0, isFull = false): void {
    const rows = this.#rows;
    const cpuBefore = rows.cpuFree(node);
    const memoryBefore = rows.memoryFree(node);
    const offeredBefore = rows.isOpen(node) ? cpuBefore : Number.NaN;
    if (used === undefined) rows.clear(node, node + 1);
    else rows.set(node, pool.index, pool.tree.capacity, used, at, isFull);
    const cpu = rows.cpuFree(node);
    const memory = rows.memoryFree(node);
    const offered = rows.isOpen(node) ? cpu : Number.NaN;
    this.barred.changed(node, pool.index, offeredBefore, memoryBefore, offered, memory);
    this.#fitting.changed(pool.fitting, offeredBefore, memoryBefore, offered, memory);
    this.#lackingCpu.changed(pool.index, cpuBefore, cpu);
    this.#lackingMemory.changed(pool.index, memoryBefore, memory);
  }

  /** Everything is counted anew when it is asked about. */
  forget(): void {
    this.#fitting = new FittingCounts();
    this.#lackingCpu.forget();
    this.#lackingMemory.forget();
    this.barred.forget();
  }

  #countLacking(pools: readonly Pool[], axis: Axis.CpuUsed | Axis.MemoryUsed, amount: number): Int32Array {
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
