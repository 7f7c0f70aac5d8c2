/** The arithmetic of the time axis and the value axis. */

import { timeUnitUs } from "../../../base/metrics/metric-text.ts";
import { decimalExponent } from "../../../base/units/decimal.ts";
import { durationText } from "../../../base/units/duration-text.ts";
import { SECOND } from "../../../base/units/time.ts";
import { roundStep } from "../../data/chart-axis.ts";
import type { TimeRange } from "../../data/timeline-types.ts";

/** Maps the visible range of time to the pixels from `left` to `right`. */
export interface TimeScale extends TimeRange {
  readonly left: number;
  readonly right: number;
}

/** The shortest range that can be shown. It resolves the messages of one Raft election. */
const RANGE_SECONDS_MIN = 0.01;

export function xOf({ from, to, left, right }: TimeScale, seconds: number): number {
  return left + ((right - left) * (seconds - from)) / (to - from);
}

/** The time at a pixel, limited to the visible range. */
export function secondsAt({ from, to, left, right }: TimeScale, x: number): number {
  return clamp(from + ((to - from) * (x - left)) / (right - left), from, to);
}

export function clamp(value: number, low: number, high: number): number {
  return Math.min(high, Math.max(low, value));
}

export function contains({ from, to }: TimeRange, seconds: number): boolean {
  return seconds >= from && seconds <= to;
}

/** Moves a range into `extent`, and limits its length. */
export function within({ from, to }: TimeRange, extent: TimeRange): TimeRange {
  if (!(to >= from)) return extent;
  const length = Math.min(Math.max(to - from, RANGE_SECONDS_MIN), extent.to - extent.from);
  if (length === to - from && from >= extent.from && to <= extent.to) return { from, to };
  const start = clamp(from, extent.from, extent.to - length);
  return { from: start, to: Math.min(start + length, extent.to) };
}

/** Multiplies the length of a range by `factor`, while the time `fixed` keeps its place on the screen. */
export function zoomed({ from, to }: TimeRange, factor: number, fixed: number): TimeRange {
  const limited = Math.max(factor, RANGE_SECONDS_MIN / (to - from));
  return { from: fixed - (fixed - from) * limited, to: fixed + (to - fixed) * limited };
}

export function shifted({ from, to }: TimeRange, seconds: number): TimeRange {
  return { from: from + seconds, to: to + seconds };
}

/** The shortest round duration that divides the range into at most `countMax` steps, and is at least 1 ms. */
export function timeStep({ from, to }: TimeRange, countMax: number): number {
  return roundStep(Math.max(0.001, (to - from) / Math.max(1, countMax)), "s");
}

export function timeTicks(range: TimeRange, countMax: number): number[] {
  const step = timeStep(range, countMax);
  const first = Math.ceil(range.from / step);
  return Array.from(
    { length: Math.floor(range.to / step) - first + 1 },
    (_, index) => (first + index) * step,
  );
}

/** Formats a time with as many digits as the visible range can tell apart. */
export function timeText(seconds: number, { from, to }: TimeRange): string {
  const length = to - from;
  const resolutionUs = length > 120 ? SECOND : length > 12 ? SECOND / 10 : length > 1.2 ? SECOND / 100 : 1000;
  return durationText(Math.round((seconds * SECOND) / resolutionUs) * resolutionUs, resolutionUs);
}

/** The lower ends of an axis of success rates. A dip to 99.95 % would be invisible on an axis from 0. */
const SUCCESS_FLOORS = [0.999, 0.99, 0.9, 0.8];

/** Returns the lowest, the middle and the highest value of an axis that covers the values from `min` to `max`. */
export function valueTicks(min: number, max: number, isSuccessRate: boolean, unit: string): number[] {
  if (unit === "share" && max <= 1) {
    // A line at the bottom of the chart would look like a total outage.
    const isClearlyBelow = (floor: number): boolean => floor + (1 - floor) / 5 <= min;
    const low = isSuccessRate && min < 1 ? (SUCCESS_FLOORS.find(isClearlyBelow) ?? 0) : 0;
    return [low, (low + 1) / 2, 1];
  }
  if (max <= 0) return [0, 1, 2];
  const magnitude = Number(`1e${decimalExponent(max / 2)}`);
  const half = ([1, 2, 3, 4, 5, 6, 8].find((digit) => digit * magnitude >= max / 2) ?? 10) * magnitude;
  return [0, half, 2 * half];
}

/** Formats a value of a series. A success rate below 100 % is never rounded up to it. */
export function seriesValueText(value: number, unit: string): string {
  const unitUs = timeUnitUs(unit);
  if (unitUs !== undefined) return durationText(value * unitUs);
  if (unit !== "share")
    return withSeparators(
      value >= 1000 ? Math.round(value) : Number(Number(value.toFixed(2)).toPrecision(4)),
    );
  if (value > 0 && value < 1e-5) return "< 0.001 %";
  const digits = [4, 5, 6, 7].find((count) => Number((100 * value).toPrecision(count)) < 100) ?? 9;
  return `${Number((100 * value).toPrecision(value > 0.99 && value < 1 ? digits : 3))} %`;
}

function withSeparators(value: number): string {
  return Number.isInteger(value) ? String(value).replace(/\B(?=(?:\d{3})+$)/g, ",") : String(value);
}
