import { describe, expect, it } from "vitest";
import { SECOND } from "../../src/base/units/time.ts";
import { mean, quantile } from "../../src/engine/variates.ts";
import {
  bandwidth,
  bytesPerSecondOf,
  type DistributionSpec,
  distribution,
  duration,
  durationUs,
  fraction,
  fractionOf,
  positiveDuration,
  quantity,
  rate,
  ratePerSecond,
  variateUs,
} from "../../src/scenario/scalars.ts";

describe("distributions", () => {
  const SPECS: readonly (readonly [string, DistributionSpec, median: number, mean: number])[] = [
    ["a duration is a constant", "15ms", 15_000, 15_000],
    ["uniform", { uniform: { min: "1s", max: "3s" } }, 2 * SECOND, 2 * SECOND],
    ["exponential by its mean", { exponential: { mean: "10s" } }, 10 * SECOND * Math.LN2, 10 * SECOND],
    // The mean of a log-normal distribution is median × exp(sigma²/2).
    [
      "log-normal by sigma",
      { logNormal: { median: "2s", sigma: 1 } },
      2 * SECOND,
      2 * SECOND * Math.exp(0.5),
    ],
    ["log-normal by mean and sd", { logNormal: { mean: "2s", sd: "0s" } }, 2 * SECOND, 2 * SECOND],
    // The median of a Weibull distribution is scale × ln(2)^(1/shape). With shape 1, it is exponential.
    ["Weibull", { weibull: { shape: 1, scale: "10s" } }, 10 * SECOND * Math.LN2, 10 * SECOND],
    // A gamma distribution with shape 1 is exponential too.
    ["gamma by scale", { gamma: { shape: 1, scale: "10s" } }, 10 * SECOND * Math.LN2, 10 * SECOND],
    ["gamma by mean", { gamma: { shape: 4, mean: "10s" } }, 9.18015 * SECOND, 10 * SECOND],
    // A bounded Pareto distribution with shape 1 on [1, 2] has the CDF 2 × (1 − 1/x). Its median is therefore
    // 4/3 and its mean 2 ln 2.
    ["Pareto", { pareto: { shape: 1, min: "1s", max: "2s" } }, (4 / 3) * SECOND, 2 * Math.LN2 * SECOND],
    ["empirical, in any order", { empirical: ["9s", "1s", "2s"] }, 2 * SECOND, 4 * SECOND],
  ];

  it.each(SPECS)("%s: has the expected median and mean in microseconds", (_name, spec, median, average) => {
    const variate = variateUs(distribution.parse(spec));
    expect(quantile(variate, 0.5) / median).toBeCloseTo(1, 5);
    expect(mean(variate) / average).toBeCloseTo(1, 5);
  });

  it.each([
    ["p90", 0.9],
    ["p99", 0.99],
  ] as const)("a log-normal distribution matches its median and %s", (percentile, at) => {
    const variate = variateUs(distribution.parse({ logNormal: { median: "5m", [percentile]: "15m" } }));
    expect(quantile(variate, 0.5) / SECOND).toBeCloseTo(300, 3);
    expect(quantile(variate, at) / SECOND).toBeCloseTo(900, 3);
  });

  it.each([
    ["no form", {}],
    ["two forms", { exponential: { mean: "1s" }, uniform: { min: "1s", max: "2s" } }],
    ["a number", 5],
    ["a negative duration", "-5s"],
    ["min above max", { uniform: { min: "2s", max: "1s" } }],
    ["a mean of 0", { exponential: { mean: "0s" } }],
    ["a median alone", { logNormal: { median: "1s" } }],
    ["a median and two percentiles", { logNormal: { median: "1s", p90: "2s", p99: "3s" } }],
    ["gamma with scale and mean", { gamma: { shape: 2, scale: "1s", mean: "2s" } }],
    ["a Pareto distribution with min equal to max", { pareto: { shape: 2, min: "1s", max: "1s" } }],
    ["an empty empirical list", { empirical: [] }],
    ["a parameter that does not exist", { weibull: { shape: 1, scale: "1s", k: 2 } }],
  ])("rejects %s", (_name, spec) => {
    expect(distribution.safeParse(spec).success).toBe(false);
  });
});

describe("scalars", () => {
  it.each([
    ["300/s", 300],
    ["6/min", 0.1],
    ["6/m", 0.1],
    ["1.5/h", 1.5 / 3600],
    ["864/d", 0.01],
    ["0/s", 0],
  ])("the rate %s is %d per second", (written, perSecond) => {
    expect(ratePerSecond(rate.parse(written))).toBeCloseTo(perSecond, 12);
  });

  it.each([
    ["1Gbit/s", 125e6],
    ["100Mbps", 12.5e6],
    ["2.5MB/s", 2.5e6],
    ["64kbit/s", 8000],
  ])("the bandwidth %s is %d bytes per second", (written, bytes) => {
    expect(bytesPerSecondOf(bandwidth.parse(written))).toBe(bytes);
  });

  it.each(["0Gbit/s", "1Gbit", "1Gb/s", "100"])("%s is not a valid bandwidth", (written) => {
    expect(bandwidth.safeParse(written).success).toBe(false);
  });

  it.each(["300", "6/minute", "/s", "-1/s", "1e3/s"])("%s is not a valid rate", (written) => {
    expect(rate.safeParse(written).success).toBe(false);
  });

  it.each([
    [0.5, 0.5],
    ["99.5%", 0.995],
    ["100%", 1],
    ["0%", 0],
  ] as const)("the fraction %s is %d", (written, expected) => {
    expect(fractionOf(fraction.parse(written))).toBeCloseTo(expected, 12);
  });

  it.each([1.5, -0.1, "101%", "5", "half"])("%s is not a valid fraction", (written) => {
    expect(fraction.safeParse(written).success).toBe(false);
  });

  it.each([
    ["1h30m", 5400 * SECOND],
    ["250ms", 250_000],
    ["1.5s", 1_500_000],
    ["2d", 172_800 * SECOND],
    ["0", 0],
    ["0s", 0],
  ])("the duration %s is %d µs", (written, expected) => {
    expect(durationUs(duration.parse(written))).toBe(expected);
  });

  it.each(["5", "5 parsecs", "-5s", "", "5m 1h", "300 years"])("%j is not a valid duration", (written) => {
    expect(duration.safeParse(written).success).toBe(false);
  });

  it.each(["0s", "0", "0.0001us"])("%s is not a positive duration", (written) => {
    expect(positiveDuration.safeParse(written).success).toBe(false);
  });

  it.each(["500m", "1Gi", "1e3", "100M", 2, 0.5, "+1"])("%s is a quantity", (written) => {
    expect(quantity.safeParse(written).success).toBe(true);
  });

  it.each(["-1", "1GiB", "1 Gi", "", -2])("%j is not a valid quantity", (written) => {
    expect(quantity.safeParse(written).success).toBe(false);
  });
});
