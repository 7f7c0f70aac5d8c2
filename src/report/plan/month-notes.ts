/** What the user must act on in a plan over several months. None of it changes the label. */

import { sum } from "d3-array";
import { counted } from "../../base/text-table.ts";
import { listText } from "../../base/words.ts";
import type { MonthlyPlan } from "../../capacity/months/plan-months.ts";
import type { MultiPoolReport } from "../../capacity/multi-pool-report.ts";
import { costToday } from "./money.ts";
import { monthName } from "./months.ts";
import { shortfallText, type Terms } from "./words.ts";

/** Each note is a sentence. Month 0 of a plan is today, and month 1 is the first that it can change. */
export function monthNotes(report: MultiPoolReport, plan: MonthlyPlan, terms: Terms): string[] {
  return [
    ...shortfallNotes(plan, terms),
    ...maxReplicasNotes(plan),
    ...autoscalerNotes(plan),
    ...unpricedNotes(report, plan),
    ...retirementNotes(report, plan),
    ...maximumSizeNotes(plan),
  ];
}

function shortfallNotes(plan: MonthlyPlan, terms: Terms): string[] {
  const firstShort = plan.months.find(({ missing }) => missing !== undefined);
  if (firstShort?.limit === undefined) return [];
  return [`In ${monthName(plan, firstShort.month)}, ${shortfallText(firstShort.limit, terms)}.`];
}

function maxReplicasNotes(plan: MonthlyPlan): string[] {
  const raises = plan.projection.exceptions.maxReplicas;
  if (raises.length === 0) return [];
  const firstMonth = monthName(plan, Math.min(...raises.map(({ month }) => month)));
  const changes = raises.map(({ workload, now, needed }) => `${workload} from ${now} to ${needed}`);
  return [`Before ${firstMonth}, raise the maxReplicas of ${listText(changes, 2)}.`];
}

/** Names the rented pools that outgrow their node autoscaler's maximum, each with the largest size that it needs. */
function autoscalerNotes(plan: MonthlyPlan): string[] {
  const outgrown = Object.entries(plan.procurement).flatMap(([pool, procurement]) => {
    const max = procurement.ownership === "rented" ? procurement.autoscalerMax : undefined;
    if (max === undefined) return [];
    const plannedCounts = plan.months.slice(1).map(({ counts }) => counts[pool] ?? 0);
    const firstIndex = plannedCounts.findIndex((count) => count > max);
    return firstIndex < 0 ? [] : { month: firstIndex + 1, need: `${Math.max(...plannedCounts)} in ${pool}` };
  });
  if (outgrown.length === 0) return [];
  const firstMonth = monthName(plan, Math.min(...outgrown.map(({ month }) => month)));
  const needs = listText(outgrown.map(({ need }) => need));
  return [`Before ${firstMonth}, raise the node autoscaler's max to ${needs}.`];
}

function unpricedNotes(report: MultiPoolReport, plan: MonthlyPlan): string[] {
  if (costToday(report) !== undefined || plan.months.length <= 1) return [];
  return [
    `The plan replaces today's nodes that have no price in ${monthName(plan, 1)}. Give them a price to compare keeping them.`,
  ];
}

/** Counts the owned machines that the plan does not have even in month 1. */
function retirementNotes({ pools, now }: MultiPoolReport, plan: MonthlyPlan): string[] {
  const ownedPools = pools.flatMap(({ name, max, priced }) => {
    const procurement = plan.procurement[name];
    // `unpricedNotes` is about a pool that is replaced for want of a price.
    if (procurement?.ownership !== "owned" || (priced === "none" && max === 0)) return [];
    const retired = sum(procurement.endOfLife, ({ month, nodes }) => (month < 0 ? nodes : 0));
    return { name, retired, excess: (now[name] ?? 0) - retired - max };
  });
  const retiredCount = sum(ownedPools, ({ retired }) => retired);
  const oversized = ownedPools.filter(({ excess }) => excess > 0);
  const excessCount = sum(oversized, ({ excess }) => excess);
  const firstMonth = monthName(plan, 1);
  return [
    retiredCount > 0 &&
      `${counted(retiredCount, "node is", "nodes are")} already past the end of life, and the plan has none of them in ${firstMonth}.`,
    excessCount > 0 &&
      `The plan gives up ${counted(excessCount, "owned node")} in ${firstMonth}, above the maximum size of ${listText(oversized.map(({ name }) => name))}.`,
  ].filter((note) => note !== false);
}

/** Names the pools that reach their maximum size first, and counts the others. */
function maximumSizeNotes(plan: MonthlyPlan): string[] {
  const month = plan.atMaximum[0]?.month;
  if (month === undefined) return [];
  const earliest = plan.atMaximum.filter((reached) => reached.month === month);
  const laterCount = plan.atMaximum.length - earliest.length;
  const pools = listText(earliest.map(({ pool, max }) => `${pool} (${max})`));
  const later = laterCount === 0 ? "" : `, and later by ${counted(laterCount, "more pool")}`;
  return [`In ${monthName(plan, month)}, the maximum size is reached by ${pools}${later}.`];
}
