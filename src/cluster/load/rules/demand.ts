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
  /** For the whole run, the daily cycle and the steps give the rate of this time. */
  readonly heldAtUs?: number;
  /** Periods of increased demand. The factors of overlapping bursts are multiplied. */
  readonly bursts?: readonly { readonly fromUs: number; readonly toUs: number; readonly times: number }[];
}

export interface DemandStep {
  readonly atUs: number;
  readonly times: number;
}

const DAY_US = 86_400_000_000;

export function demandAt(pattern: RatePattern, atUs: number): number {
  const { daily, steps, bursts, heldFromUs = Infinity, heldAtUs = atUs } = pattern;
  const shapeUs = Math.min(heldAtUs, heldFromUs);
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

/** Returns the factor that the daily cycle and the steps give at a time, whichever time a run holds. It leaves out bursts. */
export function statedDemandAt(
  { heldAtUs: _heldAtUs, bursts: _bursts, ...shape }: RatePattern,
  atUs: number,
): number {
  return demandAt(shape, atUs);
}

/** Returns the times between which the stated rate is monotonic, until a day after its last step. They are not sorted. */
export function turningPointsUs({ daily, steps = [], heldFromUs = 0 }: RatePattern): number[] {
  // A file holds whole milliseconds.
  const timesUs = [0, heldFromUs, ...steps.flatMap(({ atUs }) => [Math.max(0, atUs - 1_000), atUs])];
  if (daily === undefined) return timesUs;
  const untilUs = (steps.at(-1)?.atUs ?? 0) + DAY_US;
  for (let atUs = daily.atUs % (DAY_US / 2); atUs < untilUs; atUs += DAY_US / 2) timesUs.push(atUs);
  return timesUs;
}

/** Returns the highest factor that the daily cycle and the steps give at any time, also beyond the horizon. */
export function peakDemand(pattern: RatePattern): number {
  return turningPointsUs(pattern).reduce((peak, atUs) => Math.max(peak, statedDemandAt(pattern, atUs)), 0);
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
