/**
 * Accumulates the findings of the isolation audit over time. A state that lasts for no simulated time is
 * ignored.
 */
import type { Micros } from "../../../base/units/time.ts";

/** The violations of one isolation rule that began after the same injected failure. */
export interface ViolationSummary {
  violations: number;
  lastedUs: Micros;
  worst: number;
  fromUs: Micros;
  /** The time at which the latest violation ended, or -1 if it is ongoing. */
  untilUs: Micros;
}

/** The violation log for one rule and workload. */
export class ViolationLog {
  readonly #beginsUs: Micros;
  #extent = 0;
  #sinceUs: Micros = 0;
  /**
   * The index of the failure that had been injected most recently when the current violation began, or -1.
   */
  #cause = -1;
  #current: ViolationSummary | undefined;
  /**
   * The violations grouped by their presumed cause. The key is the index of the failure that was injected
   * most recently before the violation began, or -1 if there was none.
   */
  readonly byCause = new Map<number, ViolationSummary>();

  /** Time before `beginsUs` is not counted. */
  constructor(beginsUs: Micros) {
    this.#beginsUs = beginsUs;
  }

  /** Sets the size of the violation from `now` on. 0 means that the rule holds. */
  set(now: Micros, extent: number, cause: number): void {
    if (extent === this.#extent) return;
    this.#accumulate(now);
    if (this.#extent === 0) this.#cause = cause;
    this.#extent = extent;
  }

  finish(now: Micros): void {
    this.#accumulate(now);
  }

  #accumulate(now: Micros): void {
    const from = Math.max(this.#sinceUs, this.#beginsUs);
    this.#sinceUs = now;
    if (now <= from) return;
    if (this.#extent === 0) {
      if (this.#current !== undefined) this.#current.untilUs = from;
      this.#current = undefined;
      return;
    }
    if (this.#current === undefined) {
      const summary = this.byCause.getOrInsertComputed(this.#cause, () => ({
        violations: 0,
        lastedUs: 0,
        worst: 0,
        fromUs: from,
        untilUs: -1,
      }));
      summary.violations++;
      summary.untilUs = -1;
      this.#current = summary;
    }
    this.#current.lastedUs += now - from;
    this.#current.worst = Math.max(this.#current.worst, this.#extent);
  }
}

/** Tracks a value over time, and records its time-weighted mean and its peak. */
export class PeakTracker<Detail> {
  readonly #beginsUs: Micros;
  #value = 0;
  #sinceUs: Micros = 0;
  #detail: Detail;
  #areaUs = 0;
  #observedUs: Micros = 0;
  peak = 0;
  worstUs: Micros = 0;
  worst: Detail;

  constructor(beginsUs: Micros, initialDetail: Detail) {
    this.#beginsUs = beginsUs;
    this.#detail = initialDetail;
    this.worst = initialDetail;
  }

  /**
   * Sets the value from `now` on. `detail` describes the current state, and is called only if the value
   * exceeds the peak so far. Periods in which the value is 0 do not count towards the mean.
   */
  set(now: Micros, value: number, detail: () => Detail): void {
    this.#accumulate(now);
    this.#value = value;
    if (value > this.peak) this.#detail = detail();
  }

  finish(now: Micros): void {
    this.#accumulate(now);
  }

  /** The mean over the periods in which the value was not 0. */
  get mean(): number {
    return this.#observedUs === 0 ? 0 : this.#areaUs / this.#observedUs;
  }

  #accumulate(now: Micros): void {
    const from = Math.max(this.#sinceUs, this.#beginsUs);
    this.#sinceUs = now;
    if (now <= from || this.#value === 0) return;
    this.#areaUs += this.#value * (now - from);
    this.#observedUs += now - from;
    if (this.#value <= this.peak) return;
    this.peak = this.#value;
    this.worstUs = from;
    this.worst = this.#detail;
  }
}
