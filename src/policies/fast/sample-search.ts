import type { CacheColumns } from "../framework/cache.js";
import { CPU, MEMORY } from "../framework/types.js";
import { Axis, Score } from "./layout.js";
import { isMeasurable, type ResourceWorth } from "./resource-worth.js";
import { type Deduction, Winners } from "./winners.js";

/** The best of some nodes that take the pod, by a look at each. */
export class SampleSearch {
  readonly #used = new Float64Array(Axis.Count);
  readonly #capacity = { cpuMax: 0, memoryMax: 0 };
  /** Of the last {@link find}, in their order. */
  readonly winners = new Winners();

  /**
   * Finds those with the best total. `own[i]`: what `nodes[i]` is worth without its resources, less what `less` says. False where a
   * node can't be scored this way, see {@link isMeasurable}.
   */
  find(
    worth: ResourceWorth,
    columns: CacheColumns,
    nodes: Int32Array,
    own: Float64Array,
    less?: Deduction,
  ): boolean {
    const { allocatable, requested, nonZeroCpuMilli, nonZeroMemoryBytes } = columns;
    const cpuMaxOf = allocatable[CPU] as Float64Array;
    const memoryMaxOf = allocatable[MEMORY] as Float64Array;
    const cpuUsed = requested[CPU] as Float64Array;
    const memoryUsed = requested[MEMORY] as Float64Array;
    const used = this.#used;
    const capacity = this.#capacity;
    const { winners } = this;
    winners.begin(undefined, less);
    for (let i = 0; i < nodes.length; i++) {
      const node = nodes[i] as number;
      capacity.cpuMax = cpuMaxOf[node] as number;
      capacity.memoryMax = memoryMaxOf[node] as number;
      if (!isMeasurable(capacity)) return false;
      used[Axis.CpuUsed] = cpuUsed[node] as number;
      used[Axis.MemoryUsed] = memoryUsed[node] as number;
      used[Axis.CpuNonZero] = nonZeroCpuMilli[node] as number;
      used[Axis.MemoryNonZero] = nonZeroMemoryBytes[node] as number;
      const score = worth.score(capacity, used, 0);
      if (score !== Score.NoRoom) winners.offer(node, (own[i] as number) + score);
    }
    return true;
  }
}
