/**
 * Chooses the nodes of each month. A month keeps the nodes of the month before while its pods fit on them, and
 * otherwise adds the cheapest nodes that are enough.
 *
 * The cheapest addition for one month can be useless in the next. The nodes of the busiest month are therefore found
 * first, as the target, and the months before it add only nodes of the target. A second schedule replaces today's
 * nodes once, and is chosen only if it is clearly cheaper.
 */

import type { Counts } from "../../snapshot/pools/counts.js";
import type { FitResult } from "../../snapshot/pools/plan-cluster.js";
import { totalRequests } from "../node-sets.js";
import type { Planner } from "../plan.js";
import { costOf, pointOf, type SearchPool } from "../search/space.js";
import type { Timeline } from "./timeline.js";

/** Replacing nodes is work and risk, so it must save this fraction of the total cost. */
export const SAVING_MIN = 0.1;

export interface Step {
  readonly counts: Counts;
  /** Why the nodes of the month before are not enough. */
  readonly limit?: FitResult;
}

/** Where a schedule leads. From the month `replacesIn`, it gives up the nodes that the target does not have. */
export interface Route {
  readonly target: Counts | undefined;
  readonly replacesIn?: number;
  /** The target of the months before `replacesIn`. */
  readonly before?: Counts | undefined;
}

export interface Schedule {
  readonly route: Route;
  /** From month 1. It ends early if no nodes are enough for a month. */
  readonly steps: readonly Step[];
}

/** Checks a month's counts further. It returns them, larger ones, or undefined if none pass. */
export type Confirm = (month: number, step: Step) => Promise<Step | undefined>;

/** `kept` is the schedule that only adds nodes, if it is complete and was not chosen. */
export async function cheapestSchedule(
  timeline: Timeline,
  months: number,
): Promise<{ readonly chosen: Schedule; readonly kept?: Schedule }> {
  const { today, projection } = timeline;
  const busiest = Array.from({ length: months }, (_, index) => timeline.plannerIn(months - index)).reduce(
    (most, planner) => (isBusier(planner, most) ? planner : most),
  );
  const before = (await stepFrom(busiest, today.task.now, undefined))?.counts;
  const kept = await follow(timeline, months, { target: before });
  const replacesIn = 1 + (projection.leadMonths ?? 0);
  if (replacesIn > months) return { chosen: kept };
  const target = (await busiest.search()).counts;
  const cost = (counts: Counts): number => costOf(today.space, pointOf(today.space, counts));
  if (target === null || (before !== undefined && cost(target) >= cost(before))) return { chosen: kept };
  const replaced = await follow(timeline, months, { target, replacesIn, before });
  if (replaced.steps.length < months) return { chosen: kept };
  if (kept.steps.length < months) return { chosen: replaced };
  const total = ({ steps }: Schedule): number => steps.reduce((sum, { counts }) => sum + cost(counts), 0);
  return total(replaced) <= (1 - SAVING_MIN) * total(kept) ? { chosen: replaced, kept } : { chosen: kept };
}

export async function follow(
  timeline: Timeline,
  months: number,
  route: Route,
  confirm?: Confirm,
): Promise<Schedule> {
  const { replacesIn = 0 } = route;
  const steps: Step[] = [];
  for (let month = 1; month <= months; month++) {
    const planner = timeline.plannerIn(month);
    if ((await planner.task.proceed?.()) === false) break;
    const previous = steps.at(-1)?.counts ?? planner.task.now;
    const target = month < replacesIn ? route.before : route.target;
    const start = month === replacesIn ? within(previous, target) : previous;
    const placed = await stepFrom(planner, start, target);
    const limit = placed && !planner.fits(previous) && { limit: planner.answer(previous) };
    const step = placed && { counts: placed.counts, ...limit };
    const confirmed = step && confirm ? await confirm(month, step) : step;
    if (confirmed === undefined) break;
    steps.push(confirmed);
  }
  return { route, steps };
}

/** Prefers nodes of the target, then the kinds of node that are in use, and then any kind. */
async function stepFrom(
  planner: Planner,
  start: Counts,
  target: Counts | undefined,
): Promise<Step | undefined> {
  const pools = poolsFrom(planner, start);
  const least = { ...start, ...Object.fromEntries(pools.map(({ name, min }) => [name, min])) };
  if (planner.fits(least)) return { counts: least };
  const inUse = new Set(pools.filter(({ min }) => min > 0).map(({ group }) => group));
  const limits: ((pool: SearchPool) => number)[] = [
    ...(target === undefined ? [] : [({ name }: SearchPool) => target[name] ?? 0]),
    ...(pools.every(({ group }) => inUse.has(group))
      ? []
      : [({ group, max }: SearchPool) => (inUse.has(group) ? max : 0)]),
    ({ max }) => max,
  ];
  for (const maxOf of limits) {
    const limited = pools.map((pool) => ({ ...pool, max: Math.max(pool.min, maxOf(pool)) }));
    const { counts } = await planner.search(STEP_EFFORT, { pools: limited });
    if (counts !== null) return { counts: { ...start, ...counts } };
  }
  return undefined;
}

/** A step has few choices, so a part of the usual search budget is enough. */
const STEP_EFFORT = 0.3;

/** Returns the planner's pools, with the given counts as their minimum as far as their limits allow. */
export function poolsFrom({ task, space }: Planner, counts: Counts): SearchPool[] {
  return space.pools.map((pool, index) => {
    const min = Math.max(pool.min, Math.min(counts[pool.name] ?? 0, task.pools[index]?.max ?? pool.max));
    return { ...pool, min, max: Math.max(min, pool.max) };
  });
}

function within(counts: Counts, target: Counts = {}): Counts {
  return Object.fromEntries(
    Object.entries(counts).map(([name, count]) => [name, Math.min(count, target[name] ?? count)]),
  );
}

function isBusier(planner: Planner, other: Planner): boolean {
  const [own, others] = [totalRequests(planner.demand), totalRequests(other.demand)];
  return ((own.get("cpu") ?? 0) - (others.get("cpu") ?? 0) || planner.podCount - other.podCount) > 0;
}
