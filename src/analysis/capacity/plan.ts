/**
 * Plans node counts by scheduling the pods, without simulating time. It finds the cheapest counts for several
 * pools together, the minimum of each pool if the others stay unchanged, and the pods that would be Pending
 * with one node fewer.
 */

import { scaleWorkloads } from "./growth.js";
import type { Counts, FitResult, PlanCluster } from "./plan-cluster.js";
import { cheapest, type SearchPool, type SearchResult } from "./search.js";

export interface PlanTask {
  readonly pools: readonly SearchPool[];
  readonly ratios: readonly Readonly<Record<string, number>>[];
  /** The scenario's current node counts. */
  readonly now: Counts;
  /** The number of combinations to try if an exhaustive search is too large. */
  readonly triesMax?: number;
}

/** The scheduling result if one pool has one node fewer than the plan recommends. */
export interface OneLess {
  readonly pool: string;
  readonly counts: Counts;
  readonly answer: FitResult;
}

export interface StaticPlan {
  readonly now: FitResult;
  readonly search: SearchResult;
  readonly oneLess: readonly OneLess[];
  /**
   * The minimum count of each pool if all other pools keep their current count; null if even its maximum is
   * not enough.
   */
  readonly alone: Readonly<Record<string, number | null>>;
}

/**
 * Caches, for each set of node counts, whether all pods can be scheduled. A result that simulation has
 * supplied through `correct` takes precedence over the computed one.
 */
export class FitCache {
  readonly #withoutReserve: PlanCluster;
  #planCluster: PlanCluster;
  readonly #known = new Map<string, FitResult>();
  readonly #corrected = new Map<string, FitResult>();
  /**
   * The name of the last failure (such as `rack north-r1`) that left pods Pending. It is checked first,
   * because it is the most likely to do so again.
   */
  #lastFailedLoss: string | undefined;

  constructor(planCluster: PlanCluster) {
    this.#withoutReserve = planCluster;
    this.#planCluster = planCluster;
  }

  /**
   * Scales the workloads up by `fraction` (0.02 means 2 %) for all later checks, as a safety margin. The
   * margin is needed because these checks schedule all pods at once in queue order, whereas a simulated run
   * can fragment the free capacity differently.
   */
  reserve(fraction: number): void {
    this.#planCluster = this.#withoutReserve.with({
      objects: scaleWorkloads(this.#withoutReserve.objects, 1 + fraction),
    });
    this.#known.clear();
  }

  /**
   * The cluster model that the checks use. Its workloads include the safety margin that `reserve` added, if
   * any.
   */
  get planCluster(): PlanCluster {
    return this.#planCluster;
  }

  of(counts: Counts): FitResult {
    const key = keyOf(counts);
    let answer = this.#corrected.get(key) ?? this.#known.get(key);
    if (answer === undefined) {
      answer = this.#planCluster.answer(counts, this.#lastFailedLoss);
      this.#lastFailedLoss = answer.lost ?? this.#lastFailedLoss;
      this.#known.set(key, answer);
    }
    return answer;
  }

  /**
   * Returns whether all pods fit. Unlike `of`, it does not need to list the Pending pods, so it can reject
   * counts with too little total capacity without scheduling any pod.
   */
  fits(counts: Counts): boolean {
    const key = keyOf(counts);
    const known = this.#corrected.get(key) ?? this.#known.get(key);
    if (known !== undefined) return known.fits;
    return !this.#planCluster.lacksTotalCapacity(counts) && this.of(counts).fits;
  }

  correct(counts: Counts, answer: FitResult): void {
    this.#corrected.set(keyOf(counts), answer);
  }
}

function keyOf(counts: Counts): string {
  return JSON.stringify(Object.entries(counts).sort(([a], [b]) => (a < b ? -1 : 1)));
}

export function planStatic({ pools, ratios, now, triesMax }: PlanTask, answers: FitCache): StaticPlan {
  const isEnough = (counts: Counts): boolean => answers.fits({ ...now, ...counts });
  const search = cheapest({ pools, ratios, isEnough, ...(triesMax === undefined ? {} : { triesMax }) });
  return {
    now: answers.of(now),
    search,
    oneLess: oneLessOf(search.counts, pools, now, answers),
    alone: aloneOf(pools, now, answers),
  };
}

/**
 * For each pool that is above its minimum, returns the scheduling result with one node fewer in that pool.
 */
export function oneLessOf(
  counts: Counts | null,
  pools: readonly SearchPool[],
  now: Counts,
  answers: FitCache,
): OneLess[] {
  if (counts === null) return [];
  return pools.flatMap(({ name, min }) => {
    const count = counts[name] ?? 0;
    if (count <= min) return [];
    const fewer = { ...now, ...counts, [name]: count - 1 };
    return [{ pool: name, counts: fewer, answer: answers.of(fewer) }];
  });
}

/**
 * Finds the minimum count of each pool while the other pools keep their current counts. It uses bisection,
 * which assumes that more nodes are never worse.
 */
function aloneOf(
  pools: readonly SearchPool[],
  now: Counts,
  answers: FitCache,
): Record<string, number | null> {
  return Object.fromEntries(
    pools.map(({ name, min, max }) => {
      const fits = (count: number): boolean => answers.fits({ ...now, [name]: count });
      let high = fits(now[name] ?? max) ? (now[name] ?? max) : max;
      if (!fits(high)) return [name, null];
      if (high <= min || fits(min)) return [name, Math.min(min, high)];
      let low = min;
      while (high - low > 1) {
        const middle = (low + high) >> 1;
        if (fits(middle)) high = middle;
        else low = middle;
      }
      return [name, high];
    }),
  );
}
