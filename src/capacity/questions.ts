/**
 * Answers the optional questions of a capacity plan: how many more pods fit, and what
 * extra replicas and placement constraints cost.
 */

import { BadInput, unknownName } from "../experiments/input/bad-input.ts";
import type { Counts } from "../placement/pools/counts.ts";
import type { PlanCluster } from "../placement/pools/plan-cluster.ts";
import { headroomFor, nextPods } from "../snapshot/headroom.ts";
import { Planner } from "./plan.ts";
import type { PlanOptions } from "./plan-options.ts";
import { priceOfReplica, type ReplicaPrice } from "./replicas.ts";
import { withoutRules } from "./rules.ts";
import type { CountSearchResult } from "./search/search.ts";

export interface PlanAnswers {
  readonly headroom?: readonly {
    readonly workload: string;
    readonly more: readonly { readonly lost: string | undefined; readonly more: number }[];
  }[];
  readonly replicas?: readonly ReplicaPrice[];
  /**
   * For each workload, the cost of the cheapest nodes if its required pod affinity, anti-affinity and
   * topology spread constraints are dropped. `cost` is null if none of the counts tried is enough.
   */
  readonly rules?: readonly { readonly workload: string; readonly cost: number | null }[];
}

/**
 * Answers the questions that the options ask for. Headroom is computed for the scenario's current
 * node counts. The costs of replicas and of placement constraints are based on the cheapest node counts.
 */
export async function answerQuestions(
  planner: Planner,
  cheapest: CountSearchResult,
  { fit, replica, withoutRules: rules }: PlanOptions,
): Promise<PlanAnswers> {
  const { cluster, task } = planner;
  return {
    ...(fit === undefined ? {} : { headroom: headroomOf(cluster, task.now, fit) }),
    ...(replica === undefined ? {} : { replicas: await replicasOf(planner, cheapest, replica) }),
    ...(rules === undefined ? {} : { rules: await rulesOf(planner, cheapest, rules) }),
  };
}

/**
 * Returns, for each workload, how many more replicas fit on the cheapest node counts and what the next
 * replica after those costs.
 */
async function replicasOf(
  planner: Planner,
  { counts, cost }: CountSearchResult,
  workloads: readonly string[],
): Promise<ReplicaPrice[]> {
  if (counts === null) return [];
  const prices: ReplicaPrice[] = [];
  for (const workload of workloads) {
    const price = await priceOfReplica(planner, { counts, cost }, workload);
    if (price === undefined)
      throw new BadInput([
        `--replica: expected a workload with replicas as namespace/name, got "${workload}"`,
      ]);
    prices.push(price);
  }
  return prices;
}

/**
 * Returns, for each workload, the cost of the cheapest node counts if its required pod affinity,
 * anti-affinity and topology spread constraints are dropped.
 */
async function rulesOf(
  { cluster, task }: Planner,
  { counts }: CountSearchResult,
  workloads: readonly string[],
): Promise<NonNullable<PlanAnswers["rules"]>> {
  const costs: { workload: string; cost: number | null }[] = [];
  for (const workload of workloads) {
    const objects = withoutRules(cluster.objects, workload);
    if (objects === undefined) {
      throw new BadInput([
        `--without-rules: expected a workload with required affinity or spread rules as namespace/name, got "${workload}"`,
      ]);
    }
    const relaxed = new Planner(cluster.with({ objects }), task);
    if (counts !== null) relaxed.answer(counts);
    const search = await relaxed.search();
    costs.push({ workload, cost: search.counts === null ? null : search.cost });
  }
  return costs;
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
  const workloads = nextPods(placed.pods, planCluster.expand(now).objects);
  return wanted.map((workload) => {
    const pod = workloads.get(workload.toLowerCase());
    if (pod === undefined)
      throw unknownName("--fit", "a workload of the scenario as namespace/name", workload, workloads.keys());
    const more = states.map(({ lost, cluster }) => ({ lost, more: headroomFor(cluster, pod).more }));
    return { workload, more };
  });
}
