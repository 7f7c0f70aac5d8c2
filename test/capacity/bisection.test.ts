import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type CapacityResult, findCapacity } from "../../src/capacity/bisection.ts";

/**
 * Runs the capacity search with `met` deciding which node counts pass, and records the counts that it
 * evaluated.
 */
async function search(
  min: number,
  max: number,
  met: (count: number) => boolean,
): Promise<CapacityResult & { evaluated: number[] }> {
  const evaluated: number[] = [];
  const result = await findCapacity({
    min,
    max,
    evaluate: async (count) => {
      evaluated.push(count);
      return { met: met(count), detail: `${count} nodes` };
    },
  });
  return { ...result, evaluated };
}

describe("the capacity search", () => {
  it("finds the same count as a linear scan, with the evaluations on both sides of it", async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 0, max: 40 }),
        fc.integer({ min: 0, max: 60 }),
        fc.integer({ min: -5, max: 120 }),
        async (min, width, threshold) => {
          const max = min + width;
          const met = (count: number): boolean => count >= threshold;
          const counts = Array.from({ length: width + 1 }, (_, i) => min + i);
          const expected = counts.find(met) ?? null;
          const result = await search(min, max, met);
          expect(result.count).toBe(expected);
          expect(result.nonMonotone).toEqual([]);
          expect(new Set(result.evaluated).size).toBe(result.evaluated.length);
          if (expected === null) return;
          expect(result.enough).toEqual({ count: expected, met: true, detail: `${expected} nodes` });
          if (expected > min) expect(result.tooFew).toMatchObject({ count: expected - 1, met: false });
          else expect(result.tooFew).toBeNull();
        },
      ),
    );
  });

  it("evaluates only a few of a thousand counts, and lists them in ascending order", async () => {
    const { count, evaluated, evaluations } = await search(1, 1_000, (n) => n >= 618);
    expect(count).toBe(618);
    expect(evaluated.length).toBeLessThanOrEqual(17);
    expect(evaluations.map((one) => one.count)).toEqual([...evaluated].sort((a, b) => a - b));
  });

  it("returns null if no count passes", async () => {
    const result = await search(3, 20, () => false);
    expect(result).toMatchObject({ count: null, enough: null, tooFew: null, nonMonotone: [] });
    expect(result.evaluations.map((one) => one.count)).toEqual([3, 11, 20]);
  });

  it("reports a non-monotonic result, and returns the smaller passing count that it found", async () => {
    // All counts from 50 on pass, and so does 48. Bisection finds 50, and the search then finds 48 because it
    // also tries the count two below its result.
    const result = await search(1, 100, (n) => n >= 50 || n === 48);
    expect(result.count).toBe(48);
    expect(result.tooFew).toMatchObject({ count: 47, met: false });
    expect(result.nonMonotone).toEqual([{ kept: 48, broken: 49 }]);
  });

  it("reports a larger count that fails", async () => {
    const result = await search(1, 100, (n) => n >= 50 && n !== 51);
    expect(result.count).toBe(50);
    expect(result.nonMonotone).toContainEqual({ kept: 50, broken: 51 });
  });

  it("keeps searching if the largest count fails, and reports it", async () => {
    const result = await search(1, 9, (n) => n >= 4 && n <= 6);
    expect(result.count).toBe(4);
    expect(result.nonMonotone).toContainEqual({ kept: 6, broken: 9 });
  });

  it("reports each evaluation as it finishes, and propagates an evaluation's error", async () => {
    const reported: number[] = [];
    await findCapacity({
      min: 1,
      max: 4,
      evaluate: async (count) => ({ met: count >= 3, detail: "" }),
      onEvaluated: ({ count }) => reported.push(count),
    });
    expect(reported.slice(0, 2)).toEqual([4, 1]);
    const broken = findCapacity({
      min: 1,
      max: 2,
      evaluate: () => Promise.reject(new Error("no such pool")),
    });
    await expect(broken).rejects.toThrow("no such pool");
    await expect(
      findCapacity({ min: 2, max: 1, evaluate: async () => ({ met: true, detail: "" }) }),
    ).rejects.toThrow();
  });
});
