/** The sums by which two plans for the same pools are compared. */
import { sumOf } from "../base/units/lists.ts";
import type { Counts } from "../placement/pools/counts.ts";
import { costsOf } from "./months/costs.ts";
import { ordersOf } from "./months/orders.ts";
import type { MonthStep, Months } from "./months/schedule.ts";
import { type PlanPool, workersIn } from "./pools.ts";
import { costOf, pointOf } from "./search/space.ts";

export interface PlanTotals {
  /** In a plan by month, `counts` and `nodes` are those of the month with the most nodes. */
  readonly counts: Counts;
  readonly nodes: number;
  /** The sum of the nodes' prices in each month from month 1, or only for today. */
  readonly costs: readonly number[];
  /** In a plan by month: the number of owned nodes that it orders. */
  readonly bought?: number;
  /** The sum of the known purchase prices. */
  readonly purchases: number;
}

export function totalsOfToday(pools: readonly PlanPool[], counts: Counts): PlanTotals {
  const costs = [costOf({ pools }, pointOf({ pools }, counts))];
  return { counts, nodes: workersIn(pools, counts), costs, purchases: 0 };
}

/** Returns undefined if no nodes are enough for some month. */
export function totalsOfMonths(
  { pools, length }: Omit<Months, "timeline">,
  steps: readonly MonthStep[],
): PlanTotals | undefined {
  const [counts] = steps.map((step) => step.counts).sort((a, b) => workersIn(pools, b) - workersIn(pools, a));
  if (counts === undefined || steps.length < length) return undefined;
  const orders = ordersOf(pools, steps);
  return {
    counts,
    nodes: workersIn(pools, counts),
    costs: costsOf(pools, steps).months,
    bought: sumOf(orders, ({ ownership, nodes }) => (ownership === "owned" ? nodes : 0)),
    purchases: orders.reduce((sum, { purchase = 0 }) => sum + purchase, 0),
  };
}
