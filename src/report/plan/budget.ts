/** Says what a plan over several months costs, what to commit to, and how far it can be from the cheapest plan. */

import { sum } from "d3-array";
import { counted } from "../../base/text-table.ts";
import { HOURS_PER_MONTH } from "../../base/units/time.ts";
import { listText } from "../../base/words.ts";
import type { Commitment } from "../../capacity/months/costs.ts";
import type { MonthlyPlan, PlannedMonth } from "../../capacity/months/plan-months.ts";
import type { MultiPoolReport } from "../../capacity/multi-pool-report.ts";
import { PLAN_FILES } from "../../capacity/plan-folder.ts";
import type { PlanPool } from "../../capacity/pools.ts";
import { costOf, EPSILON, pointOf } from "../../capacity/search/space.ts";
import type { Money } from "./money.ts";
import { firstDayText, kindsOf, monthName, periodText, totalOf } from "./months.ts";
import { usesOutlook } from "./procurement.ts";
import { purchasesOf } from "./purchases.ts";
import { percent } from "./words.ts";

/** One sentence for the first commitments, and one for those that begin next. */
export function commitmentLines(report: MultiPoolReport, plan: MonthlyPlan, money: Money): string[] {
  const isOffered = Object.entries(plan.procurement).some(
    ([pool, own]) =>
      own.ownership === "rented" && own.commitment && plan.months.slice(1).some(({ counts }) => counts[pool]),
  );
  if (isOffered && plan.commitments.length === 0) return ["No commitment pays off."];
  const kinds = kindsOf(report, plan);
  const termText = (same: readonly Commitment[]): string => {
    const nodes = kinds.flatMap(({ name, pools }) => {
      const own = same.filter((one) => pools.some((pool) => one.pools.includes(pool.name)));
      return [...Map.groupBy(own, ({ site }) => (site === undefined ? name : `${name} in ${site}`))].map(
        ([kind, some]) => `${sum(some, (one) => one.nodes)} x ${kind}`,
      );
    });
    const price = money.isMonthly
      ? ` (${money.format(sum(same, (one) => money.shown(priceOfTerm(one))))})`
      : "";
    return `${listText(nodes)} for ${counted(same[0]?.termMonths ?? 0, "month")}${price}`;
  };
  const starts = [...Map.groupBy(plan.commitments, ({ month }) => month)];
  return starts.slice(0, 2).map(([month, same], index) => {
    const terms = [...Map.groupBy(same, ({ termMonths }) => termMonths).values()]
      .map(termText)
      .join(", and to ");
    const saving = sum(same, (one) => one.saving);
    const isWhole = same.every((one) => one.plannedMonths === one.termMonths);
    const effect = isWhole
      ? money.isMonthly && `; that saves ${money.amount(saving)}`
      : `, if the load goes on as it has; the plan ends in ${monthName(plan, plan.months.length - 1)}`;
    const more = index === 1 && starts.length > 2 ? ` ${PLAN_FILES.orders} has the later commitments.` : "";
    return `From ${monthName(plan, month)}, commit to ${terms}${effect || ""}.${more}`;
  });
}

/** In hourly prices summed over the months of the whole term. */
function priceOfTerm({ nodes, committedPrice, termMonths }: Commitment): number {
  return nodes * committedPrice * termMonths;
}

/** Returns the shown cost of a month without the part that pays for purchases, if every owned machine has that part. */
export function runningCostOf(
  plan: MonthlyPlan,
  { counts, cost }: PlannedMonth,
  money: Money,
): number | undefined {
  let purchases = 0;
  for (const [pool, terms] of Object.entries(plan.procurement)) {
    if (terms.ownership === "rented" || !counts[pool]) continue;
    if (terms.purchasePrice === undefined) return undefined;
    purchases += (counts[pool] * terms.purchasePrice) / terms.lifetimeMonths;
  }
  return money.isMonthly ? Math.max(0, money.shown(cost - purchases / HOURS_PER_MONTH)) : undefined;
}

/** Relates the total to what the headline says, which is the price of the purchases or the committed total. */
export function costLines(report: MultiPoolReport, plan: MonthlyPlan, money: Money): string[] {
  if (!money.isMonthly) return [];
  const planned = plan.months.slice(1);
  const total = totalOf(planned, money);
  const fixed = planned.length * money.fixed;
  const running = planned.map((month) => runningCostOf(plan, month, money));
  const isSplit = !running.includes(undefined) && sum(running) < total;
  const { nodes, cost } = purchasesOf(plan);
  const all = isSplit
    ? `${money.format(sum(running))} to run for ${periodText(plan)}, or ${money.format(total)}`
    : `${money.format(total)} for ${periodText(plan)},`;
  const listCost = (pools: readonly PlanPool[]): number =>
    sum(planned, ({ counts }) => money.shown(costOf({ pools }, pointOf({ pools }, counts))));
  const rented = report.pools.filter(({ name }) => plan.procurement[name]?.ownership === "rented");
  const renting = planned.filter(({ counts }) => rented.some(({ name }) => counts[name]));
  const when =
    renting.length > 2
      ? counted(renting.length, "month")
      : listText(renting.map(({ month }) => monthName(plan, month)));
  const early = plan.orders.find(
    ({ ownership, month, orderBy }) => ownership === "rented" && orderBy < month,
  );
  const due = early === undefined ? "" : `, and is first due by ${firstDayText(plan, early.orderBy)}`;
  const rent = listCost(rented) - (listCost(report.pools) - total);
  return [
    ...(isSplit || (nodes > 0 && cost !== undefined)
      ? [`The nodes cost ${all} with their purchase prices spread over their lifetime.`]
      : []),
    ...(fixed > 0
      ? [
          `The total is ${money.format(total + fixed)}: ${money.format(total)} for the nodes, and ${money.format(fixed)} for ${money.fixedName}.`,
        ]
      : []),
    ...(nodes > 0 && renting.length > 0
      ? [`Renting in ${when} makes up ${money.format(rent)} of the total${due}.`]
      : []),
    ...(plan.commitments.length > 0
      ? [`Without commitments, the total would be ${money.format(listCost(report.pools) + fixed)}.`]
      : []),
  ];
}

/** The gap is rounded up, so that it covers the difference. */
export function gapLines(plan: MonthlyPlan, money: Money): string[] {
  const { bound, months, commitments } = plan;
  if (bound === undefined || money.unpriced.length > 0) return [];
  const gap = sum(months.slice(1), ({ cost }) => cost) / bound - 1;
  const unless = commitments.length > 0 ? ", unless it commits in other months" : "";
  if (gap <= 1_000 * EPSILON)
    return [`No plan ${money.isPriced ? "costs less" : "has fewer nodes"}${unless}.`];
  const why = usesOutlook(plan) ? "assumes ideal packing and ignores later payments" : "may be out of reach";
  const least = money.isMonthly ? ` of ${money.format(Math.floor(bound * HOURS_PER_MONTH))}` : "";
  return [
    `The cost is ${percent(Math.ceil(1_000 * gap) / 1_000)} above a lower bound${least}, which ${why}.`,
  ];
}

export function savingLines(plan: MonthlyPlan, money: Money): string[] {
  return [...keptLines(plan, money), ...yearLines(plan, money)];
}

function keptLines({ costsIfKept, commitments, months, orders }: MonthlyPlan, money: Money): string[] {
  if (costsIfKept === undefined || commitments.length + purchasesOf({ orders }).nodes > 0 || !money.isMonthly)
    return [];
  const more = sum(costsIfKept, money.shown) - totalOf(months.slice(1), money);
  return more > 0
    ? [`The plan gives up rented nodes. Keeping them would cost ${money.format(more)} more.`]
    : [];
}

function yearLines({ months }: MonthlyPlan, money: Money): string[] {
  const planned = months.slice(1);
  if (!money.isMonthly || planned.length <= 12) return [];
  const years = [...Map.groupBy(planned, ({ month }) => Math.ceil(month / 12))].map(([year, own]) => {
    const period = own.length === 12 ? `year ${year}` : `the last ${counted(own.length, "month")}`;
    return `${money.format(totalOf(own, money))} in ${period}`;
  });
  return [`The nodes cost ${listText(years, years.length)}.`];
}
