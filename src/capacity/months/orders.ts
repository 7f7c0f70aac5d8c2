/** Lists the nodes that a schedule adds, and when they must be ordered. */
import type { Counts } from "../../placement/pools/counts.ts";
import type { FitResult } from "../../placement/pools/plan-cluster.ts";
import { workersIn } from "../pools.ts";
import type { Procurement, SupplyPool } from "./procurement.ts";
import type { MonthStep, Months } from "./schedule.ts";
import { countsBy } from "./supply.ts";

export interface NodeOrder extends Pick<Procurement, "ownership"> {
  readonly pool: string;
  readonly nodes: number;
  /** The month at whose start the nodes must be in service. */
  readonly month: number;
  /** The month at whose start they must be ordered. Without a lead time, it is `month`. */
  readonly orderBy: number;
  /** The price of buying all these nodes, in whole units of the currency. */
  readonly purchase?: number;
  /** True if the nodes of this kind only return to a number that they had before some reached their end of life. */
  readonly isReplacement?: boolean;
  /** True if neither this month nor a later one would need these nodes without the drain. */
  readonly isForDrain?: boolean;
  /** How many of the nodes are only for the plan's dearest rule. */
  readonly ruleNodes?: number;
  /** Why the month's nodes are not enough without those of this kind. */
  readonly limit?: FitResult;
}

/** The earliest order comes first. */
export function ordersOf(pools: readonly SupplyPool[], steps: readonly MonthStep[]): NodeOrder[] {
  const orders = steps.flatMap(({ added = {} }, index) =>
    pools.flatMap(({ name, procurement }): NodeOrder | [] => {
      const { ownership, leadMonths = 0 } = procurement;
      const [month, nodes] = [index + 1, added[name]];
      if (nodes === undefined) return [];
      const price = procurement.ownership === "owned" ? procurement.purchasePrice : undefined;
      const purchase = price !== undefined && { purchase: Math.round(nodes * price) };
      return { pool: name, ownership, nodes, month, orderBy: month - leadMonths, ...purchase };
    }),
  );
  return orders.sort((a, b) => a.orderBy - b.orderBy);
}

/** A month can need several kinds of node, each for a reason of its own. */
export function ordersWithReasons({ timeline, pools }: Months, steps: readonly MonthStep[]): NodeOrder[] {
  return ordersOf(pools, steps).map((order) => {
    const { month, ownership } = order;
    const { counts = {}, added = {}, missing = {}, limit } = steps[month - 1] ?? {};
    const { group } = pools.find(({ name }) => name === order.pool) ?? {};
    const kind = pools.filter((pool) => pool.group === group);
    const sizeIn = (own: Counts): number => kind.reduce((sum, { name }) => sum + (own[name] ?? 0), 0);
    const earlier = [timeline.today.task.now, ...steps.slice(0, month - 1).map((step) => step.counts)];
    if (ownership === "owned" && earlier.some((own) => sizeIn(own) >= sizeIn(counts)))
      return { ...order, isReplacement: true };
    // The nodes that are missing in other pools are a different reason.
    const without = countsBy(pools, (pool) => {
      const change = kind.includes(pool) ? -(added[pool.name] ?? 0) : (missing[pool.name] ?? 0);
      return (counts[pool.name] ?? 0) + change;
    });
    const answer = timeline.plannerIn(month).answer(without);
    const own = answer.fits ? limit : answer;
    return own ? { ...order, limit: own } : order;
  });
}

/**
 * Marks the orders that the schedule without the drain lacks. A node that growth needs later is not only for the drain,
 * although the drain needs it first.
 */
export function withDrainOrders(
  orders: readonly NodeOrder[],
  pools: readonly SupplyPool[],
  planned: readonly MonthStep[],
  withoutDrain: readonly MonthStep[],
): NodeOrder[] {
  return orders.map((order) => {
    const { group } = pools.find(({ name }) => name === order.pool) ?? {};
    const kind = pools.filter((pool) => pool.group === group);
    const { counts = {}, added = {} } = planned[order.month - 1] ?? {};
    const before = workersIn(kind, counts) - workersIn(kind, added);
    const isSpared = withoutDrain
      .slice(order.month - 1)
      .every((step) => workersIn(kind, step.counts) <= before);
    return isSpared && order.limit ? { ...order, isForDrain: true } : order;
  });
}
