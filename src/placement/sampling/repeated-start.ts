/**
 * Finds out where another policy would put the pods of a cluster that has started, without simulating the start again.
 * If every pod is scheduled at its first attempt and runs wherever it lands, the rest of the cluster only supplies the
 * pods and their order.
 */
import type { PodRow } from "../../base/metrics/replication.ts";
import type { Cluster } from "../../cluster/cluster.ts";
import type { ClusterCore } from "../../cluster/core.ts";
import { objectsOf } from "../../cluster/store/objects-at.ts";
import type { PodRecord } from "../../cluster/store/records.ts";
import { type ClusterOptions, PlacementCluster } from "../cluster.ts";
import { asCreated } from "../displacement.ts";
import { Placer, type PodLayout } from "./placer.ts";
import { keyOfRecord, objectsBeforeStart } from "./started-cluster.ts";

/** Returns undefined if a pod finds no node. The scheduler must not decide by time or by random numbers. */
export type RepeatedStart = (scheduler: ClusterOptions) => PodLayout | undefined;

/** Returns undefined if only a whole run gives the placement. `rows` are the results of the cluster's own run. */
export function repeatedStart(cluster: Cluster, rows: readonly PodRow[]): RepeatedStart | undefined {
  if (!isStartUpToScheduler(cluster.core, rows)) return undefined;
  const objects = objectsOf(cluster);
  const pods = objects.filter((one) => one.kind === "Pod").map(asCreated);
  const empty = new Placer(
    PlacementCluster.of(objectsBeforeStart(objects, cluster.core.model), { profiles: [], volumes: true }),
    new Map(cluster.store.pods.map((pod) => [keyOfRecord(pod), pod])),
  );
  return (scheduler) => {
    const placer = empty.fork(scheduler, pods.length);
    for (const pod of pods) {
      placer.enqueue([placer.cluster.addPod(pod)]);
      placer.schedule();
      if (placer.pending.length > 0) return undefined;
    }
    return placer.layout();
  };
}

function isStartUpToScheduler({ model, store }: ClusterCore, rows: readonly PodRow[]): boolean {
  const { autoscaling, descheduler, downNodes = [], kubelet, network, placement, topology } = model;
  // These change the nodes, move pods, or can keep a pod from starting on the node that it was given.
  if (autoscaling?.nodes || descheduler || placement || store.exact) return false;
  if (kubelet.cores || network.container || network.podAddresses) return false;
  if (downNodes.length > 0 || topology.nodes.some(({ joinsAtUs }) => joinsAtUs !== undefined)) return false;
  // A pod that tolerates such a taint for a limited time is evicted again.
  if (topology.nodes.some(({ taints }) => taints.some(({ effect }) => effect === "NoExecute"))) return false;
  return (
    rows.every(({ outcome, attempts }) => outcome === "Ready" && attempts === 1) &&
    hasFixedOrder(store.pods) &&
    areIndependent(store.pods)
  );
}

/** A pod overtakes others in the queue if its priority is higher, and workloads that wait for Ready pods race. */
function hasFixedOrder(pods: readonly PodRecord[]): boolean {
  const firstReadyUs = pods.reduce(
    (first, { readyUs }) => Math.min(first, readyUs),
    Number.POSITIVE_INFINITY,
  );
  const later = pods.filter(({ createdUs }) => createdUs >= firstReadyUs);
  return (
    new Set(pods.map(({ template }) => template.spec.priority)).size <= 1 &&
    new Set(later.map(({ workload }) => workload)).size <= 1
  );
}

/** Pods that share a volume may only start on one node. Those of a gang, or with devices, are not placed one by one. */
function areIndependent(pods: readonly PodRecord[]): boolean {
  const specs = pods.map(({ template }) => template.spec);
  const claims = specs.flatMap(({ volumes }) => volumes.flatMap(({ claimName }) => claimName ?? []));
  return (
    new Set(claims).size === claims.length &&
    specs.every((spec) => spec.schedulingGroup === undefined && !spec.resourceClaims?.length)
  );
}
