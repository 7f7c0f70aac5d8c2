/** Stores a time series as a step function, and reduces it without losing its extremes. */
import { countBelow } from "../../base/units/lists.ts";
import type { Line, RunGroup } from "./timeline-types.ts";

/** The precision of timeseries.csv. Rounding also hides the noise that time-weighted means have in their last bits. */
const SIGNIFICANT_DIGITS = 9;

/** Returns the changes of a series that has one value for each interval. */
export function lineOf(samples: ArrayLike<number>): Line {
  const starts: number[] = [];
  const values: number[] = [];
  for (let interval = 0; interval < samples.length; interval++) {
    const sample = samples[interval] ?? 0;
    if (sample === samples[interval - 1]) continue;
    const value = Number(sample.toPrecision(SIGNIFICANT_DIGITS));
    if (value === values.at(-1)) continue;
    starts.push(interval);
    values.push(value);
  }
  return { starts, values };
}

/** Returns the index of the entry that holds in an interval, or -1 before the first entry. */
export function entryAt({ starts }: Line, interval: number): number {
  return countBelow(starts, Math.floor(interval) + 1) - 1;
}

/** Returns the lowest, median and highest value of several runs in each interval. A run that has ended keeps its last. */
export function bandOf(runs: readonly ArrayLike<number>[]): NonNullable<RunGroup["band"]> {
  const length = runs.reduce((longest, run) => Math.max(longest, run.length), 0);
  const [min, median, max] = [new Float64Array(length), new Float64Array(length), new Float64Array(length)];
  const sorted = new Float64Array(runs.length);
  const last = runs.length - 1;
  for (let interval = 0; interval < length; interval++) {
    if (runs.some((run) => run[interval] !== run[interval - 1])) {
      runs.forEach((run, index) => {
        sorted[index] = run[Math.min(interval, run.length - 1)] ?? 0;
      });
      sorted.sort();
    }
    min[interval] = sorted[0] ?? 0;
    median[interval] = ((sorted[Math.floor(last / 2)] ?? 0) + (sorted[Math.ceil(last / 2)] ?? 0)) / 2;
    max[interval] = sorted[last] ?? 0;
  }
  return { min: lineOf(min), median: lineOf(median), max: lineOf(max) };
}

/**
 * Returns the indices of the lowest, the highest and the last entry of each bucket, from the entry `first` to
 * the entry `last`, and `first` itself. A step function through these entries has every extreme of the
 * original, and is exact at the end of each bucket. `bucketOf` maps an interval to its bucket.
 */
export function extremeEntries(
  { starts, values }: Line,
  first: number,
  last: number,
  bucketOf: (interval: number) => number,
): number[] {
  const kept = [first];
  for (let entry = first + 1; entry <= last;) {
    const bucket = bucketOf(starts[entry] ?? 0);
    let [lowest, highest] = [entry, entry];
    for (; entry <= last && bucketOf(starts[entry] ?? 0) === bucket; entry++) {
      const value = values[entry] ?? 0;
      if (value < (values[lowest] ?? 0)) lowest = entry;
      if (value > (values[highest] ?? 0)) highest = entry;
    }
    for (const index of [Math.min(lowest, highest), Math.max(lowest, highest), entry - 1])
      if (index !== kept.at(-1)) kept.push(index);
  }
  return kept;
}

/**
 * Reduces a line to about `entriesMax` entries. Half of them are spent on the intervals from `detail.from` to
 * `detail.to`, so that an incident in a long run keeps its shape.
 */
export function downsampled(line: Line, entriesMax: number, detail?: { from: number; to: number }): Line {
  const { starts, values } = line;
  if (starts.length <= entriesMax) return line;
  const buckets = Math.floor(entriesMax / (detail === undefined ? 3 : 6));
  const coarse = ((starts.at(-1) ?? 0) + 1) / buckets;
  const bucketOf = (interval: number): number =>
    detail !== undefined && interval >= detail.from && interval < detail.to
      ? -1 - Math.floor((buckets * (interval - detail.from)) / (detail.to - detail.from))
      : Math.floor(interval / coarse);
  const kept = extremeEntries(line, 0, starts.length - 1, bucketOf);
  if (kept.length === starts.length) return line;
  return {
    starts: kept.map((entry) => starts[entry] ?? 0),
    values: kept.map((entry) => values[entry] ?? 0),
    isDownsampled: true,
  };
}
