/** The optional questions of a plan: growth, headroom, node sizes, and the cost of replicas and of placement rules. */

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
  /** `alive` is the same projection with no loss. */
  readonly growth?: Growth & { readonly rate: number; readonly alive: Growth };
  readonly headroom?: readonly {
    readonly workload: string;
    readonly more: readonly { readonly lost: string | undefined; readonly more: number }[];
  }[];
  /** How many nodes are needed if only pools of one name are used; null: no number is enough. */
  readonly sizes?: readonly { readonly size: string; readonly nodes: number | null }[];
  readonly replicas?: readonly ReplicaPrice[];
  /** The lowest cost without a workload's required rules about other pods; null: no tried counts are enough. */
  readonly rules?: readonly { readonly workload: string; readonly cost: number | null }[];
}

/** Growth and headroom are about the current node counts; replicas and rules are about the cheapest ones. */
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

/** What one more replica of each workload costs, on the cheapest nodes. */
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

/** What the workloads' hard rules cost: the cheapest counts without them. */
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

/** How many more pods fit now, and after each loss once the displaced pods are rescheduled. */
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

/** The fewest nodes if only pools of one name are used, with the same count in every centre that has one. */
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
