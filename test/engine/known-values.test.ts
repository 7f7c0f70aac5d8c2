/** Compares the distributions with values from closed formulas and from published tables. */
import { describe, expect, it } from "vitest";
import { entityNumber } from "../../src/engine/random.ts";
import {
  incompleteBeta,
  incompleteGamma,
  inverseLowerGamma,
  logGamma,
  normalQuantile,
} from "../../src/engine/special-functions.ts";
import {
  logNormalOf,
  mean,
  quantile,
  sampleDelayUs,
  scaled,
  upperBound,
  type Variate,
  variance,
} from "../../src/engine/variates.ts";

describe("a distribution", () => {
  it.each<[Variate, number, number, number]>([
    [{ kind: "constant", value: 3 }, 3, 0, 3],
    [{ kind: "uniform", min: 2, max: 8 }, 5, 3, 5],
    [{ kind: "exponential", mean: 3 }, 3, 9, 3 * Math.LN2],
    [{ kind: "weibull", shape: 0.5, scale: 3 }, 6, 9 * (24 - 4), 3 * Math.LN2 ** 2],
    [{ kind: "logNormal", mu: 1, sigma: 2 }, Math.exp(3), Math.exp(10) - Math.exp(6), Math.E],
    [{ kind: "boundedPareto", shape: 1, min: 2, max: 4 }, 4 * Math.LN2, 8 - (4 * Math.LN2) ** 2, 8 / 3],
    [{ kind: "gamma", shape: 2, scale: 3 }, 6, 18, 3 * 1.6783469900166608],
    [{ kind: "empirical", values: [2, 4, 9] }, 5, 26 / 3, 4],
    [{ kind: "empirical", values: [1, 7, 5, 9], weights: [2, 0, 1, 1] }, 4, 11, 5],
  ])("%j has its mean, variance and median, also if it is scaled", (variate, ...expected) => {
    const tripled = scaled(variate, 3);
    const values = [
      mean(variate),
      variance(variate),
      quantile(variate, 0.5),
      mean(tripled) / 3,
      variance(tripled) / 9,
      quantile(tripled, 0.5) / 3,
    ];
    expect(values).toEqual([...expected, ...expected].map((value) => expect.closeTo(value, 7)));
  });

  it("has a finite largest value, and gives no negative delay", () => {
    expect(upperBound({ kind: "exponential", mean: 1 })).toBeCloseTo(32 * Math.LN2, 9);
    expect(sampleDelayUs({ kind: "uniform", min: -9, max: 9 }, 0)).toBe(0);
  });

  it("that is log-normal can be given by its mean or by a percentile", () => {
    const byMean = logNormalOf({ mean: 5, sd: 2 });
    const values = [
      mean(byMean),
      variance(byMean),
      quantile(logNormalOf({ median: 2, p90: 7 }), 0.9),
      quantile(logNormalOf({ median: 2, p99: 7 }), 0.99),
    ];
    expect(values).toEqual([5, 4, 7, 7].map((value) => expect.closeTo(value, 9)));
    expect([logNormalOf({ mean: 1, sd: 0 }).sigma, logNormalOf({ median: 1, p99: 1 }).sigma]).toEqual([0, 0]);
    for (const facts of [
      { mean: 0, sd: 1 },
      { mean: 1, sd: -1 },
      { median: 0, p90: 1 },
      { median: 2, p90: 1 },
    ])
      expect(() => logNormalOf(facts)).toThrow("a log-normal needs");
  });
});

describe("a special function", () => {
  // The centre, the middle and the tail of the normal distribution each have their own approximation.
  it.each([
    [0.25, -0.6744897501960817],
    [0.025, -1.959963984540054],
    [0.999, 3.090232306167813],
    [1e-12, -7.034483825301131],
  ])("gives the normal quantile of %d", (u, expected) => {
    expect(normalQuantile(u)).toBeCloseTo(expected, 11);
  });

  it.each([0.5, 3.9, 4, 20])("gives Q(3, %d) = (1 + x + x²/2) exp(-x)", (x) => {
    const upper = (1 + x + (x * x) / 2) * Math.exp(-x);
    expect(incompleteGamma(3, x)).toEqual({
      lower: expect.closeTo(1 - upper, 13),
      upper: expect.closeTo(upper, 13),
    });
  });

  it.each([0, 0.2, 0.9, 1])("gives I(2, 3) at %d as a binomial sum", (x) => {
    expect(incompleteBeta(2, 3, x)).toBeCloseTo(1 - (1 - x) ** 4 - 4 * x * (1 - x) ** 3, 13);
  });

  it("inverts P(1, x) = 1 - exp(-x) with a small relative error in both tails", () => {
    for (const u of [2 ** -40, 1 - 2 ** -40])
      expect(inverseLowerGamma(1, u) / -Math.log1p(-u)).toBeCloseTo(1, 9);
    expect(inverseLowerGamma(0.001, 0.01)).toBe(0);
  });

  it("gives Γ(1/4), Γ(1/2) and Γ(6)", () => {
    expect([0.25, 0.5, 6].map((x) => Math.exp(logGamma(x)))).toEqual(
      [3.625609908221908, Math.sqrt(Math.PI), 120].map((value) => expect.closeTo(value, 10)),
    );
  });
});

it("the number of a name depends on each of its characters", () => {
  const numbers = ["", "web-0", "xeb-0", "web-1", "web-00"].map(entityNumber);
  expect(new Set(numbers).size).toBe(5);
  expect(numbers.every(Number.isSafeInteger)).toBe(true);
});
