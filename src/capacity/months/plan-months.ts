/** Plans the nodes of each month, what they cost, and when they must be ordered. */
import { present } from "../../base/assert.ts";
import type { CalendarMonth } from "../../base/units/calendar.ts";
import type { Counts } from "../../placement/pools/counts.ts";
import type { FitResult } from "../../placement/pools/plan-cluster.ts";
import type { SimulatorSetup } from "../loss-simulator.ts";
import { type PlanTotals, totalsOfMonths } from "../plan-totals.ts";
import { workersIn } from "../pools.ts";
import { costOf, pointOf } from "../search/space.ts";
import type { PlanSetup } from "../setup.ts";
import { confirmMonths, type MonthConfirmation, suppliedMonths } from "./confirmation.ts";
import { type Commitment, costsOf } from "./costs.ts";
import { type ProjectionReport, projectionReport } from "./exceptions.ts";
import { type NodeOrder, ordersOf, ordersWithReasons } from "./orders.ts";
import type { Procurement } from "./procurement.ts";
import { withGrowthChanged } from "./projection.ts";
import { peakMonth, type ResourceUse, type ScarceResource, useOf } from "./resources.ts";
import { type ResourceSeries, scarceResources } from "./scarcity.ts";
import { cheapestSchedule, type MonthStep, type Months } from "./schedule.ts";
import { countsBy, isOwned, leftOfToday } from "./supply.ts";

export interface PlannedMonth extends MonthStep, ResourceUse {
  /** Month 0 is today, with today's nodes, whether or not they are enough. */
  readonly month: number;
  /** The pods that must run, without those of DaemonSets. */
  readonly pods: number;
  /** The sum of the nodes' prices, with the committed prices where a commitment applies. */
  readonly cost: number;
}

/** What a schedule means for purchasing. */
export interface Budget {
  readonly orders: readonly NodeOrder[];
  readonly commitments: readonly Commitment[];
}

/** The plan by placement for growth that is lower or higher. */
export interface GrowthCase extends Budget {
  /** As a fraction of the growth, such as -0.25. */
  readonly change: number;
  /** From month 1. It ends early if no nodes are enough for a month. */
  readonly months: readonly { readonly nodes: number; readonly cost: number; readonly isShort: boolean }[];
}

export interface MonthlyPlan extends Omit<MonthConfirmation, "steps" | "failure">, ScarceResource, Budget {
  /** The number of months that were asked for. */
  readonly length: number;
  /** The calendar month of month 1, as `12 * year + index`, where January has the index 0. */
  readonly start: CalendarMonth | undefined;
  /** That of `--lead-time`. */
  readonly leadMonths: number | undefined;
  readonly projection: ProjectionReport;
  /** By pool. */
  readonly procurement: Readonly<Record<string, Procurement>>;
  /** The number of months for which today's nodes are enough. */
  readonly lasts: number;
  /** The month that needs most, of those that get their nodes in time. */
  readonly peak: number | undefined;
  /** The pools that grow to their maximum size, in the order in which they reach it. */
  readonly atMaximum: readonly { readonly pool: string; readonly max: number; readonly month: number }[];
  readonly months: readonly PlannedMonth[];
  /** The scarcest resource of each pool besides `resourcePools`. */
  readonly otherResources?: readonly ResourceSeries[];
  /** The plan before any simulation added nodes. */
  readonly placed?: PlanTotals | undefined;
  /** No plan has a lower sum of the months' `cost`, from month 1. */
  readonly bound?: number;
  /** The plans for lower growth and for higher growth. */
  readonly range?: readonly GrowthCase[];
  /** Why no nodes are enough for the month after the last of `months`. */
  readonly obstacle?: string | FitResult;
  /** The first month in which a pool has fewer nodes than today. */
  readonly replacesIn?: number;
  /** The cost of each month from month 1, if no rented node were given up and none were committed to. */
  readonly costsIfKept?: readonly number[];
}

/** `simulator` is undefined for a plan by placement only. */
export async function planMonths(
  asked: Months,
  setup: PlanSetup,
  simulator?: SimulatorSetup,
  onPlaced?: (totals: PlanTotals) => void,
): Promise<MonthlyPlan> {
  const { timeline, pools, length } = asked;
  const { today, projection } = timeline;
  const { now } = today.task;
  const { steps: placed, bound } = await cheapestSchedule(asked);
  const totals = totalsOfMonths(asked, placed);
  if (totals !== undefined) onPlaced?.(totals);
  const { steps, failure, ...confirmation } = await confirmMonths(asked, placed, simulator, setup);
  const costs = costsOf(pools, steps);
  const orders = ordersWithReasons(asked, steps);
  const scarce = scarceResources(asked, steps, orders);
  const months = [{ counts: now }, ...steps].map((step, month): PlannedMonth => {
    const planner = timeline.plannerIn(month);
    const cost = costs.months[month - 1] ?? costOf({ pools }, pointOf({ pools }, now));
    return { month, ...step, pods: planner.podCount, cost, ...useOf(planner, step.counts, scarce) };
  });
  const short = steps.length < length ? timeline.plannerIn(steps.length + 1) : undefined;
  const hasToday = (counts: Counts = {}): boolean =>
    pools.every((pool) => (counts[pool.name] ?? 0) >= pool.now);
  const replacesIn = months.find(({ counts }) => !hasToday(counts))?.month;
  // The simulation or an end of life can need more nodes earlier than placement on all of today's nodes does.
  const outgrown = months.find(({ month, limit }) => {
    const left = countsBy(pools, (pool) => (isOwned(pool) ? leftOfToday(pool, month) : pool.now));
    if (limit && hasToday(months[month - 1]?.counts)) return true;
    return month > 0 && !hasToday(left) && !timeline.plannerIn(month).fits(left);
  });
  return {
    length,
    start: projection.start,
    leadMonths: projection.leadMonths,
    projection: projectionReport(timeline, setup.model, setup.opened.options, length),
    procurement: Object.fromEntries(pools.map(({ name, procurement }) => [name, procurement])),
    lasts: Math.min(timeline.monthsLeft({}).months, (outgrown?.month ?? months.length) - 1),
    peak: peakMonth(timeline, suppliedMonths(steps)),
    atMaximum: atMaximum(asked, steps),
    ...scarce,
    months,
    orders,
    placed: totals,
    commitments: costs.commitments,
    ...(short ? { obstacle: failure ?? short.obstacle() ?? short.largestFailure() } : bound && { bound }),
    ...(replacesIn !== undefined && { replacesIn }),
    ...costsIfKept(asked, months),
    ...confirmation,
  };
}

/**
 * Returns the function that plans for less and for more growth. `range` is the fraction by which growth may be off. It
 * throws `BadInput` at once if that is too much growth, so that no plan is printed before the error.
 */
export function rangePlanner({ timeline, ...asked }: Months, range: number): () => Promise<GrowthCase[]> {
  const changed = (change: number): Months => ({
    ...asked,
    timeline: timeline.with(withGrowthChanged(timeline.projection, change)),
  });
  const [lower, higher] = [changed(-range), changed(range)];
  return async () => [await growthCase(lower, -range), await growthCase(higher, range)];
}

async function growthCase(asked: Months, change: number): Promise<GrowthCase> {
  const { pools } = asked;
  const { steps } = await cheapestSchedule(asked);
  const { months: costs, commitments } = costsOf(pools, steps);
  const months = steps.map(({ counts, missing }, index) => ({
    nodes: workersIn(pools, counts),
    cost: present(costs[index], "every month has a cost"),
    isShort: missing !== undefined,
  }));
  return { change, months, orders: ordersOf(pools, steps), commitments };
}

function atMaximum({ pools }: Months, steps: readonly MonthStep[]): MonthlyPlan["atMaximum"] {
  return pools
    .flatMap(({ name, min, max }) => {
      const month = 1 + steps.findIndex(({ counts }) => min < max && counts[name] === max);
      return month === 0 ? [] : [{ pool: name, max, month }];
    })
    .sort((a, b) => a.month - b.month);
}

function costsIfKept({ pools }: Months, months: readonly PlannedMonth[]): Pick<MonthlyPlan, "costsIfKept"> {
  const costOfCounts = (counts: Counts): number => costOf({ pools }, pointOf({ pools }, counts));
  const planned = months.slice(1);
  const costs = planned.map(({ month }) =>
    costOfCounts(
      countsBy(pools, (pool) => {
        const kept = months.slice(isOwned(pool) ? month : 0, month + 1);
        return Math.min(pool.max, Math.max(...kept.map(({ counts }) => counts[pool.name] ?? 0)));
      }),
    ),
  );
  return planned.some(({ counts }, index) => costOfCounts(counts) !== costs[index])
    ? { costsIfKept: costs }
    : {};
}
