/**
 * The loop that chooses among candidates: rank them by what is known, assess those that decide the answer, and repeat.
 * Comparisons, studies and two kinds of plan use it. The searches for fixes and margins have loops of their own.
 *
 * A full assessment is too expensive to give to every candidate. It can also cost the leader its place, and the next
 * candidate then needs one. The loop ends when every candidate that decides the answer has been assessed.
 *
 * For example, the candidates a, b, c and d seem to cost 0, 1, 2 and 3, and the cheapest is wanted:
 * 1. The leader a is assessed, and turns out to cost 5.
 * 2. The new leader b is assessed, and costs 2.5.
 * 3. The new leader c is assessed, and costs 7.
 * 4. Now b leads again, and has its assessment. It is the answer, and d is never assessed.
 *
 * This file knows nothing about what makes a candidate better. That is decided in:
 * - policies/policy-choice.ts, for the scheduling policies of `seatrial compare`
 * - layouts/layout-ranking.ts, for several scenario files that `seatrial compare` is given
 * - variants/variant-choice.ts, for the variants of a study
 * - src/capacity/single-pool.ts, for the node counts of one pool
 * - src/capacity/designs/challenged-choice.ts, for the designs of a plan
 */

import { concurrently } from "../../experiments/runner/concurrency.ts";
import { keepingWorkers } from "../../experiments/runner/idle-workers.ts";
import type { PoolOptions } from "../../experiments/runner/pool.ts";

/**
 * Ranks the candidates by the evidence so far, and returns those that decide the answer. It may return a name twice, and
 * may include candidates that have been assessed.
 */
export type Contenders<Name, Evidence, Result = readonly Name[]> = (
  assessed: ReadonlyMap<Name, Evidence>,
) => Result;

/**
 * Returns the evidence in the order in which it was asked for. The caller ranks the candidates by it to get the answer.
 *
 * `assess` returns undefined if it was interrupted, and the loop then ends with the evidence that it has. With `pool`, the
 * contenders of one ranking are assessed at the same time.
 */
export function choose<Name, Evidence>(
  contenders: Contenders<Name, Evidence, readonly Name[] | Promise<readonly Name[]>>,
  assess: (name: Name) => Promise<Evidence | undefined>,
  pool: Pick<PoolOptions, "workers"> = { workers: 0 },
): Promise<Map<Name, Evidence>> {
  return keepingWorkers(async () => {
    const assessed = new Map<Name, Evidence>();
    for (;;) {
      const waiting = unassessed(await contenders(assessed), assessed);
      if (waiting.length === 0) return assessed;

      let isInterrupted = false;
      const results = await concurrently(waiting, pool, async (name) => {
        const evidence = isInterrupted ? undefined : await assess(name);
        isInterrupted ||= evidence === undefined;
        return { name, evidence };
      });
      // The evidence is added only here, so that its order does not depend on which assessment ends first.
      for (const { name, evidence } of results) if (evidence !== undefined) assessed.set(name, evidence);
      if (isInterrupted) return assessed;
    }
  });
}

/**
 * Repeats {@link choose} with stored evidence, and simulates nothing.
 *
 * A shard has too few runs to know the leader, so it assesses more candidates than are needed. `seatrial merge` gives the
 * result of a single process only if it ignores the evidence that such a process would not have asked for.
 * `isComplete` is false if a contender has no stored evidence.
 */
export function chooseFrom<Name, Evidence>(
  contenders: Contenders<Name, Evidence>,
  storedEvidenceOf: (name: Name) => Evidence | undefined,
): { readonly assessed: ReadonlyMap<Name, Evidence>; readonly isComplete: boolean } {
  const assessed = new Map<Name, Evidence>();
  for (;;) {
    const waiting = unassessed(contenders(assessed), assessed);
    if (waiting.length === 0) return { assessed, isComplete: true };

    for (const name of waiting) {
      const evidence = storedEvidenceOf(name);
      if (evidence !== undefined) assessed.set(name, evidence);
    }
    if (waiting.some((name) => !assessed.has(name))) return { assessed, isComplete: false };
  }
}

function unassessed<Name>(names: readonly Name[], assessed: ReadonlyMap<Name, unknown>): Name[] {
  return [...new Set(names)].filter((name) => !assessed.has(name));
}
