/**
 * Finds the nodes that a plan has only for its drain, by planning again with an alternative. The milder one lets the
 * evicted replica of a StatefulSet wait for its node. If that saves nothing, the alternative is to reserve no capacity
 * for a drain. Both plans are by placement, so that the nodes which a simulation added do not count as a saving.
 */
import { namePattern } from "../base/name-pattern.js";
import type { PlanClusterOptions } from "../placement/pools/plan-cluster.js";
import type { Breakdown } from "./breakdown.js";
import type { SupplyPool } from "./months/procurement.js";
import { MONTHS_MAX } from "./months/projection.js";
import { cheapestSchedule } from "./months/schedule.js";
import { isOwned, leftOfToday } from "./months/supply.js";
import type { Timeline } from "./months/timeline.js";
import { poolsOfClass } from "./node-sets.js";
import { Planner } from "./plan.js";
import { type PlanTotals, totalsOfMonths, totalsOfSearch } from "./plan-totals.js";
import { EPSILON } from "./search/space.js";
import type { PlanSetup } from "./setup.js";

export interface DrainSaving {
  /** The `spec.plan.allowPendingIfEvicted` of the alternative. If it is empty, the alternative has no drain. */
  readonly allowPendingIfEvicted: readonly string[];
  readonly planned: PlanTotals;
  readonly alternative: PlanTotals;
}

interface Planned {
  readonly setup: PlanSetup;
  readonly planner: Planner;
  /** True if the simulations had autoscalers, whose pods the first plan by placement may lack. */
  readonly isAutoscaled: boolean;
  readonly timeline: Timeline | undefined;
  readonly supply: readonly SupplyPool[];
  readonly breakdown: Breakdown | undefined;
}

/** Returns undefined if no alternative is cheaper, or if the cluster is too large to be planned twice. */
export async function drainSavingOf(
  plan: Planned,
  placed: PlanTotals | undefined,
): Promise<DrainSaving | undefined> {
  const { planner } = plan;
  if (planner.cluster.drained === 0 || planner.isLarge) return undefined;
  const planned = plan.isAutoscaled ? await planWith(plan, {}) : placed;
  if (planned === undefined) return undefined;
  const pools = reduciblePools(plan, planned);
  if (pools.length === 0) return undefined;
  const given = plan.setup.opened.parsed.scenario.spec.plan?.allowPendingIfEvicted ?? [];
  const waiting = [...new Set([...given, ...replicasThatCanWait(planner, pools)])];
  for (const allowPendingIfEvicted of waiting.length > given.length ? [waiting, []] : [[]]) {
    const change = allowPendingIfEvicted.length === 0 ? { drained: 0 } : { allowPendingIfEvicted };
    const alternative = await planWith(plan, change);
    // An interrupted search has not found its cheapest nodes.
    if ((await planner.task.proceed?.()) === false) return undefined;
    if (alternative !== undefined && isCheaper(alternative, planned))
      return { allowPendingIfEvicted, planned, alternative };
  }
  return undefined;
}

/** Planning again is slow. It can only save nodes that the drain needs, and that are not owned already. */
function reduciblePools({ setup, supply, breakdown }: Planned, { counts }: PlanTotals): string[] {
  const pools =
    breakdown?.isBySums === false
      ? breakdown.sets.flatMap((set) => (set.steps.drain ? set.pools : []))
      : setup.pools.map(({ name }) => name);
  const kept = supply.filter(
    (pool) => isOwned(pool) && (counts[pool.name] ?? 0) <= leftOfToday(pool, MONTHS_MAX),
  );
  return pools.filter((pool) => !kept.some(({ name }) => name === pool));
}

function isCheaper(one: PlanTotals, other: PlanTotals): boolean {
  const costOf = ({ costs }: PlanTotals): number => costs.reduce((sum, cost) => sum + cost, 0);
  return costOf(one) < costOf(other) * (1 - EPSILON);
}

/** Returns patterns for the pods that already wait for a failed node. A single replica would be down meanwhile. */
function replicasThatCanWait({ demand }: Planner, pools: readonly string[]): string[] {
  const stateful = demand.classes.filter(
    (one) => !one.isReplaced && poolsOfClass(demand, one).some((name) => pools.includes(name)),
  );
  const all = demand.classes.flatMap(({ pods }) => pods);
  return [...new Set(stateful.map(({ workload }) => workload))].flatMap((workload) => {
    const own = stateful.flatMap((one) => (one.workload === workload ? one.pods : []));
    if (own.length < 2) return [];
    const pattern = namePattern(`${workload}-*`);
    return all.every((pod) => pattern.test(pod) === own.includes(pod)) ? `${workload}-*` : own;
  });
}

async function planWith(
  { setup, planner: { cluster, task }, timeline, supply }: Planned,
  change: Partial<PlanClusterOptions>,
): Promise<PlanTotals | undefined> {
  const planner = new Planner(cluster.with(change), task);
  const length = timeline?.projection.months;
  if (timeline === undefined || length === undefined)
    return totalsOfSearch(setup.pools, await planner.search());
  const months = { timeline: timeline.afterAutoscaling(planner), pools: supply, length };
  return totalsOfMonths(months, (await cheapestSchedule(months)).steps);
}
