/**
 * Each check of a plan's search decides which counts come next, so only the steps within one check can run at the same time.
 * Most counts that fail do so in the usual placement. The other groups of steps therefore go to workers only after that has
 * passed. The earliest step that finds a shortfall counts, as it does in a single thread.
 */
import { fail } from "../../base/assert.ts";
import { outcomesOf } from "../../experiments/runner/concurrency.ts";
import type { PoolOptions } from "../../experiments/runner/pool.ts";
import { workerCount } from "../../experiments/runner/worker-count.ts";
import { FITS, type FitResult, type PlanCluster, type PlanClusterData } from "./plan-cluster.ts";
import type { CheckJob, StepShortfall } from "./task.ts";

type SharedCheck = Omit<CheckJob, "group">;

/** A search takes about as long as the start of a worker for each of this many pods. */
const PODS_PER_START = 25;

/** Returns the same as `cluster.answer`. A check that has begun is never interrupted. */
export async function answerInWorkers(
  cluster: PlanCluster,
  check: SharedCheck,
  podCount: number,
  { signal: _, ...pool }: PoolOptions,
): Promise<FitResult> {
  const hasWorkers = workerCount(pool, { workInStarts: podCount / PODS_PER_START }, 0) > 0;
  if (!hasWorkers) return cluster.answer(check.counts, check.first);
  for (const one of cluster.parts) {
    const shortfall = await shortfallOf(one, check, pool);
    if (shortfall) return one === cluster ? shortfall : { ...shortfall, ...one.part };
  }
  return FITS;
}

async function shortfallOf(
  cluster: PlanCluster,
  check: SharedCheck,
  pool: PoolOptions,
): Promise<FitResult | undefined> {
  const { data } = cluster;
  const all = Array.from(cluster.steps(check.counts, check.first), ({ group }) => group);
  const jobs = [...new Set(all)].flatMap((group) => (group === "main" ? [] : { ...check, group }));
  let others: Promise<StepShortfall[]> | undefined;
  let own: StepShortfall;
  let position = 0;
  // The steps are listed again, because a list of them would keep every placement in memory.
  for (const { group, run } of cluster.steps(check.counts, check.first)) {
    const isOwn = group === "main" || data === undefined;
    if (!isOwn) others ??= foundInWorkers(data, jobs, pool);
    const shortfall = isOwn && run();
    if (shortfall) {
      own = { position, shortfall };
      break;
    }
    position++;
  }
  const found = [own, ...((await others) ?? [])].flatMap((one) => one ?? []);
  return found.sort((a, b) => a.position - b.position)[0]?.shortfall;
}

async function foundInWorkers(
  data: PlanClusterData,
  jobs: readonly CheckJob[],
  pool: PoolOptions,
): Promise<StepShortfall[]> {
  const outcomes = await outcomesOf<PlanClusterData, CheckJob, StepShortfall>(
    data,
    jobs,
    { bundle: "node-counts" },
    pool,
  );
  return outcomes.map((one) =>
    one.status === "done"
      ? one.result
      : fail(`a check of node counts failed: ${"error" in one ? one.error : one.status}`),
  );
}
