/**
 * Finds the cheapest plans in which each pool has one machine type. They are the start of the search among mixes of types.
 *
 * That search has too many combinations to try, and its integer program knows nothing of gaps and isolation rules. On its own it
 * can end at a mix that costs more than a single type, so that a longer list of types would give a dearer plan.
 *
 * The search here begins with today's types. It then takes one pool after the other and tries each of its types, while the other
 * pools keep the best nodes so far. For example, `apps` with 8 types and `gpu` with 2 take 10 small searches, and not 16.
 */
import type { Counts } from "../placement/pools/counts.ts";
import type { Planner } from "./plan.ts";
import type { CountSearchResult } from "./search/search.ts";
import { equalSizes, type SearchPool } from "./search/space.ts";

/** Nodes that are enough by placement. */
export interface PricedCounts {
  readonly counts: Counts;
  readonly cost: number;
}

/** Equal counts in all zones leave a single dimension, so a small part of the search budget is enough. */
export const EQUAL_COUNTS_EFFORT = 0.2;

/**
 * Returns the plans within the limits of `pools`, the cheapest first, or none if no pool has a choice of types. The planner
 * remembers them, so its later searches do no worse.
 */
export async function singleTypePlans(
  planner: Planner,
  pools: readonly SearchPool[],
  effort: number,
): Promise<PricedCounts[]> {
  const choices = typeChoicesIn(pools);
  if (choices.length === 0) return [];
  const plans: PricedCounts[] = [];
  const keep = ({ counts, cost }: CountSearchResult): void => {
    if (counts !== null) plans.push({ counts, cost });
    plans.sort((a, b) => a.cost - b.cost);
  };
  // Candidates replace a pool without a price, which then has no type of today.
  const unused = choices.flatMap((choice) => {
    const candidates = choice.filter(({ candidateFor }) => candidateFor !== undefined);
    return candidates.length < choice.length ? candidates : [];
  });
  keep(
    await planner.search(effort, {
      pools: pools.map((pool) => (unused.includes(pool) ? atMinimum(pool) : pool)),
    }),
  );
  for (const choice of choices) {
    const others = plans[0]?.counts;
    for (const kind of Map.groupBy(choice, ({ group }) => group).values()) {
      const limited = pools.map((pool) => {
        if (!choice.includes(pool)) return others ? withCount(pool, others) : pool;
        return kind.includes(pool) ? pool : atMinimum(pool);
      });
      const ratios = [...planner.task.ratios, ...equalSizes({ pools: limited })];
      const equal = await planner.search(Math.min(effort, EQUAL_COUNTS_EFFORT), { pools: limited, ratios });
      // Counts such as 5+4+4 save less than a node in each zone.
      const savingMax = kind.reduce((sum, { price }) => sum + price, 0);
      const mayWin = equal.counts === null || equal.cost - savingMax < (plans[0]?.cost ?? Infinity);
      keep(mayWin ? await planner.search(effort, { pools: limited }) : equal);
    }
  }
  return plans;
}

/** Returns a list for each of the scenario's pools that has several types to choose from. It has the pools of all types and zones. */
export function typeChoicesIn<Pool extends SearchPool>(pools: readonly Pool[]): Pool[][] {
  const open = pools.filter(({ min, max }) => min < max);
  return [...Map.groupBy(open, ({ candidateFor, group }) => candidateFor ?? group).values()].filter(
    (choice) => new Set(choice.map(({ group }) => group)).size > 1,
  );
}

export function withCount(pool: SearchPool, counts: Counts): SearchPool {
  const count = counts[pool.name] ?? pool.min;
  return { ...pool, min: count, max: count };
}

function atMinimum(pool: SearchPool): SearchPool {
  return { ...pool, max: pool.min };
}
