/** Which nodes a pool can have in a month, given what it has today and what was ordered for the months before. */
import type { Counts } from "../../placement/pools/counts.ts";
import type { SupplyPool } from "./procurement.ts";

/** What arrives at the start of a month, by pool. */
interface Delivery {
  readonly added?: Counts;
}

/** Returns the number of today's owned machines that still run in the month. */
export function leftOfToday({ procurement, now, max }: SupplyPool, month: number): number {
  if (procurement.ownership === "rented") return 0;
  const ended = procurement.endOfLife.reduce((sum, end) => sum + (end.month < month ? end.nodes : 0), 0);
  return Math.min(max, now - ended);
}

/** Whether a machine that arrives in the month `from` still runs in `month`. */
export function stillRuns({ procurement }: SupplyPool, from: number, month: number): boolean {
  return procurement.ownership === "owned" && month < from + procurement.lifetimeMonths;
}

/** Returns the owned machines that run in the month after `earlier`, which lists the months from month 1. */
export function heldAfter(pool: SupplyPool, earlier: readonly Delivery[]): number {
  const month = earlier.length + 1;
  return earlier.reduce(
    (sum, { added }, index) => sum + (stillRuns(pool, index + 1, month) ? (added?.[pool.name] ?? 0) : 0),
    leftOfToday(pool, month),
  );
}

/** The first order is placed at the start of month 1. */
export function canArrive({ procurement }: SupplyPool, month: number): boolean {
  return month > (procurement.leadMonths ?? 0);
}

/** Returns the most nodes that the pool can have in the month. A rented node that was given up must be ordered again. */
export function availableIn(pool: SupplyPool, month: number, before = pool.now): number {
  if (canArrive(pool, month)) return pool.max;
  return isOwned(pool) ? leftOfToday(pool, month) : Math.min(before, pool.max);
}

/** Returns the fewest nodes that the plan's limits and the node autoscaler allow. */
export function minimumOf({ procurement, min, max }: SupplyPool): number {
  return Math.min(max, Math.max(min, (procurement.ownership === "rented" && procurement.autoscalerMin) || 0));
}

export function isOwned({ procurement }: Pick<SupplyPool, "procurement">): boolean {
  return procurement.ownership === "owned";
}

/** Whether the plan can choose between owned and rented nodes. */
export function isMixed(pools: readonly SupplyPool[]): boolean {
  return new Set(pools.filter(({ min, max }) => min < max).map(isOwned)).size > 1;
}

export function countsBy(pools: readonly SupplyPool[], countOf: (pool: SupplyPool) => number): Counts {
  return Object.fromEntries(pools.map((pool) => [pool.name, countOf(pool)]));
}
