/**
 * Compares owned with rented nodes. An owned machine is paid for in every month of its life, also after the plan has
 * ended, and a rented one only in the months that need it.
 */
import { range, sum } from "d3-array";
import type { SearchPool } from "../search/space.js";
import { monthsNeeded } from "./outlook.js";
import type { SupplyPool } from "./procurement.js";
import { loadsOf } from "./resources.js";
import type { Months, Step } from "./schedule.js";
import { countsBy, isMixed } from "./supply.js";

/** Gives each pool its cost over the life of a machine that is bought in the month, if there is a choice. */
export function pricesIn(month: number, months: Months): (pool: SearchPool) => SearchPool {
  const { pools } = months;
  if (!isMixed(pools)) return (pool) => pool;
  const life = Math.max(...pools.map(lifetimeOf));
  const needed = monthsNeeded(loadsIn(months), month - 1, life);
  const paid = countsBy(pools, ({ procurement }) =>
    procurement.ownership === "owned"
      ? life
      : Math.min(needed, life * (1 - (procurement.commitment?.discount ?? 0))),
  );
  return (pool) => ({ ...pool, price: pool.price * (paid[pool.name] ?? 1) });
}

/**
 * Returns, for each month from month 1 and each pool, what a machine that is bought then costs while it is idle after
 * the plan. Without rented pools it has to be bought anyway, so that is 0.
 */
export function idleCosts(months: Months): number[][] {
  const { pools, length } = months;
  const loads = isMixed(pools) ? loadsIn(months) : undefined;
  return range(length).map((index) =>
    pools.map((pool) => {
      const [life, planned] = [lifetimeOf(pool), length - index];
      if (loads === undefined || life <= planned) return 0;
      const neededLater = monthsNeeded(loads, index, life) - monthsNeeded(loads, index, planned);
      return pool.price * (life - planned - neededLater);
    }),
  );
}

export function idleCostOf(
  pools: readonly SupplyPool[],
  costs: readonly number[][],
  steps: readonly Step[],
): number {
  return sum(steps, ({ added = {} }, at) =>
    sum(pools, ({ name }, index) => (added[name] ?? 0) * (costs[at]?.[index] ?? 0)),
  );
}

function loadsIn({ timeline, length }: Months): number[] {
  return loadsOf(timeline, range(1, length + 1));
}

function lifetimeOf({ procurement }: SupplyPool): number {
  return procurement.ownership === "owned" ? procurement.lifetimeMonths : 0;
}
