/**
 * Finds the value of an input at which one group of runs first misses an objective.
 *
 * Each value costs a simulation, so bisection alone would be slow. Most harms, however, grow in a straight line with the
 * input. The search therefore starts at an estimate, and then follows the line through the values that it has tried. It
 * bisects only if that fails. It ends when a value that holds and one that misses are close enough.
 *
 * For example, an outage is as long as a timer of 50 seconds, and the objective allows 400. The estimate of 400 holds. The
 * next value that is worth trying is higher by 4.5 % of the margin of 350, which is 415. It misses, so two simulations suffice.
 */

import type { InputValue } from "./types.ts";

/** The two values that enclose a limit differ by at most this fraction of the margin, or by one step. */
const TOLERANCE = 0.045;
/** The search aims at this fraction of the expected margin. That leaves time for the other runs, whose timers have other phases. */
export const AIM_FRACTION = 1 - TOLERANCE / 3;
/** After this many values, the harm is taken to be nonlinear, and the search uses bisection. */
const INTERPOLATIONS_MAX = 4;
/** While no value has missed, the margin grows by at most this factor from one value to the next. */
const MARGIN_GROWTH_MAX = 4;
/** A lasting overload takes about ten times as long to simulate, so a load rises by at most this factor in one step. */
const LOAD_GROWTH_MAX = 1.25;

export interface MarginReading {
  readonly holds: boolean;
  /** The fraction of the objective's bound that is used. It is Infinity if the outage did not end. */
  readonly used: number;
}

/** The reading at one value of the input. */
export interface MarginPoint extends MarginReading {
  readonly value: number;
}

export interface MarginRange {
  readonly unit: InputValue["unit"];
  /** Set if the input can only be a multiple of this. */
  readonly step?: number | undefined;
  /** The scenario as it is. */
  readonly start: MarginPoint;
  /** A value that is known to miss. */
  readonly missed: MarginPoint | undefined;
  /** The first value to try, unless one is known to miss. */
  readonly estimate: number;
  /** The highest value to try. */
  readonly max: number;
}

/** What is known so far: the highest value that has held, and the lowest that has missed. */
interface LimitBracket {
  readonly held: MarginPoint;
  readonly missed: MarginPoint | undefined;
}

/** Both values were simulated. `missedAt` is null if the objective holds at `max`. */
export async function findLimit(
  range: MarginRange,
  read: (value: number) => Promise<MarginReading>,
): Promise<{ holdsAt: number; missedAt: number | null }> {
  let bracket: LimitBracket = { held: range.start, missed: range.missed };
  for (let triedCount = 0; ; triedCount++) {
    const value = nextValue(range, bracket, triedCount);
    if (value === undefined) return { holdsAt: bracket.held.value, missedAt: bracket.missed?.value ?? null };
    const point = { ...(await read(value)), value };
    bracket = point.holds ? { ...bracket, held: point } : { ...bracket, missed: point };
  }
}

/** Returns undefined if the bracket is narrow enough, or if the objective holds at the highest value. */
function nextValue(range: MarginRange, bracket: LimitBracket, triedCount: number): number | undefined {
  const { start, unit } = range;
  const { held, missed } = bracket;
  const max = roundedDown(Math.max(range.max, start.value + stepAt(start.value, range)), range);
  const lowest = Math.min(max, roundedDown(held.value + resolutionAt(held.value, range), range));
  if (lowest <= held.value || (missed !== undefined && lowest >= missed.value)) return undefined;

  let highest = max;
  // A value that holds just below the miss ends the search, so none closer to it is tried.
  if (missed !== undefined) highest = missed.value - 0.75 * resolutionAt(missed.value, range);
  else if (unit === "share" && triedCount > 0) highest = Math.min(max, LOAD_GROWTH_MAX * held.value);

  const expected = expectedLimit(start, bracket, triedCount < INTERPOLATIONS_MAX);
  const isFirstGuess = triedCount === 0 && missed === undefined;
  const guess = isFirstGuess ? range.estimate : start.value + AIM_FRACTION * (expected - start.value);
  return Math.max(lowest, roundedDown(Math.min(guess, highest), range));
}

function expectedLimit(start: MarginPoint, { held, missed }: LimitBracket, followsLine: boolean): number {
  const [from, to] = missed ? [held, missed] : [start, held];
  const slope = (to.used - from.used) / (to.value - from.value);
  const hasLine = followsLine && slope > 0 && slope < Infinity;
  // This is where the line reaches the whole bound.
  const onLine = hasLine ? held.value + (1 - held.used) / slope : Infinity;
  if (missed === undefined)
    return Math.min(onLine, start.value + MARGIN_GROWTH_MAX * (held.value - start.value));
  return onLine < missed.value ? onLine : (held.value + missed.value) / 2;
}

/** The smallest difference from `value` that is worth a simulation. */
function resolutionAt(value: number, range: MarginRange): number {
  return Math.max(stepAt(value, range), TOLERANCE * (value - range.start.value));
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

/** The small addition keeps a multiple of the step from losing a step to a rounding error. */
function roundedDown(value: number, range: MarginRange): number {
  const step = stepAt(value, range);
  return Number((Math.floor(value / step + 1e-6) * step).toFixed(3));
}
