/** A time-weighted gauge: a value that is constant between changes, such as the number of Pending pods. */
import { assert } from "../assert.ts";
import type { Micros } from "../units/time.ts";

/**
 * The statistics start at `fromUs`. Earlier changes, made during the warm-up, only set the starting value.
 */
export class Level {
  readonly #fromUs: Micros;
  #value: number;
  #changedUs: Micros = 0;
  #integral = 0;
  /** The highest and lowest values that lasted for some time after `fromUs`, excluding the current one. */
  #max = Number.NEGATIVE_INFINITY;
  #min = Number.POSITIVE_INFINITY;

  constructor(fromUs: Micros = 0, value = 0) {
    this.#fromUs = fromUs;
    this.#value = value;
  }

  /** The current value. */
  get value(): number {
    return this.#value;
  }

  /** Sets the value from `atUs` on. Times must not decrease. */
  set(atUs: Micros, value: number): void {
    assert(atUs >= this.#changedUs, "a level cannot be changed in the past");
    this.#integral += this.#since(atUs);
    // The extremes ignore a value that is replaced at the same instant, because it is only an intermediate
    // state between two simultaneous events.
    if (atUs > this.#changedUs && atUs > this.#fromUs) {
      this.#max = Math.max(this.#max, this.#value);
      this.#min = Math.min(this.#min, this.#value);
    }
    this.#changedUs = atUs;
    this.#value = value;
  }

  add(atUs: Micros, delta: number): void {
    this.set(atUs, this.#value + delta);
  }

  /** Returns the integral (value × µs) from `fromUs` to `endUs`, which must not be before the last change. */
  integral(endUs: Micros): number {
    assert(endUs >= this.#changedUs, "a level cannot be read in the past");
    return this.#integral + this.#since(endUs);
  }

  /** Returns the time-weighted mean from `fromUs` to `endUs`, or undefined if that period is empty. */
  mean(endUs: Micros): number | undefined {
    return endUs > this.#fromUs ? this.integral(endUs) / (endUs - this.#fromUs) : undefined;
  }

  /** The highest value since `fromUs`. */
  get max(): number {
    return Math.max(this.#max, this.#value);
  }

  /** The lowest value since `fromUs`. */
  get min(): number {
    return Math.min(this.#min, this.#value);
  }

  /** Returns the contribution of the current value to the integral up to `atUs`. */
  #since(atUs: Micros): number {
    const start = Math.max(this.#changedUs, this.#fromUs);
    return atUs > start ? this.#value * (atUs - start) : 0;
  }
}
