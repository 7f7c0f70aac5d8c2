/**
 * Continues a plan beyond its last month. A purchase or a commitment outlasts the plan, and must not pass for cheap
 * because the plan ends in a seasonal peak.
 */
import { median, range } from "d3-array";

const YEAR_MONTHS = 12;

/**
 * Returns the series with `count` further months, which repeat its last year on top of its trend. The trend is the median
 * slope between any two months (the Theil-Sen estimator), which a short peak does not move.
 */
export function continued(series: readonly number[], count: number): number[] {
  const slopes = series.flatMap((value, to) =>
    series.slice(0, to).map((earlier, from) => (value - earlier) / (to - from)),
  );
  const period = Math.min(YEAR_MONTHS, series.length);
  const step = period * (median(slopes) ?? 0);
  const all = [...series];
  for (const _ of range(count)) all.push(Math.max(0, (all.at(-period) ?? 0) + step));
  return all;
}

/** Returns how many of the `count` months from the index `from` have at least the load of that month. */
export function monthsNeeded(loads: readonly number[], from: number, count: number): number {
  const least = (loads[from] ?? 0) * (1 - TOLERANCE);
  return continued(loads, count)
    .slice(from, from + count)
    .filter((load) => load >= least).length;
}

/** Loads are sums of fractions, which are not exact in floating point. */
const TOLERANCE = 1e-9;
