/**
 * Looks for a cheaper ratio of two machine types in a pool.
 *
 * The general search prefers the counts with the most spare capacity, and gives up after a few that fail. Under an isolation rule the
 * number of nodes matters too, so it can miss a mix that a shorter list of types would find by luck.
 *
 * This search walks along the budget instead. For each count of the dearer type, it checks as many nodes of the other as still cost
 * less than the best plan. If those fail, fewer are taken to fail too. For example, 8 large and 8 small nodes at half the price cost as
 * much as 12 large ones. It then checks 11 and 1, 10 and 3, and so on, and continues with a lower budget from the first that is enough.
 */
import { mean, pairs, range } from "d3-array";
import { present } from "../base/assert.ts";
import type { Counts } from "../placement/pools/counts.ts";
import type { Planner } from "./plan.ts";
import { balanced, costOf, countsOf, EPSILON, pointOf, type SearchPool } from "./search/space.ts";
import { type PricedCounts, typeChoicesIn } from "./single-types.ts";

/** The pools of one machine type in all zones. */
type TypePools = readonly SearchPool[];

/** The most counts of the dearer type that are tried for one pair. */
const COUNTS_MAX = 16;
/** The number of plans with single types whose types are mixed, in addition to those of the best plan. */
const SINGLE_TYPE_PLANS = 2;

/** The planner remembers what is found, and `Planner.improved` returns it. */
export async function searchTypeRatios(
  planner: Planner,
  start: Counts,
  singleTypes: readonly PricedCounts[],
): Promise<void> {
  const promising = [start, ...singleTypes.slice(0, SINGLE_TYPE_PLANS).map(({ counts }) => counts)];
  let best = start;
  for (const choice of typeChoicesIn(planner.space.pools)) {
    const types = [...Map.groupBy(choice, ({ group }) => group).values()]
      .filter(
        (pools) => priceOf(pools) > 0 && promising.some((counts) => pools.some(({ name }) => counts[name])),
      )
      .sort((a, b) => priceOf(b) - priceOf(a));
    for (const [dearer, cheaper] of pairs(types)) best = await cheapestRatio(planner, best, dearer, cheaper);
  }
}

async function cheapestRatio(
  planner: Planner,
  start: Counts,
  dearer: TypePools,
  cheaper: TypePools,
): Promise<Counts> {
  const both = { ...planner.space, pools: [...dearer, ...cheaper] };
  const costOfBoth = (counts: Counts): number => costOf(both, pointOf(both, counts));
  const dearerMax = Math.floor(costOfBoth(start) / priceOf(dearer));
  let best = start;
  for (const dearerCount of range(dearerMax, -1, -Math.ceil((dearerMax + 1) / COUNTS_MAX))) {
    for (;;) {
      const budget = costOfBoth(best) * (1 - EPSILON) - dearerCount * priceOf(dearer);
      if (budget < 0 || (await planner.task.proceed?.()) === false) break;
      const totals = both.pools.map((pool) => {
        if (pool === dearer[0]) return dearerCount;
        return pool === cheaper[0] ? Math.floor(budget / priceOf(cheaper)) : 0;
      });
      const counts = { ...best, ...countsOf(both, balanced(both, totals)) };
      const isCandidate = costOfBoth(counts) < costOfBoth(best) && planner.allows(counts);
      if (!isCandidate || !(await planner.check(counts))) break;
      best = counts;
    }
  }
  return best;
}

/** A type can have another price in each zone. */
function priceOf(pools: TypePools): number {
  return present(
    mean(pools, ({ price }) => price),
    "a type has a pool",
  );
}
