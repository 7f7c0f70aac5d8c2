/**
 * Tracks how many of a store's acknowledged writes each copy has. Writes arrive at a constant rate, so a position in
 * the log is a time: for how long the store had accepted writes by then.
 */
import { type Measurement, measurement } from "../../base/metrics/metric-table.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";

export interface Copy {
  /** How much of the log the copy has, or {@link NO_DATA}. */
  positionUs: Micros;
}

export const NO_DATA = -Infinity;

export class WriteLog {
  /** The position of the last acknowledged write. */
  headUs: Micros = 0;
  /** The time of that write, or -1. */
  lastWriteUs: Micros = -1;
  /** Whether writes are acknowledged now. */
  isWritable = false;
  /** The time after the warm-up for which they were not. */
  stoppedUs: Micros = 0;
  /** The fraction of the time for which a writable store confirms nothing, because its streams are stalled. */
  unconfirmedFraction = 0;
  readonly #warmUpUs: Micros;
  /** The copies that receive the writes, each with how far it is behind. */
  #lagsUs: ReadonlyMap<Copy, Micros> = new Map();
  #hasSecondCopy = true;
  #singleCopyUs: Micros = 0;
  #advancedUs: Micros = 0;

  constructor(warmUpUs: Micros) {
    this.#warmUpUs = warmUpUs;
  }

  takeOver(warm: WriteLog): void {
    this.headUs = warm.headUs;
    this.lastWriteUs = warm.lastWriteUs;
    this.#advancedUs = warm.#advancedUs;
  }

  get hasWrites(): boolean {
    return this.lastWriteUs >= 0;
  }

  /** Accounts for the time since the last call, and returns the part of it that is after the warm-up. */
  advanceTo(now: Micros, stoppedFraction = this.isWritable ? this.unconfirmedFraction : 1): Micros {
    // One failure stops several members in turn at the same instant. No write happens in between.
    if (now <= this.#advancedUs) return 0;
    const measuredUs = Math.max(0, now - Math.max(this.#advancedUs, this.#warmUpUs));
    if (this.isWritable) {
      this.headUs += now - this.#advancedUs;
      this.lastWriteUs = now;
    }
    this.stoppedUs += Math.round(stoppedFraction * measuredUs);
    if (this.hasWrites && !this.#hasSecondCopy) this.#singleCopyUs += measuredUs;
    for (const [copy, lagUs] of this.#lagsUs) this.bringUpToDate(copy, lagUs);
    this.#advancedUs = now;
    return measuredUs;
  }

  /** Sets the state that holds until the next change. `completeCopies` includes that of the primary. */
  follow(isWritable: boolean, lagsUs: ReadonlyMap<Copy, Micros>, completeCopies: number): void {
    this.isWritable = isWritable;
    this.#lagsUs = lagsUs;
    this.#hasSecondCopy = completeCopies >= 2;
  }

  bringUpToDate(copy: Copy, lagUs: Micros): void {
    copy.positionUs = Math.max(copy.positionUs, this.headUs - lagUs);
  }

  /** Returns how many µs of acknowledged writes the copy lacks, or Infinity if it has no data. */
  missingUs({ positionUs }: Copy): Micros {
    return Math.max(0, this.headUs - positionUs);
  }

  /** Returns the most up-to-date copy, and the first of equal ones. */
  best<One extends Copy>(copies: readonly One[]): One | undefined {
    const held = copies.filter(({ positionUs }) => positionUs !== NO_DATA);
    return held.sort((a, b) => b.positionUs - a.positionUs)[0];
  }

  /** Continues the log from an earlier position, and returns the copies that have writes beyond it. */
  truncate<One extends Copy>(positionUs: Micros, copies: readonly One[]): One[] {
    this.headUs = positionUs;
    const diverged = copies.filter((copy) => copy.positionUs > positionUs);
    for (const copy of diverged) copy.positionUs = positionUs;
    return diverged;
  }

  singleCopy(of: string): Measurement {
    return measurement("singleCopy", of, this.#singleCopyUs / SECOND, this.hasWrites && !this.#hasSecondCopy);
  }
}
