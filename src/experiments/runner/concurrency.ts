/** Submits independent work to the pool at the same time. The results never depend on which part ends first. */
import { assert } from "../../base/assert.ts";
import { type JobOutcome, type JobSet, type PoolOptions, runJobs } from "./pool.ts";

/** One item can prepare its next jobs in this thread while another one's are running. */
const ITEMS_PER_WORKER = 2;

/**
 * Returns what calling `work` for one item after the other would, and throws the same error. Without workers it does just
 * that. Otherwise, enough items are in progress to keep the workers busy.
 */
export async function concurrently<Item, Result>(
  items: Iterable<Item>,
  { workers }: Pick<PoolOptions, "workers">,
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  assert(workers >= 0, "workers must be at least 0");
  const waiting = [...items].entries();
  const results: Result[] = [];
  const errors = new Map<number, unknown>();
  const takeItems = async (): Promise<void> => {
    for (const [index, item] of waiting) {
      if (errors.size > 0) return;
      try {
        results[index] = await work(item);
      } catch (error) {
        errors.set(index, error);
      }
    }
  };
  await Promise.all(Array.from({ length: Math.max(1, ITEMS_PER_WORKER * workers) }, takeItems));
  if (errors.size > 0) throw errors.get(Math.min(...errors.keys()));
  return results;
}

/** Returns the outcomes in the order of the jobs. */
export async function outcomesOf<Common, Job, Result>(
  common: Common,
  jobs: readonly Job[],
  set: Pick<JobSet<Common, Job, Result>, "bundle" | "load" | "endsWorkers" | "workInStarts">,
  options: PoolOptions,
): Promise<JobOutcome<Result>[]> {
  const outcomes = jobs.map((): JobOutcome<Result> => ({ status: "skipped" }));
  const onOutcome = (index: number, outcome: JobOutcome<Result>): void => {
    outcomes[index] = outcome;
  };
  await runJobs({ ...set, common: () => common, jobs, order: [...jobs.keys()], onOutcome }, options);
  return outcomes;
}
