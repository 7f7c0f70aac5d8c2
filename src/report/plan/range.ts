/** Says how the cost and the first order change if growth is lower or higher. */

import { sum } from "d3-array";
import { counted } from "../../base/text-table.ts";
import { boundsText, listText, rangeText } from "../../base/words.ts";
import type { GrowthCase, MonthlyPlan } from "../../capacity/months/plan-months.ts";
import type { MultiPoolReport } from "../../capacity/multi-pool-report.ts";
import { workersIn } from "../../capacity/pools.ts";
import type { Note } from "../data/report.ts";
import type { Money } from "./money.ts";
import { firstDayText, monthName, periodText, totalOf } from "./months.ts";
import { purchasesOf } from "./purchases.ts";
import { percent } from "./words.ts";

export function rangeNote(report: MultiPoolReport, plan: MonthlyPlan, money: Money): Note | undefined {
  const [lower, higher] = plan.range ?? [];
  if (lower === undefined || higher === undefined) return undefined;
  const months = plan.months.slice(1).map(({ counts, cost, missing }) => ({
    nodes: workersIn(report.pools, counts),
    cost,
    isShort: missing !== undefined,
  }));
  const cases: GrowthCase[] = [lower, { ...plan, change: 0, months }, higher];
  const isComplete = (one: GrowthCase): boolean => one.months.length === plan.length;
  const isBuying = cases.some((one) => purchasesOf(one).nodes > 0);
  const columns: [heading: string, isShown: boolean, cell: (one: GrowthCase) => string][] = [
    [
      "GROWTH",
      true,
      ({ change }) =>
        change === 0 ? "as given" : `${percent(Math.abs(change))} ${change < 0 ? "lower" : "higher"}`,
    ],
    [
      "MOST NODES",
      true,
      (one) => (isComplete(one) ? String(Math.max(...one.months.map(({ nodes }) => nodes))) : ""),
    ],
    [
      "PURCHASES",
      isBuying && cases.every((one) => purchasesOf(one).cost !== undefined),
      (one) => (isComplete(one) ? money.whole(purchasesOf(one).cost ?? 0) : ""),
    ],
    [
      "TOTAL COST",
      money.isMonthly,
      (one) => (isComplete(one) ? money.format(totalOf(one.months, money)) : ""),
    ],
    [
      "FIRST ORDER",
      true,
      (one) =>
        isComplete(one)
          ? firstOrderText(plan, one)
          : `no nodes are enough in ${monthName(plan, one.months.length + 1, "short")}`,
    ],
  ];
  const shown = columns.filter(([, isShown]) => isShown);
  const table = {
    header: shown.map(([heading]) => heading),
    rows: cases.map((one) => shown.map(([, , cell]) => cell(one))),
    gap: 2,
    endsWithText: true,
  };
  const late = [lower, higher].flatMap((one) => lateLines(plan, one));
  const text = [summaryOf(plan, cases, money), ...late].join(" ");
  return { text, table, ...(late.length > 0 && { health: "degraded" }) };
}

/** If the same months are short with the given growth, the plan's own warning names them. */
function lateLines(plan: MonthlyPlan, { change, months }: GrowthCase): string[] {
  const short = months.flatMap(({ isShort }, index) => (isShort ? index + 1 : []));
  if (short.every((month) => plan.months[month]?.missing !== undefined)) return [];
  const when = listText(short.map((month) => monthName(plan, month)));
  return [`With ${change < 0 ? "less" : "more"} growth, even an immediate order is too late for ${when}.`];
}

function summaryOf(plan: MonthlyPlan, cases: readonly GrowthCase[], money: Money): string {
  const head = `With ${percent(cases.at(-1)?.change ?? 0)} less or more growth, by placement`;
  if (cases.some(({ months }) => months.length < plan.length))
    return `${head}, some months have no nodes that are enough.`;
  const most = cases.map(({ months }) => Math.max(...months.map(({ nodes }) => nodes)));
  const totals = cases.map(({ months }) => totalOf(months, money));
  const due = cases.flatMap((one) => purchasesOf(one).first?.orderBy ?? []);
  const earliest =
    due.length === 0 ? "" : `, and the earliest order is due by ${firstDayText(plan, Math.min(...due))}`;
  if (!money.isMonthly) return `${head}, the peak takes ${rangeText(most, "node")}${earliest}.`;
  return `${head}, ${periodText(plan)} cost${plan.length === 12 || plan.length === 1 ? "s" : ""} ${boundsText(totals, money.format)}${earliest}.`;
}

/** A purchase or a commitment matters more than the next rented node. */
function firstOrderText(plan: MonthlyPlan, one: GrowthCase): string {
  const short = one.months.filter(({ isShort }) => isShort).length;
  const late = short === 0 ? "" : `; ${counted(short, "month")} short`;
  const committed = sum(one.commitments, ({ month, nodes }) => (month === 1 ? nodes : 0));
  const { first } = purchasesOf(one);
  if (first === undefined && committed > 0) return `commit to ${committed}${late}`;
  const orderBy = first?.orderBy ?? one.orders[0]?.orderBy;
  if (orderBy === undefined) return `none${late}`;
  const nodes = first?.nodes ?? sum(one.orders, (order) => (order.orderBy === orderBy ? order.nodes : 0));
  return `${nodes} by ${monthName(plan, orderBy, "short")}${late}`;
}
