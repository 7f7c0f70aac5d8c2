/** Puts a plan over several months into words, for the terminal and the report. */

import { counted } from "../../base/text-table.ts";
import { boundsText, listText, rangeText } from "../../base/words.ts";
import type { MonthlyPlan } from "../../capacity/months/plan-months.ts";
import type { MultiPoolReport } from "../../capacity/multi-pool-report.ts";
import { workersIn } from "../../capacity/pools.ts";
import type { SearchAnswer } from "./answer.ts";
import { commitmentLines, costLines, gapLines, savingLines } from "./budget.ts";
import { type Money, moneyOf } from "./money.ts";
import { monthNotes } from "./month-notes.ts";
import { changeTable, orderTable } from "./month-tables.ts";
import { firstDayText, limitText, monthName, periodText, totalOf } from "./months.ts";
import { claimText, nodesText, unconfirmedDrainText } from "./multi-pool.ts";
import { purchasesOf } from "./purchases.ts";
import { rangeNote } from "./range.ts";
import { shortfallText, type Terms } from "./words.ts";

export function monthsAnswer(report: MultiPoolReport, plan: MonthlyPlan, terms: Terms): SearchAnswer {
  const money = moneyOf(report);
  const [commitment, ...renewals] = commitmentLines(report, plan, money);
  const [headline = "", next = "", ...others] = [
    ...obstacleLines(plan, terms),
    ...headlines(report, plan, money, terms),
    ...(commitment === undefined ? [] : [commitment]),
    todayLine(report, plan, terms),
  ];
  const { simulated, months } = plan;
  const which =
    simulated.length === months.length - 1
      ? "each month"
      : listText(simulated.map((month) => monthName(plan, month)));
  const unchecked = report.survive.length === 0 ? ", but no loss was checked (--survive)" : "";
  const scope = months.some(({ missing }) => missing) ? "month that gets its nodes in time" : "planned month";
  const claim = `By placement, every ${scope} ${claimText(report, 1, terms)}${unchecked}.`;
  const notes = (texts: readonly string[]) => texts.map((text) => ({ text }));
  const changes = changeTable(report, plan, money, terms);
  const isBuying = purchasesOf(plan).nodes > 0;
  const isRenting = rentedCounts(report, plan).some((count) => count > 0);
  return {
    sentences: [headline, next],
    notes: monthNotes(report, plan, terms),
    table: isBuying ? orderTable(report, plan, money, terms) : changes,
    confirmation:
      simulated.length === 0
        ? undefined
        : `Confirmed by simulation for ${which}.${unconfirmedDrainText(report)}`,
    reasons: [],
    range: rangeNote(report, plan, money),
    budget: [
      {
        title: "Costs",
        notes: notes([
          ...others.slice(0, -1),
          ...renewals,
          ...costLines(report, plan, money),
          ...gapLines(plan, money),
        ]),
      },
    ],
    context: [
      ...notes([
        ...others.slice(-1),
        ...(plan.peak === undefined ? [] : [claim]),
        ...savingLines(plan, money),
      ]),
      ...(isBuying && isRenting ? [{ text: `${changes.title}:`, table: changes }] : []),
    ],
  };
}

function obstacleLines(plan: MonthlyPlan, terms: Terms): string[] {
  const { obstacle, months } = plan;
  if (obstacle === undefined) return [];
  const why =
    typeof obstacle === "string" ? obstacle : `with the most nodes tried, ${shortfallText(obstacle, terms)}`;
  return [`No nodes are enough in ${monthName(plan, months.length)}: ${why}.`];
}

function headlines(report: MultiPoolReport, plan: MonthlyPlan, money: Money, terms: Terms): string[] {
  const planned = plan.months.slice(1);
  const counts = planned.at(-1)?.counts;
  if (counts === undefined) return [];
  const total = money.isMonthly
    ? `${money.format(totalOf(planned, money) + planned.length * money.fixed)} for ${periodText(plan)}${money.fixed > 0 ? ` with ${money.fixedName}` : ""}`
    : undefined;
  const verb = (word: string): string =>
    plan.obstacle === undefined ? word : `Before that, ${word.toLowerCase()}`;
  const rented = rentedCounts(report, plan);
  const most = Math.max(...rented);
  const renting = most > 0 ? `, and rent ${rented.includes(0) ? `up to ${most}` : boundsText(rented)}` : "";
  const { nodes, cost, first } = purchasesOf(plan);
  if (first !== undefined) {
    const price = cost === undefined ? "" : ` for ${money.whole(cost)}`;
    const period =
      cost === undefined && total ? `; the cluster then costs ${total}` : ` over ${periodText(plan)}`;
    const order = `${verb("Order")} ${counted(nodes, "node")}${price}${renting}${period}`;
    const subject = first.nodes === nodes ? "The order is" : `The first order, of ${first.nodes}, is`;
    return [`${order}.`, `${subject} due by ${firstDayText(plan, first.orderBy)}.`];
  }
  if (planned.at(-1)?.missing !== undefined)
    return [
      plan.obstacle === undefined
        ? `No order can arrive within ${periodText(plan)}, so plan more months than the lead time.`
        : "No order can arrive before that.",
    ];
  const all = planned.map((month) => workersIn(report.pools, month.counts));
  const owned = all.map((count, index) => count - (rented[index] ?? 0));
  const isSteady = planned.every((month) =>
    report.pools.every(({ name }) => month.counts[name] === counts[name]),
  );
  const described = isSteady ? nodesText(report, counts, terms) : rangeText(all, "node");
  const what = owned.every((count) => count === 0)
    ? `${verb("Rent")} ${described}`
    : `${verb("Keep")} ${renting === "" ? described : rangeText(owned, "owned node")}${renting}`;
  return [`${what}${total === undefined ? "" : `: ${total}`}.`];
}

/** From month 1. */
function rentedCounts({ pools }: MultiPoolReport, { months, procurement }: MonthlyPlan): number[] {
  const rented = pools.filter(({ name }) => procurement[name]?.ownership === "rented");
  return months.slice(1).map(({ counts }) => workersIn(rented, counts));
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
