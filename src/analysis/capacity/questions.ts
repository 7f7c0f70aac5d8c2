/**
 * Answers the optional questions of a capacity plan: how long the nodes last as workloads grow, how many more
 * pods fit, which node size to use, and what extra replicas and placement constraints cost.
 */

import { BadInput } from "../input/bad-input.js";
import { headroomFor, nextPodOf } from "../snapshot/headroom.js";
import { type Growth, monthsLeft } from "./growth.js";
import { FitCache, type PlanTask, planStatic } from "./plan.js";
import type { Counts, PlanCluster } from "./plan-cluster.js";
import type { PlanOptions } from "./plan-options.js";
import { priceOfReplica, type ReplicaPrice } from "./replicas.js";
import { withoutRules } from "./rules.js";
import type { SearchPool, SearchResult } from "./search.js";

export interface PlanAnswers {
  /**
   * How many months of workload growth the current nodes can absorb. `alive` is the same projection without
   * any node, rack, centre or site failure.
   */
  readonly growth?: Growth & { readonly rate: number; readonly alive: Growth };
  readonly headroom?: readonly {
    readonly workload: string;
    readonly more: readonly { readonly lost: string | undefined; readonly more: number }[];
  }[];
  /**
   * For each pool name (`size`), the number of nodes needed if the cluster has only the pools with that name.
   * `nodes` is null if none of the counts tried is enough.
   */
  readonly sizes?: readonly { readonly size: string; readonly nodes: number | null }[];
  readonly replicas?: readonly ReplicaPrice[];
  /**
   * For each workload, the cost of the cheapest nodes if its required pod affinity, anti-affinity and
   * topology spread constraints are dropped. `cost` is null if none of the counts tried is enough.
   */
  readonly rules?: readonly { readonly workload: string; readonly cost: number | null }[];
}

/**
 * Answers the questions that the options ask for. Growth and headroom are computed for the scenario's current
 * node counts. The costs of replicas and of placement constraints are based on the cheapest node counts.
 */
export function answerQuestions(
  planCluster: PlanCluster,
  answers: FitCache,
  task: PlanTask,
  cheapest: SearchResult,
  { growth, fit, sizes, replica, withoutRules: rules }: PlanOptions,
): PlanAnswers {
  const { pools, now } = task;
  return {
    ...(growth === undefined ? {} : { growth: growthOf(planCluster, now, growth) }),
    ...(fit === undefined ? {} : { headroom: headroomOf(planCluster, now, fit) }),
    ...(sizes === true ? { sizes: sizesOf(answers, pools, now) } : {}),
    ...(replica === undefined ? {} : { replicas: replicasOf(answers.planCluster, task, cheapest, replica) }),
    ...(rules === undefined ? {} : { rules: rulesOf(answers.planCluster, task, rules) }),
  };
}

function growthOf(planCluster: PlanCluster, now: Counts, rate: number): NonNullable<PlanAnswers["growth"]> {
  return {
    rate,
    ...monthsLeft(planCluster, now, rate),
    alive: monthsLeft(planCluster.with({ survive: [] }), now, rate),
  };
}

/**
 * Returns, for each workload, how many more replicas fit on the cheapest node counts and what the next
 * replica after those costs.
 */
function replicasOf(
  planCluster: PlanCluster,
  task: PlanTask,
  { counts, cost }: SearchResult,
  workloads: readonly string[],
): NonNullable<PlanAnswers["replicas"]> {
  if (counts === null) return [];
  return workloads.map((workload) => {
    const price = priceOfReplica(planCluster, task, { counts, cost }, workload);
    if (price !== undefined) return price;
    throw new BadInput([`--replica: expected a workload with replicas as namespace/name, got "${workload}"`]);
  });
}

/**
 * Returns, for each workload, the cost of the cheapest node counts if its required pod affinity,
 * anti-affinity and topology spread constraints are dropped.
 */
function rulesOf(
  planCluster: PlanCluster,
  task: PlanTask,
  workloads: readonly string[],
): NonNullable<PlanAnswers["rules"]> {
  return workloads.map((workload) => {
    const objects = withoutRules(planCluster.objects, workload);
    if (objects === undefined) {
      throw new BadInput([
        `--without-rules: expected a workload with required affinity or spread rules as namespace/name, got "${workload}"`,
      ]);
    }
    const { search } = planStatic(task, new FitCache(planCluster.with({ objects })));
    return { workload, cost: search.counts === null ? null : search.cost };
  });
}

/**
 * Returns how many more pods of each workload fit on the current nodes. It counts them with all nodes up, and
 * again after each rack, centre or site failure once the displaced pods are rescheduled. Single-node failures
 * are left out.
 */
function headroomOf(
  planCluster: PlanCluster,
  now: Counts,
  wanted: readonly string[],
): NonNullable<PlanAnswers["headroom"]> {
  const placed = planCluster.place(now);
  const losses = planCluster.losses(now).filter(({ scope }) => scope !== "node");
  const states = [
    { lost: undefined, cluster: placed },
    ...losses.map(({ name, nodes }) => ({ lost: name, cluster: planCluster.lose(placed, nodes) })),
  ];
  const { objects } = planCluster.expand(now);
  return wanted.map((workload) => {
    const pod = nextPodOf(placed.pods, objects, workload);
    if (pod === undefined) {
      throw new BadInput([`--fit: expected a workload of the scenario as namespace/name, got "${workload}"`]);
    }
    const more = states.map(({ lost, cluster }) => ({ lost, more: headroomFor(cluster, pod).more }));
    return { workload, more };
  });
}

/**
 * For each pool name, returns the fewest nodes that are enough if the cluster has only the pools with that
 * name. Every centre that has such a pool gets the same number of nodes.
 */
function sizesOf(
  answers: FitCache,
  pools: readonly SearchPool[],
  now: Counts,
): NonNullable<PlanAnswers["sizes"]> {
  const names = [...new Set(pools.map(({ name }) => name.split("/")[1] ?? ""))];
  const none = Object.fromEntries(Object.keys(now).map((name) => [name, 0]));
  return names.map((size) => {
    const own = pools.filter(({ name }) => name.endsWith(`/${size}`));
    const counts = (count: number): Counts => ({
      ...none,
      ...Object.fromEntries(own.map(({ name }) => [name, count])),
    });
    let high = 1;
    while (high <= SIZES_MAX && !answers.fits(counts(high))) high *= 2;
    if (high > SIZES_MAX) return { size, nodes: null };
    let low = high >> 1;
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if (answers.fits(counts(middle))) high = middle;
      else low = middle;
    }
    return { size, nodes: high * own.length };
  });
}

const SIZES_MAX = 4096;
