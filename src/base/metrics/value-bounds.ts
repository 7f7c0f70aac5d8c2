/**
 * Keeps a confidence interval within the values that its metric can have.
 *
 * Student's interval is symmetric. With few runs it can reach below 0, or above 100 %, where no value exists. Such an interval is
 * shown by its two ends, cut at the bounds. For example, an RTO of 259 ± 459 seconds is shown as 0 to 718 seconds. Cutting
 * never excludes 0 from a difference, so it changes no test. The CSV files keep the symmetric interval.
 */

export interface ValueRange {
  readonly low: number;
  readonly high: number;
}

/** `metric` is needed only for those whose unit does not show their bounds. */
export interface Bounded {
  readonly metric?: string | undefined;
  readonly unit: string;
}

const RANGES_BY_METRIC: Readonly<Record<string, ValueRange>> = {
  fairness: { low: 0, high: 1 },
  jobSlowdown: { low: 1, high: Number.POSITIVE_INFINITY },
};

/** Returns the ends of the interval of a mean, within the bounds. */
export function boundedInterval(mean: number, halfWidth: number, quantity: Bounded): ValueRange {
  const { low, high } = rangeOf(quantity, mean, mean);
  return { low: Math.max(low, mean - halfWidth), high: Math.min(high, mean + halfWidth) };
}

/** Returns undefined if `mean ± halfWidth` is within the bounds. */
export function cutInterval(mean: number, halfWidth: number, quantity: Bounded): ValueRange | undefined {
  return cutAt(rangeOf(quantity, mean, mean), mean, halfWidth);
}

/** Cuts the interval of a difference, which cannot take the baseline's mean beyond the bounds. */
export function cutDifference(
  {
    mean,
    margin,
    baselineMean,
  }: { readonly mean: number; readonly margin: number | null; readonly baselineMean?: number | undefined },
  quantity: Bounded,
): ValueRange | undefined {
  if (margin === null || baselineMean === undefined) return undefined;
  if (quantity.unit !== "share" && margin < UNPRINTED_FRACTION * baselineMean) return undefined;
  const { low, high } = rangeOf(quantity, baselineMean, baselineMean + mean);
  return cutAt({ low: low - baselineMean, high: high - baselineMean }, mean, margin);
}

/** A margin below this fraction of the baseline's mean is printed as 0 %, so both ends would read the same. */
const UNPRINTED_FRACTION = 0.0005;

/** A sum of fractions can pass its bound by this much. */
const ROUNDING_ERROR = 1e-9;

/** A bound that a mean has passed does not hold for that metric, as 100 % does not for the load of an overloaded pod. */
function rangeOf({ metric = "", unit }: Bounded, mean: number, otherMean: number): ValueRange {
  const { low, high } = RANGES_BY_METRIC[metric] ?? { low: 0, high: unit === "share" ? 1 : Infinity };
  return {
    low: Math.min(mean, otherMean) < low - ROUNDING_ERROR ? Number.NEGATIVE_INFINITY : low,
    high: Math.max(mean, otherMean) > high + ROUNDING_ERROR ? Number.POSITIVE_INFINITY : high,
  };
}

function cutAt({ low, high }: ValueRange, mean: number, halfWidth: number): ValueRange | undefined {
  if (mean - halfWidth >= low - ROUNDING_ERROR && mean + halfWidth <= high + ROUNDING_ERROR) return undefined;
  return { low: Math.max(low, mean - halfWidth), high: Math.min(high, mean + halfWidth) };
}
