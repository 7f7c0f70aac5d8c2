/**
 * Plans by placement alone: the cheapest counts for several pools, the minimum of each pool by itself, and
 * what fails with one node fewer.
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

/** The result with one node fewer than the answer in one pool. */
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
 * Caches the placement result of each set of counts. A result from simulation overrides that of placement.
 */
export class FitCache {
  readonly #withoutReserve: PlanCluster;
  #planCluster: PlanCluster;
  readonly #known = new Map<string, FitResult>();
  readonly #corrected = new Map<string, FitResult>();
  /** The loss that failed most recently. It is tried first because it is the most likely to fail again. */
  #lastFailedLoss: string | undefined;

  constructor(planCluster: PlanCluster) {
    this.#withoutReserve = planCluster;
    this.#planCluster = planCluster;
  }

  /**
   * Adds a fraction of extra workload (0.02 is 2 %) to all later placements. This allows for a simulated run
   * fragmenting the free capacity differently from placement, which schedules all pods at once in queue
   * order.
   */
  reserve(fraction: number): void {
    this.#planCluster = this.#withoutReserve.with({
      objects: scaleWorkloads(this.#withoutReserve.objects, 1 + fraction),
    });
    this.#known.clear();
  }

  /** The cluster that is placed, including any reserve. */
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
   * Like `of`, but without the details, so that most counts that are too small are rejected without a
   * placement.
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

/** Returns the result with one node fewer, for each pool that is above its minimum. */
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

/** Uses bisection, which assumes that more nodes are never worse. */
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
