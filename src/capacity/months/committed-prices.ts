/** Looks up the offer of a commitment in the column of the price file that `commitment.column` names. */
import { BadInput, type Warn } from "../../experiments/input/bad-input.ts";
import { readPriceFile } from "../../experiments/input/price-file.ts";
import { commonCurrency } from "../../kube/machines/currencies.ts";
import { type PriceList, priceOf } from "../../kube/machines/prices.ts";
import { priceFileOf } from "../machine-choice.ts";
import { type PlanPool, poolsOf } from "../pools.ts";
import type { PlanSetup } from "../setup.ts";

/** Returns the hourly price, or undefined if the pool's machine type has none. */
export type CommittedPrices = (pool: PlanPool, column: string) => number | undefined;

/** The result throws {@link BadInput} if its column cannot be read. */
export function committedPrices(
  { opened, currency }: Pick<PlanSetup, "opened" | "currency">,
  warn: Warn,
): CommittedPrices {
  const lists = new Map<string, PriceList>();
  const warned = new Set<string>();
  const path = priceFileOf(opened);
  return ({ name, group, type = group }, column) => {
    if (path === undefined)
      throw new BadInput([
        `${opened.file}: procurement.commitment.column: expected spec.topology.prices or --prices too`,
      ]);
    const list = lists.getOrInsertComputed(column, () => readPriceFile(path, opened.options, warn, column));
    if (commonCurrency(currency, list.currency) === undefined)
      throw new BadInput([`${path}: ${column}: expected prices in ${currency}, got ${list.currency}`]);
    const price = priceOf(
      list,
      type,
      poolsOf(opened.parsed.scenario).find((one) => one.name === name),
    );
    if (price === undefined && !warned.has(type)) {
      warned.add(type);
      warn(`${path}: warning: "${column}" has no price for ${type}, so the plan does not commit to it`);
    }
    return price;
  };
}
