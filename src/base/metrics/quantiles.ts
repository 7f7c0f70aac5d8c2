/** Computes exact quantiles by keeping every observation. */
import { assert } from "../assert.ts";

const INITIAL_CAPACITY = 64;

/** Each observation takes eight bytes. The values are sorted only when a quantile is requested. */
export class Quantiles {
  #values = new Float64Array(INITIAL_CAPACITY);
  #count = 0;
  /** Whether the first `#count` values are known to be in ascending order. */
  #sorted = true;

  /** Adds an observation, which must not be NaN. */
  add(value: number): void {
    assert(!Number.isNaN(value), "an observation is not NaN");
    if (this.#count === this.#values.length) {
      const larger = new Float64Array(this.#count * 2);
      larger.set(this.#values);
      this.#values = larger;
    }
    this.#values[this.#count++] = value;
    this.#sorted = false;
  }

  get count(): number {
    return this.#count;
  }

  /**
   * Returns the `p`-quantile (0 ≤ p ≤ 1) as defined by {@link quantileSorted}, or undefined if there are no
   * observations.
   */
  quantile(p: number): number | undefined {
    const values = this.#values.subarray(0, this.#count);
    if (!this.#sorted) values.sort();
    this.#sorted = true;
    return quantileSorted(values, p);
  }
}

/**
 * Returns a quantile of ascending values, interpolating linearly between the two nearest, or undefined if
 * there are none. This is definition 7 of Hyndman and Fan (The American Statistician 50, 1996), which R and
 * spreadsheets use.
 */
export function quantileSorted(values: ArrayLike<number>, p: number): number | undefined {
  assert(p >= 0 && p <= 1, "a quantile's fraction is between 0 and 1");
  if (values.length === 0) return undefined;
  const position = p * (values.length - 1);
  const index = Math.floor(position);
  const below = values[index] as number;
  const fraction = position - index;
  return fraction === 0 ? below : below + fraction * ((values[index + 1] as number) - below);
}
