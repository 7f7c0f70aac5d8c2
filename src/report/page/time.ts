import { durationText } from "../../base/units/duration-text.js";
import { SECOND } from "../../base/units/time.js";

/** Formats a time for an axis or a slider, in whole seconds. */
export function timeText(seconds: number): string {
  return durationText(Math.round(seconds) * SECOND);
}

/** Returns round tick positions in seconds, with at most `maxSteps` steps between `from` and `to`. */
export function timeTicks(from: number, to: number, maxSteps: number): number[] {
  const steps = [
    1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14_400, 21_600, 43_200, 86_400,
  ];
  const step =
    steps.find((one) => (to - from) / one <= maxSteps) ?? Math.ceil((to - from) / maxSteps / 86_400) * 86_400;
  const ticks: number[] = [];
  for (let at = Math.ceil(from / step) * step; at <= to; at += step) ticks.push(at);
  return ticks;
}
