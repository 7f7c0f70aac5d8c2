/**
 * The one definition of "clearly better": a difference counts only if it exceeds the margin of its measurement.
 *
 * - Means over paired runs have a measured margin, which is the half-width of their difference's confidence interval.
 * - A single value, such as that of the worst run, has none, so its margin is a fixed fraction.
 * - Prices and counts are exact, and need no margin.
 */
import { CONFIDENCE, type Difference, studentQuantile } from "./statistics.ts";

/** Any change also shifts heartbeats, elections and placements, which alters an outage of a minute by about ten seconds. */
const NOISE_FRACTION = 0.2;

/** The worst of several runs varies with the moment of the last heartbeat and with the placement. */
export const WORST_RTO_RESOLUTION_SECONDS = 30;

/** Compares single values. A difference below `resolution` never counts. */
export function isClearlyLower(value: number, other: number, resolution = 0): boolean {
  // This form also holds for an infinite `other`.
  return value < other && value <= (1 - NOISE_FRACTION) * other && other - value >= resolution;
}

export interface TestedDifference {
  /** Null for a single pair. */
  readonly margin: number | null;
  /** Whether the interval of the mean plus or minus `margin` excludes 0. */
  readonly significant: boolean;
}

/** Counts the differences that vary between the runs. Any other cannot be a false alarm. */
export function comparisonsAmong(rows: readonly { readonly difference: Difference }[]): number {
  return Math.max(1, rows.filter(({ difference }) => difference.pValue !== null).length);
}

/**
 * Tests a paired difference that is one of several `comparisons`. The interval is widened so that all of them hold
 * together with 95 % confidence (Bonferroni). Holm's correction is slightly more sensitive, but it has no interval that
 * a reader could check the result against.
 */
export function testedDifference(difference: Difference, comparisons: number): TestedDifference {
  const { n, mean, ci95High, pValue, constant, untilRepair } = difference;
  if (mean === null || ci95High === null || untilRepair) return { margin: null, significant: false };
  if (pValue === null) return { margin: 0, significant: constant };
  const quantile = (count: number): number => studentQuantile(n - 1, 1 - (1 - CONFIDENCE) / (2 * count));
  const margin = ((ci95High - mean) * quantile(Math.max(1, comparisons))) / quantile(1);
  return { margin, significant: Math.abs(mean) > margin };
}
