/**
 * Stops a policy that keeps asking for its next pass a few microseconds ahead. Simulated time then advances, so the
 * engine sees no livelock, but an hour takes billions of passes. The number of passes that may follow each other
 * grows with the square of their interval, so that polling at a practical interval never reaches it.
 */
import { type Micros, SECOND } from "../../base/units/time.ts";

/** A program answers this many requests in about a second. */
const PASSES_MIN = 5000;

export class RetryLimit {
  /** The used fraction of the limit. */
  #used = 0;
  #passes = 0;
  #lastUs: Micros = Number.NEGATIVE_INFINITY;
  /** The shortest interval that was asked for at `#lastUs`. */
  #intervalUs: Micros = Number.POSITIVE_INFINITY;

  /** Call it when a job starts or ends. */
  reset(): void {
    this.#used = 0;
    this.#passes = 0;
  }

  /** Throws inside the policy's call, so that the error names the policy file. */
  count(nowUs: Micros, retryUs: Micros): void {
    if (nowUs > this.#lastUs) {
      if (nowUs - this.#lastUs >= SECOND) this.reset();
      this.#passes++;
      this.#used += 1 / Math.max(PASSES_MIN, (this.#intervalUs * this.#intervalUs) / 2);
      if (this.#used > 1)
        throw new Error(
          `expected a retry at the time when a decision can change, but ${this.#passes} passes in a row asked for one only ${this.#intervalUs} µs ahead, and no job started or ended (retryAt and retryAtUs count microseconds, so a second is 1000000)`,
        );
      this.#lastUs = nowUs;
      this.#intervalUs = Number.POSITIVE_INFINITY;
    }
    this.#intervalUs = Math.min(this.#intervalUs, retryUs - nowUs);
  }
}
