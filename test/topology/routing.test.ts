import { describe, expect, it } from "vitest";
import { mean, quantile, variance } from "../../src/engine/variates.ts";
import { inSeries } from "../../src/topology/routing.ts";

describe("links in series", () => {
  const oneWayUs = { kind: "uniform", min: 0, max: 1200 } as const;

  it("add independent delays, whose means and variances add up", () => {
    for (const count of [2, 3]) {
      const sum = inSeries(Array.from({ length: count }, () => ({ oneWayUs, loss: 0 }))).oneWayUs;
      expect(mean(sum)).toBeCloseTo(count * 600, 6);
      expect(variance(sum) / (count * 120_000)).toBeCloseTo(1, 1);
    }
  });

  it("shift a random delay by a constant one, and lose what either link loses", () => {
    const both = inSeries([
      { oneWayUs, loss: 0.5 },
      { oneWayUs: { kind: "constant", value: 7000 }, loss: 0.25 },
    ]);
    expect(quantile(both.oneWayUs, 0.25)).toBeCloseTo(7300, -1);
    expect(both.loss).toBe(0.625);
  });
});
