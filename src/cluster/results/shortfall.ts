/**
 * Compares the pods that a workload has with those that it wants now. A lost pod needs no replacement if the
 * workload has since been scaled down, its Job has completed, or its DaemonSet's node has been removed.
 */
import { unreachable } from "../../base/assert.ts";
import type { PodOwner, PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import type { ApiChange } from "../store/writes.ts";

/**
 * Returns how many more healthy pods the workload of `owner` wants, or Infinity if its size does not tell.
 * `lostNodes` are the nodes on which it lost pods. It wants no more than `wantedMax`.
 */
export function shortfallOf(
  store: ClusterStore,
  owner: PodOwner,
  lostNodes: ReadonlySet<number>,
  isHealthy: (pod: PodRecord) => boolean,
  wantedMax = Number.POSITIVE_INFINITY,
): number {
  const lacking = (wanted: number, pods: readonly PodRecord[]): number =>
    Math.max(0, Math.min(wanted, wantedMax) - pods.filter(isHealthy).length);
  switch (owner.kind) {
    case "ReplicaSet": {
      const replicaSet = store.replicaSet(owner.id);
      if (replicaSet.deployment < 0) return lacking(replicaSet.replicas, [...replicaSet.pods]);
      const { replicas, replicaSets } = store.deployment(replicaSet.deployment);
      return lacking(
        replicas,
        replicaSets.flatMap((id) => [...store.replicaSet(id).pods]),
      );
    }
    case "StatefulSet": {
      const { replicas, pods } = store.statefulSet(owner.id);
      return lacking(
        replicas,
        [...pods].filter(({ ordinal }) => ordinal < replicas),
      );
    }
    case "DaemonSet": {
      const served = new Set([...store.daemonSet(owner.id).pods].filter(isHealthy).map(({ node }) => node));
      return [...lostNodes].filter((node) => store.node(node).exists && !served.has(node)).length;
    }
    case "Job":
      return store.job(owner.id).finished === "Complete" ? 0 : Number.POSITIVE_INFINITY;
    case "None":
      return Number.POSITIVE_INFINITY;
    default:
      return unreachable(owner);
  }
}

/** Returns the name that results use for the workload that has changed. */
export function workloadNameOf(
  store: ClusterStore,
  { kind, id }: Extract<ApiChange, { type: "workload" }>,
): string {
  const tables = {
    Deployment: store.deployments,
    ReplicaSet: store.replicaSets,
    StatefulSet: store.statefulSets,
    DaemonSet: store.daemonSets,
    Job: store.jobs,
  };
  return tables[kind][id]?.workload ?? "";
}
