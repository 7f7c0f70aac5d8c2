/** Finds the record of a workload that has replicas, for `kubectl scale` and HorizontalPodAutoscalers. */
import { subjectOf, workloadKindOf } from "../../kube/rules/workload-kinds.ts";
import type { DaemonSetRecord, DeploymentRecord, ReplicaSetRecord, StatefulSetRecord } from "./records.ts";
import type { ClusterStore } from "./store.ts";
import type { ScalableKind } from "./writes.ts";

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
  const found = findRecord<NamedRecord>(tables[controller], kind, metadata);
  return found && { kind: controller, id: found.id, workload: found.workload };
}

export function workloadRecords(
  store: ClusterStore,
  kind: ScalableKind,
): readonly (DeploymentRecord | StatefulSetRecord | DaemonSetRecord | ReplicaSetRecord)[] {
  switch (kind) {
    case "Deployment":
      return store.deployments;
    case "StatefulSet":
      return store.statefulSets;
    case "DaemonSet":
      return store.daemonSets;
    case "ReplicaSet":
      return store.replicaSets;
  }
}

interface NamedRecord {
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  readonly workload: string;
  readonly deployment?: number;
}

/** Finds a workload in its controller's table, where workloads of different kinds may have the same name. */
export function findRecord<Found extends NamedRecord>(
  records: readonly Found[],
  kind: string,
  metadata: { readonly namespace: string; readonly name: string },
): Found | undefined {
  const subject = subjectOf({ kind, metadata });
  // The `workload` field of a ReplicaSet that a Deployment owns names the Deployment, so such a ReplicaSet is
  // matched by namespace and name alone.
  return records.find(
    ({ namespace, name, workload, deployment = -1 }) =>
      namespace === metadata.namespace && name === metadata.name && (workload === subject || deployment >= 0),
  );
}
