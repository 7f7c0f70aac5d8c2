/** Small packets at a fixed period that keep a link alive: computed while nothing is wrong with the connection, else sent. */
import type { Micros } from "../../base/units/time.js";
import { EndTimer, PULSE, type Segment } from "./kernel.js";
import type { TcpPath } from "./path.js";
import type { EndTimers } from "./timers.js";

export class Pulses {
  /** Of each. */
  bytes = 0;
  readonly #timers: EndTimers;
  readonly #path: TcpPath;
  readonly #back: TcpPath;
  /** 0: there are none. */
  #periodUs: Micros = 0;
  #startUs: Micros = 0;

  constructor(timers: EndTimers, path: TcpPath, back: TcpPath) {
    this.#timers = timers;
    this.#path = path;
    this.#back = back;
  }

  start(periodUs: Micros, startUs: Micros, bytes: number): void {
    this.#periodUs = periodUs;
    this.#startUs = startUs;
    this.bytes = bytes;
  }

  /** Something is wrong with the connection: from now on they are really sent. */
  play(now: Micros): void {
    if (this.#periodUs > 0 && !this.#timers.isArmed(EndTimer.PULSE)) this.armNext(now);
  }

  /** Sets the timer for the next one. */
  armNext(now: Micros): void {
    const periods = Math.max(0, Math.floor((now - this.#startUs) / this.#periodUs) + 1);
    this.#timers.arm(EndTimer.PULSE, this.#startUs + periods * this.#periodUs);
  }

  /**
   * When the last before now left, of those that are computed and not sent; -Infinity: none since `sinceUs`. Only while
   * nothing is wrong, or at the moment when something goes wrong.
   */
  lastUs(sinceUs: Micros, now: Micros): Micros {
    if (this.#periodUs === 0 || this.#timers.isArmed(EndTimer.PULSE)) return Number.NEGATIVE_INFINITY;
    const periods = Math.floor((now - this.#startUs) / this.#periodUs);
    const last = this.#startUs + periods * this.#periodUs;
    return periods >= 0 && last >= sinceUs ? last : Number.NEGATIVE_INFINITY;
  }

  /** The same one as if it had been sent, where its acknowledgement is not back. Nobody would hear of it, so it counts as arrived. */
  unanswered(sinceUs: Micros, now: Micros): Segment | undefined {
    const sentUs = this.lastUs(sinceUs, now);
    const arriveUs = sentUs + this.#path.meanUs;
    const ackUs = arriveUs + this.#back.meanUs;
    if (ackUs <= now) return undefined;
    return {
      item: PULSE,
      packets: 1,
      bytes: this.bytes,
      beat: undefined,
      sentUs,
      arriveUs: Math.min(now, arriveUs),
      ackUs,
      isBehindHole: false,
      wasLost: false,
    };
  }
}
