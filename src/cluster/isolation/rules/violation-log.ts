/** Accumulates the audit's findings over time. States with zero duration are ignored. */
import type { Micros } from "../../../base/units/time.js";

/** The violations of one rule that are attributed to one cause. */
export interface ViolationSummary {
  violations: number;
  lastedUs: Micros;
  worst: number;
  fromUs: Micros;
  /** When the latest violation ended, or -1 if it is ongoing. */
  untilUs: Micros;
}

/** The violation log for one rule and workload. */
export class ViolationLog {
  readonly #beginsUs: Micros;
  #extent = 0;
  #sinceUs: Micros = 0;
  /** The cause at the time when the current violation began. */
  #cause = -1;
  #current: ViolationSummary | undefined;
  /** Keyed by cause: the failure injected most recently before the violation began, or -1. */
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
      let summary = this.byCause.get(this.#cause);
      if (summary === undefined) {
        summary = { violations: 0, lastedUs: 0, worst: 0, fromUs: from, untilUs: -1 };
        this.byCause.set(this.#cause, summary);
      }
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
   * Sets the value from `now` on. `detail` is called only for a possible new peak. Periods with the value 0
   * are not counted.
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
