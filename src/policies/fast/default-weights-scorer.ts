/**
 * A {@link FixedPointScorer} that is specialised for kube-scheduler's default weights. With LeastAllocated
 * and all weights 1, upper bounds on the resource score need no multiplications, which halves the arithmetic.
 * Nodes whose bound is high enough are then scored exactly by the base class.
 */

import { FixedPointScorer, fractionOf } from "./fixed-point-scorer.js";
import { Axis, Branch, Entry, Fraction, Score } from "./layout.js";
import type { NodeRows } from "./node-rows.js";
import type { Capacity, ResourceQuery } from "./resource-query.js";

/**
 * Returns the fastest scorer that gives correct results for the pod requests and score weights in `query`.
 */
export function createScorer(query: ResourceQuery, rows: NodeRows): FixedPointScorer {
  const { cpuMilli, memoryBytes, fit, fitWeight, balance, balanceWeight } = query;
  const isDefault =
    fit.prefersFree &&
    [fitWeight, balanceWeight, fit.cpuWeight, fit.memoryWeight].every((weight) => weight === 1) &&
    [fit, balance].every((term) => term.cpuMilli === cpuMilli && term.memoryBytes === memoryBytes);
  return isDefault ? new DefaultWeightsScorer(query, rows) : new FixedPointScorer(query, rows);
}

/**
 * This scorer is correct only for LeastAllocated with all weights equal to 1. NodeResourcesFit and
 * NodeResourcesBalancedAllocation must also both use the pod's actual requests, not default values.
 */
class DefaultWeightsScorer extends FixedPointScorer {
  /**
   * The fraction of an empty node's CPU (or memory) that is free after placing the pod, plus
   * `Fraction.Margin` for rounding. It is negative if the pod does not fit.
   */
  #cpuLeft = 0;
  #memoryLeft = 0;

  protected override prepareFor(capacity: Capacity): void {
    super.prepareFor(capacity);
    this.#cpuLeft = freeFractionAfter(this.query.cpuMilli, capacity.cpuMax);
    this.#memoryLeft = freeFractionAfter(this.query.memoryBytes, capacity.memoryMax);
  }

  override listCandidates(
    entries: Int32Array,
    from: number,
    count: number,
    minScore: number,
    scored: Int32Array,
  ): number {
    const cpuLeft = this.#cpuLeft | 0;
    const memoryLeft = this.#memoryLeft | 0;
    const needed = minScore | 0;
    let end = 0;
    for (let at = from | 0, last = (from + count * Entry.Size) | 0; at < last; at = (at + Entry.Size) | 0) {
      // Compute an upper bound on the node's score from the actual requests of its pods. NodeResourcesFit
      // replaces missing requests with defaults, which can only lower the score. Below, `(x ^ sign) - sign`
      // is the absolute value of x, and `end` advances by 2 only if the bound reaches `needed`.
      const cpu = (cpuLeft - (entries[at + Axis.CpuUsed] as number)) | 0;
      const memory = (memoryLeft - (entries[(at + Axis.MemoryUsed) | 0] as number)) | 0;
      const sign = (cpu - memory) >> 31;
      const balance = (Fraction.Even - ((cpu - memory) ^ sign) + sign) >> (Fraction.Bits + 1);
      const fit = ((cpu >> Fraction.Bits) + (memory >> Fraction.Bits)) >> 1;
      scored[end] = at;
      end = (end + (2 & ~((fit + balance - needed) >> 31))) | 0;
    }
    return end;
  }

  /**
   * Returns an upper bound on the CPU and memory scores of the cluster nodes in one box of the k-d tree of
   * node usage. It bounds the LeastAllocated score and the balance score separately. It also caps their sum,
   * which is at most the free percentage of the scarcer resource plus 100.
   */
  override upperBound(branches: Int32Array, at: number): number {
    const cpuLeft = this.#cpuLeft;
    const memoryLeft = this.#memoryLeft;
    const cpu = (cpuLeft - (branches[at + Axis.CpuUsed] as number)) | 0;
    const memory = (memoryLeft - (branches[(at + Axis.MemoryUsed) | 0] as number)) | 0;
    if ((cpu | memory) < 0) return Score.NoFit;
    const cpuAhead =
      (memoryLeft - (branches[(at + (Branch.High + Axis.MemoryUsed)) | 0] as number) - cpu) | 0;
    const memoryAhead =
      (cpuLeft - (branches[(at + (Branch.High + Axis.CpuUsed)) | 0] as number) - memory) | 0;
    const cpuScore = (cpuLeft - (branches[(at + Axis.CpuNonZero) | 0] as number)) >> Fraction.Bits;
    const memoryScore = (memoryLeft - (branches[(at + Axis.MemoryNonZero) | 0] as number)) >> Fraction.Bits;
    // `x & ~(x >> 31)` is max(x, 0), and `b + ((a - b) & ((a - b) >> 31))` is min(a, b). They are written out
    // because V8 inlines only a limited amount of code.
    const separateBound =
      (((cpuScore & ~(cpuScore >> 31)) + (memoryScore & ~(memoryScore >> 31))) >> 1) +
      ((Fraction.Even - (cpuAhead & ~(cpuAhead >> 31)) - (memoryAhead & ~(memoryAhead >> 31))) >>
        (Fraction.Bits + 1));
    const lower = (memory + ((cpu - memory) & ((cpu - memory) >> 31))) >> Fraction.Bits;
    const excess = separateBound - lower - Score.Max;
    return separateBound - (excess & ~(excess >> 31));
  }
}

function freeFractionAfter(requested: number, capacity: number): number {
  return requested > capacity ? -1 : Fraction.All + Fraction.Margin - fractionOf(requested, capacity);
}
