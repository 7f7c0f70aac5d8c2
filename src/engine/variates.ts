/**
 * Probability distributions. All sampling uses the inverse transform, so one uniform number maps
 * monotonically to one value. Samples therefore stay paired between policies (common random numbers) and can
 * be computed from an address and a counter: `quantile(variate, stream.uniform(n))`.
 *
 * The formulas are from A. M. Law, Simulation Modeling and Analysis (5th ed.), chapters 6 and 8. Those of the
 * bounded Pareto distribution are from Harchol-Balter, Crovella and Murta (1998).
 */
import { assert, unreachable } from "../base/assert.ts";
import type { Variate } from "../base/units/variate.ts";
import { uniformOf } from "./random.ts";
import { inverseLowerGamma, logGamma, normalQuantile } from "./special-functions.ts";

export type { Variate } from "../base/units/variate.ts";

/** The largest gamma shape for which the accuracy of the quantiles is known. */
const GAMMA_SHAPE_MAX = 10_000;

/**
 * Returns the value below which the fraction `u` of all samples lies, for 0 ≤ u < 1. It is non-decreasing in
 * `u`.
 */
export function quantile(variate: Variate, u: number): number {
  switch (variate.kind) {
    case "constant":
      return variate.value;
    case "uniform":
      return variate.min + u * (variate.max - variate.min);
    case "exponential":
      return -variate.mean * Math.log1p(-u);
    case "weibull":
      return u <= 0 ? 0 : variate.scale * Math.exp(Math.log(-Math.log1p(-u)) / variate.shape);
    case "logNormal":
      return logNormalQuantile(variate.mu, variate.sigma, u);
    case "boundedPareto":
      return boundedParetoQuantile(variate.shape, variate.min, variate.max, u);
    case "gamma":
      assert(variate.shape <= GAMMA_SHAPE_MAX, `a gamma shape must be at most ${GAMMA_SHAPE_MAX}`);
      return variate.scale * inverseLowerGamma(variate.shape, u);
    case "empirical":
      return empiricalQuantile(variate.values, variate.weights, u);
    default:
      return unreachable(variate);
  }
}

/**
 * Converts a random number from `CounterBasedStream.bits` into a sample of the distribution, rounded to whole
 * µs and at least 0.
 */
export function sampleDelayUs(variate: Variate, bits: number): number {
  const u = uniformOf(bits);
  if (variate.kind === "logNormal") return Math.round(logNormalQuantile(variate.mu, variate.sigma, u));
  return Math.max(0, Math.round(quantile(variate, u)));
}

function logNormalQuantile(mu: number, sigma: number, u: number): number {
  return Math.exp(sigma === 0 ? mu : mu + sigma * normalQuantile(u));
}

/** Expected value. */
export function mean(variate: Variate): number {
  switch (variate.kind) {
    case "constant":
      return variate.value;
    case "uniform":
      return (variate.min + variate.max) / 2;
    case "exponential":
      return variate.mean;
    case "weibull":
      return variate.scale * Math.exp(logGamma(1 + 1 / variate.shape));
    case "logNormal":
      return Math.exp(variate.mu + (variate.sigma * variate.sigma) / 2);
    case "boundedPareto":
      return boundedParetoMoment(variate.shape, variate.min, variate.max, 1);
    case "gamma":
      return variate.shape * variate.scale;
    case "empirical":
      return empiricalMean(variate.values, variate.weights, (value) => value);
    default:
      return unreachable(variate);
  }
}

/** Returns the distribution with every value multiplied by `factor`, which must be positive. */
export function scaled(variate: Variate, factor: number): Variate {
  switch (variate.kind) {
    case "constant":
      return { kind: "constant", value: factor * variate.value };
    case "uniform":
    case "boundedPareto":
      return { ...variate, min: factor * variate.min, max: factor * variate.max };
    case "exponential":
      return { kind: "exponential", mean: factor * variate.mean };
    case "weibull":
    case "gamma":
      return { ...variate, scale: factor * variate.scale };
    case "logNormal":
      return { ...variate, mu: variate.mu + Math.log(factor) };
    case "empirical":
      return { ...variate, values: variate.values.map((value) => factor * value) };
    default:
      return unreachable(variate);
  }
}

/** The largest uniform number that a 32-bit stream can return. */
const LARGEST_UNIFORM = 1 - 2 ** -32;

/** Returns the largest value that sampling can produce. It is finite even for an unbounded distribution. */
export function upperBound(variate: Variate): number {
  return quantile(variate, LARGEST_UNIFORM);
}

export function variance(variate: Variate): number {
  switch (variate.kind) {
    case "constant":
      return 0;
    case "uniform":
      return ((variate.max - variate.min) * (variate.max - variate.min)) / 12;
    case "exponential":
      return variate.mean * variate.mean;
    case "weibull": {
      const first = logGamma(1 + 1 / variate.shape);
      const second = logGamma(1 + 2 / variate.shape);
      return variate.scale * variate.scale * (Math.exp(second) - Math.exp(2 * first));
    }
    case "logNormal": {
      const squared = variate.sigma * variate.sigma;
      return Math.expm1(squared) * Math.exp(2 * variate.mu + squared);
    }
    case "boundedPareto": {
      const { shape, min, max } = variate;
      const first = boundedParetoMoment(shape, min, max, 1);
      return Math.max(0, boundedParetoMoment(shape, min, max, 2) - first * first);
    }
    case "gamma":
      return variate.shape * variate.scale * variate.scale;
    case "empirical": {
      const middle = mean(variate);
      return empiricalMean(variate.values, variate.weights, (value) => (value - middle) * (value - middle));
    }
    default:
      return unreachable(variate);
  }
}

/**
 * The usual ways to describe a log-normal distribution: by median and a high percentile, or by mean and
 * standard deviation.
 */
export type LogNormalFacts =
  | { readonly median: number; readonly p90: number }
  | { readonly median: number; readonly p99: number }
  | { readonly mean: number; readonly sd: number };

/**
 * Returns the log-normal distribution with the given statistics. They must be positive, except that `sd` may
 * be 0, and the percentile must be at least the median.
 */
export function logNormalOf(facts: LogNormalFacts): Extract<Variate, { kind: "logNormal" }> {
  if ("mean" in facts) {
    assert(facts.mean > 0 && facts.sd >= 0, "a log-normal needs a positive mean and an sd of at least 0");
    const ratio = facts.sd / facts.mean;
    const squared = Math.log1p(ratio * ratio);
    return { kind: "logNormal", mu: Math.log(facts.mean) - squared / 2, sigma: Math.sqrt(squared) };
  }
  const [high, fraction] = "p99" in facts ? [facts.p99, 0.99] : [facts.p90, 0.9];
  assert(facts.median > 0 && high >= facts.median, "a log-normal needs 0 < median ≤ percentile");
  const mu = Math.log(facts.median);
  return { kind: "logNormal", mu, sigma: (Math.log(high) - mu) / normalQuantile(fraction) };
}

function boundedParetoQuantile(shape: number, min: number, max: number, u: number): number {
  const cut = -Math.expm1(shape * Math.log(min / max));
  return Math.min(max, min * Math.exp(-Math.log1p(-u * cut) / shape));
}

/**
 * Returns the kth moment of a bounded Pareto distribution: E[X^k] = shape min^shape / (1 − (min/max)^shape) ×
 * ∫ x^(k−shape−1) dx over [min, max].
 */
function boundedParetoMoment(shape: number, min: number, max: number, k: number): number {
  const span = Math.log(max / min);
  const power = k - shape;
  // This form of (max^p − min^p) / p stays accurate for p near 0, where it tends to min^p ln(max/min).
  const integral = power === 0 ? span : Math.expm1(power * span) / power;
  return (shape * Math.exp(k * Math.log(min)) * integral) / -Math.expm1(-shape * span);
}

/** Caches the cumulative sums of each list of weights. */
const cumulativeSums = new WeakMap<readonly number[], Float64Array>();

function empiricalQuantile(
  values: readonly number[],
  weights: readonly number[] | undefined,
  u: number,
): number {
  assert(values.length > 0, "an empirical distribution needs at least one value");
  if (weights === undefined)
    return values[Math.min(values.length - 1, Math.floor(u * values.length))] as number;
  const sums = runningSums(weights);
  const target = u * (sums[sums.length - 1] as number);
  // Find the first value whose cumulative sum exceeds the target, so that a value with weight 0 is never
  // chosen.
  let low = 0;
  let high = sums.length - 1;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((sums[middle] as number) > target) high = middle;
    else low = middle + 1;
  }
  return values[low] as number;
}

function runningSums(weights: readonly number[]): Float64Array {
  let sums = cumulativeSums.get(weights);
  if (sums === undefined) {
    sums = new Float64Array(weights.length);
    let sum = 0;
    for (let i = 0; i < weights.length; i++) {
      sum += weights[i] as number;
      sums[i] = sum;
    }
    cumulativeSums.set(weights, sums);
  }
  return sums;
}

function empiricalMean(
  values: readonly number[],
  weights: readonly number[] | undefined,
  of: (value: number) => number,
): number {
  let sum = 0;
  let total = 0;
  for (let i = 0; i < values.length; i++) {
    const weight = weights === undefined ? 1 : (weights[i] as number);
    sum += weight * of(values[i] as number);
    total += weight;
  }
  return sum / total;
}
