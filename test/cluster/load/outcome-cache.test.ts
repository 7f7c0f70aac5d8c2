import { describe, expect, it } from "vitest";
import { OutcomeCache } from "../../../src/cluster/load/outcome-cache.ts";
import { fixed } from "../../../src/cluster/network/rules/durations.ts";
import {
  type OutcomeTimes,
  oneOf,
  sequence,
  successAfter,
  type WeightedOutcome,
} from "../../../src/cluster/network/rules/outcome.ts";

const [A, B, C] = [successAfter(fixed(1e3)), successAfter(fixed(2e4)), successAfter(fixed(3e5))];
const mixOf = (weight: number, ...others: OutcomeTimes[]): WeightedOutcome[] => [
  [1, A],
  ...others.map((one): WeightedOutcome => [weight, one]),
];

describe("the cache of outcomes", () => {
  it("gives what would be computed, and the same object only for the same parts", () => {
    const cache = new OutcomeCache();
    for (const parts of [
      mixOf(1, B),
      mixOf(2, B),
      mixOf(1, C),
      mixOf(1, B, C),
      mixOf(0, B),
      mixOf(1, A),
      [],
    ]) {
      expect(cache.oneOf(parts)).toEqual(oneOf(parts));
      expect(cache.oneOf([...parts])).toBe(cache.oneOf(parts));
    }
    for (const second of [A, B, C]) {
      expect(cache.sequence(A, second)).toEqual(sequence(A, second));
      expect(cache.sequence(A, second)).toBe(cache.sequence(A, second));
    }
  });

  it("forgets a result that has not been used while others were", () => {
    const cache = new OutcomeCache();
    const [used, unused] = [cache.sequence(A, B), cache.oneOf(mixOf(1, B))];
    for (let round = 0; round < 2; round++) {
      cache.age();
      cache.age();
      expect(cache.sequence(A, B)).toBe(used);
    }
    expect(cache.oneOf(mixOf(1, B))).not.toBe(unused);
  });
});
