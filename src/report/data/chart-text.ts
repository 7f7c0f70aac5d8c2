/** Formats the values of the charts, for their labels and tooltips and for the large numbers. */

import { preciseValueText, timeUnitUs } from "../../base/metrics/metric-text.ts";
import type { RankedDifference } from "../../base/metrics/ranking.ts";
import { untilRepairText } from "../../base/metrics/run-values.ts";
import { cutDifference } from "../../base/metrics/value-bounds.ts";
import { decimalExponent } from "../../base/units/decimal.ts";
import { countText } from "../../base/words.ts";
import { closeAmountText } from "../summary/spread.ts";
import type { Estimate, Quantity } from "./chart-types.ts";

export const NO_VALUE = "–";

export function quantityText(value: number, { unit, currency = "" }: Quantity): string {
  return currency + closeAmountText(value, unit);
}

/** A tick must not be rounded, or two ticks of a narrow axis would read the same. */
export function tickText(value: number, quantity: Quantity): string {
  const isLargeCount = timeUnitUs(quantity.unit) === undefined && Number.isInteger(value) && value >= 1000;
  return isLargeCount
    ? quantityText(value, quantity)
    : (quantity.currency ?? "") + preciseValueText(value, quantity.unit);
}

/** Without a mean, it gives the lower bound of the worst run, such as `> 18m`. */
export function meanText(estimate: Estimate, quantity: Quantity): string {
  return estimate.mean === null ? worstText(estimate, quantity) : quantityText(estimate.mean, quantity);
}

function worstText({ runs: [worst], censored, infinite }: Estimate, quantity: Quantity): string {
  if (infinite) return infinite.text;
  if (worst === undefined) return censored > 0 ? "not reached" : NO_VALUE;
  if (worst.untilRepair) return untilRepairText();
  return `${worst.censored ? "> " : ""}${quantityText(worst.value, quantity)}`;
}

/** Says what {@link meanText} stands for, or returns "" if that needs no explanation. */
export function spreadNote(estimate: Estimate, quantity: Quantity): string {
  const { runCount, censored, infinite, untilRepair } = estimate;
  if (infinite) return runCount === 1 ? "" : `in ${infinite.count} of ${runCount} runs`;
  if (untilRepair && censored === 0) return runCount === 1 ? "" : `in ${untilRepair} of ${runCount} runs`;
  if (censored > 0) return runCount === 1 ? "not reached" : `not reached in ${censored} of ${runCount} runs`;
  const worst = worstText(estimate, quantity);
  return estimate.runs.length > 1 && worst !== meanText(estimate, quantity) ? `worst run ${worst}` : "";
}

/** For example `+0.12 pp` or `−1m 05s`. Fractions differ by percentage points. */
export function changeText(amount: number, quantity: Quantity): string {
  const size = sizeText(Math.abs(amount), quantity);
  return amount === 0 ? size : `${amount > 0 ? "+" : "−"}${size}`;
}

/** Like {@link changeText}, with the confidence interval that decides its significance. */
export function differenceText(difference: RankedDifference, quantity: Quantity): string {
  return differenceParts(difference, quantity).join(" ");
}

/** The interval is like `± 6`, or like `(−12 to +30)` if it is cut at the metric's bounds. */
export function differenceParts(
  difference: RankedDifference,
  quantity: Quantity,
): [change: string, interval?: string] {
  const { mean, margin } = difference;
  if (!margin) return [changeText(mean, quantity)];
  // Decimals beyond the second digit of the half-width would only be noise.
  const step = Math.min(1, Number(`1e${decimalExponent(margin) - 1}`));
  const rounded = (amount: number): number => Math.round(amount / step) * step;
  const cut = cutDifference(difference, quantity);
  const interval = cut
    ? `(${changeText(cut.low, quantity)} to ${changeText(cut.high, quantity)})`
    : `± ${sizeText(rounded(margin), quantity, "")}`;
  return [changeText(rounded(mean), quantity), interval];
}

export function significanceText({ mean, margin, significant }: RankedDifference): string {
  if (significant) return "clear difference";
  if (margin === null) return "one run, not tested";
  return mean === 0 && margin === 0 ? "no difference" : "no clear difference";
}

/** The lines of a tooltip. */
export function estimateLines(estimate: Estimate, quantity: Quantity): string[] {
  const { mean, interval, runCount, censored, untilRepair, runs } = estimate;
  if (mean === null && runCount === 0) return ["No run has a value."];
  if (runCount <= 1) return [meanText(estimate, quantity)];
  if (estimate.infinite) return [`${estimate.infinite.text} ${spreadNote(estimate, quantity)}`];
  return [
    mean === null
      ? censored > 0
        ? `${censored} of ${runCount} runs ended before the value was reached`
        : `${untilRepair} of ${runCount} runs waited for the repair`
      : `Mean of ${countText(runCount, "run")}: ${quantityText(mean, quantity)}`,
    ...(interval
      ? [`95 % interval: ${interval.map((end) => quantityText(end, quantity)).join(" to ")}`]
      : []),
    ...(runs[0]
      ? [
          `Worst run: ${worstText(estimate, quantity)} (${estimate.isWorstChosen ? "a run of the challenge" : `replication ${runs[0].replication}`})`,
        ]
      : []),
  ];
}

function sizeText(size: number, quantity: Quantity, pointsUnit = " pp"): string {
  if (quantity.unit !== "share") return quantityText(size, quantity);
  const points = 100 * size;
  return `${Number(points >= 0.1 ? points.toFixed(points >= 10 ? 1 : 2) : points.toPrecision(2))}${pointsUnit}`;
}
