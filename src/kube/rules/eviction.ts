/** Which pods `kubectl drain` tries to evict, and which evictions the API server grants. */
import type { Labels } from "../api/metadata.ts";
import { isMirrorPod, isTerminal, type PodPhase } from "../api/pods.ts";
import type { BudgetStatus } from "./disruption-budgets.ts";

/**
 * Decides whether `kubectl drain --ignore-daemonsets --delete-emptydir-data --force` evicts a pod. It skips mirror pods,
 * and the pods of DaemonSets unless they have ended (k8s.io/kubectl/pkg/drain/filters.go).
 */
export function isEvictedByDrain(pod: {
  readonly phase: PodPhase;
  readonly annotations: Labels;
  readonly ownedByDaemonSet: boolean;
}): boolean {
  return !isMirrorPod(pod) && (!pod.ownedByDaemonSet || isTerminal(pod));
}

export type EvictionVerdict = "allowed" | "budgetExhausted" | "multipleBudgets";

export interface EvictionBudget {
  readonly status: BudgetStatus;
  readonly unhealthyPodEvictionPolicy?: "AlwaysAllow" | undefined;
}

/** Returns the eviction API's answer, given the budgets that select the pod (pkg/registry/core/pod/storage/eviction.go). */
export function evictionVerdict(
  pod: { readonly phase: PodPhase; readonly ready: boolean; readonly terminating: boolean },
  budgets: readonly EvictionBudget[],
): EvictionVerdict {
  // A pod that is pending, finished or already terminating can be evicted regardless of any budget
  // (canIgnorePDB).
  if (pod.phase === "Pending" || isTerminal(pod) || pod.terminating) return "allowed";
  const [budget] = budgets;
  if (budget === undefined) return "allowed";
  if (budgets.length > 1) return "multipleBudgets";
  const { currentHealthy, desiredHealthy, disruptionsAllowed } = budget.status;
  if (!pod.ready) {
    if (budget.unhealthyPodEvictionPolicy === "AlwaysAllow") return "allowed";
    // Under the default policy, IfHealthyBudget, an unready pod can be evicted if the budget has enough
    // healthy pods.
    if (currentHealthy >= desiredHealthy && desiredHealthy > 0) return "allowed";
  }
  return disruptionsAllowed > 0 ? "allowed" : "budgetExhausted";
}
