/**
 * The loop of every comparison and search: rank the candidates by what is known, assess those that decide the answer, and
 * repeat. An assessment can cost a candidate its place, and the next one then needs its own.
 */

import { concurrently } from "../../experiments/runner/concurrency.js";
import { keepingWorkers } from "../../experiments/runner/idle-workers.js";
import type { PoolOptions } from "../../experiments/runner/pool.js";

/** Returns the candidates whose assessment can still change the answer. It may include those that have one. */
export type Contenders<Name, Evidence, Result = readonly Name[]> = (
  assessed: ReadonlyMap<Name, Evidence>,
) => Result;

/**
 * Returns the evidence in the order in which it was asked for. It ends early if `assess` returns none. With `pool`, the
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
      const open = lacking(await contenders(assessed), assessed);
      if (open.length === 0) return assessed;
      let isStopped = false;
      const found = await concurrently(open, pool, async (name) => {
        const evidence = isStopped ? undefined : await assess(name);
        isStopped ||= evidence === undefined;
        return { name, evidence };
      });
      for (const { name, evidence } of found) if (evidence !== undefined) assessed.set(name, evidence);
      if (isStopped) return assessed;
    }
  });
}

/**
 * Repeats {@link choose} with stored evidence. A shard cannot know the winner, so it stores more than is used, and only this
 * makes the merged result that of a single process. `isComplete` is false if a contender has no evidence.
 */
export function chooseFrom<Name, Evidence>(
  contenders: Contenders<Name, Evidence>,
  stored: (name: Name) => Evidence | undefined,
): { readonly assessed: ReadonlyMap<Name, Evidence>; readonly isComplete: boolean } {
  const assessed = new Map<Name, Evidence>();
  for (;;) {
    const open = lacking(contenders(assessed), assessed);
    for (const name of open) {
      const evidence = stored(name);
      if (evidence !== undefined) assessed.set(name, evidence);
    }
    const isComplete = open.every((name) => assessed.has(name));
    if (open.length === 0 || !isComplete) return { assessed, isComplete };
  }
}

function lacking<Name>(names: readonly Name[], assessed: ReadonlyMap<Name, unknown>): Name[] {
  return [...new Set(names)].filter((name) => !assessed.has(name));
}
