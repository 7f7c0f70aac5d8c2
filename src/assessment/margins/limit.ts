/** Finds the value of an input at which one group of runs first misses an objective. */
import type { InputValue } from "./types.js";

/** The two values that enclose a limit differ by at most this fraction of the margin, or by one step. */
const TOLERANCE = 0.045;
/** Aiming a little low leaves time for the other runs, whose timers have other phases. */
export const AIM = 1 - TOLERANCE / 3;
/** After this many interpolations, the result is taken to be nonlinear, and the search uses bisection. */
const INTERPOLATIONS_MAX = 4;
/** A lasting overload takes about ten times as long to simulate, so a load rises by at most this factor in one step. */
const LOAD_STEP_MAX = 1.25;

export interface MarginReading {
  readonly holds: boolean;
  /** The fraction of the objective's bound that is used. It is Infinity if the outage did not end. */
  readonly used: number;
}

export interface MarginPoint extends MarginReading {
  readonly value: number;
}

export interface MarginRange {
  readonly unit: InputValue["unit"];
  readonly step?: number | undefined;
  /** The scenario as it is. */
  readonly start: MarginPoint;
  /** A value that is known to miss. */
  readonly missed: MarginPoint | undefined;
  readonly estimate: number;
  readonly max: number;
}

/** Both values were simulated. `missedAt` is null if the objective holds at `max`. */
export async function findLimit(
  range: MarginRange,
  read: (value: number) => Promise<MarginReading>,
): Promise<{ holdsAt: number; missedAt: number | null }> {
  const { start, estimate } = range;
  const max = rounded(Math.max(range.max, start.value + stepAt(start.value, range)), range);
  const gapAt = (value: number): number => Math.max(stepAt(value, range), TOLERANCE * (value - start.value));
  let [low, high] = [start, range.missed];
  for (let count = 0; ; count++) {
    const least = Math.min(max, rounded(low.value + gapAt(low.value), range));
    if (least <= low.value || (high && least >= high.value))
      return { holdsAt: low.value, missedAt: high?.value ?? null };
    const next = nextGuess(start, low, high, count < INTERPOLATIONS_MAX);
    const guess = count === 0 && !high ? estimate : start.value + AIM * (next - start.value);
    const most = high
      ? high.value - 0.75 * gapAt(high.value)
      : Math.min(max, count > 0 && range.unit === "share" ? LOAD_STEP_MAX * low.value : max);
    const value = Math.max(least, rounded(Math.min(guess, most), range));
    const point = { ...(await read(value)), value };
    if (point.holds) low = point;
    else high = point;
  }
}

function nextGuess(
  start: MarginPoint,
  low: MarginPoint,
  high: MarginPoint | undefined,
  interpolates: boolean,
): number {
  const [from, to] = high ? [low, high] : [start, low];
  const slope = (to.used - from.used) / (to.value - from.value);
  const linear =
    interpolates && slope > 0 && slope < Infinity ? low.value + (1 - low.used) / slope : Infinity;
  if (high) return linear < high.value ? linear : (low.value + high.value) / 2;
  return Math.min(linear, start.value + 4 * (low.value - start.value));
}

/** The output shows every multiple of the step exactly, so it states the very value that was simulated. */
function stepAt(value: number, range: MarginRange): number {
  if (range.step !== undefined) return range.step;
  switch (range.unit) {
    case "flag":
      return 1;
    case "share":
      return value < 0.25 ? 0.001 : 0.01;
    case "factor":
      return value < 1.25 ? 0.001 : 0.01;
    case "s":
      if (value < 3) return value < 0.3 ? 0.001 : 0.01;
      return value < 30 ? 0.1 : 1;
  }
}

function rounded(value: number, range: MarginRange): number {
  const step = stepAt(value, range);
  return Number((Math.floor(value / step + 1e-6) * step).toFixed(3));
}
