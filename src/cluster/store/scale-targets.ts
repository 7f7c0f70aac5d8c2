/** Finds the record of a workload that has replicas, for `kubectl scale` and HorizontalPodAutoscalers. */
import { subjectOf, workloadKindOf } from "../../kube/rules/workload-kinds.js";
import type { ClusterStore } from "./store.js";

export interface ScaleTarget {
  /** The workload's controller, which determines the table that `id` indexes. */
  readonly kind: "Deployment" | "StatefulSet" | "ReplicaSet";
  readonly id: number;
  /** The workload's name in results, such as `deployment/shop/web`. */
  readonly workload: string;
}

/** Returns undefined if there is no such workload or if its kind has no replicas. */
export function findScaleTarget(
  store: ClusterStore,
  kind: string,
  metadata: { readonly namespace: string; readonly name: string },
): ScaleTarget | undefined {
  const controller = workloadKindOf(kind)?.controller;
  if (controller === undefined || controller === "DaemonSet" || controller === "Job") return undefined;
  const tables = {
    Deployment: store.deployments,
    StatefulSet: store.statefulSets,
    ReplicaSet: store.replicaSets,
  };
  const subject = subjectOf({ kind, metadata });
  // Several kinds can share a table. A Deployment's ReplicaSet carries the Deployment's subject, not its own.
  const found = tables[controller].find(
    (record) =>
      record.namespace === metadata.namespace &&
      record.name === metadata.name &&
      (record.workload === subject || ("deployment" in record && record.deployment >= 0)),
  );
  return found && { kind: controller, id: found.id, workload: found.workload };
}
