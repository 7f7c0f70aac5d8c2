/** What the user must act on in a plan over several months. None of it changes the label. */

import { sum } from "d3-array";
import { counted } from "../../base/text-table.js";
import { groupedBy } from "../../base/units/lists.js";
import { listText } from "../../base/words.js";
import type { MonthlyPlan } from "../../capacity/months/plan-months.js";
import type { MultiPoolReport } from "../../capacity/multi-pool-report.js";
import { costToday } from "./money.js";
import { monthName } from "./months.js";
import { shortfallText, type Terms } from "./words.js";

export function monthNotes(report: MultiPoolReport, plan: MonthlyPlan, terms: Terms): string[] {
  const short = plan.months.find(({ missing }) => missing !== undefined);
  const raises = plan.projection.exceptions.maxReplicas;
  const raised = raises.map(({ workload, now, needed }) => `${workload} from ${now} to ${needed}`);
  return [
    short?.limit !== undefined && `In ${monthName(plan, short.month)}, ${shortfallText(short.limit, terms)}.`,
    raises.length > 0 &&
      `Before ${monthName(plan, Math.min(...raises.map(({ month }) => month)))}, raise the maxReplicas of ${listText(raised, 2)}.`,
    ...autoscalerLines(plan),
    costToday(report) === undefined &&
      plan.months.length > 1 &&
      `The plan replaces today's nodes that have no price in ${monthName(plan, 1)}. Give them a price to compare keeping them.`,
    ...retirementLines(report, plan),
    ...maximumLines(plan),
  ].filter((line) => line !== false);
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
