/** Compares deferred distributions with those whose bins are computed at once, on random sums and blends. */
import assert from "node:assert/strict";
import { describe, expect, it } from "vitest";
import {
  binsOf,
  blend,
  type Durations,
  deferredExponential,
  expectedUs,
  exponential,
  fixed,
  isEmpty,
  longestUs,
  probabilityAbove,
  probabilityOf,
  sum,
} from "../../../src/cluster/network/rules/durations.ts";
import { RandomStreams } from "../../../src/engine/random.ts";

/** The same seed gives the same expression. Its times range from 10 µs to 100 s. */
function randomDurations(seed: number, exponentialOf: typeof exponential): Durations {
  const stream = new RandomStreams("durations").stream(String(seed));
  const uniform = (): number => (1 + stream.below(1e6)) / 1e6;
  const ofDepth = (depth: number): Durations => {
    if (depth === 0) {
      const us = 10 ** (1 + 7 * uniform());
      return stream.below(3) === 0 ? fixed(us, uniform()) : exponentialOf(us);
    }
    const [first, second, weight] = [ofDepth(depth - 1), ofDepth(stream.below(depth)), uniform()];
    if (stream.below(2) === 0) return sum(first, second);
    return blend([
      [weight, first],
      [1 - weight, second],
    ]);
  };
  return ofDepth(seed % 4);
}

describe("a deferred distribution", () => {
  it("has the same bins, and the same probability and mean except for the bins that are dropped", () => {
    for (let seed = 0; seed < 100; seed++) {
      const [plain, deferred] = [
        randomDurations(seed, exponential),
        randomDurations(seed, deferredExponential),
      ];
      for (const of of [probabilityOf, expectedUs])
        assert.ok(Math.abs(of(deferred) / of(plain) - 1) < 1e-6, `${of.name} with seed ${seed}`);
      assert.deepEqual(binsOf(deferred), plain, `seed ${seed}`);
    }
  });

  it("exceeds a limit with exactly the same probability, whether or not its bins have been read", () => {
    for (let seed = 0; seed < 100; seed++) {
      const [plain, deferred] = [
        randomDurations(seed, exponential),
        randomDurations(seed, deferredExponential),
      ];
      for (const ratio of [100, 10, 2, 1, 0.999, 0.5, 0.01, 100]) {
        const limitUs = ratio * longestUs(plain);
        assert.equal(probabilityAbove(deferred, limitUs), probabilityAbove(plain, limitUs), `seed ${seed}`);
      }
    }
  });

  it("is empty if it is too unlikely to have a bin", () => {
    expect(isEmpty(blend([[1e-14, deferredExponential(1e3)]]))).toBe(true);
    expect(isEmpty(sum(fixed(0, 1e-7), blend([[1e-7, deferredExponential(1e3)]])))).toBe(true);
    expect(isEmpty(blend([[1e-12, deferredExponential(1e3)]]))).toBe(false);
  });
});
