/**
 * Finds the lost pods that were never replaced. They are neither Pending nor running, so the other metrics
 * miss them.
 */
import type { FailureRow, PodRow } from "../../base/metrics/replication.js";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.js";

/** Whether the workload's controller replaces a lost pod. A StatefulSet's pods wait for their node instead. */
function replacesLostPods(workload: string): boolean {
  const controller = workloadKindOfSubject(workload)?.controller;
  return controller === "Deployment" || controller === "ReplicaSet";
}

/**
 * Returns the number of such pods by workload (`deployment/shop/web`), as the maximum over all failures.
 * Workloads for which `mayWait` is true are skipped.
 */
export function strandedPods(
  run: { readonly failures: readonly FailureRow[]; readonly pods: readonly PodRow[] },
  mayWait: (workload: string) => boolean = () => false,
): ReadonlyMap<string, number> {
  const stranded = new Map<string, number>();
  for (const { workload, capacity } of run.failures) {
    if (capacity === undefined || !replacesLostPods(workload) || mayWait(workload)) continue;
    const pending = run.pods.filter((pod) => pod.workload === workload && pod.outcome === "Pending").length;
    const count = capacity.missingPods - pending;
    if (count > 0) stranded.set(workload, Math.max(count, stranded.get(workload) ?? 0));
  }
  return stranded;
}
