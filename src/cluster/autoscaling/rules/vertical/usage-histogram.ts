/**
 * A decaying histogram of resource usage, in which each bucket is 5 % wider than the previous one. Follows
 * pkg/recommender/util/histogram.go and decaying_histogram.go of the VerticalPodAutoscaler.
 */

const GROWTH = 1.05;
/** Buckets with less weight than this count as empty. */
const EPSILON = 1e-4;

export class UsageHistogram {
  readonly #starts: number[] = [0];
  readonly #weights: number[];
  readonly #halfLifeUs: number;
  #total = 0;

  /** `first` is the width of the first bucket. No bucket starts at or after `last`. */
  constructor(first: number, last: number, halfLifeUs: number) {
    this.#halfLifeUs = halfLifeUs;
    for (let size = first, start = first; start < last; size *= GROWTH, start += size)
      this.#starts.push(start);
    this.#weights = this.#starts.map(() => 0);
  }

  get isEmpty(): boolean {
    return this.#total < EPSILON;
  }

  /**
   * Adds a sample. The weight of new samples doubles with every half-life, which is equivalent to decaying
   * the old ones. All values of `atUs` must come from the same clock.
   */
  add(value: number, weight: number, atUs: number): void {
    const scaledWeight = weight * Math.exp((atUs / this.#halfLifeUs) * Math.LN2);
    const index = this.#bucketOf(value);
    this.#weights[index] = (this.#weights[index] as number) + scaledWeight;
    this.#total += scaledWeight;
  }

  /** Removes a sample. The arguments must be the ones it was added with. */
  remove(value: number, weight: number, atUs: number): void {
    this.add(value, -weight, atUs);
  }

  /** Returns the upper bound of the bucket in which the cumulative weight reaches the fraction `q`. */
  percentile(q: number): number {
    if (this.isEmpty) return 0;
    const last = this.#weights.findLastIndex((weight) => weight >= EPSILON);
    let sum = 0;
    let index = this.#weights.findIndex((weight) => weight >= EPSILON);
    for (; index < last; index++) {
      sum += this.#weights[index] as number;
      if (sum >= q * this.#total) break;
    }
    return this.#starts[Math.min(index + 1, this.#starts.length - 1)] as number;
  }

  #bucketOf(value: number): number {
    let low = 0;
    let high = this.#starts.length;
    while (high - low > 1) {
      const middle = (low + high) >>> 1;
      if ((this.#starts[middle] as number) <= value) low = middle;
      else high = middle;
    }
    return low;
  }
}
