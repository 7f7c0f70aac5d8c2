/**
 * Statistics over replications. A value is censored if the run ended before the measured event, so it is only
 * a lower bound. If any value is censored there is no mean, and quantiles treat it as larger than every
 * observed value.
 */

import { deviation, max, mean, min } from "d3-array";
import { assert } from "../../base/assert.ts";
import { quantileSorted } from "../../base/metrics/quantiles.ts";
import type { PartOfFailure, RunValue } from "../../base/metrics/replication.ts";
import { infiniteIn, repairWaitsIn } from "../../base/metrics/run-values.ts";
import { incompleteBeta, normalQuantile } from "../../engine/special-functions.ts";

/** The confidence level of all intervals. */
export const CONFIDENCE = 0.95;

/** One replication's value. */
export interface Observation extends Partial<Pick<RunValue, "replication" | "round">> {
  readonly value: number;
  readonly censored: boolean;
  readonly infinite?: true;
  readonly untilRepair?: true;
  readonly isExact?: true;
  readonly ofFailures?: Pick<Observation, "value" | "censored">;
  readonly byFailure?: readonly PartOfFailure[];
}

/** The statistics of one metric over replications. A statistic that is not defined is null. */
export interface SampleStatistics {
  /** The number of observed values. */
  readonly n: number;
  /** The number of censored values, which `n` does not include. */
  readonly censored: number;
  /** The number of censored values that are infinite, if there are any. */
  readonly infinite?: number;
  /** The number of values that are waits for the repair, if there are any. The statistics include them. */
  readonly untilRepair?: number;
  readonly mean: number | null;
  /** The sample standard deviation, with n − 1 in the denominator. */
  readonly sd: number | null;
  readonly ci95Low: number | null;
  readonly ci95High: number | null;
  readonly min: number | null;
  readonly p50: number | null;
  readonly p95: number | null;
  readonly max: number | null;
  /** The 95 % intervals of the two quantiles. An end is null if there are too few values to determine it. */
  readonly p50Interval: QuantileInterval;
  readonly p95Interval: QuantileInterval;
}

export interface QuantileInterval {
  readonly low: number | null;
  readonly high: number | null;
}

/**
 * Computes the statistics of one metric over replications. If a run ended before its value could be measured
 * (a censored value), the mean, standard deviation and maximum are null. A quantile is then defined only if
 * it falls among the measured values.
 */
export function statisticsOf(observations: readonly Observation[]): SampleStatistics {
  const observed = observations.filter((one) => !one.censored).map((one) => one.value);
  const censored = observations.length - observed.length;
  const sorted = Float64Array.from(observations, (one) =>
    one.censored ? Number.POSITIVE_INFINITY : one.value,
  ).sort();
  const whole = censored === 0 ? observed : [];
  const interval = meanInterval(whole);
  const [infinite, untilRepair] = [infiniteIn(observations), repairWaitsIn(observations)];
  return {
    n: observed.length,
    censored,
    ...(infinite > 0 && { infinite }),
    ...(untilRepair > 0 && { untilRepair }),
    mean: mean(whole) ?? null,
    sd: deviation(whole) ?? null,
    ci95Low: interval?.low ?? null,
    ci95High: interval?.high ?? null,
    min: min(observed) ?? null,
    p50: finiteQuantile(sorted, 0.5),
    p95: finiteQuantile(sorted, 0.95),
    max: max(whole) ?? null,
    p50Interval: quantileInterval(sorted, 0.5),
    p95Interval: quantileInterval(sorted, 0.95),
  };
}

/**
 * Returns a confidence interval for the quantile `p` that assumes no particular distribution. Its ends are
 * two of the sorted values (David and Nagaraja, Order Statistics, section 7.1). The interval of the median
 * needs at least 6 values, and the upper end for the 95th percentile needs 72.
 */
function quantileInterval(sorted: Float64Array, p: number): QuantileInterval {
  const n = sorted.length;
  const oneSidedConfidence = (1 + CONFIDENCE) / 2;
  /** The probability that at least `count` values lie below the quantile. */
  const below = (count: number): number => (count === 0 ? 1 : incompleteBeta(count, n - count + 1, p));
  // `low` is the highest rank whose value lies below the true quantile with the required confidence. `high`
  // is the lowest rank whose value lies above it with that confidence.
  const low = lastWhere(n, (rank) => below(rank) >= oneSidedConfidence);
  const high = lastWhere(n, (rank) => 1 - below(rank) < oneSidedConfidence) + 1;
  const finite = (value: number | undefined): number | null =>
    value !== undefined && Number.isFinite(value) ? value : null;
  return { low: low === 0 ? null : finite(sorted[low - 1]), high: finite(sorted[high - 1]) };
}

/** Binary search for the last rank from 1 to `last` for which `holds` is true. Returns 0 if there is none. */
function lastWhere(last: number, holds: (rank: number) => boolean): number {
  let [low, high] = [0, last + 1];
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (holds(middle)) low = middle;
    else high = middle;
  }
  return low;
}

/** Returns null if the quantile depends on a censored value. */
function finiteQuantile(sorted: Float64Array, p: number): number | null {
  const value = quantileSorted(sorted, p);
  return value !== undefined && Number.isFinite(value) ? value : null;
}

export interface Interval {
  readonly low: number;
  readonly high: number;
}

/** Student's interval for the mean, at {@link CONFIDENCE}; undefined with fewer than two values. */
export function meanInterval(values: readonly number[]): Interval | undefined {
  const n = values.length;
  const middle = mean(values);
  const spread = deviation(values);
  if (middle === undefined || spread === undefined) return undefined;
  const half = studentQuantile(n - 1, (1 + CONFIDENCE) / 2) * (spread / Math.sqrt(n));
  return { low: middle - half, high: middle + half };
}

/** Differences between two policies on the same replications. */
export interface Difference {
  /** The number of replications in which the value was measured under both policies. */
  readonly n: number;
  /**
   * The number of replications in which the run ended before the value could be measured, under at least one
   * of the two policies.
   */
  readonly censored: number;
  /** The number of those in which a value is infinite, if there are any. */
  readonly infinite?: number;
  /** The number of replications with a wait for the repair under either policy, if there are any. The mean includes them. */
  readonly untilRepair?: number;
  /**
   * The mean difference: the other policy's value minus the baseline's. It is null if there are no pairs, or
   * if a value could not be measured before its run ended.
   */
  readonly mean: number | null;
  /** The baseline's mean over the same replications. It is set with `mean`. */
  readonly baselineMean?: number | undefined;
  readonly ci95Low: number | null;
  readonly ci95High: number | null;
  /**
   * Whether the interval excludes 0. It is null without an interval, and if the difference is {@link
   * constant}.
   */
  readonly significant: boolean | null;
  /**
   * Whether all pairs differ by the same non-zero amount. Without variance, nothing can be inferred about
   * other inputs.
   */
  readonly constant: boolean;
  /**
   * Cohen's d: the mean difference in units of the pooled standard deviation. It is null without variance.
   */
  readonly effectSize: number | null;
  /** The two-sided p-value of the paired t-test, or null if no test was possible. */
  readonly pValue: number | null;
  /**
   * The smallest true difference that a test with this many replications would detect with a probability
   * (power) of 0.8. It is null if the differences have no variance.
   */
  readonly detectable: number | null;
}

/** Keys the runs so that those with the same random numbers are paired. */
export function byPair(runs: readonly RunValue[] = []): Map<number, RunValue> {
  return new Map(runs.map((run) => [run.round ?? run.replication, run]));
}

/** A difference below this fraction of the compared values is rounding error. */
export const ROUNDING = 1e-12;

/**
 * Compares two policies with a paired t-test by replication (Law, section 10.2.1). Unpaired values are left
 * out.
 */
export function pairedDifference(
  baseline: ReadonlyMap<number, Observation>,
  other: ReadonlyMap<number, Observation>,
): Difference {
  const differences: number[] = [];
  const [before, after]: [number[], number[]] = [[], []];
  let [censored, infinite, untilRepair] = [0, 0, 0];
  for (const [replication, value] of other) {
    const base = baseline.get(replication);
    if (base === undefined) continue;
    if (base.untilRepair || value.untilRepair) untilRepair++;
    if (base.infinite || value.infinite) infinite++;
    if (base.censored || value.censored) censored++;
    else {
      before.push(base.value);
      after.push(value.value);
      differences.push(value.value - base.value);
    }
  }
  const whole = censored === 0 ? differences : [];
  const interval = meanInterval(whole);
  const rounding = ROUNDING * Math.max(0, ...before.map(Math.abs), ...after.map(Math.abs));
  const isSame = whole.every((one) => Math.abs(one) <= rounding);
  const hasSpread = (max(whole) ?? 0) - (min(whole) ?? 0) > rounding;
  const constant = interval !== undefined && !isSame && !hasSpread;
  return {
    n: differences.length,
    censored,
    ...(infinite > 0 && { infinite }),
    ...(untilRepair > 0 && { untilRepair }),
    mean: mean(whole) ?? null,
    ...(whole.length > 0 && { baselineMean: mean(before) }),
    ci95Low: interval?.low ?? null,
    ci95High: interval?.high ?? null,
    significant:
      interval === undefined || constant ? null : !isSame && (interval.low > 0 || interval.high < 0),
    constant,
    effectSize: interval === undefined ? null : effectSize(before, after),
    pValue: interval === undefined || !hasSpread ? null : pairedProbability(whole),
    detectable:
      interval === undefined || !hasSpread
        ? null
        : detectableDifference(whole.length, (interval.high - interval.low) / 2),
  };
}

/**
 * Returns the smallest true difference that a paired t-test of `n` values detects with a probability (power)
 * of 0.8. `halfWidth` is the half-width of the confidence interval of the mean difference. The result is null
 * if `n` is below 2 or `halfWidth` is 0. The formula uses the central t distribution in place of the
 * noncentral one. For `n` of 4 or more, the resulting power is within 0.05 of 0.8
 * (test/tools/validation/statistics.slow.test.ts).
 */
export function detectableDifference(n: number, halfWidth: number): number | null {
  if (n < 2 || halfWidth === 0) return null;
  const criticalValue = studentQuantile(n - 1, (1 + CONFIDENCE) / 2);
  return (halfWidth * (criticalValue + studentQuantile(n - 1, POWER))) / criticalValue;
}
const POWER = 0.8;

/** An estimate above this number rests on a difference that is too small to tell from none. */
const PAIRS_MAX = 10_000;

/**
 * Returns the fewest pairs with which a paired t-test would detect a difference of this size and variance with a
 * probability (power) of 0.8, by the formula of {@link detectableDifference}. The level is divided by the number of
 * `comparisons`, as in Bonferroni's correction. The result is null if more than 10,000 are needed.
 */
export function pairsNeeded({ n, mean, ci95High }: Difference, comparisons: number): number | null {
  if (mean === null || ci95High === null) return null;
  const spread = ((ci95High - mean) * Math.sqrt(n)) / studentQuantile(n - 1, (1 + CONFIDENCE) / 2);
  const level = 1 - (1 - CONFIDENCE) / (2 * comparisons);
  const pairsFor = (quantile: (p: number) => number): number => {
    const root = ((quantile(level) + quantile(POWER)) * spread) / mean;
    return root * root;
  };
  // The normal distribution gives slightly too few.
  let pairs = Math.max(n + 1, Math.ceil(pairsFor(normalQuantile)));
  while (pairs <= PAIRS_MAX && pairs < pairsFor((p) => studentQuantile(pairs - 1, p))) pairs++;
  return pairs <= PAIRS_MAX ? pairs : null;
}

/**
 * Cohen's d for two samples of equal size, using the square root of their mean variance (Cohen, 1988, section
 * 2.3). It is null without variance.
 */
function effectSize(before: readonly number[], after: readonly number[]): number | null {
  const [a, b] = [deviation(before) ?? 0, deviation(after) ?? 0];
  const spread = Math.sqrt((a * a + b * b) / 2);
  const difference = (mean(after) ?? 0) - (mean(before) ?? 0);
  const rounding = ROUNDING * Math.max(...before.map(Math.abs), ...after.map(Math.abs));
  return spread > rounding ? difference / spread : null;
}

/** The two-sided p-value of Student's t for a mean of 0. The differences must not all be equal. */
function pairedProbability(differences: readonly number[]): number {
  const n = differences.length;
  const t = ((mean(differences) ?? 0) * Math.sqrt(n)) / (deviation(differences) ?? 1);
  return incompleteBeta((n - 1) / 2, 0.5, (n - 1) / (n - 1 + t * t));
}

/**
 * Applies Holm's correction for multiple tests to the p-values (Scandinavian Journal of Statistics 6, 1979).
 * It limits the probability of any false positive among all the tests, even if they depend on each other. A
 * null entry stands for a comparison that was not tested, and stays null.
 */
export function holmCorrected(probabilities: readonly (number | null)[]): (number | null)[] {
  const tested = probabilities.flatMap((p, index) => (p === null ? [] : [{ p, index }]));
  tested.sort((a, b) => a.p - b.p || a.index - b.index);
  const corrected: (number | null)[] = probabilities.map(() => null);
  let least = 0;
  for (const [rank, { p, index }] of tested.entries()) {
    least = Math.max(least, Math.min(1, p * (tested.length - rank)));
    corrected[index] = least;
  }
  return corrected;
}

/**
 * The one-sided 95 % upper bound for the probability of an event that did not occur in n independent trials:
 * the p with (1 − p)^n = 0.05 (Clopper and Pearson, Biometrika 26, 1934). It is about 3/n, the rule of three.
 */
export function zeroFailureUpper95(n: number): number {
  assert(Number.isInteger(n) && n > 0, "the zero-failure bound needs at least one trial");
  return -Math.expm1(Math.log(1 - CONFIDENCE) / n);
}

/**
 * The cumulative distribution function of Student's t, from the incomplete beta function (Abramowitz and
 * Stegun, 26.7.1).
 */
export function studentProbability(degrees: number, t: number): number {
  const tail = incompleteBeta(degrees / 2, 0.5, degrees / (degrees + t * t)) / 2;
  return t < 0 ? tail : 1 - tail;
}

/**
 * The inverse of {@link studentProbability} for 0 < p < 1. The Cornish-Fisher expansion about the normal
 * quantile (Abramowitz and Stegun, 26.7.5) gives a starting range, and bisection refines it to machine
 * precision.
 */
export function studentQuantile(degrees: number, p: number): number {
  assert(degrees >= 1 && p > 0 && p < 1, "Student's t needs at least one degree of freedom and 0 < p < 1");
  if (p === 0.5) return 0;
  if (p < 0.5) return -studentQuantile(degrees, 1 - p);
  const key = `${degrees} ${p}`;
  return knownQuantiles.getOrInsertComputed(key, () => bisectedQuantile(degrees, p));
}

/**
 * Caches the quantiles of Student's t. The rows of a summary need the same few quantiles, and summarising
 * runs on one thread after all workers have finished, so it adds directly to the total time.
 */
const knownQuantiles = new Map<string, number>();

function bisectedQuantile(degrees: number, p: number): number {
  const z = normalQuantile(p);
  let low = 0;
  let high = 2 * (z + (z * z * z + z) / (4 * degrees)) + 1;
  while (studentProbability(degrees, high) < p) {
    low = high;
    high *= 2;
  }
  for (let i = 0; i < 100; i++) {
    const middle = (low + high) / 2;
    if (middle === low || middle === high) break;
    if (studentProbability(degrees, middle) < p) low = middle;
    else high = middle;
  }
  return high;
}
