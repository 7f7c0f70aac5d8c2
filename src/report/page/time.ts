import { durationText } from "../../base/units/duration-text.js";
import { SECOND } from "../../base/units/time.js";

/** A time on an axis or beside a slider, in whole seconds. */
export function timeText(seconds: number): string {
  return durationText(Math.round(seconds) * SECOND);
}

/** Round steps, some five to eight on the axis. */
export function timeTicks(from: number, to: number, most: number): number[] {
  const steps = [
    1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14_400, 21_600, 43_200, 86_400,
  ];
  const step =
    steps.find((one) => (to - from) / one <= most) ?? Math.ceil((to - from) / most / 86_400) * 86_400;
  const ticks: number[] = [];
  for (let at = Math.ceil(from / step) * step; at <= to; at += step) ticks.push(at);
  return ticks;
}
