/** A seeded random number generator, so that the same seed gives the same case. */
export class Random {
  #state;

  constructor(seed) {
    this.#state = seed >>> 0;
  }

  /** Returns a number in [0, 1), using mulberry32. */
  uniform() {
    this.#state = (this.#state + 0x6d2b79f5) >>> 0;
    let mixed = this.#state;
    mixed = Math.imul(mixed ^ (mixed >>> 15), mixed | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  }

  /** Returns an integer in [from, to]. */
  between(from, to) {
    return from + Math.floor(this.uniform() * (to - from + 1));
  }

  withProbability(probability) {
    return this.uniform() < probability;
  }

  pick(list) {
    return list[this.between(0, list.length - 1)];
  }

  /** Returns a random subset in the original order. */
  some(list, probability = 0.5) {
    return list.filter(() => this.withProbability(probability));
  }

  times(from, to, make) {
    return Array.from({ length: this.between(from, to) }, (_, i) => make(i));
  }
}
