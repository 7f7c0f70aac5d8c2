/** Chooses the range and the ticks of a chart's axis. */

import { timeUnitUs } from "../../base/metrics/metric-text.ts";
import { decimalExponent } from "../../base/units/decimal.ts";
import { SECOND } from "../../base/units/time.ts";
import type { Estimate } from "./chart-types.ts";

export interface Axis {
  readonly min: number;
  readonly max: number;
  readonly ticks: readonly number[];
}

const DAY_SECONDS = 86_400;
/** The steps of a time axis from 10s to 12h, in seconds. Shorter steps are decimal, and so are longer ones in days. */
const TIME_STEPS = [10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 7_200, 10_800, 21_600, 43_200];

/** If the smallest value is below this fraction of the largest, an axis from 0 still shows their differences. */
const FROM_ZERO_RATIO = 0.7;

/**
 * Covers all runs and means, and `others`. The intervals of a few runs can be many times wider than the runs'
 * spread, and would hide it. They therefore widen the axis by at most half on each side, and are cut there.
 */
export function estimatesAxis(
  estimates: readonly Estimate[],
  others: readonly number[],
  unit: string,
  tickCount: number,
): Axis {
  const values = [
    ...estimates.flatMap(({ mean, runs }) => [
      ...(mean === null ? [] : [mean]),
      ...runs.map(({ value }) => value),
    ]),
    ...others,
  ];
  if (values.length === 0) return axisOf(0, 1, unit, tickCount);
  const [low, high] = [Math.min(...values), Math.max(...values)];
  const margin = (high - low) / 2;
  const ends = estimates.flatMap(({ interval }) => interval ?? []);
  const max = Math.min(high + margin, Math.max(high, ...ends));
  const isFromZero = low < FROM_ZERO_RATIO * high || high - low <= 1e-6 * high;
  return axisOf(isFromZero ? 0 : Math.max(0, low - margin, Math.min(low, ...ends)), max, unit, tickCount);
}

/** Extends the range to round ticks, of which there are about `tickCount`. */
export function axisOf(low: number, high: number, unit: string, tickCount: number): Axis {
  const span = high - low || 1;
  const step = roundStep(span / Math.max(1, tickCount), unit);
  const first = Math.floor(low / step + 1e-9);
  const last = Math.max(first + 1, Math.ceil((low + span) / step - 1e-9));
  const ticks = Array.from({ length: last - first + 1 }, (_, index) =>
    Number(((first + index) * step).toPrecision(12)),
  );
  return { min: ticks[0] ?? low, max: ticks.at(-1) ?? high, ticks };
}

/** Maps a value to a position between `from` and `to`. A value outside the axis is placed at its end. */
export function scaleOf(
  { min, max }: Pick<Axis, "min" | "max">,
  from: number,
  to: number,
): (value: number) => number {
  return (value) => from + ((Math.min(max, Math.max(min, value)) - min) / (max - min)) * (to - from);
}

/** Returns the smallest round distance between two ticks that is at least `least`. */
export function roundStep(least: number, unit: string): number {
  const unitSeconds = (timeUnitUs(unit) ?? 0) / SECOND;
  const seconds = least * unitSeconds;
  if (seconds <= 5) return decimalStep(least);
  const step = TIME_STEPS.find((one) => one >= seconds) ?? decimalStep(seconds / DAY_SECONDS) * DAY_SECONDS;
  return step / unitSeconds;
}

function decimalStep(least: number): number {
  const power = Number(`1e${decimalExponent(least)}`);
  return power * ([1, 2, 5].find((factor) => factor * power >= least) ?? 10);
}
