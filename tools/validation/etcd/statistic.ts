/**
 * The statistics that each trial of an experiment yields, and the rules for testing them. The measured and
 * simulated values of a statistic are matched by its name. The names also seed the resampling and appear in
 * the --json output, so they must not change.
 */

/**
 * How a statistic is tested:
 * - "time": a duration set by timers. The mean and median are tested.
 * - "latency": the median is tested, and may differ by 10% or 1 ms.
 * - "count": the mean, minimum and maximum are tested.
 * - "share": the values are 0 or 1, and the fraction of ones is tested.
 * - "printed": the statistic is shown but not tested.
 * - {@link Invariant}: every measured and simulated value must satisfy it.
 */
export type Rule = "time" | "latency" | "count" | "share" | "printed" | Invariant;

/** Requires every value to lie between `min` and `max` inclusive. */
export interface Invariant {
  readonly description: string;
  readonly min: number;
  readonly max: number;
}

/**
 * The value of a statistic in one trial, or null if the measured event did not occur during the observation.
 */
export type Value = number | null;

export interface Statistic {
  readonly name: string;
  readonly rule: Rule;
  readonly measured: readonly Value[];
}

/** The values of each statistic in trial order. */
export type Columns = Record<string, Value[]>;

/** Appends one trial's values. */
export function addTrial(columns: Columns, values: Readonly<Record<string, Value>>): void {
  for (const [name, value] of Object.entries(values)) {
    const column = columns[name];
    if (column === undefined) columns[name] = [value];
    else column.push(value);
  }
}
