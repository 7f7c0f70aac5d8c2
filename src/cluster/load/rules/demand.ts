/** How many requests come when: the factor by which the rate of users differs from its written value. Times in µs. */

export interface Demand {
  /** Once a day up to `peak` times the rate and back, highest at `atUs` of the run (and a day later). */
  readonly daily?: { readonly peak: number; readonly atUs: number };
  /** From each moment on so many times the rate, until the next; ascending. Before the first: 1. */
  readonly steps?: readonly DemandStep[];
  /** Times of more; they may overlap, and multiply then. */
  readonly bursts?: readonly { readonly fromUs: number; readonly toUs: number; readonly times: number }[];
}

export interface DemandStep {
  readonly atUs: number;
  readonly times: number;
}

const DAY_US = 86_400_000_000;

export function demandAt({ daily, steps, bursts }: Demand, atUs: number): number {
  let factor = 1;
  if (daily !== undefined) factor *= 1 + (daily.peak - 1) * dayShape(atUs - daily.atUs);
  if (steps !== undefined && steps.length > 0) factor *= stepAt(steps, atUs);
  for (const { fromUs, toUs, times } of bursts ?? []) if (atUs >= fromUs && atUs < toUs) factor *= times;
  return factor;
}

/** 1 at the peak, 0 half a day from it, smooth between (3u² − 2u³: without a cosine, which engines round differently). */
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
