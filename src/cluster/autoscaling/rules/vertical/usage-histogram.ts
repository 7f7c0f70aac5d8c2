/**
 * Use of a resource in classes that grow by 5 %, older samples weighing less. Rule: pkg/recommender/util/histogram.go and
 * decaying_histogram.go of the VerticalPodAutoscaler.
 */

const GROWTH = 1.05;
/** Lighter classes are taken for empty. */
const EPSILON = 1e-4;

export class UsageHistogram {
  readonly #starts: number[] = [0];
  readonly #weights: number[];
  readonly #halfLifeUs: number;
  #total = 0;

  /** `first`: size of the first class; the last one begins at `last` at the latest. */
  constructor(first: number, last: number, halfLifeUs: number) {
    this.#halfLifeUs = halfLifeUs;
    for (let size = first, start = first; start < last; size *= GROWTH, start += size)
      this.#starts.push(start);
    this.#weights = this.#starts.map(() => 0);
  }

  get isEmpty(): boolean {
    return this.#total < EPSILON;
  }

  /** Moments are on one clock; weights double every half-life, which is the same as letting the old ones shrink. */
  add(value: number, weight: number, atUs: number): void {
    const grown = weight * Math.exp((atUs / this.#halfLifeUs) * Math.LN2);
    const index = this.#classOf(value);
    this.#weights[index] = (this.#weights[index] as number) + grown;
    this.#total += grown;
  }

  /** Takes a sample back, as it was added. */
  remove(value: number, weight: number, atUs: number): void {
    this.add(value, -weight, atUs);
  }

  /** The end of the class up to which the share `q` of the weight lies. */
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

  #classOf(value: number): number {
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
