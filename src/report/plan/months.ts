/** Phrases that the parts of a plan over several months share. */

import { qualifiedName } from "../../base/metrics/subject.ts";
import { hasYear, monthText } from "../../base/units/calendar.ts";
import { lossText } from "../../capacity/detail-text.ts";
import type { MonthlyPlan, PlannedMonth } from "../../capacity/months/plan-months.ts";
import type { PlanPool, PricedPools } from "../../capacity/pools.ts";
import type { FitResult } from "../../placement/pools/plan-cluster.ts";
import { constraintsOf } from "../phrases/constraints.ts";
import type { Money } from "./money.ts";
import type { Terms } from "./words.ts";

/** For example `month 8` or `August 2027`. */
export function monthName(plan: MonthlyPlan, month: number, form?: "short"): string {
  if (month === 0) return "today";
  return hasNames(plan) ? monthText(plan.start + month - 1, form) : `month ${month}`;
}

/** Names without a year would repeat in a plan of more than a year. */
function hasNames(plan: MonthlyPlan): plan is MonthlyPlan & { start: number } {
  return plan.start !== undefined && (hasYear(plan.start) || plan.length <= 12);
}

/** Sums the figures that are shown for the months, so that the reader can check the total. */
export function totalOf(months: readonly Pick<PlannedMonth, "cost">[], money: Money): number {
  return months.reduce((sum, { cost }) => sum + money.shown(cost), 0);
}

/** For example `1 March 2027`, or `the start of month 3`. */
export function firstDayText(plan: MonthlyPlan, month: number): string {
  return `${hasNames(plan) ? "1" : "the start of"} ${monthName(plan, month)}`;
}

/** For example `the year` or `the 18 months`. */
export function periodText({ months, obstacle }: MonthlyPlan): string {
  const length = months.length - 1;
  if (obstacle !== undefined) return length === 1 ? "the first month" : `the first ${length} months`;
  return length === 12 ? "the year" : length === 1 ? "the month" : `the ${length} months`;
}

/** Returns the month by whose start the first of a month's nodes must be ordered, if they have a lead time. */
export function orderMonth(
  { orders, procurement }: MonthlyPlan,
  { month }: PlannedMonth,
): number | undefined {
  return orders.find((order) => order.month === month && procurement[order.pool]?.leadMonths !== undefined)
    ?.orderBy;
}

/** The pools that have the same kind of node in different zones. */
export interface NodeKind {
  readonly name: string;
  readonly pools: readonly PlanPool[];
}

/** Returns the kinds that the plan uses. Each is named after its machine type, unless another has that type too. */
export function kindsOf(report: PricedPools, { months }: MonthlyPlan): NodeKind[] {
  const groups = [...Map.groupBy(report.pools, ({ group }) => group)].filter(([, pools]) =>
    months.some(({ counts }) => pools.some(({ name }) => counts[name])),
  );
  const types = groups.map(([, [pool]]) => pool?.type);
  return groups.map(([group, pools], index) => {
    const type = types[index];
    return {
      name: type !== undefined && types.indexOf(type) === types.lastIndexOf(type) ? type : group,
      pools,
    };
  });
}

/** For example `cpu, zone a lost`. */
export function limitText(
  { lost, duringDrain, drain, left, rule, gathering }: FitResult,
  terms: Terms,
): string {
  if (gathering !== undefined) return `replicas of ${qualifiedName(gathering.of)}`;
  if (rule !== undefined) return rule;
  const reason = left.length === 0 ? "simulation" : (constraintsOf(left)[0]?.reason ?? "Pending pods");
  const when =
    lost === undefined
      ? drain
        ? ", in a drain"
        : ""
      : `, ${lossText(duringDrain?.lost ?? lost, terms)} lost`;
  return reason + when;
}
