/**
 * Finds what a plan saves without the nodes that its breakdown gives to the drain. Nothing is searched again: nodes are
 * taken from the end of the breakdown's order, as long as the pods fit by placement with an alternative. The milder one
 * lets the evicted replica of a StatefulSet wait for its node. If that saves nothing, the alternative is to reserve no
 * capacity for a drain.
 */
import { present } from "../base/assert.ts";
import { smallestBetween } from "../base/units/bisect.ts";
import type { Counts } from "../placement/pools/counts.ts";
import type { PlanClusterOptions } from "../placement/pools/plan-cluster.ts";
import { type NodeBreakdown, orderOf } from "./breakdown.ts";
import { withDrainOrders } from "./months/orders.ts";
import type { SupplyPool } from "./months/procurement.ts";
import type { MonthStep } from "./months/schedule.ts";
import { canArrive, countsBy, heldAfter, isOwned, leftOfToday, minimumOf } from "./months/supply.ts";
import type { Timeline } from "./months/timeline.ts";
import type { MultiPoolReport } from "./multi-pool-report.ts";
import { poolsOfClass } from "./node-sets.ts";
import { Planner } from "./plan.ts";
import { type PlanTotals, totalsOfMonths, totalsOfToday } from "./plan-totals.ts";
import type { PlanSetup } from "./setup.ts";

export interface DrainSaving {
  /** The `spec.plan.allowPendingIfEvicted` of the alternative. If it is empty, the alternative has no drain. */
  readonly allowPendingIfEvicted: readonly string[];
  readonly planned: PlanTotals;
  readonly alternative: PlanTotals;
}

interface Planned {
  readonly setup: PlanSetup;
  readonly report: MultiPoolReport;
  /** That of today's load. */
  readonly planner: Planner;
  readonly timeline: Timeline | undefined;
  readonly supply: readonly SupplyPool[];
  readonly breakdown: NodeBreakdown;
}

type FitsInMonth = (counts: Counts, month?: number) => boolean;

/** Returns the fields of the report that change. There are none if no node can be saved. */
export function drainSavingOf(plan: Planned): Pick<MultiPoolReport, "drainSaving" | "byMonth"> {
  const { setup, report, planner, supply, breakdown } = plan;
  const { byMonth } = report;
  const pools = breakdown.sets.flatMap((set) => (set.steps.drain ? set.pools : []));
  if (pools.length === 0) return {};
  const steps = byMonth?.months.slice(1) ?? [
    { counts: present(report.plan.search.counts, "there is a plan") },
  ];
  const totalsOf = (own: readonly MonthStep[]): PlanTotals =>
    present(
      byMonth
        ? totalsOfMonths({ pools: supply, length: byMonth.length }, own)
        : own[0] && totalsOfToday(setup.pools, own[0].counts),
      "an alternative has all months of the plan",
    );
  const planned = totalsOf(steps);
  const savingOf = (own: readonly MonthStep[], allowPendingIfEvicted: readonly string[]) => {
    const alternative = totalsOf(own);
    return alternative.nodes < planned.nodes && { allowPendingIfEvicted, planned, alternative };
  };
  const withoutDrain = reduced(plan, steps, { drained: 0 });
  const whole = savingOf(withoutDrain, []);
  if (!whole) return {};
  const given = setup.opened.parsed.scenario.spec.plan?.allowPendingIfEvicted ?? [];
  const waiting = [...new Set([...given, ...replicasThatCanWait(planner, pools)])];
  const milder =
    waiting.length > given.length &&
    savingOf(reduced(plan, steps, { allowPendingIfEvicted: waiting }), waiting);
  return {
    drainSaving: milder || whole,
    ...(byMonth && {
      byMonth: { ...byMonth, orders: withDrainOrders(byMonth.orders, supply, steps, withoutDrain) },
    }),
  };
}

/** A plan for today has one step. */
function reduced(
  plan: Planned,
  steps: readonly MonthStep[],
  change: Partial<PlanClusterOptions>,
): MonthStep[] {
  const { planner, timeline, supply, breakdown } = plan;
  const planners = new Map<number, Planner>();
  const fits: FitsInMonth = (counts, month = breakdown.month ?? 0) => {
    const cluster = month > 0 && timeline ? timeline.autoscaledIn(month) : planner.cluster;
    const ofMonth = planners.getOrInsertComputed(
      month,
      () => new Planner(cluster.with(change), planner.task),
    );
    return ofMonth.allows(counts) && ofMonth.fits(counts);
  };
  const peak = present(steps[(breakdown.month ?? 1) - 1], "the breakdown is of a planned month").counts;
  const fewer = fewestNodes(plan, peak, fits);
  return breakdown.month === undefined
    ? [{ counts: fewer }]
    : reducedMonths(supply, steps, peak, fewer, fits);
}

/** Each set loses at most its nodes for the drain. In a plan by month, today's owned nodes stay. */
function fewestNodes({ setup, supply, breakdown }: Planned, planned: Counts, fits: FitsInMonth): Counts {
  const least = {
    ...Object.fromEntries(setup.pools.map(({ name, min }) => [name, min])),
    ...countsBy(supply, (pool) => Math.max(minimumOf(pool), leftOfToday(pool, breakdown.month ?? 0))),
  };
  return breakdown.sets.reduce((counts, set) => {
    const choices = [counts];
    for (const pool of orderOf(setup.pools, set, planned).reverse()) {
      const [last = counts] = choices;
      const count = present(last[pool], "the order has only planned nodes");
      if (choices.length <= (set.steps.drain ?? 0) && count > (least[pool] ?? 0))
        choices.unshift({ ...last, [pool]: count - 1 });
    }
    const isEnough = (index: number): boolean =>
      index === choices.length - 1 || fits(choices[index] ?? counts);
    return choices[isEnough(0) ? 0 : smallestBetween(0, choices.length - 1, isEnough)] ?? counts;
  }, planned);
}

/**
 * Takes the nodes that the peak can spare out of the schedule: rented ones in every month, and of owned ones the last
 * purchases. A month in which the pods then do not fit keeps its nodes.
 */
function reducedMonths(
  pools: readonly SupplyPool[],
  planned: readonly MonthStep[],
  peak: Counts,
  fewer: Counts,
  fits: FitsInMonth,
): MonthStep[] {
  const steps: MonthStep[] = [];
  for (const [index, step] of planned.entries()) {
    const wanted = countsBy(pools, (pool) => {
      const [count = 0, atPeak = 0, needed = 0] = [step.counts, peak, fewer].map((one) => one[pool.name]);
      // The next month could not get the node back.
      if (step.missing || !canArrive(pool, index + 2)) return count;
      const least = isOwned(pool) ? Math.max(needed, heldAfter(pool, steps)) : minimumOf(pool);
      return Math.min(count, Math.max(least, count - (atPeak - needed)));
    });
    const isFewer = pools.some(({ name }) => wanted[name] !== step.counts[name]);
    const counts = {
      ...step.counts,
      ...(isFewer && fits({ ...step.counts, ...wanted }, index + 1) && wanted),
    };
    const bought = pools.filter((pool) => isOwned(pool) && (counts[pool.name] ?? 0) > heldAfter(pool, steps));
    steps.push({
      counts,
      added: countsBy(bought, (pool) => (counts[pool.name] ?? 0) - heldAfter(pool, steps)),
    });
  }
  return steps;
}

/** Returns the workloads, or else the pods, that already wait for a failed node. A single replica would be down meanwhile. */
function replicasThatCanWait({ demand }: Planner, pools: readonly string[]): string[] {
  const stateful = demand.classes.filter(
    (one) => !one.isReplaced && poolsOfClass(demand, one).some((name) => pools.includes(name)),
  );
  return [...Map.groupBy(stateful, ({ workload }) => workload)].flatMap(([workload, classes]) => {
    const pods = classes.flatMap((podClass) => podClass.pods);
    if (pods.length < 2) return [];
    const isWhole = demand.classes.every((other) => other.workload !== workload || classes.includes(other));
    return isWhole ? workload : pods;
  });
}
