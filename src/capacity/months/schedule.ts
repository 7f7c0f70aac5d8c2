/**
 * Chooses the nodes of each month. A month starts from the owned machines that still run, and adds the cheapest nodes
 * that are enough and can arrive in time.
 *
 * The cheapest addition for one month can be useless in the next. The nodes of the busiest month are therefore found
 * first, as the target, and the other months prefer nodes of the target. A program over all months (program.ts) then
 * gives a lower bound on the total cost, and a second schedule that starts from its solution.
 */

import { range } from "d3-array";
import type { Counts } from "../../placement/pools/counts.ts";
import type { FitResult } from "../../placement/pools/plan-cluster.ts";
import type { Planner } from "../plan.ts";
import { solve } from "../search/solver.ts";
import { countsOf, EPSILON, type SearchPool } from "../search/space.ts";
import { singleTypePlans } from "../single-types.ts";
import { costsOf } from "./costs.ts";
import type { SupplyPool } from "./procurement.ts";
import { solveMonths } from "./program.ts";
import { idleCostOf, idleCosts, pricesIn } from "./rent-or-buy.ts";
import { peakMonth } from "./resources.ts";
import {
  availableIn,
  canArrive,
  countsBy,
  heldAfter,
  isMixed,
  isOwned,
  leftOfToday,
  minimumOf,
} from "./supply.ts";
import type { Timeline } from "./timeline.ts";

export interface MonthStep {
  readonly counts: Counts;
  /** The nodes that arrive at the start of the month. */
  readonly added?: Counts;
  /** The nodes that the month needs too, but that cannot arrive in time. */
  readonly missing?: Counts;
  /** Why the nodes are not enough without those that are added or missing. */
  readonly limit?: FitResult;
}

export interface Months {
  readonly timeline: Timeline;
  readonly pools: readonly SupplyPool[];
  readonly length: number;
}

export interface MonthSchedule {
  /** From month 1. It ends early if no nodes are enough for a month. */
  readonly steps: readonly MonthStep[];
  /** No schedule has a lower total cost. */
  readonly bound?: number | undefined;
}

/** What guides the choice in each month. */
interface MonthGuidance {
  readonly target?: Counts | undefined;
  /** The counts from which each month starts, from month 1. */
  readonly least?: readonly Counts[];
  /** True if `least` keeps the rented nodes that a later month could not get back in time. */
  readonly plansAhead?: boolean;
}

/** Checks a month's counts further. It returns them, larger ones within `most`, or undefined if none pass. */
export type Confirm = (month: number, counts: Counts, most: Counts) => Promise<Counts | undefined>;

/** Up to this number of pods times months, a second schedule is tried even if the linear requirements are not exact. */
const SECOND_WORK_MAX = 1_000;
/** The target gets this part of the usual search budget. A step has few choices, so all steps share one budget. */
const TARGET_EFFORT = 0.3;

export async function cheapestSchedule(months: Months): Promise<MonthSchedule> {
  const { timeline, pools, length } = months;
  const peak = peakMonth(timeline, range(1, length + 1)) ?? length;
  const busiest = timeline.plannerIn(peak);
  const today = countsBy(pools, (pool) => Math.max(minimumOf(pool), leftOfToday(pool, peak)));
  // With owned and rented pools, what is cheapest for the peak says little about the other months.
  const target = isMixed(pools) ? undefined : await targetOf(busiest, today);
  const steps = await follow(months, { target });
  if (steps.length < length) return { steps };
  const relaxed = (await solve(busiest.space))?.point;
  const isPromising =
    busiest.podCount * length <= SECOND_WORK_MAX ||
    (relaxed !== undefined && (await busiest.check(countsOf(busiest.space, relaxed))));
  const idle = idleCosts(months);
  const { bound, least } = (await solveMonths(months, steps, isPromising ? { idle } : undefined)) ?? {};
  const costOf = (one: readonly MonthStep[]): number =>
    costsOf(pools, one).total + idleCostOf(pools, idle, one);
  if (least === undefined || costOf(steps) <= (bound ?? 0) * (1 + EPSILON)) return { steps, bound };
  const other = await follow(months, { target, least, plansAhead: true });
  const isBetter =
    other.length === length &&
    other.every(({ missing }, index) => missing === undefined || steps[index]?.missing !== undefined) &&
    costOf(other) < costOf(steps);
  return { steps: isBetter ? other : steps, bound };
}

async function targetOf(busiest: Planner, today: Counts): Promise<Counts | undefined> {
  const pools = poolsFrom(busiest, today);
  await singleTypePlans(busiest, pools, TARGET_EFFORT);
  return cheapestFrom(busiest, pools, TARGET_EFFORT);
}

export async function follow(months: Months, route: MonthGuidance, confirm?: Confirm): Promise<MonthStep[]> {
  const { timeline, pools, length } = months;
  const steps: MonthStep[] = [];
  for (let month = 1; month <= length; month++) {
    const planner = timeline.plannerIn(month);
    if ((await planner.task.proceed?.()) === false) break;
    const previous = steps.at(-1)?.counts ?? planner.task.now;
    const most = countsBy(pools, (pool) => availableIn(pool, month, previous[pool.name]));
    const placed = await neededAfter(steps, months, route, most);
    const needed =
      placed && confirm && !excessOf(placed, most)
        ? await confirmed(confirm, month, placed, most, pools)
        : placed;
    if (needed === undefined) break;
    const counts = { ...planner.task.now, ...atMost(needed, most) };
    const before = countsBy(pools, (pool) =>
      isOwned(pool) ? heldAfter(pool, steps) : (previous[pool.name] ?? 0),
    );
    const added = excessOf(counts, before);
    const missing = excessOf(needed, most) ?? excessOf(countsBy(pools, minimumOf), most);
    const limit = (added ?? missing) && planner.answer(missing ? counts : before);
    steps.push({
      counts,
      ...(added && { added }),
      ...(missing && { missing }),
      ...(limit?.fits === false && { limit }),
    });
  }
  return steps;
}

/** Tries rented nodes first, because other months may not need them, then any that can arrive in time, and then all. */
async function confirmed(
  confirm: Confirm,
  month: number,
  placed: Counts,
  most: Counts,
  pools: readonly SupplyPool[],
): Promise<Counts | undefined> {
  const rented = countsBy(pools, (pool) => (isOwned(pool) ? placed : most)[pool.name] ?? 0);
  const hasLate = pools.some(({ name, max }) => most[name] !== max);
  for (const limits of [...(isMixed(pools) ? [rented] : []), most, ...(hasLate ? [{}] : [])]) {
    const counts = await confirm(month, placed, limits);
    if (counts !== undefined) return counts;
  }
  return undefined;
}

/** Returns counts that are enough for the month after `earlier`. They are within `most` if any such counts are. */
async function neededAfter(
  earlier: readonly MonthStep[],
  months: Months,
  route: MonthGuidance,
  most: Counts,
): Promise<Counts | undefined> {
  const { timeline, pools, length } = months;
  const month = earlier.length + 1;
  const planner = timeline.plannerIn(month);
  const least = {
    ...(route.least?.[month - 1] ?? lighterMonth(earlier, months)),
    ...(!route.plansAhead && keptFor(month, months, most)),
  };
  const floor = (countOf: (pool: SupplyPool) => number | undefined): Counts =>
    countsBy(pools, (pool) => Math.max(minimumOf(pool), heldAfter(pool, earlier), countOf(pool) ?? 0));
  const withoutPurchase = atMost(
    floor((pool) => (isOwned(pool) ? 0 : least[pool.name])),
    most,
  );
  if (await planner.check(withoutPurchase)) return withoutPurchase;
  const effort = Math.min(TARGET_EFFORT, 1 / length);
  const priced = pricesIn(month, months);
  const open = poolsFrom(
    planner,
    floor(({ name }) => least[name]),
    most,
  ).map(priced);
  const counts = await cheapestFrom(planner, open, effort, route.target);
  const late = new Set(pools.filter(({ name, max }) => most[name] !== max).map(({ name }) => name));
  if (counts !== undefined || late.size === 0) return counts;
  // No nodes that arrive in time are enough. The month keeps those that it has, and takes all others that help. With no
  // less load than the month before, it lacks at least the same nodes.
  const { missing = {} } = (timeline.isWithin(month - 1, month) && earlier.at(-1)) || {};
  const lacked = ({ name }: SupplyPool): number => (earlier.at(-1)?.counts[name] ?? 0) + (missing[name] ?? 0);
  const kept = floor((pool) =>
    late.has(pool.name) ? Math.max(most[pool.name] ?? 0, missing[pool.name] ? lacked(pool) : 0) : 0,
  );
  const lateLast = poolsFrom(planner, kept)
    .map(priced)
    .map((pool) => (late.has(pool.name) ? { ...pool, price: pool.price * LATE_FACTOR } : pool));
  return cheapestFrom(planner, lateLast, effort, route.target);
}

/** Makes nodes that arrive too late dearer than any others. */
const LATE_FACTOR = 1_000;

function atMost(counts: Counts, most: Counts): Counts {
  return Object.fromEntries(
    Object.entries(most).map(([name, max]) => [name, Math.min(max, counts[name] ?? 0)]),
  );
}

/** A rented pool keeps its nodes if the load rises again before an order could bring them back. */
function keptFor(month: number, { timeline, pools, length }: Months, most: Counts): Counts {
  const waiting = pools.filter(
    (pool) =>
      !isOwned(pool) &&
      range(month + 1, length + 1).some(
        (later) => !canArrive(pool, later) && !timeline.isWithin(later, month),
      ),
  );
  return countsBy(waiting, ({ name }) => most[name] ?? 0);
}

/** Rented nodes start from the last month with no more load, which is quicker and keeps the kinds of node steady. */
function lighterMonth(earlier: readonly MonthStep[], { timeline, pools }: Months): Counts | undefined {
  if (isMixed(pools)) return undefined;
  const leadMonths = Math.max(0, ...pools.map(({ procurement }) => procurement.leadMonths ?? 0));
  return earlier.findLast(
    (_, index) => index >= leadMonths && timeline.isWithin(index + 1, earlier.length + 1),
  )?.counts;
}

/** With a target, it prefers nodes of the target, then the kinds of node that are in use, and then any kind. */
export async function cheapestFrom(
  planner: Planner,
  pools: readonly SearchPool[],
  effort: number,
  target?: Counts,
): Promise<Counts | undefined> {
  const least = Object.fromEntries(pools.map(({ name, min }) => [name, min]));
  if (await planner.check(least)) return least;
  if (pools.every(({ min, max }) => min === max)) return undefined;
  const inUse = new Set(pools.filter(({ name, min }) => min > 0 || target?.[name]).map(({ group }) => group));
  const preferred: ((pool: SearchPool) => number)[] = [
    ({ name }) => target?.[name] ?? 0,
    ...(pools.every(({ group }) => inUse.has(group))
      ? []
      : [({ group, max }: SearchPool) => (inUse.has(group) ? max : 0)]),
  ];
  for (const maxOf of [...(target === undefined ? [] : preferred), ({ max }: SearchPool) => max]) {
    const limited = pools.map((pool) => ({
      ...pool,
      max: Math.max(pool.min, Math.min(pool.max, maxOf(pool))),
    }));
    const { counts } = await planner.search(effort, { pools: limited });
    if (counts !== null) return counts;
  }
  return undefined;
}

/** Returns the planner's pools, with `least` as their minimum as far as their limits and `most` allow. */
export function poolsFrom({ task, space }: Planner, least: Counts, most: Counts = {}): SearchPool[] {
  return space.pools.map((pool, index) => {
    const limit = Math.min(task.pools[index]?.max ?? pool.max, most[pool.name] ?? Number.POSITIVE_INFINITY);
    const min = Math.min(limit, Math.max(pool.min, least[pool.name] ?? 0));
    return { ...pool, min, max: Math.max(min, Math.min(limit, pool.max)) };
  });
}

/** Returns how many more nodes each pool has than in `base`, or undefined if none has more. */
function excessOf(counts: Counts, base: Counts): Counts | undefined {
  const more = Object.entries(base).flatMap(([name, count]) =>
    (counts[name] ?? 0) > count ? [[name, (counts[name] ?? 0) - count] as const] : [],
  );
  return more.length === 0 ? undefined : Object.fromEntries(more);
}
