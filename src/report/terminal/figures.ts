/** Figures as people read them: a mean with half its 95 % interval, rounded to what the interval lets one know. */

import type { Difference } from "../../analysis/statistics/statistics.js";
import type { SummaryRow } from "../../analysis/statistics/summary.js";
import { timeUnitUs } from "../../base/metrics/metric-text.js";
import { durationText } from "../../base/units/duration-text.js";
import { MILLISECOND, SECOND } from "../../base/units/time.js";

/** No such figure. */
export const NONE = "–";

/** Marks an interval that leaves out 0. */
export const SIGNIFICANT = "*";
/** Marks what never happened, see {@link neverText}. */
export const NEVER = "†";

/**
 * A metric over the replications: `99.812 % ± 0.021`, `1m 14s ± 2.1s`; with censored values `> 25m (3 of 8)`, where
 * `bound` is the smallest of the lower bounds; without one `not by the end (3 of 8)`.
 */
export function figureText(row: SummaryRow, bound: number | undefined): string {
  const { mean, unit, censored, n } = row;
  if (mean === null) {
    if (censored === 0) return NONE;
    const least =
      bound === undefined ? "not reached " : `> ${meanText(scaled(bound, unit), null, unit).text} `;
    return `${least}(${censored} of ${n + censored})`;
  }
  const half = row.ci95High === null ? null : scaled(row.ci95High - mean, unit);
  const never = row.zeroFailureUpper95 === null ? "" : ` ${NEVER}`;
  return `${meanText(scaled(mean, unit), half, unit).text}${never}`;
}

/** A paired difference: `+0.12 pp ± 0.05 *`; the star says that its interval leaves out 0. */
export function differenceText(
  { mean, ci95High, significant, censored, n }: Difference,
  unit: string,
): string {
  if (mean === null) return censored > 0 ? `(${censored} of ${n + censored} unknown)` : NONE;
  const half = ci95High === null ? null : scaled(ci95High - mean, unit);
  const value = scaled(mean, unit);
  const { text, isZero } = meanText(Math.abs(value), half, unit === "share" ? "points" : unit);
  // What is rounded to nothing has no sign.
  const sign = isZero ? "" : value > 0 ? "+" : "−";
  return `${sign}${text} ${significant === true ? SIGNIFICANT : " "}`;
}

/** What {@link NEVER} means, by the rule of three. */
export function neverText(replications: number, upper: number): string {
  return `${NEVER} identical in all ${replications} replications: with 95 % confidence, fewer than ${shortest(100 * upper)} % of runs would differ`;
}

interface MeanText {
  readonly text: string;
  /** True if the mean was rounded to 0. */
  readonly isZero: boolean;
}

/** `half` is half of the 95 % interval, or null if there is no interval. */
function meanText(mean: number, half: number | null, unit: string): MeanText {
  const unitUs = timeUnitUs(unit);
  if (unitUs !== undefined) return meanDurationText(mean * unitUs, half === null ? null : half * unitUs);
  if (half === null || half === 0) {
    return { text: `${withUnit(shortest(mean), unit)}${half === null ? "" : " ± 0"}`, isZero: mean === 0 };
  }
  // Digits beyond the first two of the interval carry no information.
  const wanted = Math.max(0, 1 - Math.floor(Math.log10(half)));
  const decimals = Math.min(wanted, unit === "share" || unit === "points" ? 4 : 2);
  const shown = half.toFixed(decimals);
  const small = Number(shown) === 0 ? `<${(10 ** -decimals).toFixed(decimals)}` : shown;
  const rounded = mean.toFixed(decimals);
  return { text: `${withUnit(rounded, unit)} ± ${small}`, isZero: Number(rounded) === 0 };
}

function meanDurationText(meanUs: number, halfUs: number | null): MeanText {
  const isZero = Math.round(meanUs) === 0;
  if (halfUs === null) return { text: durationText(meanUs), isZero };
  if (halfUs < 0.5) return { text: `${durationText(meanUs)} ± 0`, isZero };
  // The mean is shown down to the first digit of its interval, but an interval alone never asks for less than 1ms.
  let resolutionUs = MILLISECOND;
  while (10 * resolutionUs <= halfUs) resolutionUs *= 10;
  const interval = durationText(halfUs < 10 * SECOND ? Number(halfUs.toPrecision(2)) : halfUs);
  return { text: `${durationText(meanUs, resolutionUs)} ± ${interval}`, isZero };
}

function scaled(value: number, unit: string): number {
  return unit === "share" ? 100 * value : value;
}

/** Five significant digits, without zeros at the end. */
export function shortest(value: number): string {
  return String(Number(value.toPrecision(5)));
}

/** Shares are shown in percent; counts speak for themselves. */
function withUnit(text: string, unit: string): string {
  switch (unit) {
    case "share":
      return `${text} %`;
    case "points":
      return `${text} pp`;
    default:
      return text;
  }
}
