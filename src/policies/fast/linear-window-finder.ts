import { assert } from "../../base/assert.js";
import type { SchedulerCache } from "../framework/cache.js";
import type { NodeCounts } from "./node-counts.js";
import type { Pool } from "./pool.js";
import { Change, type ResourcePools } from "./resource-pools.js";
import type { ResourceQuery } from "./resource-query.js";

/**
 * The nodes to which the filter result of their group of equivalent nodes does not apply in this scheduling
 * attempt, because of the pods or volumes on them.
 */
export interface WindowExceptions {
  /**
   * Lists of all nodes that may differ from their group of equivalent nodes. A node may be in several lists.
   */
  readonly lists: readonly NodeCounts[];
  /** The nodes in `lists` that passed the filters individually. */
  readonly feasible: readonly number[];
}

/**
 * `#groupAt` normally holds the id of each node's group of equivalent nodes, plus the offset `GROUPS`. During
 * one pass, it holds INFEASIBLE or FEASIBLE instead for a node that has its own filter result.
 */
const INFEASIBLE = 0;
const FEASIBLE = 1;
const GROUPS = 2;

/**
 * Finds the node at which kube-scheduler would stop filtering under `percentageOfNodesToScore`, in one
 * sequential pass. It stores each node's free capacity and group of equivalent nodes in node order, so that
 * the pass reads contiguous memory and calls no plugin.
 */
export class LinearWindowFinder {
  readonly #cache: SchedulerCache;
  readonly #pools: ResourcePools;
  /**
   * Two entries for each node, in the scheduler's node order: free CPU and free memory. The CPU is NaN if the
   * node accepts no more pods.
   */
  #free = new Float64Array(0);
  #groupAt = new Int32Array(0);
  /**
   * The arrays above were computed for this node order, and reflect the first `#changes` node changes that
   * `ResourcePools` has logged.
   */
  #order: Int32Array | undefined;
  #changes = 0;
  /**
   * Two buffers for one pass, with one entry per group of equivalent nodes. `#passes` is 1 if the group
   * passes the filters. `#feasibleCounts` is the number of the group's feasible nodes visited so far.
   */
  #passes = new Int32Array(0);
  #feasibleCounts = new Int32Array(0);

  constructor(cache: SchedulerCache, pools: ResourcePools) {
    this.#cache = cache;
    this.#pools = pools;
  }

  /**
   * Walks the node order from `start`, wrapping at the end, and returns the position of the first feasible
   * node after `wanted` feasible ones. Such a node must exist.
   *
   * `counts` has one entry per group of equivalent nodes. On entry, it is 0 for the infeasible groups. On
   * return, it holds the number of feasible nodes that the walk passed in each group, not counting the
   * individually filtered ones.
   */
  endOf(
    query: ResourceQuery,
    start: number,
    wanted: number,
    counts: Int32Array,
    exceptions: WindowExceptions,
  ): number {
    this.#refresh();
    const cache = this.#cache;
    const groupAt = this.#groupAt;
    if (this.#passes.length < GROUPS + counts.length) {
      this.#passes = new Int32Array(GROUPS + counts.length);
      this.#feasibleCounts = new Int32Array(GROUPS + counts.length);
    }
    this.#passes[FEASIBLE] = 1;
    for (let group = 0; group < counts.length; group++) this.#passes[GROUPS + group] = +(counts[group] !== 0);
    // Pairs of an index into `#groupAt` and its original value, so that the array can be restored after the
    // pass.
    const replaced: number[] = [];
    for (const { nodes } of exceptions.lists) {
      for (const node of nodes) {
        const position = cache.nodePosition(node);
        if (groupAt[position] !== INFEASIBLE) replaced.push(position, groupAt[position] as number);
        groupAt[position] = INFEASIBLE;
      }
    }
    for (const node of exceptions.feasible) groupAt[cache.nodePosition(node)] = FEASIBLE;
    const end = this.#scan(query, start, wanted);
    for (let i = 0; i < replaced.length; i += 2) groupAt[replaced[i] as number] = replaced[i + 1] as number;
    for (let group = 0; group < counts.length; group++)
      counts[group] = this.#feasibleCounts[GROUPS + group] as number;
    return end;
  }

  #scan(query: ResourceQuery, start: number, wanted: number): number {
    const free = this.#free;
    const groupAt = this.#groupAt;
    const passes = this.#passes;
    const feasibleCounts = this.#feasibleCounts.fill(0);
    const { cpuMilli, memoryBytes } = query;
    let remaining = wanted | 0;
    for (let visited = 0, position = start | 0; visited < groupAt.length; visited++, position++) {
      if (position === groupAt.length) position = 0;
      const group = groupAt[position] as number;
      // This is 1 if the node is feasible and 0 otherwise. It avoids branches, which would be mispredicted
      // when about half of the nodes fit.
      const isFeasible =
        (passes[group] as number) &
        +(cpuMilli <= (free[2 * position] as number)) &
        +(memoryBytes <= (free[2 * position + 1] as number));
      remaining -= isFeasible;
      if (remaining < 0) return position;
      feasibleCounts[group] = (feasibleCounts[group] as number) + isFeasible;
    }
    assert(false, "there are more feasible nodes than the scan window holds");
  }

  #refresh(): void {
    const pools = this.#pools;
    const { nodeOrder } = this.#cache;
    if (this.#order === nodeOrder && pools.changes - this.#changes <= pools.changesKept) {
      for (let nth = this.#changes; nth < pools.changes; nth++) {
        const at = pools.changedAt(nth);
        this.#write(pools.changed[at + Change.Node] as number, pools.changed[at + Change.Position] as number);
      }
    } else {
      this.#order = nodeOrder;
      this.#free = new Float64Array(2 * nodeOrder.length);
      this.#groupAt = new Int32Array(nodeOrder.length);
      for (let position = 0; position < nodeOrder.length; position++)
        this.#write(nodeOrder[position] as number, position);
    }
    this.#changes = pools.changes;
  }

  #write(node: number, position: number): void {
    const { rows } = this.#pools;
    this.#free[2 * position] = rows.acceptsPods(node) ? rows.cpuFree(node) : Number.NaN;
    this.#free[2 * position + 1] = rows.memoryFree(node);
    this.#groupAt[position] = GROUPS + (this.#pools.poolOf(node) as Pool).group;
  }
}
