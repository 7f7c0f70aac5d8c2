/** The numbers and charts of a plan over several months, and its table `plan.csv`. */

import { greatest, sum } from "d3-array";
import { counted } from "../../base/text-table.ts";
import type { Commitment } from "../../capacity/months/costs.ts";
import type { MonthlyPlan, PlannedMonth } from "../../capacity/months/plan-months.ts";
import type { MultiPoolPlan } from "../../capacity/multi-pool-report.ts";
import type { CapacityPlan } from "../../capacity/plan-capacity.ts";
import { workersIn } from "../../capacity/pools.ts";
import { runningCostOf } from "../plan/budget.ts";
import { type Money, moneyOf } from "../plan/money.ts";
import { limitText, monthName, orderMonth, totalOf } from "../plan/months.ts";
import { purchasesOf } from "../plan/purchases.ts";
import { unitOf } from "../plan/resources.ts";
import type { CsvCell } from "./csv.ts";
import type { PlanFigures } from "./plan.ts";
import { planCsv } from "./plan-csv.ts";
import { chartsOf, isCostKnown, limitingPools } from "./plan-months-charts.ts";
import { dateOf } from "./plan-orders.ts";
import type { LargeNumber } from "./report.ts";

export function monthsFigures(found: MultiPoolPlan, plan: MonthlyPlan): PlanFigures {
  const money = moneyOf(found.report);
  return { numbers: numbersOf(found, plan, money), charts: chartsOf(found, plan, money) };
}

/** One row for each month, and one column for each pool that ever has nodes. Month 0 is today. */
export function monthsCsv(
  found: MultiPoolPlan & Pick<CapacityPlan, "displayNames">,
  plan: MonthlyPlan,
): string {
  const { report, terms } = found;
  const money = moneyOf(report);
  const { months, resource } = plan;
  const pools = report.pools.filter(({ name }) => months.some(({ counts }) => (counts[name] ?? 0) > 0));
  const { unit, amount } = unitOf(resource);
  const columns: [name: string, cell: (month: PlannedMonth) => CsvCell][] = [
    ["month", ({ month }) => month],
    ["date", ({ month }) => dateOf(plan, month)],
    ["pods", ({ pods }) => pods],
    ["nodes", ({ counts }) => workersIn(report.pools, counts)],
    ["cost", ({ month, cost }) => (isCostKnown(report, month, money) ? money.shown(cost) : null)],
    ["currency", () => report.currency],
    ["orderByMonth", (month) => orderMonth(plan, month) ?? null],
    ["orderByDate", (month) => dateOf(plan, orderMonth(plan, month))],
    ["limitedBy", ({ limit }) => (limit ? limitText(limit, terms) : null)],
    ["resource", () => resource],
    ["unit", () => unit],
    ["requested", ({ requested }) => amount(requested)],
    ["capacityAfterLoss", ({ capacity }) => amount(capacity)],
    ...pools.map(({ name, type }): (typeof columns)[number] => [
      type === undefined ? name : `${name} (${type})`,
      ({ counts }) => counts[name] ?? 0,
    ]),
    ["resourcePools", () => limitingPools(found, plan).join(" ")],
    ["missingNodes", ({ missing = {} }) => sum(Object.values(missing))],
    ["committedNodes", ({ month }) => sum(plan.commitments, (one) => (isInTerm(one, month) ? one.nodes : 0))],
    [
      "purchases",
      ({ month }) => purchasesOf({ orders: plan.orders.filter((one) => one.month === month) }).cost ?? null,
    ],
    ["runningCost", (month) => runningCostOf(plan, month, money) ?? null],
  ];
  return planCsv(
    [columns.map(([name]) => name), ...months.map((month) => columns.map(([, cell]) => cell(month)))],
    found.displayNames,
    (cell) => [cell("limitedBy")],
  );
}

function isInTerm({ month: first, termMonths }: Commitment, month: number): boolean {
  return first <= month && month < first + termMonths;
}

function numbersOf({ report }: MultiPoolPlan, plan: MonthlyPlan, money: Money): LargeNumber[] {
  const { months, lasts, length } = plan;
  const [today, ...planned] = months;
  // Of the months with the most nodes, the text names the one with the most load.
  const peakFirst = [...planned.filter(({ month }) => month === plan.peak), ...planned];
  const largest = greatest(peakFirst, ({ counts }) => workersIn(report.pools, counts));
  if (today === undefined || largest === undefined) return [];
  const name = monthName(plan, largest.month);
  const { nodes, cost } = purchasesOf(plan);
  const total: LargeNumber = {
    label: `Cost of ${counted(planned.length, "month")}`,
    value: money.format(totalOf(planned, money) + planned.length * money.fixed),
    notes: [
      `${monthName(plan, 1, "short")} to ${monthName(plan, planned.length, "short")}`,
      ...(cost ? ["with purchases spread over their lifetime"] : []),
    ],
  };
  const monthly: LargeNumber = {
    label: `Cost in ${name}`,
    value: money.amount(largest.cost),
    notes: isCostKnown(report, 0, money) ? [`${money.amount(today.cost)} today`] : [],
  };
  const purchases = cost && { label: "Purchases", value: money.whole(cost), notes: [counted(nodes, "node")] };
  return [
    ...(purchases ? [purchases] : []),
    ...(money.isMonthly ? [total] : []),
    ...(money.isPriced && !purchases ? [monthly] : []),
    {
      label: `Nodes in ${name}`,
      value: String(workersIn(report.pools, largest.counts)),
      notes: [`${workersIn(report.pools, today.counts)} today`],
    },
    {
      label: "Today's nodes last",
      value: counted(lasts, "month"),
      notes: lasts === length ? ["the whole plan"] : [],
      ...(lasts === 0 && { health: "down" }),
    },
  ];
}
