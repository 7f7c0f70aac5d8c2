/** What the user must act on in a plan over several months. */

import { sum } from "d3-array";
import { counted } from "../../base/text-table.js";
import { groupedBy } from "../../base/units/lists.js";
import { listText } from "../../base/words.js";
import type { MonthlyPlan } from "../../capacity/months/plan-months.js";
import type { MultiPoolReport } from "../../capacity/multi-pool-report.js";
import { costToday, moneyOf } from "./money.js";
import { monthName } from "./months.js";
import { shortfallText, type Terms } from "./words.js";

export function monthWarnings(report: MultiPoolReport, plan: MonthlyPlan, terms: Terms): string[] {
  return [
    ...lateLines(plan, terms),
    ...unmanagedLines(plan),
    ...unpricedLines(report, plan),
    ...retirementLines(report, plan),
    ...maximumLines(plan),
    ...autoscalerLines(plan),
  ];
}

function lateLines(plan: MonthlyPlan, terms: Terms): string[] {
  const short = plan.months.filter(({ missing }) => missing !== undefined);
  const [first] = short;
  if (first === undefined) return [];
  const names = short.map(({ month }) => monthName(plan, month));
  const isUnbroken = short.length > 2 && short.every(({ month }, index) => month === first.month + index);
  const when = isUnbroken ? `From ${names[0]} to ${names.at(-1)}` : `In ${listText(names)}`;
  const most = Math.max(...short.map(({ missing = {} }) => sum(Object.values(missing))));
  const effect =
    first.limit === undefined
      ? ""
      : ` ${short.length === 1 ? "Then" : `In ${names[0]}`}, ${shortfallText(first.limit, terms)}.`;
  return [
    `${when}, ${short.length > 1 && most > 1 ? "up to " : ""}${counted(most, "node is", "nodes are")} missing, because of the lead time.${effect}`,
  ];
}

function unmanagedLines({ projection }: MonthlyPlan): string[] {
  const { unmanaged } = projection.exceptions;
  if (unmanaged.length === 0) return [];
  return [
    `The plan may be too small, because it has no growth for ${listText(unmanaged, 2)}: the input has the pods, but no workload for them.`,
  ];
}

function unpricedLines(report: MultiPoolReport, plan: MonthlyPlan): string[] {
  const { unpriced } = moneyOf(report);
  if (unpriced.length > 0)
    return [
      `The choice and the costs are not reliable, because there is no price for ${listText(unpriced)}.`,
    ];
  if (costToday(report) !== undefined || plan.months.length === 1) return [];
  return [
    `The plan replaces today's nodes that have no price in ${monthName(plan, 1)}. Give them a price to compare keeping them.`,
  ];
}

/** Owned machines that the plan does not have even in month 1. */
function retirementLines({ pools, now }: MultiPoolReport, plan: MonthlyPlan): string[] {
  const owned = pools.flatMap(({ name, max, priced }) => {
    const own = plan.procurement[name];
    if (own?.ownership !== "owned" || (priced === "none" && max === 0)) return [];
    const ended = sum(own.endOfLife, ({ month, nodes }) => (month < 0 ? nodes : 0));
    return { name, ended, excess: (now[name] ?? 0) - ended - max };
  });
  const ended = sum(owned, (one) => one.ended);
  const over = owned.filter(({ excess }) => excess > 0);
  const first = monthName(plan, 1);
  return [
    ended > 0 &&
      `${counted(ended, "node is", "nodes are")} already past the end of life, and the plan has none of them in ${first}.`,
    over.length > 0 &&
      `The plan gives up ${counted(
        sum(over, ({ excess }) => excess),
        "owned node",
      )} in ${first}, above the maximum size of ${listText(over.map(({ name }) => name))}.`,
  ].filter((line) => line !== false);
}

function maximumLines(plan: MonthlyPlan): string[] {
  return [...groupedBy(plan.atMaximum, ({ month }) => month)].slice(0, 1).map(([month, first]) => {
    const later = plan.atMaximum.length - first.length;
    const pools = listText(first.map(({ pool, max }) => `${pool} (${max})`));
    const more = later === 0 ? "" : `, and later by ${counted(later, "more pool")}`;
    return `In ${monthName(plan, month)}, the maximum size is reached by ${pools}${more}.`;
  });
}

function autoscalerLines(plan: MonthlyPlan): string[] {
  const exceeded = Object.entries(plan.procurement).flatMap(([pool, terms]) => {
    const max = terms.ownership === "rented" ? terms.autoscalerMax : undefined;
    const counts = plan.months.slice(1).map((month) => month.counts[pool] ?? 0);
    const month = 1 + counts.findIndex((count) => max !== undefined && count > max);
    return month === 0 ? [] : { month, text: `${Math.max(...counts)} in ${pool}` };
  });
  if (exceeded.length === 0) return [];
  const first = monthName(plan, Math.min(...exceeded.map(({ month }) => month)));
  return [
    `Before ${first}, raise the node autoscaler's max to ${listText(exceeded.map(({ text }) => text))}.`,
  ];
}
