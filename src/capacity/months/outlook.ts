/**
 * Continues a plan beyond its last month. A purchase or a commitment outlasts the plan, and must not pass for cheap
 * because the plan ends in a seasonal peak.
 */
import { median, range } from "d3-array";
import { EPSILON } from "../search/space.ts";

const YEAR_MONTHS = 12;
/** A change from the year before counts as lasting if most of these last months have it. */
const COMPARED_MONTHS = 6;

/** Returns the series with `count` further months, which repeat its last year on top of its trend. */
export function continued(series: readonly number[], count: number): number[] {
  const period = Math.min(YEAR_MONTHS, series.length);
  const step =
    series.length < YEAR_MONTHS + COMPARED_MONTHS ? period * slopeOf(series) : yearlyChangeOf(series);
  const all = [...series];
  while (all.length < series.length + count) all.push(Math.max(0, (all.at(-period) ?? 0) + step));
  return all;
}

function yearlyChangeOf(series: readonly number[]): number {
  const changes = range(-COMPARED_MONTHS, 0).map(
    (at) => (series.at(at) ?? 0) - (series.at(at - YEAR_MONTHS) ?? 0),
  );
  return median(changes) ?? 0;
}

/** Without a year to compare with, a series has a trend only if three quarters of its pairs of months agree on one. */
function slopeOf(series: readonly number[]): number {
  const slopes = series
    .flatMap((value, to) => series.slice(0, to).map((earlier, from) => (value - earlier) / (to - from)))
    .sort((a, b) => a - b);
  const quarter = Math.floor(slopes.length / 4);
  return Math.max(0, slopes[quarter] ?? 0) + Math.min(0, slopes.at(-1 - quarter) ?? 0);
}

/** Returns how many of the `count` months from the index `from` have at least the load of that month. */
export function monthsNeeded(loads: readonly number[], from: number, count: number): number {
  const least = (loads[from] ?? 0) * (1 - EPSILON);
  return continued(loads, count)
    .slice(from, from + count)
    .filter((load) => load >= least).length;
}
