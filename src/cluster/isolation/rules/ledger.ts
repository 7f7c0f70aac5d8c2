/** What an audit finds, over time. States that last no time do not count. */
import type { Micros } from "../../../base/units/time.js";

/** Time in which a rule was broken, summed for one cause. */
export interface Breach {
  violations: number;
  lastedUs: Micros;
  worst: number;
  fromUs: Micros;
  /** When it last ended; -1: it goes on. */
  untilUs: Micros;
}

/** One rule on one workload. */
export class BreachLedger {
  readonly #beginsUs: Micros;
  #extent = 0;
  #sinceUs: Micros = 0;
  /** Where the present extent came about. */
  #cause = -1;
  #current: Breach | undefined;
  /** By cause: what had happened last when it was broken. */
  readonly breaches = new Map<number, Breach>();

  /** Nothing counts before `beginsUs`. */
  constructor(beginsUs: Micros) {
    this.#beginsUs = beginsUs;
  }

  /** The extent is this from `now` on; 0: the rule holds. */
  set(now: Micros, extent: number, cause: number): void {
    if (extent === this.#extent) return;
    this.#settle(now);
    if (this.#extent === 0) this.#cause = cause;
    this.#extent = extent;
  }

  finish(now: Micros): void {
    this.#settle(now);
  }

  #settle(now: Micros): void {
    const from = Math.max(this.#sinceUs, this.#beginsUs);
    this.#sinceUs = now;
    if (now <= from) return;
    if (this.#extent === 0) {
      if (this.#current !== undefined) this.#current.untilUs = from;
      this.#current = undefined;
      return;
    }
    if (this.#current === undefined) {
      let breach = this.breaches.get(this.#cause);
      if (breach === undefined) {
        breach = { violations: 0, lastedUs: 0, worst: 0, fromUs: from, untilUs: -1 };
        this.breaches.set(this.#cause, breach);
      }
      breach.violations++;
      breach.untilUs = -1;
      this.#current = breach;
    }
    this.#current.lastedUs += now - from;
    this.#current.worst = Math.max(this.#current.worst, this.#extent);
  }
}

/** A share that changes: its mean over time, and the moment when it was worst. */
export class WorstLedger<Detail> {
  readonly #beginsUs: Micros;
  #share = 0;
  #sinceUs: Micros = 0;
  #detail: Detail;
  #areaUs = 0;
  #observedUs: Micros = 0;
  worstShare = 0;
  worstUs: Micros = 0;
  worst: Detail;

  constructor(beginsUs: Micros, nothing: Detail) {
    this.#beginsUs = beginsUs;
    this.#detail = nothing;
    this.worst = nothing;
  }

  /** The share from `now` on; `detail` is asked for only where it may be the worst. 0: nothing to look at. */
  set(now: Micros, share: number, detail: () => Detail): void {
    this.#settle(now);
    this.#share = share;
    if (share > this.worstShare) this.#detail = detail();
  }

  finish(now: Micros): void {
    this.#settle(now);
  }

  /** Over the time in which there was something to look at. */
  get mean(): number {
    return this.#observedUs === 0 ? 0 : this.#areaUs / this.#observedUs;
  }

  #settle(now: Micros): void {
    const from = Math.max(this.#sinceUs, this.#beginsUs);
    this.#sinceUs = now;
    if (now <= from || this.#share === 0) return;
    this.#areaUs += this.#share * (now - from);
    this.#observedUs += now - from;
    if (this.#share <= this.worstShare) return;
    this.worstShare = this.#share;
    this.worstUs = from;
    this.worst = this.#detail;
  }
}
