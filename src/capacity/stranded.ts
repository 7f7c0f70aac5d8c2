/**
 * Finds the pods that were lost in a failure and for which no replacement was ever created. There is no
 * Pending pod for them, so an objective on Pending pods does not detect them.
 */
import type { FailureRow, PodRow } from "../base/metrics/replication.js";
import { workloadKindOfSubject } from "../kube/rules/workload-kinds.js";

/**
 * Whether the workload is a Deployment or ReplicaSet, whose controller replaces the pods of a failed node. A
 * StatefulSet, by contrast, waits for the node to return.
 */
function replacesLostPods(workload: string): boolean {
  const controller = workloadKindOfSubject(workload)?.controller;
  return controller === "Deployment" || controller === "ReplicaSet";
}

/**
 * Returns the number of lost pods without a replacement, keyed by workload (such as `deployment/shop/web`).
 * If the run has several failures, the largest number is used. Workloads for which `allowPending` is true are
 * skipped.
 */
export function strandedPods(
  run: { readonly failures: readonly FailureRow[]; readonly pods: readonly PodRow[] },
  allowPending: (workload: string) => boolean = () => false,
): ReadonlyMap<string, number> {
  const stranded = new Map<string, number>();
  for (const { workload, capacity } of run.failures) {
    if (capacity === undefined || !replacesLostPods(workload) || allowPending(workload)) continue;
    const pending = run.pods.filter((pod) => pod.workload === workload && pod.outcome === "Pending").length;
    const count = capacity.missingPods - pending;
    if (count > 0) stranded.set(workload, Math.max(count, stranded.get(workload) ?? 0));
  }
  return stranded;
}
