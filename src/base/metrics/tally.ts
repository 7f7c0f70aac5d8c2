/** Computes the count, mean, variance and extremes of observations without storing them. */

/** Uses B. P. Welford's recurrence (Technometrics 4, 1962), which avoids catastrophic cancellation. */
export class Tally {
  #count = 0;
  #mean = 0;
  #squares = 0;
  #min = Number.POSITIVE_INFINITY;
  #max = Number.NEGATIVE_INFINITY;

  add(value: number): void {
    this.#count++;
    const distance = value - this.#mean;
    this.#mean += distance / this.#count;
    this.#squares += distance * (value - this.#mean);
    if (value < this.#min) this.#min = value;
    if (value > this.#max) this.#max = value;
  }

  get count(): number {
    return this.#count;
  }

  /** The mean, or undefined if there are no observations. */
  get mean(): number | undefined {
    return this.#count === 0 ? undefined : this.#mean;
  }

  /** The sample variance (divided by n − 1); undefined with fewer than two observations. */
  get variance(): number | undefined {
    return this.#count < 2 ? undefined : this.#squares / (this.#count - 1);
  }

  /** The smallest observation, or undefined if there are none. */
  get min(): number | undefined {
    return this.#count === 0 ? undefined : this.#min;
  }

  /** The largest observation, or undefined if there are none. */
  get max(): number | undefined {
    return this.#count === 0 ? undefined : this.#max;
  }
}
