/** The charts of a plan over several months. */

import { counted } from "../../base/text-table.ts";
import { capitalised, listText } from "../../base/words.ts";
import type { MonthlyPlan, PlannedMonth } from "../../capacity/months/plan-months.ts";
import type { ResourceSeries } from "../../capacity/months/scarcity.ts";
import type { MultiPoolPlan } from "../../capacity/multi-pool-report.ts";
import { workersIn } from "../../capacity/pools.ts";
import { costToday, type Money } from "../plan/money.ts";
import { monthName } from "../plan/months.ts";
import { nodesText } from "../plan/multi-pool.ts";
import { poolNames, resourceName, unitOf } from "../plan/resources.ts";
import { lossesText, shortfallText } from "../plan/words.ts";
import type { AnyChart, ResponseLine } from "./chart-types.ts";
import { exactEstimate } from "./estimate.ts";

export function chartsOf(found: MultiPoolPlan, plan: MonthlyPlan, money: Money): AnyChart[] {
  const { report, terms } = found;
  const { months, otherResources = [] } = plan;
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
  const capacity = report.survive.length === 0 ? "capacity" : "capacity after a loss";
  const nodes = line("nodes", ({ counts }) => workersIn(report.pools, counts));
  const cost = line("cost", ({ month, cost }) =>
    isCostKnown(report, month, money) ? money.shown(cost) : null,
  );
  const demands = [plan, ...otherResources].map((series): AnyChart => {
    const { resource, resourcePools } = series;
    const { unit, amount } = unitOf(resource);
    const pools = listText(limitingPools(found, { ...plan, resourcePools }));
    return {
      ...common,
      title: `Demand and ${capacity}: ${resourceName(resource)} (${unit})${pools && ` of ${pools}`}`,
      note: demandNote(found, plan, series),
      unit,
      lines: [
        line(capacity, ({ month }) => amount(series.months[month]?.capacity ?? 0)),
        line("demand", ({ month }) => amount(series.months[month]?.requested ?? 0)),
      ],
    };
  });
  return [
    ...demands,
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

export function isCostKnown(report: MultiPoolPlan["report"], month: number, money: Money): boolean {
  return money.isPriced && (month > 0 || costToday(report) !== undefined);
}

/** Names the pools of `requested` and `capacity` that have nodes in some month. */
export function limitingPools({ report }: MultiPoolPlan, { months, resourcePools }: MonthlyPlan): string[] {
  const isUsed = (name: string): boolean => months.some(({ counts }) => counts[name] !== 0);
  return poolNames(
    report.pools.filter(({ name }) => isUsed(name)),
    resourcePools.filter(isUsed),
  );
}

/** A sum of capacity can look ample while pods stay Pending, so the note says what the sum leaves out. */
function demandNote(
  { report, terms }: MultiPoolPlan,
  { orders }: MonthlyPlan,
  series: ResourceSeries,
): string {
  const {
    months: [today],
    resourcePools,
    isShortToday,
  } = series;
  const forDrain = orders
    .filter(({ isForDrain, pool }) => isForDrain && resourcePools.includes(pool))
    .reduce((sum, { nodes }) => sum + nodes, 0);
  const { survive, drained = 0, plan } = report;
  const loss = survive.length === 0 ? "" : `, after the worst loss of ${lossesText(survive, terms)}`;
  const looksEnough = today !== undefined && today.requested <= today.capacity;
  return [
    `What the pods that need these nodes request, and what the nodes have left beside their DaemonSets${loss}.`,
    `Pods cannot use all of it, because of fragmentation${drained > 0 ? ", the drain" : ""} and placement rules.`,
    ...(looksEnough && !plan.now.fits && isShortToday !== false
      ? [`Today, ${shortfallText(plan.now, terms)}.`]
      : []),
    ...(forDrain > 0 ? [`${counted(forDrain, "node is", "nodes are")} added only for the drain.`] : []),
  ].join(" ");
}
