/**
 * Evaluates the PodDisruptionBudgets in the store. The disruption controller is not simulated. Instead, a
 * budget's status is computed on demand for preemption, the Eviction API and the node autoscalers.
 */

import type { BudgetLimit } from "../../base/metrics/cause-facts.ts";
import { type BudgetStatus, budgetLimitOf, budgetStatus } from "../../kube/rules/disruption-budgets.ts";
import { evictionVerdict, isEvictedByDrain } from "../../kube/rules/eviction.ts";
import type { DisruptionBudget } from "../../policies/framework/post-filter.ts";
import type { PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import type { CountedBudget } from "./budget-counts.ts";
import { isTerminating } from "./pods.ts";

const NONE_DISRUPTED: ReadonlySet<string> = new Set();

/** Returns the current state of all budgets, in id order. */
export function disruptionBudgets(store: ClusterStore): DisruptionBudget[] {
  return store.budgetCounts.all().map((budget) => {
    const { namespace, matches } = budget;
    const { disruptionsAllowed } = statusOf(store, budget);
    return { namespace, matches, disruptionsAllowed, disruptedPods: NONE_DISRUPTED };
  });
}

/** Whether the eviction API would grant the pod's eviction now. */
export function mayEvict(store: ClusterStore, pod: PodRecord): boolean {
  const budgets = store.budgetCounts.of(pod).map((budget) => ({
    status: statusOf(store, budget),
    unhealthyPodEvictionPolicy: budget.record.unhealthyPodEvictionPolicy,
  }));
  const { phase, ready } = pod;
  return evictionVerdict({ phase, ready, terminating: isTerminating(pod) }, budgets) === "allowed";
}

/** Whether a drain of the pod's node tries to evict the pod. */
export function isDrained({ phase, template, owner }: PodRecord): boolean {
  const { annotations } = template;
  return isEvictedByDrain({ phase, annotations, ownedByDaemonSet: owner.kind === "DaemonSet" });
}

/**
 * Returns the Ready pods that would block a node drain now, because a PodDisruptionBudget that selects them
 * allows no disruption.
 */
export function podsBlockedByBudgets(store: ClusterStore): PodRecord[] {
  const { budgetCounts } = store;
  const exhausted = new Set(
    budgetCounts.all().filter((budget) => statusOf(store, budget).disruptionsAllowed === 0),
  );
  if (exhausted.size === 0) return [];
  const isBlocked = (pod: PodRecord): boolean => budgetCounts.of(pod).some((budget) => exhausted.has(budget));
  return [...store.livePods].filter(
    (pod) => pod.ready && !isTerminating(pod) && isDrained(pod) && isBlocked(pod),
  );
}

/**
 * Describes the budgets that select these pods, for example `shop/db (minAvailable: 1)`. If some of them allow
 * no disruption now, only those are returned.
 */
export function blockingBudgets(store: ClusterStore, pods: Iterable<PodRecord>): BudgetLimit[] {
  const budgets = [...new Set([...pods].flatMap((pod) => store.budgetCounts.of(pod)))];
  const exhausted = budgets.filter((budget) => statusOf(store, budget).disruptionsAllowed === 0);
  return (exhausted.length > 0 ? exhausted : budgets).map(({ record }) => budgetLimitOf(record));
}

function statusOf(store: ClusterStore, budget: Readonly<CountedBudget>): BudgetStatus {
  return budgetStatus(budget.record, budget.healthy, () => expectedScale(store, budget));
}

/**
 * Returns the total replicas of the owners of the budget's pods, or undefined if an owner has no scale
 * subresource. See {@link budgetStatus}.
 */
function expectedScale(
  store: ClusterStore,
  { ofReplicaSets, ofStatefulSets, ofUnscalable }: Readonly<CountedBudget>,
): number | undefined {
  if (ofUnscalable > 0) return undefined;
  let sum = 0;
  for (const id of ofStatefulSets.keys()) sum += store.statefulSet(id).replicas;
  const deployments = new Set<number>();
  for (const id of ofReplicaSets.keys()) {
    const { deployment, replicas } = store.replicaSet(id);
    if (deployment < 0) sum += replicas;
    else deployments.add(deployment);
  }
  for (const id of deployments) sum += store.deployment(id).replicas;
  return sum;
}
