/**
 * Formats the costs of a plan. A cost is rounded once, by `shown`. Sums and differences are computed from the rounded
 * figures, so that the reader can check them.
 */

import { counted } from "../../base/text-table.ts";
import { HOURS_PER_MONTH } from "../../base/units/time.ts";
import type { CapacityPlan } from "../../capacity/plan-capacity.ts";
import {
  hasPrices,
  type PricedPools,
  sizedPools,
  sunkCostOf,
  unpricedGroups,
  workersIn,
} from "../../capacity/pools.ts";
import { costOf, pointOf } from "../../capacity/search/space.ts";
import { currencyPrefix } from "../../kube/machines/currencies.ts";
import type { Counts } from "../../placement/pools/counts.ts";
import { rounded } from "./words.ts";

export interface Money {
  /** False if the plan counts nodes, because no pool has a price. */
  readonly isPriced: boolean;
  /** True only if every price is hourly. The prices of `spec.plan` have no period. */
  readonly isMonthly: boolean;
  /** The kinds of node that have no price, although others have one. */
  readonly unpriced: readonly string[];
  /** What is written before an amount. It is "" if the currency is not known. */
  readonly prefix: string;
  /** The shown figure of the fixed prices. It is 0 unless costs are monthly, because it cannot be added to others. */
  readonly fixed: number;
  /** What `fixed` pays for, such as `external services`. */
  readonly fixedName: string;
  /** Converts a cost of the search to the figure that is shown: whole units a month, if prices are hourly. */
  shown(cost: number): number;
  /** Formats a shown figure, or a sum or difference of such figures, such as `$4,205`. */
  format(figure: number): string;
  /** Formats an amount of the currency that has no period, such as a purchase price. */
  whole(amount: number): string;
  /** Rounds and formats a cost of the search. */
  amount(cost: number): string;
  /** Formats a cost for a sentence, such as `$4,205 a month` or `3 nodes`. With `base`, it is the excess over that. */
  text(cost: number, base?: number): string;
}

export function moneyOf({ pools, currency, fixedPrices }: Omit<PricedPools, "now">): Money {
  const sized = sizedPools(pools);
  const isPriced = hasPrices(pools);
  const isMonthly = isPriced && sized.every(({ priced }) => priced === "hourly");
  const prefix = isPriced ? currencyPrefix(currency) : "";
  const shown = (cost: number): number =>
    isMonthly ? Math.round(cost * HOURS_PER_MONTH) : Number(rounded(cost));
  const whole = (amount: number): string =>
    prefix + String(Math.round(amount)).replace(/\B(?=(\d{3})+$)/g, ",");
  const format = (figure: number): string => (isMonthly ? whole(figure) : prefix + rounded(figure));
  const text = (cost: number, base = 0): string => {
    const figure = shown(cost) - shown(base);
    return isPriced ? format(figure) + (isMonthly ? " a month" : "") : counted(figure, "node");
  };
  const { external = 0, controlPlane = 0 } = fixedPrices ?? {};
  return {
    isPriced,
    isMonthly,
    unpriced: unpricedGroups(pools),
    prefix,
    fixed: isMonthly ? shown(external + controlPlane) : 0,
    fixedName: [external && "external services", controlPlane && "the control plane"]
      .filter(Boolean)
      .join(" and "),
    shown,
    format,
    whole,
    amount: (cost) => format(shown(cost)),
    text,
  };
}

export function pricesOfPlan(plan: CapacityPlan): PricedPools {
  return plan.kind === "multiPool" ? plan.report : plan.priced;
}

/** It is undefined if a current pool has no price and was therefore replaced. */
export function costToday(priced: PricedPools): number | undefined {
  const { pools, now } = priced;
  const isUnknown = pools.some((pool) => pool.priced === "none" && pool.max === 0 && now[pool.name] !== 0);
  return isUnknown ? undefined : costOf(priced, pointOf(priced, now));
}

/** It is undefined if today's cost is not known. */
export function againstToday(priced: PricedPools, counts: Counts): string | undefined {
  const [money, today, sunk] = [moneyOf(priced), costToday(priced), sunkCostOf(priced, counts)];
  if (today === undefined) return undefined;
  const change = money.shown(costOf(priced, pointOf(priced, counts)) + sunk) - money.shown(today);
  const note = sunk > 0 ? " (giving up an owned node saves only its running cost)" : "";
  if (change === 0) return `the same as today${note}`;
  return `${money.format(Math.abs(change))} ${change > 0 ? "more" : "less"} than today${note}`;
}

/** Compares the counts with today's: by cost if there are prices, and otherwise by number. */
export function costSentence(priced: PricedPools, counts: Counts): string {
  const money = moneyOf(priced);
  const more = workersIn(priced.pools, counts) - workersIn(priced.pools, priced.now);
  if (!money.isPriced)
    return `That is ${more === 0 ? "as many as" : `${Math.abs(more)} ${more > 0 ? "more" : "fewer"} than`} today.`;
  const nodes = costOf(priced, pointOf(priced, counts));
  const cost =
    money.fixed > 0
      ? `${money.format(money.shown(nodes) + money.fixed)} a month with ${money.fixedName}`
      : money.text(nodes);
  return `That costs ${[cost, againstToday(priced, counts)].filter(Boolean).join(", ")}.`;
}
