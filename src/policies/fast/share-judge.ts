/**
 * A pod's {@link ResourceWorth} over the shares that trees hold, in whole numbers and nearly without branches. Shares are rounded, so
 * what follows from them may be a little too high, never too low; where rounding could decide, the node's own amounts do.
 */
import { Axis, Branch, Entry, Score, Share } from "./layout.js";
import type { NodeRows } from "./node-rows.js";
import type { Capacity, ResourceWorth } from "./resource-worth.js";

const enum Rounding {
  /** A weighted mean of two scores is a product with so many bits behind the point: exact for weights up to 100. */
  MeanBits = 23,
  /** Marks a score. */
  InDoubt = 1 << 31,
}

/**
 * Up to so many thousandths of cpu, those in use are either a whole per cent of the node or more than the margins off one, and no two
 * amounts have neighbouring shares: there rounding decides nothing.
 */
const COARSE_CPU_MILLI = Share.PerCent / (4 * Share.Margin);

/** Of an amount that is not below 0. It never falls as the amount rises. */
export function shareOf(amount: number, capacity: number): number {
  return amount >= capacity ? Share.All : ((amount / capacity) * Share.All) | 0;
}

/** All numbers have a first value: a field that was once undefined is read with a check, and converted, each time. */
export class ShareJudge {
  readonly #rows: NodeRows;
  protected readonly worth: ResourceWorth;
  #capacity: Capacity = { cpuMax: 0, memoryMax: 0 };
  /** With more in use the pod does not fit, with less it does. */
  #cpuRoom = 0;
  #memoryRoom = 0;
  /** With up to so much in use, however that is counted, it fits and no share ends at all of the node. */
  #cpuLimit = 0;
  #memoryLimit = 0;
  /** So near to a whole score the share of cpu is in doubt. */
  #cpuDoubt = 0;
  /** What the pod adds in each term. */
  #fitCpu = 0;
  #fitMemory = 0;
  #balanceCpu = 0;
  #balanceMemory = 0;
  readonly #fitWeight: number = 0;
  readonly #balanceWeight: number = 0;
  readonly #cpuPart: number = 0;
  readonly #memoryPart: number = 0;
  /** -1 where free shares count, 0 where used ones do: `(used ^ flip) + base` is the one that counts, with the margin. */
  readonly #flip: number = 0;
  readonly #base: number = 0;
  /** Of the bound on both terms together, see {@link most}. */
  #top = 0;
  readonly #gainOfCpu: number = 0;
  readonly #gainOfMemory: number = 0;

  constructor(worth: ResourceWorth, rows: NodeRows) {
    const { fit, fitWeight, balanceWeight } = worth;
    const weights = fit.cpuWeight + fit.memoryWeight;
    const part = Math.ceil(2 ** Rounding.MeanBits / weights);
    this.#rows = rows;
    this.worth = worth;
    this.#fitWeight = fitWeight | 0;
    this.#balanceWeight = balanceWeight | 0;
    this.#cpuPart = (fit.cpuWeight * part) | 0;
    this.#memoryPart = (fit.memoryWeight * part) | 0;
    this.#flip = fit.prefersFree ? -1 : 0;
    this.#base = Share.Margin + (fit.prefersFree ? Share.All + 1 : 0);
    this.#gainOfCpu = Math.max(0, (fitWeight * fit.cpuWeight) / weights - balanceWeight / 2);
    this.#gainOfMemory = Math.max(0, (fitWeight * fit.memoryWeight) / weights - balanceWeight / 2);
  }

  /** Turns to nodes that have so much. */
  on(capacity: Capacity): void {
    if (capacity !== this.#capacity) this.turnTo(capacity);
  }

  protected turnTo(capacity: Capacity): void {
    this.#capacity = capacity;
    const { cpuMax, memoryMax } = capacity;
    const { cpuMilli, memoryBytes, fit, balance } = this.worth;
    this.#cpuRoom = roomFor(cpuMilli, cpuMax);
    const isCoarse = cpuMax <= COARSE_CPU_MILLI;
    if (isCoarse && this.#cpuRoom >= 0) this.#cpuRoom++;
    this.#cpuDoubt = isCoarse ? 0 : 2 * Share.Margin;
    this.#memoryRoom = roomFor(memoryBytes, memoryMax);
    this.#fitCpu = shareOf(fit.cpuMilli, cpuMax);
    this.#fitMemory = shareOf(fit.memoryBytes, memoryMax);
    this.#balanceCpu = shareOf(balance.cpuMilli, cpuMax);
    this.#balanceMemory = shareOf(balance.memoryBytes, memoryMax);
    this.#cpuLimit = Math.min(this.#cpuRoom - 1, Share.All - this.#fitCpu, Share.All - this.#balanceCpu);
    this.#memoryLimit = Math.min(
      this.#memoryRoom - 1,
      Share.All - this.#fitMemory,
      Share.All - this.#balanceMemory,
    );
    // The terms may count the pod itself differently; what is on a node never counts for less in the fit term.
    const unseen = Math.max(0, this.#balanceCpu - this.#fitCpu, this.#balanceMemory - this.#fitMemory);
    this.#top = Share.All + unseen + Share.Margin;
  }

  /** Below 0 where a node with such shares has no room for the pod, above where it has; 0: {@link fits} knows. */
  room(shares: Int32Array, at: number): number {
    const cpu = this.#cpuRoom - (shares[at + Axis.CpuUsed] as number);
    const memory = this.#memoryRoom - (shares[at + Axis.MemoryUsed] as number);
    return cpu - aboveZero(cpu - memory);
  }

  fits(node: number): boolean {
    return this.#rows.fits(this.worth, node);
  }

  /** Of `count` entries in a row, lists where those are that may have room, each with a place for its score. Returns the end of the list. */
  listFitting(entries: Int32Array, from: number, count: number, scored: Int32Array): number {
    let end = 0;
    for (let i = 0, at = from | 0; i < count; i++, at = (at + Entry.Size) | 0) {
      scored[end] = at;
      end = (end + (2 & ~(this.room(entries, at) >> 31))) | 0;
    }
    return end;
  }

  /** The same in a box where {@link least} is not below 0. Who sees at a glance that one scores less than `_least` may leave it out. */
  listHopeful(entries: Int32Array, from: number, count: number, _least: number, scored: Int32Array): number {
    return this.listFitting(entries, from, count, scored);
  }

  /**
   * Of such a list, keeps those that may score `least` or more, each with its score, which may be any that is below
   * `least` where it is. Returns the new end.
   */
  scoreEach(entries: Int32Array, listed: number, least: number, scored: Int32Array): number {
    const flip = this.#flip;
    const cpuBase = (this.#base + (this.#fitCpu ^ flip) - flip) | 0;
    const memoryBase = (this.#base + (this.#fitMemory ^ flip) - flip) | 0;
    const added = (this.#balanceCpu - this.#balanceMemory) | 0;
    let doubts = 0;
    let end = 0;
    for (let i = 0; i < listed; i += 2) {
      const at = scored[i] as number;
      const cpu = entries[at + Axis.CpuNonZero] as number;
      const memory = entries[at + Axis.MemoryNonZero] as number;
      const cpuUsed = entries[at + Axis.CpuUsed] as number;
      const memoryUsed = entries[at + Axis.MemoryUsed] as number;
      const apart = (cpuUsed - memoryUsed + added) | 0;
      const ofCpu = ((cpu ^ flip) + cpuBase) | 0;
      const ofMemory = ((memory ^ flip) + memoryBase) | 0;
      const ofBalance = (Share.Even - Math.abs(apart)) | 0;
      // By signs: does a share end at a limit, or lie next to a whole score?
      const doubt =
        (this.#cpuLimit - cpu) |
        (this.#memoryLimit - memory) |
        ((ofCpu & (Share.PerCent - 1)) - this.#cpuDoubt) |
        ((ofMemory & (Share.PerCent - 1)) - 2 * Share.Margin) |
        ((ofBalance & (2 * Share.PerCent - 1)) - 2 * Share.Margin);
      const score = this.#weigh(ofCpu, ofMemory, ofBalance);
      doubts |= doubt;
      scored[end] = at;
      scored[end + 1] = score | (doubt & Rounding.InDoubt);
      end = (end + (2 & ((~(score - least) | doubt) >> 31))) | 0;
    }
    if (doubts < 0) this.#settle(entries, least, scored, end);
    return end;
  }

  /** Scores that are in doubt, by the nodes' own amounts where that matters. */
  #settle(entries: Int32Array, least: number, scored: Int32Array, end: number): void {
    for (let i = 0; i < end; i += 2) {
      const at = scored[i] as number;
      const score = scored[i + 1] as number;
      if (score >= 0) continue;
      scored[i + 1] =
        this.#isWithinLimits(entries, at) && (score & ~Rounding.InDoubt) < least
          ? Score.NoRoom
          : this.#rows.score(this.worth, this.#capacity, entries[at + Entry.Node] as number);
    }
  }

  #isWithinLimits(shares: Int32Array, at: number): boolean {
    return (
      (shares[at + Axis.CpuNonZero] as number) <= this.#cpuLimit &&
      (shares[at + Axis.MemoryNonZero] as number) <= this.#memoryLimit
    );
  }

  /** The score of the fit term's two shares, and of twice the balance term's one. */
  #weigh(ofCpu: number, ofMemory: number, ofBalance: number): number {
    const sum =
      Math.imul(ofCpu >> Share.Bits, this.#cpuPart) + Math.imul(ofMemory >> Share.Bits, this.#memoryPart);
    return (
      (Math.imul(this.#fitWeight, sum >> Rounding.MeanBits) +
        Math.imul(this.#balanceWeight, ofBalance >> (Share.Bits + 1))) |
      0
    );
  }

  /** No node in the box of a branch that has some scores less; below 0 where one may not fit. */
  least(branches: Int32Array, at: number): number {
    const high = at + Branch.High;
    if (!this.#isWithinLimits(branches, high)) return Score.NoRoom;
    const flip = this.#flip;
    const base = this.#base - 2 * Share.Margin;
    const added = this.#balanceCpu - this.#balanceMemory;
    const cpuAhead =
      (branches[high + Axis.CpuUsed] as number) - (branches[at + Axis.MemoryUsed] as number) + added;
    const memoryAhead =
      (branches[high + Axis.MemoryUsed] as number) - (branches[at + Axis.CpuUsed] as number) - added;
    const corner = at + (Branch.High & flip);
    return this.#weigh(
      (((branches[corner + Axis.CpuNonZero] as number) + this.#fitCpu) ^ flip) + base,
      (((branches[corner + Axis.MemoryNonZero] as number) + this.#fitMemory) ^ flip) + base,
      2 * Share.All - Share.Margin - cpuAhead - aboveZero(memoryAhead - cpuAhead),
    );
  }

  /**
   * No node in the branch's box scores more; {@link Score.NoRoom} where none fits.
   *
   * Two bounds, of which the lower one counts. Either term by itself has its best corner, for each step of its arithmetic rises or falls
   * with its operands. Both together fall with the resource that is used more, so that one is at its least; over the other one they
   * are a line, best at one of its ends.
   */
  most(branches: Int32Array, at: number): number {
    const cpuUsed = branches[at + Axis.CpuUsed] as number;
    const memoryUsed = branches[at + Axis.MemoryUsed] as number;
    if (cpuUsed > this.#cpuRoom || memoryUsed > this.#memoryRoom) return Score.NoRoom;
    const flip = this.#flip;
    const cpuLow = upToAll(cpuUsed + this.#balanceCpu);
    const memoryLow = upToAll(memoryUsed + this.#balanceMemory);
    const cpuHigh = (branches[at + Branch.High + Axis.CpuUsed] as number) + this.#balanceCpu;
    const memoryHigh = (branches[at + Branch.High + Axis.MemoryUsed] as number) + this.#balanceMemory;
    const apart = aboveZero(cpuLow - memoryHigh) + aboveZero(memoryLow - cpuHigh);
    const corner = at + (Branch.High & ~flip);
    const ofCpu =
      (upToAll((branches[corner + Axis.CpuNonZero] as number) + this.#fitCpu) ^ flip) + this.#base;
    const ofMemory =
      (upToAll((branches[corner + Axis.MemoryNonZero] as number) + this.#fitMemory) ^ flip) + this.#base;
    const each = this.#weigh(ofCpu, ofMemory, Share.Even - apart);
    if (flip === 0) return each;
    const higher = cpuLow + aboveZero(memoryLow - cpuLow);
    const gain = this.#gainOfCpu * (higher - cpuLow) + this.#gainOfMemory * (higher - memoryLow);
    const together =
      (((this.#fitWeight * (this.#top - higher) + gain) / Share.PerCent) | 0) +
      this.#balanceWeight * Score.Most;
    return each - aboveZero(each - together);
  }
}

function roomFor(asked: number, capacity: number): number {
  if (asked === Number.NEGATIVE_INFINITY) return Share.All + 1;
  return asked > capacity ? -1 : shareOf(capacity - asked, capacity);
}

const aboveZero = (value: number): number => value & ~(value >> 31);

const upToAll = (share: number): number => (share < Share.All ? share : Share.All);
