/** Finds the workloads that close nodes to each other, or to their own pods, by a required anti-affinity. */
import { LABEL_HOSTNAME } from "../../kube/api/well-known.ts";
import { controllerKeyOf } from "../../kube/rules/snapshot/controllers.ts";
import { hasReason, isLackOfResources, type Rejection } from "../../policies/framework/decision.ts";
import { separatingKeys } from "../../policies/framework/separation.ts";
import type { PlacedPod, PlacementCluster } from "../cluster.ts";
import { isDaemonPod } from "../nodes.ts";

/** For each workload that a rule keeps apart, the other workloads that close nodes to it. The list is empty if only its own pods do. */
export type RivalWorkloads = ReadonlyMap<string, readonly string[]>;

/** Pods with volumes each have a shape of their own, so only those without a controller are grouped by shape. */
export function workloadKeyOf({ object, info }: PlacedPod): string {
  return controllerKeyOf(object.metadata) ?? `shape ${info.shape.id}`;
}

/** Workloads that have no node in common are no rivals. Nor is a DaemonSet, which closes the same nodes in every order. */
export function rivalsIn(unplaced: PlacementCluster): RivalWorkloads {
  const pods = [...unplaced.pods].filter(({ object }) => !isDaemonPod(object));
  const rivals = new Map<string, string[]>();
  if (pods.every(({ info }) => info.shape.requiredAntiAffinity.length === 0)) return rivals;
  const workloads = [...Map.groupBy(pods, workloadKeyOf)].flatMap(([key, replicas]) =>
    replicas.slice(0, 1).map(({ info }) => ({
      key,
      shape: info.shape,
      size: replicas.length,
      nodes: new Set(unplaced.framework(info)?.possibleNodes(info)),
    })),
  );
  for (const workload of workloads) {
    const separated = workloads.filter(
      (other) =>
        (other !== workload || workload.size > 1) &&
        separatingKeys(workload.shape, other.shape, unplaced.cache).length > 0 &&
        !workload.nodes.isDisjointFrom(other.nodes),
    );
    const others = separated.flatMap((other) => (other === workload ? [] : other.key));
    if (separated.length > 0) rivals.set(workload.key, others);
  }
  return rivals;
}

/**
 * Whether a further node could take a Pending pod. It could not if, for example, the pod's volume is on a drained node, or
 * if its rivals are in every zone and the rule is about zones.
 */
export function lacksOnlyNodes({ info }: PlacedPod, cluster: PlacementCluster): boolean {
  const { cache } = cluster;
  const closedDomains = [...cluster.pods].flatMap(({ info: other, node }) =>
    node === undefined
      ? []
      : separatingKeys(info.shape, other.shape, cache)
          .filter((key) => key !== LABEL_HOSTNAME)
          .map((key) => ({ key, value: cluster.node(node)?.metadata.labels[key] })),
  );
  return [...(cluster.framework(info)?.allRejections(info) ?? [])].some(
    ([node, rejections]) =>
      rejections.every(isDueToOtherPods) &&
      !closedDomains.some(({ key, value }) => value !== undefined && cache.node(node).labels[key] === value),
  );
}

function isDueToOtherPods(rejection: Rejection): boolean {
  return (
    isLackOfResources(rejection) ||
    hasReason(rejection, "antiAffinity") ||
    hasReason(rejection, "existingAntiAffinity")
  );
}
