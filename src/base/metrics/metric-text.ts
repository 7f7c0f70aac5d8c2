/** Formats a metric's values for people. */
import { durationText } from "../units/duration-text.ts";
import { MILLISECOND, type Micros, SECOND } from "../units/time.ts";

/** The length of one unit of a metric that measures time. Undefined for all other units. */
export function timeUnitUs(unit: string): Micros | undefined {
  if (unit === "s") return SECOND;
  return unit === "ms" ? MILLISECOND : undefined;
}

/**
 * Formats a metric value with its unit, such as `99.5 %`, `6m 27s` or `512Mi`. A count is a plain number,
 * because the metric's label says what is counted.
 */
export function valueText(value: number, unit: string): string {
  const unitUs = timeUnitUs(unit);
  if (unitUs !== undefined) return durationText(value * unitUs);
  if (unit === "share") return percentText(value);
  if (unit === "bytes") return `${Number((value / 2 ** 20).toPrecision(4))}Mi`;
  return String(Number(value.toPrecision(4)));
}

/**
 * Formats the threshold of an objective (SLO) with extra digits, such as `at least 99.95 %` or `at most 1m
 * 30s`.
 */
export function boundText(bound: Bound, unit: string): string {
  const { atLeast, atMost = 0, runsFraction } = bound;
  const runs = runsFraction === 1 ? " in every run" : fractionOfRunsText(bound);
  return `${atLeast === undefined ? "at most" : "at least"} ${preciseValueText(atLeast ?? atMost, unit)}${runs}`;
}

/** For example `≤ 2m`, for the place beside the value of the worst run. */
export function shortBoundText(bound: Bound, unit: string): string {
  const { atLeast, atMost = 0 } = bound;
  return `${atLeast === undefined ? "≤" : "≥"} ${preciseValueText(atLeast ?? atMost, unit)}${fractionOfRunsText(bound)}`;
}

interface Bound {
  readonly atLeast?: number;
  readonly atMost?: number;
  readonly runsFraction?: number;
}

function fractionOfRunsText({ runsFraction = 1 }: Bound): string {
  return runsFraction === 1 ? "" : ` in ${preciseValueText(runsFraction, "share")} of the runs`;
}

/**
 * Like {@link valueText}, but with more digits, so that a value can be told apart from an objective's
 * threshold that is close to it.
 */
export function preciseValueText(value: number, unit: string): string {
  const unitUs = timeUnitUs(unit);
  if (unitUs !== undefined) return durationText(value * unitUs, MILLISECOND);
  if (unit === "share") return `${Number((100 * value).toPrecision(7))} %`;
  return unit === "bytes" ? valueText(value, unit) : String(Number(value.toPrecision(6)));
}

/** Formats a measured value with the fewest digits that tell it apart from an objective's threshold. */
export function valueNearBoundText(value: number, bound: number, unit: string): string {
  const rounded = (amount: number): string =>
    unit === "share" && amount > 0.01 && amount < 0.999
      ? `${Number((100 * amount).toFixed(2))} %`
      : valueText(amount, unit);
  return rounded(value) === rounded(bound) ? preciseValueText(value, unit) : rounded(value);
}

/** Formats a fraction as a percentage. Values close to 0 % or 100 % get more decimals, up to three. */
export function percentText(fraction: number): string {
  const percent = 100 * fraction;
  const rest = Math.min(percent, 100 - percent);
  const decimals = rest === 0 || rest >= 10 ? 0 : rest >= 1 ? 1 : rest >= 0.1 ? 2 : 3;
  return `${Number(percent.toFixed(decimals))} %`;
}

/** Formats a value with its unit. Large counts get thousands separators. */
export function amountText(value: number, unit: string): string {
  if (unit === "share") return percentText(value);
  if (unit === "bytes" || timeUnitUs(unit) !== undefined) return valueText(value, unit);
  if (Math.abs(value) < (unit === "requests" ? 1 : 100)) return String(Number(value.toPrecision(3)));
  return String(Math.round(value)).replace(/\B(?=(?:[0-9]{3})+$)/g, ",");
}

export function requestsText(count: number): string {
  const amount = amountText(count, "requests");
  return `${amount} request${amount === "1" ? "" : "s"}`;
}
