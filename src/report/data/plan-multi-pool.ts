/** The numbers and charts of the search for the cheapest nodes of all pools. */

import { counted } from "../../base/text-table.ts";
import { capitalised } from "../../base/words.ts";
import type { MultiPoolPlan, MultiPoolReport } from "../../capacity/multi-pool-report.ts";
import type { CheckedCounts } from "../../capacity/plan.ts";
import { workersIn } from "../../capacity/pools.ts";
import { costOf, countsText, pointOf } from "../../capacity/search/space.ts";
import type { Counts } from "../../placement/pools/counts.ts";
import { constraintsOf } from "../phrases/constraints.ts";
import { againstToday, costToday, type Money, moneyOf } from "../plan/money.ts";
import { lossesText, shortfallText } from "../plan/words.ts";
import type { AnyChart, Quantity, ResponsePoint } from "./chart-types.ts";
import { exactEstimate } from "./estimate.ts";
import type { PlanFigures } from "./plan.ts";
import type { LargeNumber } from "./report.ts";

/** Of more checks than this, the chart shows those whose cost is closest to the plan's. */
const TRIALS_MAX = 150;

export function multiPoolFigures(plan: MultiPoolPlan): PlanFigures {
  const money = moneyOf(plan.report);
  const charts = [...trialChart(plan, money), ...alternativeChart(plan.report, money)];
  return { numbers: numbersOf(plan, money), charts };
}

function numbersOf({ report, terms }: MultiPoolPlan, money: Money): LargeNumber[] {
  const { pools, now, plan, withoutLosses } = report;
  const { counts, cost, bound, proven } = plan.search;
  const [binding] = constraintsOf(plan.now.left);
  const isMisplaced = !plan.now.fits && counts !== null && workersIn(pools, counts) <= workersIn(pools, now);
  const today: LargeNumber = {
    label: "Nodes today",
    value: String(workersIn(pools, now)),
    notes: [
      plan.now.fits ? "enough" : `not enough${binding ? `: ${binding.reason}` : ""}`,
      ...(isMisplaced ? ["they are in the wrong pools"] : []),
    ],
    health: plan.now.fits ? "ok" : "down",
  };
  if (counts === null || !report.settled) return [today];
  const change = againstToday(report, counts);
  const least = proven
    ? "nothing cheaper is enough"
    : `theoretical minimum: ${money.isPriced ? money.amount(bound ?? 0) : bound}`;
  const price: LargeNumber = {
    label: costTitle(money),
    value: money.format(money.shown(cost) + money.fixed),
    notes: [
      ...(money.fixed > 0 ? [`with ${money.format(money.fixed)} for ${money.fixedName}`] : []),
      ...(change === undefined ? [] : [change]),
      ...(money.isMonthly ? [`${money.format(12 * (money.shown(cost) + money.fixed))} a year`] : []),
    ],
  };
  const margin = withoutLosses && {
    label: `Extra to survive the loss of ${lossesText(report.survive, terms)}`,
    value: money.text(cost, Math.min(cost, withoutLosses.cost)),
    notes: [`${counted(withoutLosses.nodes, "node")} would do without it`],
  };
  return [
    { label: "Nodes needed", value: String(workersIn(pools, counts)), notes: [least] },
    today,
    ...(money.isPriced ? [price] : []),
    ...(margin ? [margin] : []),
  ];
}

/** Plots the cost of each check against its nodes. Without prices, the two are equal, so it plots the Pending pods. */
function trialChart({ report, trials, terms }: MultiPoolPlan, money: Money): AnyChart[] {
  const { pools, now, plan, simulated, settled } = report;
  const { counts: planned, cost: plannedCost, bound } = plan.search;
  const costAt = (counts: Counts): number => costOf(report, pointOf(report, counts));
  const keyOf = (counts: Counts): string => pointOf(report, counts).join();
  const labelOf = ({ counts }: CheckedCounts): string | undefined =>
    planned !== null && keyOf(counts) === keyOf(planned)
      ? "plan"
      : keyOf(counts) === keyOf(now)
        ? "today"
        : undefined;
  const distance = (trial: CheckedCounts): number =>
    labelOf(trial) ? -1 : Math.abs(costAt(trial.counts) - plannedCost);
  const shown = trials
    .filter(
      ({ counts }) => !money.isPriced || costToday(report) !== undefined || keyOf(counts) !== keyOf(now),
    )
    .sort((a, b) => distance(a) - distance(b))
    .slice(0, TRIALS_MAX);
  // The plan and today are drawn last, so that no other point hides them.
  const points = shown.reverse().map((trial): ResponsePoint => {
    const { counts, answer } = trial;
    const isConfirmed = labelOf(trial) === "plan" && simulated && settled;
    const isCheaper = planned !== null && costAt(counts) < plannedCost;
    return {
      x: workersIn(pools, counts),
      estimate: exactEstimate(money.isPriced ? money.shown(costAt(counts)) : answer.left.length),
      health: !answer.fits
        ? "down"
        : isCheaper || (labelOf(trial) === "plan" && !settled)
          ? "degraded"
          : "ok",
      label: labelOf(trial),
      details: [
        countsText(counts),
        answer.fits
          ? isConfirmed
            ? "Confirmed by simulation"
            : "Checked by placement"
          : capitalised(shortfallText(answer, terms)),
      ],
    };
  });
  if (points.length < 2) return [];
  const left = trials.length > points.length ? ` ${points.length} of ${trials.length} are shown.` : "";
  return [
    {
      type: "response",
      title: `${money.isPriced ? costTitle(money) : "Pending pods"} against nodes`,
      note: `Each mark is a combination of node counts that was checked.${left}`,
      ...(money.isPriced ? costQuantity(money) : { unit: "pods" }),
      xTitle: "nodes",
      lines: [{ name: "checked", isJoined: false, points }],
      limit:
        money.isPriced && bound
          ? {
              value: money.shown(bound),
              label: `nothing below ${money.amount(bound)} is enough`,
              excludes: "below",
            }
          : undefined,
      states: {
        ok: "enough",
        degraded: "fits, but is unconfirmed or outside the limits",
        down: "not enough",
      },
    },
  ];
}

function alternativeChart(report: MultiPoolReport, money: Money): AnyChart[] {
  const { plan, withoutLosses, atHpaMax, byRequests, byPlacement, sizes = [] } = report;
  if (plan.search.counts === null) return [];
  const costs: [name: string, cost: number | null | undefined][] = [
    ["plan", plan.search.cost],
    [plan.now.fits ? "today" : "today (not enough)", costToday(report)],
    ["theoretical minimum", plan.search.proven ? undefined : plan.search.bound],
    ["without surviving a loss", withoutLosses?.cost],
    ["by placement alone (failed in simulation)", byPlacement?.cost],
    ["at the HPA maximum", atHpaMax?.cost],
    ["at today's requests", byRequests?.cost],
    ...sizes
      .toSorted((a, b) => (a.cost ?? Number.MAX_VALUE) - (b.cost ?? Number.MAX_VALUE))
      .slice(0, SIZES_MAX)
      .map(({ size, nodes, cost }): [string, number | undefined] => [
        `only ${size}`,
        nodes === null ? undefined : cost,
      ]),
  ];
  const rows = costs
    .flatMap(([name, cost]) => (cost == null ? [] : { name, cost }))
    .sort((a, b) => a.cost - b.cost)
    .map(({ name, cost }) => ({
      name,
      estimate: exactEstimate(money.shown(cost)),
      isLeading: name === "plan",
    }));
  return [
    {
      type: "ranked",
      title: `${costTitle(money)} of the plan and its alternatives`,
      note: "The alternatives were calculated, but not simulated.",
      ...costQuantity(money),
      rowTitle: "nodes",
      rows,
    },
  ];
}

const SIZES_MAX = 3;

function costTitle({ isPriced, isMonthly }: Money): string {
  return !isPriced ? "Nodes" : isMonthly ? "Monthly cost" : "Cost";
}

function costQuantity({ isPriced, prefix }: Money): Quantity {
  return isPriced ? { unit: "money", currency: prefix } : { unit: "nodes" };
}
