/** Finds the part of a long run in which anything happens, such as the arrivals of a short trace. */
import type { TimelineData, TimeRange } from "./timeline-types.ts";

const STEPS_MIN = 6;

/**
 * Returns the start of the run if the opening series changes there and is constant for the last three quarters of
 * the run. Otherwise it returns undefined.
 */
export function earlyActivity({
  series: [first],
  warmUpSeconds,
  extent,
}: TimelineData): TimeRange | undefined {
  if (first === undefined) return undefined;
  const lines = first.groups.flatMap(({ runs, band }) => [
    ...runs.map(({ line }) => line),
    ...Object.values(band ?? {}),
  ]);
  const lastChange = first.stepSeconds * Math.max(0, ...lines.map(({ starts }) => starts.at(-1) ?? 0));
  const active = lastChange - warmUpSeconds;
  if (active <= 0 || active > (extent.to - warmUpSeconds) / 4) return undefined;
  const length = Math.max(1.5 * active, STEPS_MIN * first.stepSeconds);
  return { from: warmUpSeconds, to: Math.min(extent.to, warmUpSeconds + length) };
}
