/** The table `orders.csv` of a plan over several months. */

import { isoMonthText } from "../../base/units/calendar.ts";
import type { MonthlyPlan } from "../../capacity/months/plan-months.ts";
import type { MultiPoolPlan } from "../../capacity/multi-pool-report.ts";
import type { CapacityPlan } from "../../capacity/plan-capacity.ts";
import { centreOfPool } from "../../placement/pools/counts.ts";
import { moneyOf } from "../plan/money.ts";
import { neededFor } from "../plan/month-tables.ts";
import type { CsvCell } from "./csv.ts";
import { planCsv } from "./plan-csv.ts";

const COLUMNS = [
  "orderByMonth",
  "orderByDate",
  "month",
  "date",
  "action",
  "pool",
  "type",
  "nodes",
  "unitPrice",
  "price",
  "monthlyCost",
  "termMonths",
  "currency",
  "neededFor",
] as const;

type Row = Partial<Record<(typeof COLUMNS)[number], CsvCell | undefined>> & {
  readonly orderByMonth: number;
  readonly month: number;
};

/** One row for each pool's purchase or growth, and one for each commitment. `price` is what signing it costs in all. */
export function ordersCsv(
  { report, terms, displayNames }: MultiPoolPlan & Pick<CapacityPlan, "displayNames">,
  plan: MonthlyPlan,
): string {
  const money = moneyOf(report);
  const poolOf = (pool: string | undefined) => report.pools.find(({ name }) => name === pool);
  const monthly = (hourly: number): number | undefined => (money.isMonthly ? money.shown(hourly) : undefined);
  const orders = plan.orders.map((order): Row => {
    const { pool, ownership, nodes, month, orderBy, purchase } = order;
    const own = plan.procurement[pool];
    return {
      orderByMonth: orderBy,
      month,
      action: ownership === "owned" ? "buy" : "rent",
      pool,
      type: poolOf(pool)?.type,
      nodes,
      unitPrice: own?.ownership === "owned" ? own.purchasePrice : undefined,
      price: purchase,
      // A commitment may already pay for a rented node.
      monthlyCost:
        own?.ownership === "rented" && own.commitment
          ? undefined
          : monthly(nodes * (poolOf(pool)?.price ?? 0)),
      neededFor: neededFor(order, report, terms),
    };
  });
  const commitments = plan.commitments.map(
    ({ pools, nodes, month, termMonths, plannedMonths, committedPrice }): Row => ({
      orderByMonth: month,
      month,
      action: "commit",
      pool: pools.join(" "),
      type: poolOf(pools[0])?.type,
      nodes,
      unitPrice: monthly(committedPrice * termMonths),
      price: monthly(nodes * committedPrice * termMonths),
      monthlyCost: monthly(nodes * committedPrice),
      termMonths,
      neededFor:
        plannedMonths < termMonths ? `base load, known for ${plannedMonths} of the months` : "base load",
    }),
  );
  const rows = [...commitments, ...orders]
    .sort((a, b) => a.orderByMonth - b.orderByMonth)
    .map((row): Row => {
      const dates = { orderByDate: dateOf(plan, row.orderByMonth), date: dateOf(plan, row.month) };
      return { ...row, ...dates, currency: report.currency };
    });
  const cells = rows.map((row) => COLUMNS.map((column) => row[column] ?? null));
  return planCsv([COLUMNS, ...cells], displayNames, (cell) => cell("pool").split(" ").map(centreOfPool));
}

export function dateOf({ start }: MonthlyPlan, month: number | undefined): CsvCell {
  // Without years, January is 0, and today has no number if the plan starts then.
  return start === undefined || month === undefined || start + month < 1
    ? null
    : isoMonthText(start + month - 1);
}
