/** A numbered sequence of random delays, computed in batches. */
import type { Micros } from "../base/units/time.ts";
import { DelayTable } from "./delay-table.ts";
import type { Variate } from "./variates.ts";

/**
 * Delays per batch. The CPU overlaps independent computations, so a batch is faster than one delay at a time.
 */
const BATCH_SIZE = 32;

/**
 * Generates random delays. The nth call of `nextUs` uses the nth random number and the distribution passed to
 * that call, so batching does not affect the results.
 */
export class DelaySequence {
  readonly #bitsOf: (nth: number) => number;
  readonly #batchUs = new Float64Array(BATCH_SIZE);
  #variate: Variate | undefined;
  /**
   * Sequence number of the first delay in the batch. `#taken` counts the delays of the batch that were used.
   */
  #first = 0;
  #taken = 0;

  /** `bitsOf` returns the nth random number (counted from 0) in the format of `CounterBasedStream.bits`. */
  constructor(bitsOf: (nth: number) => number) {
    this.#bitsOf = bitsOf;
  }

  /** Continues with the random number that `other` would use next. */
  takeOver(other: DelaySequence): void {
    this.#first = other.#first + other.#taken;
    this.#taken = 0;
    this.#variate = undefined;
  }

  /** Returns the next delay in whole µs, at least 0. */
  nextUs(variate: Variate): Micros {
    if (this.#taken === BATCH_SIZE || variate !== this.#variate) this.#compute(variate);
    return this.#batchUs[this.#taken++] as number;
  }

  #compute(variate: Variate): void {
    this.#variate = variate;
    this.#first += this.#taken;
    this.#taken = 0;
    const delays = DelayTable.of(variate);
    for (let i = 0; i < BATCH_SIZE; i++) this.#batchUs[i] = delays.us(this.#bitsOf(this.#first + i));
  }
}
