/**
 * Evaluates a {@link ResourceQuery} on the fixed-point fractions that the usage trees store (see layout.ts),
 * with integer arithmetic and almost no branches. It computes score bounds for boxes and scores for the nodes
 * of a leaf.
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
   * The weighted mean of two scores is computed by multiplying with a reciprocal that has this many
   * fractional bits. It is exact for weights up to 100.
   */
  MeanBits = 23,
  /** The sign bit, which marks a score as uncertain. */
  Uncertain = 1 << 31,
}

/**
 * On nodes with up to this many millicores, rounding the CPU fraction never changes a result. Any CPU amount
 * is either exactly a whole percent or further than the margins from one, and no two amounts have adjacent
 * fractions.
 */
const COARSE_CPU_MILLI = Fraction.PerCent / (4 * Fraction.Margin);

/**
 * Converts a non-negative amount to a fixed-point fraction of `capacity`. The result never falls as the
 * amount rises.
 */
export function fractionOf(amount: number, capacity: number): number {
  return amount >= capacity ? Fraction.All : ((amount / capacity) * Fraction.All) | 0;
}

/**
 * All numeric fields have an initial value, because V8 checks and converts a field on every read if it was
 * ever undefined.
 */
export class FixedPointScorer {
  readonly #rows: NodeRows;
  protected readonly query: ResourceQuery;
  #capacity: Capacity = { cpuMax: 0, memoryMax: 0 };
  /** The pod fits on a node that uses less than these fractions, and does not fit on one that uses more. */
  #cpuThreshold = 0;
  #memoryThreshold = 0;
  /**
   * Up to these usage fractions, by either way of counting, the pod certainly fits and no fraction is capped
   * at 100 %.
   */
  #cpuLimit = 0;
  #memoryLimit = 0;
  /** A CPU fraction that is closer than this to a whole score is uncertain. */
  #cpuUncertainty = 0;
  /** The fractions that the pod adds in the fit score and in the balance score. */
  #fitCpu = 0;
  #fitMemory = 0;
  #balanceCpu = 0;
  #balanceMemory = 0;
  readonly #fitWeight: number = 0;
  readonly #balanceWeight: number = 0;
  readonly #cpuPart: number = 0;
  readonly #memoryPart: number = 0;
  /**
   * `flip` is -1 for LeastAllocated and 0 for MostAllocated. `(used ^ flip) + base` is then the free or the
   * used fraction, respectively, plus the margin.
   */
  readonly #flip: number = 0;
  readonly #base: number = 0;
  /** Constants of the joint bound on both scores; see {@link upperBound}. */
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
    // The two scores may count the incoming pod differently. Pods already on a node never count for less in
    // the fit score.
    const extraInBalance = Math.max(
      0,
      this.#balanceCpu - this.#fitCpu,
      this.#balanceMemory - this.#fitMemory,
    );
    this.#top = Fraction.All + extraInBalance + Fraction.Margin;
  }

  /**
   * Returns a negative number if the pod does not fit on a node with these fractions, and a positive one if
   * it does. If it returns 0, use {@link fits}.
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
   * Lists the offsets of those of `count` consecutive entries that may fit, each followed by a slot for its
   * score. Returns the end of the list.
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
   * Like {@link listFitting}, for a box whose {@link lowerBound} is not negative. A subclass may omit entries
   * that it can cheaply show to score below `_minScore`.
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
   * Scores such a list and keeps the entries that may reach `minScore`. A kept entry that does not reach it
   * gets some score below `minScore`. Returns the new end of the list.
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

  /** Replaces the uncertain scores, using the nodes' exact amounts where the score may matter. */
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

  /** Returns the weighted score from the fit score's two fractions and the doubled balance fraction. */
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
   * Returns a lower bound on the scores in a non-empty branch, or a negative number if the pod may not fit on
   * one of its nodes.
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
   * Returns an upper bound on the scores in a branch, or {@link Score.NoFit} if the pod fits on none of its
   * nodes.
   *
   * It takes the lower of two bounds. The separate bound evaluates each score at its own best corner of the
   * box, which is valid because each step of the arithmetic is monotonic. The joint bound, for LeastAllocated
   * only, looks at the sum of both scores. The sum falls as the more heavily used resource rises, so that
   * resource is taken at its minimum. The sum is linear in the other resource, so its maximum is at one end
   * of the range.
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
