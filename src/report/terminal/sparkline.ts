/** Draws a time series as one line of block characters. */

const BARS = ["▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"] as const;
const GAP = " ";
const TOP = 0.995;

/**
 * Draws one character for each value, from the lowest bar at `low` to the highest at `high`. An undefined
 * value leaves a gap.
 */
export function sparkline(values: readonly (number | undefined)[], low: number, high: number): string {
  return values
    .map((value) => {
      if (value === undefined) return GAP;
      const fraction = high > low ? (value - low) / (high - low) : 1;
      // Only values at the very top get the full bar, so that even a small dip is visible.
      const step = fraction >= TOP ? BARS.length - 1 : Math.floor(fraction * (BARS.length - 1));
      return BARS[Math.min(BARS.length - 1, Math.max(0, step))] ?? GAP;
    })
    .join("");
}

/** Divides `values` into at most `width` bins of equal size and reduces each with `pick`. */
export function binned(
  values: readonly number[],
  width: number,
  pick: (bin: readonly number[]) => number,
): number[] {
  const size = Math.max(1, Math.ceil(values.length / width));
  const bins: number[] = [];
  for (let first = 0; first < values.length; first += size)
    bins.push(pick(values.slice(first, first + size)));
  return bins;
}
