/**
 * Compares owned with rented nodes. An owned machine is paid for in every month of its life, also after the plan has
 * ended, and a rented one only in the months that need it.
 */
import { range, sum } from "d3-array";
import type { SearchPool } from "../search/space.ts";
import { monthsNeeded } from "./outlook.ts";
import type { SupplyPool } from "./procurement.ts";
import { loadsOf } from "./resources.ts";
import type { MonthStep, Months } from "./schedule.ts";
import { countsBy, isMixed, isOwned } from "./supply.ts";

/** Weights each pool's price by the months that are paid for during the life of a machine that is bought in this month. */
export function pricesIn(month: number, months: Months): (pool: SearchPool) => SearchPool {
  const { pools } = months;
  if (!isMixed(pools)) return (pool) => pool;
  const life = Math.max(...pools.map(lifetimeOf));
  const needed = monthsNeeded(loadsIn(months), month - 1, life);
  const paid = countsBy(pools, (pool) => monthsPaid(pool, needed, life));
  return (pool) => ({ ...pool, price: pool.price * (paid[pool.name] ?? 1) });
}

/**
 * Returns, for each month from month 1 and each pool, how much more a machine that is bought then costs after the plan
 * than renting as many cores would. It is 0 if it costs less, or if nothing can be rented.
 */
export function idleCosts(months: Months): number[][] {
  const { timeline, pools, length } = months;
  const loads = isMixed(pools) ? loadsIn(months) : undefined;
  const cpuOf = (pool: SupplyPool): number =>
    timeline.today.demand.suppliers.find(({ name }) => name === pool.name)?.allocatable.get("cpu") || 1;
  const rented = pools.filter((pool) => !isOwned(pool) && pool.min < pool.max);
  return range(length).map((index) =>
    pools.map((pool) => {
      const [life, planned] = [lifetimeOf(pool), length - index];
      if (loads === undefined || life <= planned) return 0;
      const later = life - planned;
      const needed = monthsNeeded(loads, index, life) - monthsNeeded(loads, index, planned);
      const rents = rented.map(
        (one) => (one.price * monthsPaid(one, needed, later) * cpuOf(pool)) / cpuOf(one),
      );
      return Math.max(0, pool.price * later - Math.min(...rents));
    }),
  );
}

/** A rented node is paid for when it is needed, or always at the committed price if that is less. */
function monthsPaid({ procurement }: SupplyPool, needed: number, all: number): number {
  if (procurement.ownership === "owned") return all;
  return Math.min(needed, all * (1 - (procurement.commitment?.discount ?? 0)));
}

export function idleCostOf(
  pools: readonly SupplyPool[],
  costs: readonly number[][],
  steps: readonly MonthStep[],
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
