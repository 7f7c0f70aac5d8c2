/** The numbers and charts of a plan over several months, and its table `plan.csv`. */

import { counted } from "../../base/text-table.js";
import { isoMonthText } from "../../base/units/calendar.js";
import { capitalised } from "../../base/words.js";
import type { MonthlyPlan, PlannedMonth } from "../../capacity/months/plan-months.js";
import type { MultiPoolPlan } from "../../capacity/multi-pool.js";
import { workersIn } from "../../capacity/pools.js";
import { costToday, type Money, moneyOf } from "../plan/money.js";
import { limitText, monthName, orderMonth, totalOf } from "../plan/months.js";
import { nodesText } from "../plan/multi-pool.js";
import { lossesText } from "../plan/words.js";
import type { AnyChart, ResponseLine } from "./chart-types.js";
import { type CsvCell, csvText } from "./csv.js";
import { exactEstimate } from "./estimate.js";
import type { PlanFigures } from "./plan.js";
import type { LargeNumber } from "./report.js";

export function monthsFigures(found: MultiPoolPlan, plan: MonthlyPlan): PlanFigures {
  const money = moneyOf(found.report);
  return { numbers: numbersOf(found, plan, money), charts: chartsOf(found, plan, money) };
}

/** One row for each month, and one column for each pool that ever has nodes. Month 0 is today. */
export function monthsCsv({ report, terms }: MultiPoolPlan, plan: MonthlyPlan): string {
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

function isCostKnown(report: MultiPoolPlan["report"], month: number, money: Money): boolean {
  return money.isPriced && (month > 0 || costToday(report) !== undefined);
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

function chartsOf({ report, terms }: MultiPoolPlan, plan: MonthlyPlan, money: Money): AnyChart[] {
  const { months, resource } = plan;
  if (months.length < 2) return [];
  const line = (name: string, valueIn: (month: PlannedMonth) => number | null): ResponseLine => ({
    name,
    isJoined: true,
    points: months.map((month) => ({
      x: month.month,
      estimate: exactEstimate(valueIn(month)),
      details: [`${counted(month.pods, "pod")} on ${nodesText(report, month.counts, terms)}`],
    })),
  });
  const common = {
    type: "response",
    hasSteps: true,
    xTitle: "month",
    categories: months.map(({ month }) =>
      plan.start === undefined && month > 0 ? String(month) : monthName(plan, month, "short"),
    ),
    covers: [0],
  } as const;
  const { unit, amount } = unitOf(resource);
  const capacity = report.survive.length === 0 ? "capacity" : "capacity after a loss";
  const loss =
    report.survive.length === 0 ? "" : `, after the worst loss of ${lossesText(report.survive, terms)}`;
  const nodes = line("nodes", ({ counts }) => workersIn(report.pools, counts));
  const cost = line("cost", ({ month, cost }) =>
    isCostKnown(report, month, money) ? money.shown(cost) : null,
  );
  return [
    {
      ...common,
      title: `Demand and ${capacity}: ${resource === "cpu" ? "CPU" : resource} (${unit})`,
      note: `What the pods request, and what the nodes have left beside their DaemonSets${loss}.`,
      unit,
      lines: [
        line(capacity, (month) => amount(month.capacity)),
        line("demand", (month) => amount(month.requested)),
      ],
    },
    {
      ...common,
      title: money.isMonthly ? "Monthly cost" : capitalised(money.isPriced ? cost.name : nodes.name),
      note: "Nodes count from the start of the month that needs them.",
      ...(money.isPriced
        ? { unit: "money", currency: money.prefix, lines: [cost] }
        : { unit: "nodes", lines: [nodes] }),
    },
  ];
}

const GIB = 1024 * 1024 * 1024;

function unitOf(resource: string): { readonly unit: string; readonly amount: (value: number) => number } {
  const isBytes = /^(?:memory|ephemeral-storage|hugepages-)/.test(resource);
  const [unit, size] = resource === "cpu" ? ["cores", 1000] : isBytes ? ["GiB", GIB] : ["count", 1];
  return { unit, amount: (value) => Math.round((100 * value) / size) / 100 };
}
