/**
 * Formats the costs of a plan. A cost is rounded once, by `shown`. Sums and differences are computed from the rounded
 * figures, so that the reader can check them.
 */

import { counted } from "../../base/text-table.js";
import { HOURS_PER_MONTH } from "../../base/units/time.js";
import type { PlanPool } from "../../capacity/pools.js";
import { currencyPrefix } from "../../kube/machines/currencies.js";
import { rounded } from "./words.js";

export interface Money {
  /** False if the plan counts nodes, because no pool has a price. */
  readonly isPriced: boolean;
  /** True only if every price is hourly. The prices of `spec.plan` have no period. */
  readonly isMonthly: boolean;
  /** What is written before an amount. It is "" if the currency is not known. */
  readonly prefix: string;
  /** Converts a cost of the search to the figure that is shown: whole units a month, if prices are hourly. */
  shown(cost: number): number;
  /** Formats a shown figure, or a sum or difference of such figures, such as `$4,205`. */
  format(figure: number): string;
  /** Rounds and formats a cost of the search. */
  amount(cost: number): string;
  /** Formats a cost for a sentence, such as `$4,205 a month` or `3 nodes`. With `base`, it is the excess over that. */
  text(cost: number, base?: number): string;
}

export function moneyOf({ pools, currency }: { pools: readonly PlanPool[]; currency: string }): Money {
  const sized = pools.filter(({ isControlPlane, max }) => isControlPlane !== true && max > 0);
  const isPriced = sized.some(({ priced }) => priced !== "none");
  const isMonthly = isPriced && sized.every(({ priced }) => priced === "hourly");
  const prefix = isPriced ? currencyPrefix(currency) : "";
  const shown = (cost: number): number =>
    isMonthly ? Math.round(cost * HOURS_PER_MONTH) : Number(rounded(cost));
  const format = (figure: number): string =>
    prefix + (isMonthly ? String(figure).replace(/\B(?=(\d{3})+$)/g, ",") : rounded(figure));
  const text = (cost: number, base = 0): string => {
    const figure = shown(cost) - shown(base);
    return isPriced ? format(figure) + (isMonthly ? " a month" : "") : counted(figure, "node");
  };
  return { isPriced, isMonthly, prefix, shown, format, amount: (cost) => format(shown(cost)), text };
}
