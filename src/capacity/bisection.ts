/**
 * Finds the smallest count, such as the nodes of a pool, that meets the objectives. Bisection is correct only
 * if a larger count is never worse, so the search also probes a few other counts and reports any that
 * contradict this.
 */
import { assert } from "../base/assert.ts";

/** Whether a node count meets the objectives. `detail` gives the measured values as text. */
export interface CountCheck {
  readonly met: boolean;
  readonly detail: string;
}

export interface Evaluation extends CountCheck {
  readonly count: number;
}

export interface CapacitySearch<Check extends CountCheck = CountCheck> {
  /** The inclusive range of counts to search. */
  readonly min: number;
  readonly max: number;
  /** Evaluates one count. It must be deterministic, and is called at most once for each count. */
  readonly evaluate: (count: number) => Promise<Check>;
  readonly onEvaluated?: (evaluation: Evaluation & Check) => void;
}

export interface CapacityResult<Check extends CountCheck = CountCheck> {
  /** The smallest count found that meets the objectives; null if no evaluated count does. */
  readonly count: number | null;
  /** The evaluation of `count`, which shows that it is enough. */
  readonly enough: (Evaluation & Check) | null;
  /** The evaluation of `count` − 1, which shows that fewer are not enough; null if `count` is `min`. */
  readonly tooFew: (Evaluation & Check) | null;
  /** All evaluations, by ascending count. */
  readonly evaluations: readonly (Evaluation & Check)[];
  /**
   * Cases in which more nodes were worse: the count `kept` meets the objectives, but the larger count
   * `broken` does not.
   */
  readonly nonMonotone: readonly { readonly kept: number; readonly broken: number }[];
}

/** Finds the smallest count from `min` to `max` that meets the objectives. */
export async function findCapacity<Check extends CountCheck>(
  search: CapacitySearch<Check>,
): Promise<CapacityResult<Check>> {
  const { min, max } = search;
  assert(
    Number.isInteger(min) && Number.isInteger(max) && min <= max,
    "a capacity search needs whole min ≤ max",
  );
  const known = new Map<number, Evaluation & Check>();
  const passes = async (count: number): Promise<boolean> => {
    let evaluation = known.get(count);
    if (evaluation === undefined) {
      evaluation = { count, ...(await search.evaluate(count)) };
      known.set(count, evaluation);
      search.onEvaluated?.(evaluation);
    }
    return evaluation.met;
  };
  const found = await bisectAndProbe(min, max, passes);
  const evaluations = [...known.values()].sort((a, b) => a.count - b.count);
  return {
    count: found,
    enough: found === null ? null : (known.get(found) ?? null),
    tooFew: found === null ? null : (known.get(found - 1) ?? null),
    evaluations,
    nonMonotone: contradictions(evaluations),
  };
}

type CountPasses = (count: number) => Promise<boolean>;

async function bisectAndProbe(min: number, max: number, passes: CountPasses): Promise<number | null> {
  let kept = await firstPassing([max, min, Math.floor((min + max) / 2)], passes);
  if (kept === null) return null;
  for (;;) {
    const smallest = await bisect(min, kept, passes);
    // Try two smaller counts, in case the results are not monotonic. If one passes, the bisection is repeated
    // below it. The answer gets smaller each time, so the loop terminates.
    const smaller = await firstPassing(
      within(min, smallest - 1, [smallest - 2, middle(min, smallest)]),
      passes,
    );
    if (smaller === null) {
      for (const count of within(smallest + 1, max, [smallest + 1, middle(smallest, max)]))
        await passes(count);
      return smallest;
    }
    kept = smaller;
  }
}

/**
 * Returns `min` if it passes. Otherwise bisects between `min` and `kept`, which is known to pass, and returns
 * a count that passes while the count just below it fails.
 */
async function bisect(min: number, kept: number, passes: CountPasses): Promise<number> {
  if (await passes(min)) return min;
  let low = min;
  let high = kept;
  while (high - low > 1) {
    const count = middle(low, high);
    if (await passes(count)) high = count;
    else low = count;
  }
  return high;
}

async function firstPassing(counts: readonly number[], passes: CountPasses): Promise<number | null> {
  for (const count of counts) if (await passes(count)) return count;
  return null;
}

function middle(low: number, high: number): number {
  return Math.floor((low + high) / 2);
}

function within(min: number, max: number, counts: readonly number[]): number[] {
  return counts.filter((count) => min <= count && count <= max);
}

/** Pairs each failing count with the largest passing count below it. */
function contradictions(evaluations: readonly Evaluation[]): { kept: number; broken: number }[] {
  const found: { kept: number; broken: number }[] = [];
  let kept: number | undefined;
  for (const { count, met } of evaluations) {
    if (met) kept = count;
    else if (kept !== undefined) found.push({ kept, broken: count });
  }
  return found;
}
