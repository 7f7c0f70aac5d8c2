import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { RunDigest } from "../../src/engine/digest.ts";
import { RandomStreams } from "../../src/engine/random.ts";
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
  upperBound,
  type Variate,
  variance,
} from "../../src/engine/variates.ts";
import { gateOrNightly } from "../base/sample-size.ts";

/** Each row holds a distribution, its exact mean and its exact variance. */
const TABLE: readonly (readonly [Variate, number, number])[] = [
  [{ kind: "constant", value: 42 }, 42, 0],
  [{ kind: "uniform", min: 2, max: 8 }, 5, 3], // The variance is (max − min)² / 12.
  [{ kind: "exponential", mean: 4 }, 4, 16],
  [{ kind: "weibull", shape: 1, scale: 4 }, 4, 16], // With shape 1, this is the exponential distribution.
  [{ kind: "weibull", shape: 2, scale: 2 }, Math.sqrt(Math.PI), 4 - Math.PI],
  [{ kind: "weibull", shape: 0.5, scale: 1 }, 2, 20], // A Weibull mean is scale × Γ(1 + 1/shape).
  [{ kind: "logNormal", mu: 1, sigma: 0.5 }, Math.exp(1.125), (Math.exp(0.25) - 1) * Math.exp(2.25)],
  [{ kind: "logNormal", mu: 0, sigma: 0 }, 1, 0],
  // A bounded Pareto distribution with shape 1 on [1, e] has the density c/x², with c = e/(e − 1).
  // Integration gives the mean c and E[X²] = c(e − 1) = e. The variance is E[X²] − mean².
  [
    { kind: "boundedPareto", shape: 1, min: 1, max: Math.E },
    Math.E / (Math.E - 1),
    Math.E - (Math.E / (Math.E - 1)) ** 2,
  ],
  // A bounded Pareto distribution with shape 2 on [1, 2] has the density c/x³, with c = 2/(1 − 1/4) = 8/3.
  // Integration gives the mean c(1 − 1/2) = 4/3 and E[X²] = c ln 2. The variance is E[X²] − mean².
  [{ kind: "boundedPareto", shape: 2, min: 1, max: 2 }, 4 / 3, (8 / 3) * Math.LN2 - 16 / 9],
  // A bounded Pareto distribution with shape 3 on [2, 4] has the density c/x⁴, with c = 3 × 8/(7/8) = 192/7.
  // Integration gives the mean c(1/2² − 1/4²)/2 = 18/7 and E[X²] = c(1/2 − 1/4) = 48/7. The variance is E[X²]
  // − mean².
  [{ kind: "boundedPareto", shape: 3, min: 2, max: 4 }, 18 / 7, 48 / 7 - (18 / 7) ** 2],
  [{ kind: "gamma", shape: 3, scale: 2 }, 6, 12],
  [{ kind: "gamma", shape: 0.4, scale: 5 }, 2, 10],
  [{ kind: "empirical", values: [1, 2, 6] }, 3, 14 / 3], // The squared deviations are 4, 1 and 9.
  [{ kind: "empirical", values: [0, 10], weights: [3, 1] }, 2.5, 18.75],
];

/**
 * Lists every kind of distribution. Adding a kind to `Variate` is a compile error until it is added here.
 */
const KINDS: Readonly<Record<Variate["kind"], true>> = {
  constant: true,
  uniform: true,
  exponential: true,
  weibull: true,
  logNormal: true,
  boundedPareto: true,
  gamma: true,
  empirical: true,
};

const named = TABLE.map(([variate, m, v]) => [JSON.stringify(variate), variate, m, v] as const);

describe("variates", () => {
  it("of every kind are covered by the test table", () => {
    expect([...new Set(TABLE.map(([variate]) => variate.kind))].sort()).toEqual(Object.keys(KINDS).sort());
  });

  it.each(named)("%s has the mean and variance of its closed form", (_name, variate, m, v) => {
    expect(mean(variate)).toBeCloseTo(m, 12);
    expect(variance(variate)).toBeCloseTo(v, 10);
  });

  it.each(named)("%s gives samples with that mean and variance", (name, variate, m, v) => {
    const n = gateOrNightly(5_000, 40_000);
    const stream = new RandomStreams("moments").stream(name);
    const samples = Array.from({ length: n }, () => quantile(variate, stream.uniform()));
    const sampleMean = samples.reduce((sum, x) => sum + x, 0) / n;
    const squares = samples.map((x) => (x - m) ** 2);
    const sampleVariance = squares.reduce((sum, x) => sum + x, 0) / n;
    const fourth = squares.reduce((sum, x) => sum + (x - v) ** 2, 0) / n;
    // The sample mean may be off by four standard errors, which chance exceeds only once in 16,000 runs. The
    // sample variance may be off by five, because some of the distributions have heavy tails.
    expect(Math.abs(sampleMean - m)).toBeLessThanOrEqual(4 * Math.sqrt(v / n));
    expect(Math.abs(sampleVariance - v)).toBeLessThanOrEqual(5 * Math.sqrt(fourth / n));
  });

  it.each(named)("%s has quantiles that integrate to its mean (midpoint rule)", (_name, variate, m, v) => {
    const intervals = 50_000;
    let sum = 0;
    for (let i = 0; i < intervals; i++) sum += quantile(variate, (i + 0.5) / intervals);
    // The tolerance allows for the error of the midpoint rule. That error comes mostly from the last
    // interval, where the quantiles of an unbounded distribution rise steeply.
    expect(Math.abs(sum / intervals - m)).toBeLessThanOrEqual(0.002 * Math.sqrt(v) + 1e-9);
  });

  it.each(named)(
    "%s has a non-decreasing quantile function that is finite at both ends",
    async (_name, variate) => {
      const uniform = fc.integer({ min: 0, max: 2 ** 32 - 1 }).map((k) => k / 2 ** 32);
      await fc.assert(
        fc.property(uniform, uniform, (a, b) => {
          expect(quantile(variate, Math.min(a, b))).toBeLessThanOrEqual(quantile(variate, Math.max(a, b)));
        }),
      );
      for (const u of [0, 1 - 2 ** -32]) expect(Number.isFinite(quantile(variate, u))).toBe(true);
      expect(quantile(variate, 0)).toBeLessThanOrEqual(mean(variate));
    },
  );

  it.each(named)("%s never exceeds its upper bound", async (_name, variate) => {
    const uniform = fc.integer({ min: 0, max: 2 ** 32 - 1 }).map((k) => k / 2 ** 32);
    await fc.assert(fc.property(uniform, (u) => quantile(variate, u) <= upperBound(variate)));
  });

  it("give bit-identical samples on every Node version and machine", () => {
    const stream = new RandomStreams("pinned").stream("variates");
    const digest = new RunDigest();
    for (let i = 0; i < 2_000; i++)
      for (const [variate] of TABLE) digest.add(quantile(variate, stream.uniform()));
    expect(digest.hex()).toBe("3f59054875328b21");
  });

  it("have the medians of their closed forms", () => {
    expect(quantile({ kind: "exponential", mean: 3 }, 0.5)).toBeCloseTo(3 * Math.LN2, 14);
    expect(quantile({ kind: "weibull", shape: 2, scale: 5 }, 0.5)).toBeCloseTo(5 * Math.sqrt(Math.LN2), 13);
    expect(quantile({ kind: "logNormal", mu: 2, sigma: 1.3 }, 0.5)).toBeCloseTo(Math.exp(2), 13);
    // The cumulative distribution function of this bounded Pareto distribution is (1 − 1/x²) / (3/4). It
    // equals 1/2 at x = √1.6, which is therefore the median.
    expect(quantile({ kind: "boundedPareto", shape: 2, min: 1, max: 2 }, 0.5)).toBeCloseTo(
      Math.sqrt(1.6),
      14,
    );
    expect(quantile({ kind: "gamma", shape: 1, scale: 7 }, 0.5)).toBeCloseTo(7 * Math.LN2, 12);
  });

  it("sample empirical values in proportion to their weights, and never one with weight 0", () => {
    const variate: Variate = { kind: "empirical", values: [1, 2, 3, 4], weights: [0, 1, 0, 3] };
    expect([0, 0.1, 0.2499, 0.25, 0.6, 1 - 2 ** -32].map((u) => quantile(variate, u))).toEqual([
      2, 2, 2, 4, 4, 4,
    ]);
    expect([0, 0.49, 0.5, 0.99].map((u) => quantile({ kind: "empirical", values: [7, 9] }, u))).toEqual([
      7, 7, 9, 9,
    ]);
  });

  it("stay accurate when a bounded Pareto shape is close to the order of the moment", () => {
    const at = mean({ kind: "boundedPareto", shape: 1, min: 10, max: 1000 });
    for (const shape of [1 - 1e-9, 1 + 1e-9]) {
      expect(mean({ kind: "boundedPareto", shape, min: 10, max: 1000 })).toBeCloseTo(at, 5);
    }
  });
});

describe("logNormalOf", () => {
  it("has the requested median and percentile", () => {
    const p99 = logNormalOf({ median: 40, p99: 400 });
    expect(quantile(p99, 0.5)).toBeCloseTo(40, 10);
    expect(quantile(p99, 0.99)).toBeCloseTo(400, 9);
    expect(quantile(logNormalOf({ median: 2, p90: 3 }), 0.9)).toBeCloseTo(3, 12);
  });

  it("has the requested mean and standard deviation", () => {
    const variate = logNormalOf({ mean: 12, sd: 5 });
    expect(mean(variate)).toBeCloseTo(12, 12);
    expect(Math.sqrt(variance(variate))).toBeCloseTo(5, 12);
    expect(quantile(logNormalOf({ mean: 12, sd: 0 }), 0.7)).toBeCloseTo(12, 12);
  });

  it("rejects impossible parameters", () => {
    expect(() => logNormalOf({ median: 5, p99: 4 })).toThrow("log-normal");
    expect(() => logNormalOf({ mean: 0, sd: 1 })).toThrow("log-normal");
  });
});

describe("special functions", () => {
  it("agree with known values of ln Γ", () => {
    for (let n = 1, factorial = 1; n <= 20; factorial *= n++)
      expect(logGamma(n)).toBeCloseTo(Math.log(factorial), 12);
    expect(logGamma(0.5)).toBeCloseTo(Math.log(Math.PI) / 2, 14);
    // Stirling's series gives ln Γ(x) ≈ x ln x − x − ln(x)/2 + ln(2π)/2 + 1/(12x). It is evaluated at x =
    // 1e6.
    const stirling = 1e6 * Math.log(1e6) - 1e6 - Math.log(1e6) / 2 + Math.log(2 * Math.PI) / 2 + 1 / 12e6;
    expect(Math.abs(logGamma(1e6) / stirling - 1)).toBeLessThan(1e-14);
  });

  it("agree with closed forms of the incomplete gamma function", () => {
    for (const x of [0.01, 0.5, 1, 3, 10, 40]) {
      expect(incompleteGamma(1, x).lower).toBeCloseTo(-Math.expm1(-x), 14);
      // For shape 3 (an Erlang distribution), the upper tail has the closed form e^−x × (1 + x + x²/2).
      expect(incompleteGamma(3, x).upper).toBeCloseTo(Math.exp(-x) * (1 + x + (x * x) / 2), 13);
    }
    expect(incompleteGamma(2, 0)).toEqual({ lower: 0, upper: 1 });
  });

  it("invert the incomplete gamma function to 1e-10 (1e-12 below 100) for shapes from 0.05 to 10,000", () => {
    for (const shape of [0.05, 0.1, 0.5, 1, 1.5, 2, 5, 20, 100, 1_000, 10_000]) {
      for (const u of [1e-6, 0.001, 0.1, 0.3, 0.5, 0.7, 0.9, 0.999, 1 - 2 ** -32]) {
        const { lower } = incompleteGamma(shape, inverseLowerGamma(shape, u));
        expect(Math.abs(lower - u), `shape ${shape}, u ${u}`).toBeLessThan(shape <= 100 ? 1e-12 : 1e-10);
      }
    }
  });

  it("agree with tabulated normal quantiles", () => {
    // Each row holds a probability and its standard normal quantile. The values are from Abramowitz and
    // Stegun, table 26.5. The negative quantile follows by symmetry.
    const known = [
      [0.9, 1.2815515655446004],
      [0.975, 1.959963984540054],
      [0.99, 2.3263478740408408],
      [0.9999, 3.719016485455709],
      [1e-10, -6.361340902404056],
      [0.5, 0],
    ] as const;
    for (const [u, z] of known) expect(Math.abs(normalQuantile(u) - z)).toBeLessThan(1e-13 * 8);
    expect(normalQuantile(0)).toBe(Number.NEGATIVE_INFINITY);
    expect(normalQuantile(1)).toBe(Number.POSITIVE_INFINITY);
  });

  it("agree with closed forms of the incomplete beta function", () => {
    for (const x of [0.001, 0.2, 0.5, 0.8, 0.999]) {
      expect(incompleteBeta(1, 1, x)).toBeCloseTo(x, 14);
      expect(incompleteBeta(3, 1, x)).toBeCloseTo(x ** 3, 14);
      expect(incompleteBeta(2, 2, x)).toBeCloseTo(x * x * (3 - 2 * x), 13);
      // Beta(1/2, 1/2) is the arcsine distribution, whose cumulative distribution function is (2/π) asin(√x).
      expect(incompleteBeta(0.5, 0.5, x)).toBeCloseTo((2 / Math.PI) * Math.asin(Math.sqrt(x)), 13);
    }
  });
});
