/** Puts a plan over several months into words, for the terminal and the report. */

import { qualifiedName } from "../../base/metrics/subject.js";
import { counted } from "../../base/text-table.js";
import { termFor } from "../../base/topology-terms.js";
import { hasYear, monthText } from "../../base/units/calendar.js";
import { groupedBy } from "../../base/units/lists.js";
import { isDeepEqual } from "../../base/units/plain-data.js";
import { listText } from "../../base/words.js";
import type { MonthlyPlan, PlannedMonth } from "../../capacity/months/plan-months.js";
import type { MultiPoolReport } from "../../capacity/multi-pool.js";
import { type PlanPool, workersIn } from "../../capacity/pools.js";
import { constraintsOf } from "../../remedies/constraints.js";
import type { FitResult } from "../../snapshot/pools/plan-cluster.js";
import type { PlanTable, SearchAnswer } from "./answer.js";
import { costToday, type Money, moneyOf } from "./money.js";
import { claimText, nodesText, warningLines } from "./multi-pool.js";
import { inTerms, shortfallText, type Terms } from "./words.js";

export function monthsAnswer(report: MultiPoolReport, plan: MonthlyPlan, terms: Terms): SearchAnswer {
  const money = moneyOf(report);
  const [headline = "", next = "", ...others] = [
    ...headlines(report, plan, money, terms),
    todayLine(report, plan, terms),
  ];
  const { simulated, months } = plan;
  const which =
    simulated.length === months.length - 1
      ? "each month"
      : listText(simulated.map((month) => monthName(plan, month)));
  const unchecked = report.survive.length === 0 ? ", but no loss was checked (--survive)" : "";
  const claim = `By placement, every planned month ${claimText(report, 1, terms)}${unchecked}.`;
  const context = [
    ...others,
    ...(months.length > 1 ? [claim] : []),
    ...orderLines(plan),
    ...replacementLines(plan, money),
    ...yearLines(plan, money),
  ];
  return {
    verdict: [headline, next],
    warnings: [
      ...warningLines(report, terms),
      ...unmanagedLines(plan),
      ...unpricedLines(report, plan),
      ...lateLines(plan),
      ...maximumLines(plan),
    ],
    table: changeTable(report, plan, money, terms),
    confirmation:
      simulated.length === 0
        ? undefined
        : `Confirmed by simulation for ${which}${report.drained ? ", without the drain" : ""}.`,
    reasons: [],
    context: context.map((text) => ({ text })),
  };
}

/** For example `month 8` or `August 2027`. Names without a year would repeat in a plan of more than a year. */
export function monthName({ start, length }: MonthlyPlan, month: number, form?: "short"): string {
  if (month === 0) return "today";
  const isNamed = start !== undefined && (hasYear(start) || length <= 12);
  return isNamed ? monthText(start + month - 1, form) : `month ${month}`;
}

/** Sums the figures that are shown for the months, so that the reader can check the total. */
export function totalOf(months: readonly Pick<PlannedMonth, "cost">[], money: Money): number {
  return months.reduce((sum, { cost }) => sum + money.shown(cost), 0);
}

/** The month at whose start the nodes of `month` must be ordered. It is below 1 if that time has passed. */
export function orderMonth(plan: MonthlyPlan, { month, counts }: PlannedMonth): number | undefined {
  const before = plan.months[month - 1]?.counts ?? counts;
  const hasAdded = Object.entries(counts).some(([name, count]) => count > (before[name] ?? 0));
  return hasAdded && plan.leadMonths !== undefined ? month - plan.leadMonths : undefined;
}

/** For example `cpu, zone a lost`. */
export function limitText(
  { lost, duringDrain, drain, left, rule, gathering }: FitResult,
  terms: Terms,
): string {
  if (gathering !== undefined) return `replicas of ${qualifiedName(gathering.of)}`;
  if (rule !== undefined) return inTerms(rule, terms);
  const reason = left.length === 0 ? "simulation" : (constraintsOf(left)[0]?.reason ?? "Pending pods");
  const when =
    lost === undefined
      ? drain
        ? ", in a drain"
        : ""
      : `, ${inTerms(duringDrain?.lost ?? lost, terms)} lost`;
  return reason + when;
}

function headlines(report: MultiPoolReport, plan: MonthlyPlan, money: Money, terms: Terms): string[] {
  const { obstacle, months } = plan;
  const last = months.at(-1);
  const lines: string[] = [];
  if (obstacle !== undefined) {
    const why =
      typeof obstacle === "string"
        ? inTerms(obstacle, terms)
        : `with the most nodes tried, ${shortfallText(obstacle, terms)}`;
    lines.push(`No nodes are enough in ${monthName(plan, months.length)}: ${why}.`);
  }
  if (last === undefined || last.month === 0) return lines;
  const from = 1 + months.findLastIndex(({ counts }) => !isDeepEqual(counts, last.counts));
  const nodes = nodesText(report, last.counts, terms);
  const need = from === 0 ? `keeps ${nodes}` : `has ${nodes} from ${monthName(plan, from)}`;
  const period = last.month === 12 ? "the year" : `the ${counted(last.month, "month")}`;
  const total = money.isMonthly ? `: ${money.format(totalOf(months.slice(1), money))} for ${period}` : "";
  return [...lines, `${obstacle === undefined ? "The" : "Before that, the"} plan ${need}${total}.`];
}

function todayLine(report: MultiPoolReport, plan: MonthlyPlan, terms: Terms): string {
  const nodes = `Today's nodes (${workersIn(report.pools, report.now)})`;
  const { lasts, length } = plan;
  if (!report.plan.now.fits) return `${nodes} are already not enough (${limitText(report.plan.now, terms)}).`;
  if (lasts === length) return `${nodes} are enough throughout.`;
  if (lasts === 0) return `${nodes} are not enough in ${monthName(plan, 1)}.`;
  const until = plan.start === undefined ? "" : `, to the end of ${monthName(plan, lasts)}`;
  return `${nodes} last ${counted(lasts, "month")}${until}.`;
}

/** A shortened table still ends with this many rows of the last change. */
const KINDS_KEPT = 4;

/** A row for each kind of node whose number changes. The last column says why. */
function changeTable(report: MultiPoolReport, plan: MonthlyPlan, money: Money, terms: Terms): PlanTable {
  const { months, leadMonths } = plan;
  const countsOf = (pools: readonly PlanPool[], month: number): number[] =>
    pools.map(({ name }) => months[month]?.counts[name] ?? 0);
  const workers = report.pools.filter(({ isControlPlane }) => isControlPlane !== true);
  const groups = [...groupedBy(workers, ({ group }) => group).values()].filter((pools) =>
    months.some(({ month }) => countsOf(pools, month).some((count) => count > 0)),
  );
  const types = groups.map(([pool]) => pool?.type);
  const row = ([from, kind, pods, nodes, zones, cost, order, limit]: readonly string[]): string[] =>
    [
      from,
      groups.length > 1 ? kind : undefined,
      pods,
      nodes,
      zones,
      money.isPriced ? cost : undefined,
      leadMonths === undefined ? undefined : order,
      limit,
    ].filter((cell) => cell !== undefined);
  const rows = months.flatMap((one) => {
    const { month, pods, cost, limit } = one;
    const changed = groups.filter(
      (pools) => countsOf(pools, month).join() !== countsOf(pools, month - 1).join(),
    );
    const order = orderMonth(plan, one);
    const why = limit ? limitText(limit, terms) : month === plan.replacesIn ? "(cheaper nodes)" : "";
    return changed.map((pools, index) => {
      const [counts, { type, group } = { group: "" }] = [countsOf(pools, month), pools[0]];
      const first = (text: string): string => (index === 0 ? text : "");
      return row([
        first(monthName(plan, month, "short")),
        type !== undefined && types.indexOf(type) === types.lastIndexOf(type) ? type : group,
        first(String(pods)),
        String(counts.reduce((sum, count) => sum + count, 0)),
        counts.join("+"),
        first(month === 0 && costToday(report) === undefined ? "no price" : money.amount(cost)),
        first(order === undefined ? "" : order < 1 ? "overdue" : monthName(plan, order, "short")),
        first(why),
      ]);
    });
  });
  const zones = `BY ${termFor("centre", terms).toUpperCase()}`;
  const cost = money.isMonthly ? "A MONTH" : "COST";
  const last = rows.findLastIndex(([from]) => from !== "");
  return {
    title: "When the nodes change",
    kept: [...rows.keys()].slice(last, last + KINDS_KEPT),
    gap: 2,
    header: row(["FROM", "KIND", "PODS", "NODES", zones, cost, "ORDER BY", "LIMITED BY"]),
    rows,
    labelColumns: groups.length > 1 ? 2 : 1,
    endsWithText: true,
  };
}

function yearLines({ months }: MonthlyPlan, money: Money): string[] {
  const planned = months.slice(1);
  if (!money.isMonthly || planned.length <= 12) return [];
  const years = [...groupedBy(planned, ({ month }) => Math.ceil(month / 12))].map(([year, own]) => {
    const period = own.length === 12 ? `year ${year}` : `the last ${counted(own.length, "month")}`;
    return `${money.format(totalOf(own, money))} in ${period}`;
  });
  return [`The nodes cost ${listText(years, years.length)}.`];
}

function replacementLines(plan: MonthlyPlan, money: Money): string[] {
  const { replacesIn, costsIfKept, months } = plan;
  if (replacesIn === undefined) return [];
  const head = `The plan gives up nodes in ${monthName(plan, replacesIn)}`;
  const total = totalOf(months.slice(1), money);
  if (costsIfKept === undefined || total === 0) return [`${head}.`];
  const kept = totalOf(
    costsIfKept.map((cost) => ({ cost })),
    money,
  );
  const more = Math.round(100 * (kept / total - 1));
  return [
    `${head}. Keeping them would cost ${money.isMonthly ? `${money.format(kept)}, ` : ""}${more} % more.`,
  ];
}

function orderLines(plan: MonthlyPlan): string[] {
  if (plan.months.every((month) => (orderMonth(plan, month) ?? 0) < 1)) return [];
  return [
    `Order by the first day of the month; the lead time counts as ${counted(plan.leadMonths ?? 0, "month")}.`,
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
  if (costToday(report) !== undefined || plan.months.length === 1) return [];
  return [
    `The plan replaces today's nodes that have no price in ${monthName(plan, 1)}. Give them a price to compare keeping them.`,
  ];
}

function lateLines(plan: MonthlyPlan): string[] {
  const late = plan.months.find((month) => (orderMonth(plan, month) ?? 1) < 1);
  if (late === undefined || plan.lasts >= (plan.leadMonths ?? 0)) return [];
  const arrival = monthName(plan, 1 + (plan.leadMonths ?? 0));
  return [
    `Nodes that are ordered now arrive in ${arrival}, but are needed in ${monthName(plan, late.month)}.`,
  ];
}

function maximumLines(plan: MonthlyPlan): string[] {
  return [...groupedBy(plan.atMaximum, ({ month }) => month)].slice(0, 1).map(([month, first]) => {
    const later = plan.atMaximum.length - first.length;
    const pools = listText(first.map(({ pool, max }) => `${pool} (${max})`));
    const more = later === 0 ? "" : `, and later by ${counted(later, "more pool")}`;
    return `In ${monthName(plan, month)}, the maximum size is reached by ${pools}${more}.`;
  });
}
