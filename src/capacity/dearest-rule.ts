/**
 * Adds the cost of its rules to a plan of several pools.
 *
 * A plan by month compares the rules in its peak, where the owned nodes stay. Its months are then planned once more without
 * the dearest rule, and each order gets the nodes by which it takes the plan further above that schedule. For example, a plan
 * grows from 3 to 12 nodes and later to 15, and without the rule it grows to 6 in the later month. The first order then has 9
 * nodes for the rule, and the second has none.
 */
import { present } from "../base/assert.ts";
import type { NodeOrder } from "./months/orders.ts";
import type { MonthlyPlan } from "./months/plan-months.ts";
import type { SupplyPool } from "./months/procurement.ts";
import { cheapestSchedule, type MonthStep } from "./months/schedule.ts";
import { countsBy, leftOfToday, minimumOf } from "./months/supply.ts";
import { Timeline } from "./months/timeline.ts";
import type { MultiPoolReport } from "./multi-pool-report.ts";
import type { Planner } from "./plan.ts";
import { totalsOfMonths } from "./plan-totals.ts";
import { workersIn } from "./pools.ts";
import type { RemovableRules } from "./removable-rules.ts";
import { nodesForDearest, plannerWithout, ruleCostsOf } from "./rule-costs.ts";
import type { PlanSetup } from "./setup.ts";

interface PlanWithRules {
  readonly setup: PlanSetup;
  readonly report: MultiPoolReport;
  /** The planner for today's load. */
  readonly planner: Planner;
  readonly timeline: Timeline | undefined;
  readonly supply: readonly SupplyPool[];
  readonly rules: RemovableRules;
}

/** Returns the fields of the report that change. There are none if no rule costs anything. */
export async function dearestRuleOf({
  setup,
  report: { plan, byMonth, byPlacement, scaledTo },
  planner,
  timeline,
  supply,
  rules,
}: PlanWithRules): Promise<Pick<MultiPoolReport, "ruleCosts" | "byMonth">> {
  const common = { rules, pools: setup.pools };
  if (byMonth === undefined || timeline === undefined) {
    const counts = present(plan.search.counts, "there is a plan");
    const isSearched = byPlacement === undefined && Object.keys(scaledTo ?? {}).length === 0;
    const ruleCosts = await ruleCostsOf({ ...common, planner, counts, isSearched, owned: {} });
    return ruleCosts ? { ruleCosts } : {};
  }
  const { peak: month, length } = byMonth;
  if (month === undefined) return {};
  const atPeak = await ruleCostsOf({
    ...common,
    planner: timeline.plannerIn(month),
    counts: present(byMonth.months[month], "the peak is a planned month").counts,
    isSearched: false,
    owned: countsBy(supply, (pool) => Math.max(minimumOf(pool), leftOfToday(pool, month))),
  });
  if (atPeak === undefined) return {};
  const today = plannerWithout(atPeak.dearest.rules, { ...common, planner: timeline.today });
  const months = { timeline: new Timeline(today, setup.model, timeline.projection), pools: supply, length };
  const { steps } = await cheapestSchedule(months);
  const monthsWithout = totalsOfMonths(months, steps);
  if (monthsWithout === undefined) return { ruleCosts: { month, ...atPeak } };
  const nodesMax = Math.max(0, nodesForDearest(atPeak, supply));
  return {
    ruleCosts: { month, ...atPeak, monthsWithout },
    byMonth: { ...byMonth, orders: withRuleNodes(byMonth, supply, steps, nodesMax) },
  };
}

/** `nodesMax` is what the rule costs at the peak. Any further difference comes from a simulation. */
function withRuleNodes(
  { orders, months }: MonthlyPlan,
  pools: readonly SupplyPool[],
  without: readonly MonthStep[],
  nodesMax: number,
): NodeOrder[] {
  const excessIn = (month: number, among: readonly SupplyPool[]): number => {
    if (month === 0) return 0;
    const [planned = 0, needed = 0] = [months[month], without[month - 1]].map((step) =>
      workersIn(among, present(step, "both schedules have all months").counts),
    );
    return Math.min(nodesMax, Math.max(0, planned - needed));
  };
  const assigned: NodeOrder[] = [];
  for (const order of orders) {
    const { group } = present(
      pools.find(({ name }) => name === order.pool),
      "an order is for a pool",
    );
    // The other schedule can use other kinds of node, so both the kind and all nodes together must be above it.
    const open = [pools.filter((pool) => pool.group === group), pools].map((among) =>
      assigned
        .filter(({ month, pool }) => month === order.month && among.some(({ name }) => name === pool))
        .reduce(
          (left, { ruleNodes = 0 }) => left - ruleNodes,
          excessIn(order.month, among) - excessIn(order.month - 1, among),
        ),
    );
    const ruleNodes = Math.min(order.nodes, ...open);
    assigned.push(ruleNodes > 0 ? { ...order, ruleNodes } : order);
  }
  return assigned;
}
