/** Describes how the request rate varies over time, as a factor on the configured rate. Times are in µs. */

export interface RatePattern {
  /** A daily cycle that rises to `peak` times the rate. It peaks at `atUs` and every 24 hours after that. */
  readonly daily?: { readonly peak: number; readonly atUs: number };
  /**
   * Step changes in ascending order of time. Each factor holds until the next step, and the factor before the
   * first is 1.
   */
  readonly steps?: readonly DemandStep[];
  /** From this time on, the daily cycle and the steps no longer change the rate. */
  readonly heldFromUs?: number;
  /** Periods of increased demand. The factors of overlapping bursts are multiplied. */
  readonly bursts?: readonly { readonly fromUs: number; readonly toUs: number; readonly times: number }[];
}

export interface DemandStep {
  readonly atUs: number;
  readonly times: number;
}

const DAY_US = 86_400_000_000;

export function demandAt({ daily, steps, bursts, heldFromUs = Infinity }: RatePattern, atUs: number): number {
  const shapeUs = Math.min(atUs, heldFromUs);
  let factor = 1;
  if (daily !== undefined) factor *= 1 + (daily.peak - 1) * dayShape(shapeUs - daily.atUs);
  if (steps !== undefined && steps.length > 0) factor *= stepAt(steps, shapeUs);
  for (const { fromUs, toUs, times } of bursts ?? []) if (atUs >= fromUs && atUs < toUs) factor *= times;
  return factor;
}

/** Whether the rate has a daily cycle or steps. A burst is an event of its own. */
export function varies({ daily, steps = [] }: RatePattern): boolean {
  return daily !== undefined || steps.length > 0;
}

/** Returns the first time before `untilUs` at which the daily cycle and the steps give their highest rate. */
export function peakUs(pattern: RatePattern, untilUs: number): number {
  const { daily, steps = [], heldFromUs = 0 } = pattern;
  // The rate is monotonic between these times.
  const timesUs = [heldFromUs, untilUs - 1, ...steps.flatMap(({ atUs }) => [atUs - 1, atUs])];
  if (daily)
    for (let atUs = daily.atUs % (DAY_US / 2); atUs < untilUs; atUs += DAY_US / 2) timesUs.push(atUs);
  return timesUs
    .filter((atUs) => atUs > 0 && atUs < untilUs)
    .sort((a, b) => a - b)
    .reduce((bestUs, atUs) => (demandAt(pattern, atUs) > demandAt(pattern, bestUs) ? atUs : bestUs), 0);
}

/**
 * Returns the shape of the daily cycle, which is 1 at the peak and 0 twelve hours away. It interpolates with
 * 3u² − 2u³ rather than a cosine, because JavaScript engines round the cosine differently.
 */
function dayShape(sincePeakUs: number): number {
  const inDay = ((sincePeakUs % DAY_US) + DAY_US) % DAY_US;
  const apart = Math.min(inDay, DAY_US - inDay);
  const u = 1 - apart / (DAY_US / 2);
  return u * u * (3 - 2 * u);
}

function stepAt(steps: readonly DemandStep[], atUs: number): number {
  let low = -1;
  let high = steps.length;
  while (high - low > 1) {
    const middle = (low + high) >>> 1;
    if ((steps[middle]?.atUs ?? 0) <= atUs) low = middle;
    else high = middle;
  }
  return low < 0 ? 1 : (steps[low]?.times ?? 1);
}
