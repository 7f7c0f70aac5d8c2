/** Finds the workloads behind a Service, and reads what their controllers want. */
import type { DeploymentRecord, PodRecord } from "../store/records.js";
import type { ClusterStore } from "../store/store.js";

/** Returns the workloads whose pods the Service selects. */
export function workloadsBehind(store: ClusterStore, service: number): string[] {
  const { matches, namespace } = store.service(service);
  if (matches === undefined) return [];
  const { deployments, replicaSets, statefulSets, daemonSets, jobs, pods } = store;
  const owners = [...deployments, ...replicaSets, ...statefulSets, ...daemonSets, ...jobs];
  const bare = pods.filter((pod) => pod.owner.kind === "None");
  const selected = [...owners, ...bare].filter(
    (one) => one.namespace === namespace && matches(one.template.labels),
  );
  return [...new Set(selected.map((one) => one.workload))];
}

/** Returns the live records of the workloads that have `spec.replicas`. */
export function scalableWorkloads(
  store: ClusterStore,
): readonly Pick<DeploymentRecord, "workload" | "replicas" | "replicasByCluster" | "template">[] {
  return [
    ...store.deployments,
    ...store.statefulSets,
    ...store.replicaSets.filter((one) => one.deployment < 0),
  ];
}

/** Whether the pod's workload has a newer template than the pod. */
export function isOutdated(store: ClusterStore, { owner, revision }: PodRecord): boolean {
  switch (owner.kind) {
    case "ReplicaSet": {
      const replicaSet = store.replicaSet(owner.id);
      return (
        replicaSet.deployment >= 0 && replicaSet.revision !== store.deployment(replicaSet.deployment).revision
      );
    }
    case "StatefulSet":
      return revision !== store.statefulSet(owner.id).revision;
    case "DaemonSet":
      return revision !== store.daemonSets[owner.id]?.revision;
    default:
      return false;
  }
}
