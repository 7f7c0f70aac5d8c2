/**
 * Recognises advice that cannot help the run for which it is meant. A first fix (first-fix.ts) is not simulated, so nothing else
 * would discard it.
 *
 * For example, an autoscaler has 20 pods at the peak, and 8 of them are Pending because the node pools are at their `max`. A
 * `minReplicas` of 13 changes nothing, and one of 22 only adds Pending pods. The pools must grow.
 */

import { isPending } from "../../base/metrics/bad-states.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import { isScalable, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { firstFailureUs } from "../../outages/recovery-time.ts";
import type { EditedFiles } from "../../remedies/fixes/files.ts";
import type { DiagnosedNeed } from "../../remedies/fixes/fix.ts";
import { autoscalerOf } from "../../remedies/manifests/targets.ts";

/** Returns a need for more nodes if the pools' `max` kept pods of the subject Pending even before the failure. */
export function poolLimitNeeds(needs: readonly DiagnosedNeed[]): DiagnosedNeed[] {
  const limited = needs.find(({ run, subject }) => {
    const conditions = run.conditions ?? [];
    const failureUs = firstFailureUs(run);
    const wasPending = conditions.some(
      (row) =>
        row.of === subject &&
        isPending(row) &&
        row.fromUs < failureUs &&
        (row.untilUs ?? Infinity) >= failureUs,
    );
    const isAtMaximum = conditions.some(
      ({ condition, facts }) =>
        condition === "noNewNode" && facts?.hasGroupAtMaximum && facts.workloads?.includes(subject),
    );
    return wasPending && isAtMaximum;
  });
  // The failure is not to blame, so the pools that it takes must grow too.
  return limited ? [{ ...limited, fix: "nodes", failures: [] }] : [];
}

/** Whether the edits raise an autoscaler's minimum, but not above the pods that the run had anyway. */
export function raisesMinimumInVain(need: DiagnosedNeed, before: EditedFiles, after: EditedFiles): boolean {
  const [old, raised] = [before, after].map((files) => {
    const target = files.manifests().target(need.subject);
    return target && autoscalerOf(target)?.spec.minReplicas;
  });
  return raised !== undefined && raised !== old && raised <= podsInRun(need);
}

/** A run counts the pods only of a workload that a failure has hit, and adds up those of all clusters. */
function podsInRun({ run, model, subject }: DiagnosedNeed): number {
  const clusters = clustersOf(model);
  const counted = run.facts.workloadPods?.find(({ of }) => of === subject)?.countBefore;
  if (counted !== undefined && clusters.length === 1) return counted;
  const atStart = clusters
    .flatMap((cluster) => cluster.model.objects.filter(isScalable))
    .filter((workload) => subjectOf(workload) === subject)
    .map(({ replicas }) => replicas);
  return atStart.length === 0 ? 0 : Math.min(...atStart);
}
