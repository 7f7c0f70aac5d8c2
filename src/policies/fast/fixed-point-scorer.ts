/**
 * Computes a pod's CPU and memory scores with integer arithmetic and almost no conditional branches. Its
 * inputs are the usage fractions (requested / allocatable) that the k-d trees of node usage store in fixed
 * point (see layout.ts). It computes score bounds for a box of such a tree, and scores for the cluster nodes
 * in a leaf.
 *
 * The fractions are rounded, so every estimate includes a margin: an upper bound may be slightly too high but
 * is never too low. If a node is so close to a whole score or to being full that rounding could change the
 * result, its score is called uncertain and is recomputed from the exact amounts.
 *
 * The code uses sign bits in place of comparisons: for a 32-bit integer, `x >> 31` is all ones if x is
 * negative and 0 otherwise. Lists hold pairs of an entry offset and a score, and `end += 2 & mask` keeps the
 * pair just written only if the mask is all ones.
 */
import { Axis, Branch, Entry, Fraction, Score } from "./layout.js";
import type { NodeRows } from "./node-rows.js";
import type { Capacity, ResourceQuery } from "./resource-query.js";

const enum Rounding {
  /**
   * The weighted mean of the CPU and memory scores avoids a division by multiplying with a reciprocal that
   * has this many fractional bits. The result is exact for weights up to 100.
   */
  MeanBits = 23,
  /**
   * The sign bit. It marks a score that rounding may have changed, so that it must be recomputed from the
   * exact amounts.
   */
  Uncertain = 1 << 31,
}

/**
 * On nodes with at most this many allocatable millicores, rounding the CPU usage to a fixed-point fraction
 * never changes a result. One millicore is then larger than the rounding margin. So a CPU amount is either
 * exactly a whole percent or safely far from one, and different amounts never round to adjacent fractions.
 */
const COARSE_CPU_MILLI = Fraction.PerCent / (4 * Fraction.Margin);

/**
 * Converts a non-negative amount to a fixed-point fraction of `capacity`, rounded down and capped at 100 %. A
 * larger amount never gives a smaller result.
 */
export function fractionOf(amount: number, capacity: number): number {
  return amount >= capacity ? Fraction.All : ((amount / capacity) * Fraction.All) | 0;
}

/**
 * Computes CPU and memory scores, and bounds on them, for pods with the same requests. All numeric fields
 * have an initial value, because V8 checks and converts a field on every read if it was ever undefined.
 */
export class FixedPointScorer {
  readonly #rows: NodeRows;
  protected readonly query: ResourceQuery;
  #capacity: Capacity = { cpuMax: 0, memoryMax: 0 };
  /**
   * The pod fits on a node whose CPU and memory usage fractions are both below these thresholds. It does not
   * fit if either is above its threshold.
   */
  #cpuThreshold = 0;
  #memoryThreshold = 0;
  /**
   * If a node's CPU and memory usage fractions are at most these limits, the pod certainly fits, and adding
   * it takes neither score's usage above 100 %. This holds whether or not the usage includes the defaults for
   * missing requests.
   */
  #cpuLimit = 0;
  #memoryLimit = 0;
  /**
   * If a node's CPU fraction is closer than this to a whole percent, rounding may have changed its score,
   * which is then recomputed exactly.
   */
  #cpuUncertainty = 0;
  /**
   * The pod's requests as fractions of the node's capacity, as NodeResourcesFit (`#fit…`) and
   * NodeResourcesBalancedAllocation (`#balance…`) count them.
   */
  #fitCpu = 0;
  #fitMemory = 0;
  #balanceCpu = 0;
  #balanceMemory = 0;
  readonly #fitWeight: number = 0;
  readonly #balanceWeight: number = 0;
  readonly #cpuPart: number = 0;
  readonly #memoryPart: number = 0;
  /**
   * `#flip` is -1 for LeastAllocated and 0 for MostAllocated. For a usage fraction `used`, `(used ^ flip) +
   * base` then gives the free fraction (LeastAllocated) or the used fraction (MostAllocated), plus the
   * rounding margin.
   */
  readonly #flip: number = 0;
  readonly #base: number = 0;
  /**
   * Constants for the bound on the sum of the LeastAllocated score and the balance score. See {@link
   * upperBound}.
   */
  #top = 0;
  readonly #gainOfCpu: number = 0;
  readonly #gainOfMemory: number = 0;

  constructor(query: ResourceQuery, rows: NodeRows) {
    const { fit, fitWeight, balanceWeight } = query;
    const weights = fit.cpuWeight + fit.memoryWeight;
    const part = Math.ceil(2 ** Rounding.MeanBits / weights);
    this.#rows = rows;
    this.query = query;
    this.#fitWeight = fitWeight | 0;
    this.#balanceWeight = balanceWeight | 0;
    this.#cpuPart = (fit.cpuWeight * part) | 0;
    this.#memoryPart = (fit.memoryWeight * part) | 0;
    this.#flip = fit.prefersFree ? -1 : 0;
    this.#base = Fraction.Margin + (fit.prefersFree ? Fraction.All + 1 : 0);
    this.#gainOfCpu = Math.max(0, (fitWeight * fit.cpuWeight) / weights - balanceWeight / 2);
    this.#gainOfMemory = Math.max(0, (fitWeight * fit.memoryWeight) / weights - balanceWeight / 2);
  }

  /** Prepares the scorer for nodes with this capacity. */
  useCapacity(capacity: Capacity): void {
    if (capacity !== this.#capacity) this.prepareFor(capacity);
  }

  protected prepareFor(capacity: Capacity): void {
    this.#capacity = capacity;
    const { cpuMax, memoryMax } = capacity;
    const { cpuMilli, memoryBytes, fit, balance } = this.query;
    this.#cpuThreshold = fitThreshold(cpuMilli, cpuMax);
    const isCoarse = cpuMax <= COARSE_CPU_MILLI;
    if (isCoarse && this.#cpuThreshold >= 0) this.#cpuThreshold++;
    this.#cpuUncertainty = isCoarse ? 0 : 2 * Fraction.Margin;
    this.#memoryThreshold = fitThreshold(memoryBytes, memoryMax);
    this.#fitCpu = fractionOf(fit.cpuMilli, cpuMax);
    this.#fitMemory = fractionOf(fit.memoryBytes, memoryMax);
    this.#balanceCpu = fractionOf(balance.cpuMilli, cpuMax);
    this.#balanceMemory = fractionOf(balance.memoryBytes, memoryMax);
    this.#cpuLimit = Math.min(
      this.#cpuThreshold - 1,
      Fraction.All - this.#fitCpu,
      Fraction.All - this.#balanceCpu,
    );
    this.#memoryLimit = Math.min(
      this.#memoryThreshold - 1,
      Fraction.All - this.#fitMemory,
      Fraction.All - this.#balanceMemory,
    );
    // The bound on the sum of both scores assumes that NodeResourcesFit sees at least as much usage as the
    // balance score does. That holds for the pods already on a node. The incoming pod may count for more in
    // the balance score, so the bound is raised by the difference.
    const extraInBalance = Math.max(
      0,
      this.#balanceCpu - this.#fitCpu,
      this.#balanceMemory - this.#fitMemory,
    );
    this.#top = Fraction.All + extraInBalance + Fraction.Margin;
  }

  /**
   * Checks whether the pod fits on a node, given the node's CPU and memory usage fractions at offset `at`.
   * Returns a positive number if the pod fits and a negative number if it does not. Returns 0 if the rounded
   * fractions are too close to tell. The caller must then call {@link fits}, which uses the exact amounts.
   */
  headroom(fractions: Int32Array, at: number): number {
    const cpu = this.#cpuThreshold - (fractions[at + Axis.CpuUsed] as number);
    const memory = this.#memoryThreshold - (fractions[at + Axis.MemoryUsed] as number);
    return cpu - aboveZero(cpu - memory);
  }

  fits(node: number): boolean {
    return this.#rows.fits(this.query, node);
  }

  /**
   * Checks `count` cluster nodes that are stored consecutively in a leaf of the k-d tree. For each node on
   * which the pod may fit, it writes the node's offset in `entries` to `scored`, followed by a free element
   * for the node's score. Returns the number of elements used.
   */
  listFitting(entries: Int32Array, from: number, count: number, scored: Int32Array): number {
    let end = 0;
    for (let i = 0, at = from | 0; i < count; i++, at = (at + Entry.Size) | 0) {
      scored[end] = at;
      end = (end + (2 & ~(this.headroom(entries, at) >> 31))) | 0;
    }
    return end;
  }

  /**
   * Like {@link listFitting}, for a leaf of the k-d tree in which the pod is known to fit on every cluster
   * node ({@link lowerBound} is not negative). A subclass may omit the nodes that it can cheaply show to
   * score below `_minScore`.
   */
  listCandidates(
    entries: Int32Array,
    from: number,
    count: number,
    _minScore: number,
    scored: Int32Array,
  ): number {
    return this.listFitting(entries, from, count, scored);
  }

  /**
   * Scores the nodes that {@link listFitting} or {@link listCandidates} wrote to the first `listed` elements
   * of `scored`. It keeps the nodes that may reach `minScore` and returns the new length of the list. If a
   * kept node does not reach `minScore`, its stored score is below `minScore` but may be inexact.
   */
  scoreEach(entries: Int32Array, listed: number, minScore: number, scored: Int32Array): number {
    const flip = this.#flip;
    const cpuBase = (this.#base + (this.#fitCpu ^ flip) - flip) | 0;
    const memoryBase = (this.#base + (this.#fitMemory ^ flip) - flip) | 0;
    const added = (this.#balanceCpu - this.#balanceMemory) | 0;
    let anyUncertainty = 0;
    let end = 0;
    for (let i = 0; i < listed; i += 2) {
      const at = scored[i] as number;
      const cpu = entries[at + Axis.CpuNonZero] as number;
      const memory = entries[at + Axis.MemoryNonZero] as number;
      const cpuUsed = entries[at + Axis.CpuUsed] as number;
      const memoryUsed = entries[at + Axis.MemoryUsed] as number;
      const imbalance = (cpuUsed - memoryUsed + added) | 0;
      const cpuFraction = ((cpu ^ flip) + cpuBase) | 0;
      const memoryFraction = ((memory ^ flip) + memoryBase) | 0;
      const balanceFraction = (Fraction.Even - Math.abs(imbalance)) | 0;
      // The OR is negative if any operand is: if a fraction exceeds its limit, or lies within the margin of a
      // whole score.
      const uncertainty =
        (this.#cpuLimit - cpu) |
        (this.#memoryLimit - memory) |
        ((cpuFraction & (Fraction.PerCent - 1)) - this.#cpuUncertainty) |
        ((memoryFraction & (Fraction.PerCent - 1)) - 2 * Fraction.Margin) |
        ((balanceFraction & (2 * Fraction.PerCent - 1)) - 2 * Fraction.Margin);
      const score = this.#weightedScore(cpuFraction, memoryFraction, balanceFraction);
      anyUncertainty |= uncertainty;
      scored[end] = at;
      scored[end + 1] = score | (uncertainty & Rounding.Uncertain);
      end = (end + (2 & ((~(score - minScore) | uncertainty) >> 31))) | 0;
    }
    if (anyUncertainty < 0) this.#resolveUncertain(entries, minScore, scored, end);
    return end;
  }

  /**
   * Replaces the scores that rounding may have changed. A node that may reach `minScore` is rescored from its
   * exact CPU and memory amounts, and any other node gets `Score.NoFit`.
   */
  #resolveUncertain(entries: Int32Array, minScore: number, scored: Int32Array, end: number): void {
    for (let i = 0; i < end; i += 2) {
      const at = scored[i] as number;
      const score = scored[i + 1] as number;
      if (score >= 0) continue;
      scored[i + 1] =
        this.#isWithinLimits(entries, at) && (score & ~Rounding.Uncertain) < minScore
          ? Score.NoFit
          : this.#rows.score(this.query, this.#capacity, entries[at + Entry.Node] as number);
    }
  }

  #isWithinLimits(fractions: Int32Array, at: number): boolean {
    return (
      (fractions[at + Axis.CpuNonZero] as number) <= this.#cpuLimit &&
      (fractions[at + Axis.MemoryNonZero] as number) <= this.#memoryLimit
    );
  }

  /**
   * Returns the weighted sum of the NodeResourcesFit score and the balance score. The first is computed from
   * `cpuFraction` and `memoryFraction`. `balanceFraction` is twice the balance score, in fixed point.
   */
  #weightedScore(cpuFraction: number, memoryFraction: number, balanceFraction: number): number {
    const sum =
      Math.imul(cpuFraction >> Fraction.Bits, this.#cpuPart) +
      Math.imul(memoryFraction >> Fraction.Bits, this.#memoryPart);
    return (
      (Math.imul(this.#fitWeight, sum >> Rounding.MeanBits) +
        Math.imul(this.#balanceWeight, balanceFraction >> (Fraction.Bits + 1))) |
      0
    );
  }

  /**
   * Returns a lower bound on the CPU and memory scores of the cluster nodes in a non-empty box of the k-d
   * tree of node usage. Returns a negative number if the pod might not fit on one of those nodes.
   */
  lowerBound(branches: Int32Array, at: number): number {
    const high = at + Branch.High;
    if (!this.#isWithinLimits(branches, high)) return Score.NoFit;
    const flip = this.#flip;
    const base = this.#base - 2 * Fraction.Margin;
    const added = this.#balanceCpu - this.#balanceMemory;
    const cpuAhead =
      (branches[high + Axis.CpuUsed] as number) - (branches[at + Axis.MemoryUsed] as number) + added;
    const memoryAhead =
      (branches[high + Axis.MemoryUsed] as number) - (branches[at + Axis.CpuUsed] as number) - added;
    const corner = at + (Branch.High & flip);
    return this.#weightedScore(
      (((branches[corner + Axis.CpuNonZero] as number) + this.#fitCpu) ^ flip) + base,
      (((branches[corner + Axis.MemoryNonZero] as number) + this.#fitMemory) ^ flip) + base,
      2 * Fraction.All - Fraction.Margin - cpuAhead - aboveZero(memoryAhead - cpuAhead),
    );
  }

  /**
   * Returns an upper bound on the CPU and memory scores of the cluster nodes in one box of the k-d tree of
   * node usage, or {@link Score.NoFit} if the pod fits on none of them.
   *
   * It takes the lower of two bounds. The separate bound evaluates the NodeResourcesFit score and the balance
   * score each at its own best corner of the box. This is valid because each step of the arithmetic is
   * monotonic.
   *
   * The joint bound, for LeastAllocated only, looks at the sum of both scores. The sum falls as the usage of
   * the more heavily used resource rises, so that usage is taken at its minimum. The sum is linear in the
   * usage of the other resource, so its maximum is at one end of that range.
   */
  upperBound(branches: Int32Array, at: number): number {
    const cpuUsed = branches[at + Axis.CpuUsed] as number;
    const memoryUsed = branches[at + Axis.MemoryUsed] as number;
    if (cpuUsed > this.#cpuThreshold || memoryUsed > this.#memoryThreshold) return Score.NoFit;
    const flip = this.#flip;
    const cpuLow = capAtFull(cpuUsed + this.#balanceCpu);
    const memoryLow = capAtFull(memoryUsed + this.#balanceMemory);
    const cpuHigh = (branches[at + Branch.High + Axis.CpuUsed] as number) + this.#balanceCpu;
    const memoryHigh = (branches[at + Branch.High + Axis.MemoryUsed] as number) + this.#balanceMemory;
    const imbalance = aboveZero(cpuLow - memoryHigh) + aboveZero(memoryLow - cpuHigh);
    const corner = at + (Branch.High & ~flip);
    const cpuFraction =
      (capAtFull((branches[corner + Axis.CpuNonZero] as number) + this.#fitCpu) ^ flip) + this.#base;
    const memoryFraction =
      (capAtFull((branches[corner + Axis.MemoryNonZero] as number) + this.#fitMemory) ^ flip) + this.#base;
    const separateBound = this.#weightedScore(cpuFraction, memoryFraction, Fraction.Even - imbalance);
    if (flip === 0) return separateBound;
    const higher = cpuLow + aboveZero(memoryLow - cpuLow);
    const gain = this.#gainOfCpu * (higher - cpuLow) + this.#gainOfMemory * (higher - memoryLow);
    const jointBound =
      (((this.#fitWeight * (this.#top - higher) + gain) / Fraction.PerCent) | 0) +
      this.#balanceWeight * Score.Max;
    return separateBound - aboveZero(separateBound - jointBound);
  }
}

function fitThreshold(requested: number, capacity: number): number {
  if (requested === Number.NEGATIVE_INFINITY) return Fraction.All + 1;
  return requested > capacity ? -1 : fractionOf(capacity - requested, capacity);
}

/** Returns max(value, 0) without a branch. */
const aboveZero = (value: number): number => value & ~(value >> 31);

const capAtFull = (fraction: number): number => (fraction < Fraction.All ? fraction : Fraction.All);
