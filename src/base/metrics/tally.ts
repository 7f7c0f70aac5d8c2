/** Computes the count, mean and extremes of observations without storing them. */

export class Tally {
  #count = 0;
  #mean = 0;
  #min = Number.POSITIVE_INFINITY;
  #max = Number.NEGATIVE_INFINITY;

  add(value: number): void {
    this.#count++;
    this.#mean += (value - this.#mean) / this.#count;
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

  /** The smallest observation, or undefined if there are none. */
  get min(): number | undefined {
    return this.#count === 0 ? undefined : this.#min;
  }

  /** The largest observation, or undefined if there are none. */
  get max(): number | undefined {
    return this.#count === 0 ? undefined : this.#max;
  }
}
