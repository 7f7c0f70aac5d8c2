/**
 * Formats a mean with the half-width of its 95 % confidence interval, rounded to the precision that the
 * interval supports. An interval that would pass the metric's bounds is shown by its ends instead.
 */

import { timeUnitUs } from "../../base/metrics/metric-text.ts";
import { infiniteText, untilRepairText } from "../../base/metrics/run-values.ts";
import {
  type Bounded,
  cutDifference,
  cutInterval,
  type ValueRange,
} from "../../base/metrics/value-bounds.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { MILLISECOND, SECOND } from "../../base/units/time.ts";
import type { Difference } from "../../experiments/statistics/statistics.ts";
import type { SummaryRow } from "../../experiments/statistics/summary.ts";

/** Shown in place of a missing value. */
export const NONE = "–";

/** Marks a difference whose confidence interval excludes 0. */
export const SIGNIFICANT = "*";

/** Explains an interval that is shown by its ends, such as `4m 19s (0s to 11m 58s)`. */
export const CUT_NOTE = "An interval in parentheses is cut at the metric's bounds.";

/**
 * Marks a metric that showed no event in any replication, such as zero lost requests. {@link neverNotes} gives
 * its footnote.
 */
const NEVER = "†";

/**
 * Formats a metric's mean and confidence interval, for example `99.812 % ± 0.021` or `1m 14s ± 2.1s`. If some
 * runs ended before the value could be measured, there is no mean. The result is then like `> 25m (3 of 8)`,
 * meaning that 3 of 8 runs ended first, and had by then reached at least 25m.
 */
export function estimateText(row: SummaryRow | undefined): string {
  if (row === undefined) return NONE;
  const { metric, mean, unit, censored, infinite, untilRepair, n, runs = [] } = row;
  if (infinite) return infiniteText(metric, infinite, n + censored);
  if (untilRepair) return untilRepairText(untilRepair, n + censored);
  if (mean === null) {
    if (censored === 0) return NONE;
    const bounds = runs.flatMap((run) => (run.censored ? run.value : []));
    const reached =
      bounds.length === 0
        ? "not reached"
        : `> ${plainValueText(
            bounds.reduce((a, b) => Math.min(a, b)),
            unit,
          )}`;
    return `${reached} (${censored} of ${n + censored})`;
  }
  const half = row.ci95High === null ? null : scaled(row.ci95High - mean, unit);
  const never = row.zeroFailureUpper95 === null ? "" : ` ${NEVER}`;
  const cut = cutEstimate(row);
  return `${meanText(scaled(mean, unit), half, unit, cut && scaledRange(cut, unit)).text}${never}`;
}

/** Returns the ends that {@link estimateText} shows in place of a half-width, if it does. */
export function cutEstimate(row: SummaryRow): ValueRange | undefined {
  const { mean, ci95High, untilRepair } = row;
  return mean === null || ci95High === null || untilRepair
    ? undefined
    : cutInterval(mean, ci95High - mean, row);
}

/** Formats a value like an estimate that has no interval. */
export function plainValueText(value: number, unit: string): string {
  return meanText(scaled(value, unit), null, unit).text;
}

/**
 * Formats a paired difference, for example `+0.12 pp ± 0.05 *`. The star means that the confidence interval
 * excludes 0.
 */
export function differenceText(
  {
    mean,
    baselineMean,
    ci95High,
    significant,
    censored,
    infinite,
    untilRepair,
    n,
  }: Pick<
    Difference,
    "mean" | "baselineMean" | "ci95High" | "significant" | "censored" | "infinite" | "untilRepair" | "n"
  >,
  unit: string,
  metric?: Bounded["metric"],
): string {
  if (infinite) return NONE;
  if (untilRepair) return untilRepairText(untilRepair, n + censored);
  if (mean === null) return censored > 0 ? `(${censored} of ${n + censored} unknown)` : NONE;
  const margin = ci95High === null ? null : ci95High - mean;
  const cut = cutDifference({ mean, margin, baselineMean }, { metric, unit });
  const value = scaled(mean, unit);
  const { text, isZero } = meanText(
    Math.abs(value),
    margin === null ? null : scaled(margin, unit),
    unit === "share" ? "points" : unit,
    cut && { ...scaledRange(cut, unit), isSigned: true },
  );
  // A difference that rounds to 0 has no sign.
  const sign = isZero ? "" : value > 0 ? "+" : "−";
  return `${sign}${text} ${significant === true ? SIGNIFICANT : " "}`;
}

/** For example `(−100 to +12)`. `sizeText` formats the size of an end. */
export function endsText({ low, high, isSigned }: Ends, sizeText: (size: number) => string): string {
  const endText = (end: number): string => {
    const size = sizeText(Math.abs(end));
    if (size === sizeText(0)) return size;
    return `${end < 0 ? "−" : isSigned ? "+" : ""}${size}`;
  };
  return `(${endText(low)} to ${endText(high)})`;
}

interface Ends extends ValueRange {
  /** Set for the ends of a difference. */
  readonly isSigned?: boolean;
}

/**
 * Returns the footnote for {@link NEVER} if one of the rows has that mark. The confidence bounds of the rows differ
 * only through their number of replications, so the footnote gives the largest, which holds for all of them.
 */
export function neverNotes(rows: readonly (SummaryRow | undefined)[]): string[] {
  const [widest] = rows
    .flatMap((row) => (row?.zeroFailureUpper95 == null ? [] : [{ n: row.n, upper: row.zeroFailureUpper95 }]))
    .sort((a, b) => b.upper - a.upper);
  return widest === undefined ? [] : [neverText(widest.n, widest.upper)];
}

/** `upper` is the 95 % upper bound for the probability of an event that was never observed. */
function neverText(replications: number, upper: number): string {
  const runs = replications === 1 ? "the only replication" : `all ${replications} replications`;
  // The bound is rounded up to two significant digits, so that it still holds.
  const step = Number(`1e${Math.floor(Math.log10(100 * upper)) - 1}`);
  const percent = shortest(Math.ceil((100 * upper) / step - 1e-9) * step);
  return `${NEVER} identical in ${runs}: with 95 % confidence, fewer than ${percent} % of runs would differ`;
}

interface MeanText {
  readonly text: string;
  /** True if the mean was rounded to 0. */
  readonly isZero: boolean;
}

/**
 * Formats a mean as `mean ± half`. `half` is the half-width of its 95 % confidence interval, or null if there
 * is no interval. `cut` replaces the half-width.
 */
function meanText(mean: number, half: number | null, unit: string, cut?: Ends): MeanText {
  const unitUs = timeUnitUs(unit);
  if (unitUs !== undefined) {
    const cutUs = cut && { ...cut, low: cut.low * unitUs, high: cut.high * unitUs };
    return meanDurationText(mean * unitUs, half === null ? null : half * unitUs, cutUs);
  }
  if (half === null || half === 0) {
    const digits = shortest(unit === "points" ? Number(mean.toPrecision(3)) : mean);
    return { text: `${withUnit(digits, unit)}${half === null ? "" : " ± 0"}`, isZero: mean === 0 };
  }
  // Choose the number of decimals so that the half-width has two significant digits. Further digits of the
  // mean would only be noise.
  const wanted = Math.max(0, 1 - Math.floor(Math.log10(half)));
  const decimals = Math.min(wanted, unit === "share" || unit === "points" ? 4 : 2);
  const shown = half.toFixed(decimals);
  const small = Number(shown) === 0 ? `<${(10 ** -decimals).toFixed(decimals)}` : shown;
  const rounded = mean.toFixed(decimals);
  // The ends of so narrow an interval would read the same, as in `0.00 (0 to 0)`.
  const hasEnds = cut !== undefined && Number(shown) > 0;
  const interval = hasEnds ? endsText(cut, (size) => String(Number(size.toFixed(decimals)))) : `± ${small}`;
  return { text: `${withUnit(rounded, unit)} ${interval}`, isZero: Number(rounded) === 0 };
}

function meanDurationText(meanUs: number, halfUs: number | null, cutUs?: Ends): MeanText {
  const isZero = Math.round(meanUs) === 0;
  if (halfUs === null) return { text: durationText(meanUs), isZero };
  if (halfUs < 0.5) return { text: `${durationText(meanUs)} ± 0`, isZero };
  // Round the mean to the decimal place of the half-width's first digit, but to no less than 1 ms.
  let resolutionUs = MILLISECOND;
  while (10 * resolutionUs <= halfUs) resolutionUs *= 10;
  const sizeText = (us: number): string => durationText(us < 10 * SECOND ? Number(us.toPrecision(2)) : us);
  const interval = cutUs ? endsText(cutUs, sizeText) : `± ${sizeText(halfUs)}`;
  return { text: `${durationText(meanUs, resolutionUs)} ${interval}`, isZero };
}

function scaledRange({ low, high }: ValueRange, unit: string): ValueRange {
  return { low: scaled(low, unit), high: scaled(high, unit) };
}

function scaled(value: number, unit: string): number {
  return unit === "share" ? 100 * value : value;
}

/** Rounds to five significant digits and drops trailing zeros. */
export function shortest(value: number): string {
  return String(Number(value.toPrecision(5)));
}

/** Fractions are shown in percent, and their differences in percentage points. Counts have no unit. */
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
