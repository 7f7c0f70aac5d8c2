/**
 * Makes random choices from one sequential random stream. The same seed and the same order of calls give the
 * same choices.
 */
import { assert } from "../../src/base/assert.ts";
import type { RandomStream } from "../../src/engine/random.ts";

export class Sampler {
  readonly #stream: RandomStream;

  constructor(stream: RandomStream) {
    this.#stream = stream;
  }

  /** Returns an integer from 0 to `bound` - 1. */
  below(bound: number): number {
    return this.#stream.below(bound);
  }

  /** Returns an integer from 0 to `max` inclusive. */
  upTo(max: number): number {
    return this.#stream.below(max + 1);
  }

  /** Returns an integer from `min` to `max` inclusive. */
  between(min: number, max: number): number {
    return min + this.upTo(max - min);
  }

  withProbability(probability: number): boolean {
    return this.#stream.uniform() < probability;
  }

  pick<T>(values: readonly T[]): T {
    assert(values.length > 0, "there is a value to pick");
    return values[this.below(values.length)] as T;
  }

  /** Picks a value with a probability proportional to its weight. */
  weighted<T>(values: readonly (readonly [value: T, weight: number])[]): T {
    const sum = values.reduce((total, [, weight]) => total + weight, 0);
    let left = this.#stream.uniform() * sum;
    for (const [value, weight] of values) {
      left -= weight;
      if (left < 0) return value;
    }
    return (values[values.length - 1] as readonly [T, number])[0];
  }

  shuffled<T>(values: readonly T[]): T[] {
    const list = values.slice();
    for (let i = list.length - 1; i > 0; i--) {
      const j = this.below(i + 1);
      [list[i], list[j]] = [list[j] as T, list[i] as T];
    }
    return list;
  }
}
