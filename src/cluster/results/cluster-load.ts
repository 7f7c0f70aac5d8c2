/**
 * Decides which clusters must hold the load of a workload after a failure.
 *
 * Pods cannot move between clusters, so a cluster that keeps its users must hold its own pods. The load of one that is
 * lost, or that the users have left, goes to the others that have the workload. There, their replicas limit it as well
 * as their nodes.
 */
import type { Bottleneck } from "../../base/metrics/remaining-capacity.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { Model } from "../model/model.ts";
import { scalableWorkloads } from "../requests/workload-replicas.ts";
import type { DeploymentRecord, PodRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";
import { neededPods } from "./lost-clusters.ts";

/** The pods of a workload just before the failure, and the other workloads behind its Services. */
export interface WorkloadLoad {
  readonly workload: string;
  readonly pods: readonly PodRecord[];
  readonly peers: readonly Pick<DeploymentRecord, "workload" | "template">[];
}

/** Returns groups of pods, each with the clusters whose nodes must hold it if there are several. */
export function sharesOf(
  model: Model,
  { workload, pods, peers }: WorkloadLoad,
  {
    affectedClusters,
    leftClusters,
  }: Readonly<Record<"affectedClusters" | "leftClusters", readonly number[]>>,
): { readonly pods: readonly PodRecord[]; readonly clusters?: readonly number[] }[] {
  if (model.clusters === undefined) return [{ pods }];
  if (countIn(leftClusters, pods) === 0) {
    return [...Map.groupBy(pods, ({ cluster = 0 }) => cluster)].flatMap(([cluster, own]) =>
      affectedClusters.includes(cluster) ? { pods: own, clusters: [cluster] } : [],
    );
  }
  const names = [workload, ...peers.map((peer) => peer.workload)];
  const clusters = model.clusters.flatMap(({ sizes }, cluster) =>
    !leftClusters.includes(cluster) && names.some((name) => sizes?.has(name)) ? cluster : [],
  );
  return [{ pods: pods.slice(0, neededPods(model, workload, pods)), clusters }];
}

/** A cluster with manifests of its own can select other nodes for the workload than the cluster that is lost. */
export function specsIn(model: Model, workload: string, clusters: readonly number[] = []): PodSpec[] {
  return clusters.flatMap((cluster) => {
    const own = model.clusters?.[cluster]?.model.objects.find((one) => subjectOf(one) === workload);
    return (own && podSpecOf(own)) ?? [];
  });
}

/** Compares the pods that the load needs with the replicas of the remaining clusters, for the workloads with too few. */
export function replicaBottleneck(
  model: Model,
  store: ClusterStore,
  load: readonly WorkloadLoad[],
  leftClusters: readonly number[],
): Bottleneck | null {
  const replicas = new Map(scalableWorkloads(store).map((one) => [one.workload, one.replicasByCluster]));
  const short = load.flatMap(({ workload, pods, peers }) => {
    const byCluster = replicas.get(workload);
    // The pods of different workloads cannot be counted against each other.
    if (byCluster === undefined || countIn(leftClusters, pods) === 0 || peers.length > 0) return [];
    const needed = neededPods(model, workload, pods);
    const kept = byCluster.reduce(
      (sum, own, cluster) => (leftClusters.includes(cluster) ? sum : sum + own),
      0,
    );
    return kept < needed ? { workload, needed, kept } : [];
  });
  if (short.length === 0) return null;
  return {
    resource: "pods",
    requested: short.reduce((sum, { needed }) => sum + needed, 0),
    available: short.reduce((sum, { kept }) => sum + kept, 0),
    workloads: short.map(({ workload }) => workload),
  };
}

function countIn(clusters: readonly number[], pods: readonly PodRecord[]): number {
  return pods.filter(({ cluster = -1 }) => clusters.includes(cluster)).length;
}
