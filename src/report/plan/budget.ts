/** Says what a plan over several months costs, what to commit to, and how far it can be from the cheapest plan. */

import { sum } from "d3-array";
import { counted } from "../../base/text-table.js";
import { groupedBy } from "../../base/units/lists.js";
import { HOURS_PER_MONTH } from "../../base/units/time.js";
import { listText } from "../../base/words.js";
import type { MonthlyPlan, PlannedMonth } from "../../capacity/months/plan-months.js";
import type { MultiPoolReport } from "../../capacity/multi-pool.js";
import { EPSILON } from "../../capacity/search/space.js";
import type { Money } from "./money.js";
import { kindsOf, monthName, periodText, totalOf } from "./months.js";
import { purchasesOf } from "./purchases.js";
import { percent } from "./words.js";

/** One sentence for each month in which commitments begin. */
export function commitmentLines(report: MultiPoolReport, plan: MonthlyPlan, money: Money): string[] {
  const kinds = kindsOf(report, plan);
  const isOffered = Object.values(plan.procurement).some(
    (one) => one.ownership === "rented" && one.commitment,
  );
  if (isOffered && plan.commitments.length === 0 && plan.months.length > 1)
    return ["No commitment pays off."];
  const together = groupedBy(plan.commitments, ({ month, termMonths }) => `${month} ${termMonths}`);
  return [...together.values()].map((same) => {
    const { month = 1, termMonths = 0, plannedMonths = 0 } = same[0] ?? {};
    const nodes = kinds.flatMap(({ name, pools }) => {
      const own = same.filter((one) => pools.some((pool) => one.pools.includes(pool.name)));
      return own.length === 0 ? [] : `${sum(own, (one) => one.nodes)} x ${name}`;
    });
    const head = `From ${monthName(plan, month)}, commit to ${listText(nodes)} for ${counted(termMonths, "month")}`;
    if (plannedMonths < termMonths)
      return `${head}, if the load lasts: the plan covers only ${plannedMonths} of them.`;
    const cost = money.text(sum(same, (one) => one.nodes * one.committedPrice));
    const saving = money.amount(sum(same, (one) => one.saving));
    return money.isMonthly ? `${head}, at ${cost}; that saves ${saving}.` : `${head}.`;
  });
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
export function costLines(plan: MonthlyPlan, money: Money): string[] {
  if (!money.isMonthly) return [];
  const planned = plan.months.slice(1);
  const total = totalOf(planned, money);
  const running = planned.map((month) => runningCostOf(plan, month, money));
  const isSplit = !running.includes(undefined) && sum(running) < total;
  const { nodes, cost } = purchasesOf(plan);
  const all = isSplit
    ? `${money.format(sum(running))} to run for ${periodText(plan)}, or ${money.format(total)}`
    : `${money.format(total)} for ${periodText(plan)},`;
  const saving = money.shown(sum(plan.commitments, (one) => one.saving));
  return [
    ...(isSplit || (nodes > 0 && cost !== undefined)
      ? [`All nodes cost ${all} with their purchase prices spread over their lifetime.`]
      : []),
    ...(saving > 0 ? [`Without commitments, the total would be ${money.format(total + saving)}.`] : []),
  ];
}

/** The gap is rounded up, so that it covers the difference. */
export function gapLines({ bound, months, commitments }: MonthlyPlan, money: Money): string[] {
  if (bound === undefined) return [];
  const gap = sum(months.slice(1), ({ cost }) => cost) / bound - 1;
  const plans = commitments.length > 0 ? "No plan that commits only at the start of a term" : "No plan";
  if (gap <= 1_000 * EPSILON) return [`${plans} ${money.isPriced ? "costs less" : "has fewer nodes"}.`];
  const least = money.isMonthly ? ` of ${money.format(Math.floor(bound * HOURS_PER_MONTH))}` : "";
  return [
    `The cost is ${percent(Math.ceil(1_000 * gap) / 1_000)} above the lower bound${least}, which assumes ideal packing.`,
  ];
}

export function savingLines(plan: MonthlyPlan, money: Money): string[] {
  return [...keptLines(plan, money), ...yearLines(plan, money)];
}

function keptLines({ costsIfKept, commitments, months }: MonthlyPlan, money: Money): string[] {
  if (costsIfKept === undefined || commitments.length > 0 || !money.isMonthly) return [];
  const more = sum(costsIfKept, money.shown) - totalOf(months.slice(1), money);
  return more > 0
    ? [`The plan gives up rented nodes. Keeping them would cost ${money.format(more)} more.`]
    : [];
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
