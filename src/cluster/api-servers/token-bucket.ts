/**
 * client-go's token bucket rate limiter (flowcontrol). Callers reserve a token and are told when they may use
 * it.
 */
import type { Micros } from "../../base/units/time.ts";
import { SECOND } from "../../base/units/time.ts";

export class TokenBucket {
  readonly #perSecond: number;
  readonly #burst: number;
  #tokens: number;
  #atUs: Micros = 0;

  /** A `perSecond` of 0 means no limit. */
  constructor(perSecond: number, burst: number) {
    this.#perSecond = perSecond;
    this.#burst = burst;
    this.#tokens = burst;
  }

  /**
   * Reserves one token and returns the time from which it may be used. Tokens are granted in the order of the
   * calls.
   */
  reserve(now: Micros): Micros {
    if (this.#perSecond === 0) return now;
    this.#refill(now);
    this.#tokens -= 1;
    return this.#tokens >= 0 ? now : now + Math.ceil((-this.#tokens / this.#perSecond) * SECOND);
  }

  /** Refills the bucket, as for a newly started process. */
  reset(now: Micros): void {
    this.#tokens = this.#burst;
    this.#atUs = now;
  }

  #refill(now: Micros): void {
    this.#tokens = Math.min(this.#burst, this.#tokens + ((now - this.#atUs) * this.#perSecond) / SECOND);
    this.#atUs = now;
  }
}
