/** The numbers and charts of a plan over several months, and its table `plan.csv`. */

import { counted } from "../../base/text-table.js";
import { isoMonthText } from "../../base/units/calendar.js";
import type { MonthlyPlan, PlannedMonth } from "../../capacity/months/plan-months.js";
import type { MultiPoolPlan } from "../../capacity/multi-pool.js";
import { workersIn } from "../../capacity/pools.js";
import { type Money, moneyOf } from "../plan/money.js";
import { limitText, monthName, orderMonth, totalOf } from "../plan/months.js";
import { unitOf } from "../plan/resources.js";
import { type CsvCell, csvText } from "./csv.js";
import type { PlanFigures } from "./plan.js";
import { chartsOf, isCostKnown, limitingPools } from "./plan-months-charts.js";
import type { LargeNumber } from "./report.js";

export function monthsFigures(found: MultiPoolPlan, plan: MonthlyPlan): PlanFigures {
  const money = moneyOf(found.report);
  return { numbers: numbersOf(found, plan, money), charts: chartsOf(found, plan, money) };
}

/** One row for each month, and one column for each pool that ever has nodes. Month 0 is today. */
export function monthsCsv(found: MultiPoolPlan, plan: MonthlyPlan): string {
  const { report, terms } = found;
  const money = moneyOf(report);
  const { start, months, resource } = plan;
  const pools = report.pools.filter(({ name }) => months.some(({ counts }) => (counts[name] ?? 0) > 0));
  const dateOf = (month: number | undefined): CsvCell =>
    start === undefined || month === undefined || start + month < 1 ? null : isoMonthText(start + month - 1);
  const { unit, amount } = unitOf(resource);
  const columns: [name: string, cell: (month: PlannedMonth) => CsvCell][] = [
    ["month", ({ month }) => month],
    ["date", ({ month }) => dateOf(month)],
    ["pods", ({ pods }) => pods],
    ["nodes", ({ counts }) => workersIn(report.pools, counts)],
    ["cost", ({ month, cost }) => (isCostKnown(report, month, money) ? money.shown(cost) : null)],
    ["currency", () => report.currency],
    ["orderByMonth", (month) => orderMonth(plan, month) ?? null],
    ["orderByDate", (month) => dateOf(orderMonth(plan, month))],
    ["limitedBy", ({ limit }) => (limit ? limitText(limit, terms) : null)],
    ["resource", () => resource],
    ["unit", () => unit],
    ["requested", ({ requested }) => amount(requested)],
    ["capacityAfterLoss", ({ capacity }) => amount(capacity)],
    ["resourcePools", () => limitingPools(found, plan).join(" ")],
    ...pools.map(({ name, type }): (typeof columns)[number] => [
      type === undefined ? name : `${name} (${type})`,
      ({ counts }) => counts[name] ?? 0,
    ]),
  ];
  return csvText([
    columns.map(([name]) => name),
    ...months.map((month) => columns.map(([, cell]) => cell(month))),
  ]);
}

function numbersOf({ report }: MultiPoolPlan, plan: MonthlyPlan, money: Money): LargeNumber[] {
  const { months, lasts, length } = plan;
  const [today, last] = [months[0], months.at(-1)];
  if (today === undefined || last === undefined || last === today) return [];
  const name = monthName(plan, last.month);
  const total: LargeNumber = {
    label: `Cost of ${counted(last.month, "month")}`,
    value: money.format(totalOf(months.slice(1), money)),
    notes: [`${monthName(plan, 1, "short")} to ${monthName(plan, last.month, "short")}`],
  };
  const monthly: LargeNumber = {
    label: `Cost in ${name}`,
    value: money.amount(last.cost),
    notes: isCostKnown(report, 0, money) ? [`${money.amount(today.cost)} today`] : [],
  };
  return [
    ...(money.isMonthly ? [total] : []),
    ...(money.isPriced ? [monthly] : []),
    {
      label: `Nodes in ${name}`,
      value: String(workersIn(report.pools, last.counts)),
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
