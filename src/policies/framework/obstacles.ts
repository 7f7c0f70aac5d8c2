/**
 * Finds everything that keeps a Pending pod from each node.
 *
 * kube-scheduler stops at the first filter that rejects a node, so its message cannot tell which change would help: a
 * node that lacks CPU may also violate a spread constraint. Here every filter runs on every node. The result is only
 * reported, and has no influence on scheduling.
 */

import {
  type Obstacle,
  type PendingReasons,
  type ReasonCode,
  type SchedulerReason,
  untoleratedTaintReason,
} from "../../base/metrics/pending-reasons.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { untoleratedTaints } from "../../kube/api/tolerations.ts";
import type { SchedulerCache } from "./cache.ts";
import { codedReasons, type Rejection } from "./decision.ts";
import type { SchedulingFramework } from "./framework.ts";
import { compileRequiredNodeAffinity } from "./node-selector.ts";
import type { PodInfo } from "./pod-info.ts";
import type { NodeInfo } from "./view.ts";
import { claimNameOf } from "./volumes.ts";

/** The scheduler's view in a simulation, or the cluster of a snapshot. */
interface Cluster {
  readonly cache: SchedulerCache;
  framework(pod: PodInfo): SchedulingFramework | undefined;
}

/** Adds nothing if PreFilter rejects the pod, or if a node accepts it that is reserved for a nominated pod. */
export function withObstacles(
  reasons: PendingReasons,
  cluster: Cluster,
  pod: PodInfo,
  spec: PodSpec,
): PendingReasons {
  const all = [...obstaclesByNode(cluster, pod, spec).values()];
  if (all.length === 0 || all.some((one) => one.reasons.length === 0)) return reasons;
  const countsTaintedNodes =
    spec.topologySpreadConstraints.some(
      ({ whenUnsatisfiable, nodeTaintsPolicy }) =>
        whenUnsatisfiable === "DoNotSchedule" && nodeTaintsPolicy === "Ignore",
    ) && all.some((one) => one.reasons.some(({ code }) => TAINT_CODES.includes(code)));
  const minDomains = unmetMinDomains(cluster, spec, all);
  const immediateClass = misplacingClass(cluster, pod, all);
  const keyOf = (one: Obstacle): string =>
    [...one.reasons.map(({ reason }) => reason), ...one.rules, one.isTooLarge].join("\n");
  const obstacles = [...Map.groupBy(all, keyOf).values()].flatMap((same) =>
    same.slice(-1).map((one) => ({
      ...one,
      nodes: same.length,
      ...(countsTaintedNodes && { countsTaintedNodes }),
      ...(minDomains && { minDomains }),
      ...(immediateClass && { immediateClass }),
    })),
  );
  return { ...reasons, obstacles };
}

const TAINT_CODES: readonly ReasonCode[] = ["taint", "nodeDown", "cordon"];

/** With too few domains, the plugin takes the smallest count to be 0. `all` is in the order of the cache's nodes. */
function unmetMinDomains({ cache }: Cluster, spec: PodSpec, all: readonly Obstacle[]): number | undefined {
  return spec.topologySpreadConstraints.find(
    ({ minDomains = 1, topologyKey, nodeAffinityPolicy, nodeTaintsPolicy }) => {
      if (minDomains === 1) return false;
      const isExcluded = ({ code }: SchedulerReason): boolean =>
        code === "nodeSelector"
          ? nodeAffinityPolicy === "Honor"
          : nodeTaintsPolicy === "Honor" && TAINT_CODES.includes(code);
      const domains = Array.from(cache.nodeOrder).flatMap((id, index) =>
        all[index]?.reasons.some(isExcluded) ? [] : (cache.node(id).labels[topologyKey] ?? []),
      );
      return new Set(domains).size < minDomains;
    },
  )?.minDomains;
}

/** A volume whose own nodes are down or gone would be just as lost with WaitForFirstConsumer. */
function misplacingClass({ cache }: Cluster, pod: PodInfo, all: readonly Obstacle[]): string | undefined {
  const { volumes } = cache;
  if (volumes === undefined || !all.some(({ reasons }) => reasons.every(({ code }) => code === "volumeZone")))
    return undefined;
  const isHealthy = (index: number): boolean =>
    all[index]?.reasons.every(({ code }) => code !== "nodeDown" && code !== "cordon") === true;
  const restricted = pod.shape.volumes.flatMap((one) => {
    const claim =
      one.kind === "disk" ? undefined : volumes.claim(pod.shape.namespace, claimNameOf(one, pod.name));
    const volume = volumes.volume(claim?.spec.volumeName ?? "");
    return volume?.object.nodeAffinity === undefined ? [] : volume;
  });
  const nodes = Array.from(cache.nodeOrder, (id) => cache.node(id));
  const areHealthy = restricted.every((volume) => {
    const health = nodes.flatMap((node, index) => (volume.reaches(node) ? isHealthy(index) : []));
    return health.length > 0 && !health.includes(false);
  });
  if (!areHealthy) return undefined;
  return restricted
    .map(({ object }) => object.storageClassName)
    .find((name) => volumes.storageClass(name)?.volumeBindingMode === "Immediate");
}

/** The keys are node names. A node that accepts the pod has no reasons. The map is empty if PreFilter rejects the pod. */
export function obstaclesByNode(cluster: Cluster, pod: PodInfo, spec: PodSpec): Map<string, Obstacle> {
  const { cache } = cluster;
  const selectors = selectorsOf(spec);
  const found = new Map<string, Obstacle>();
  for (const [id, rejections] of cluster.framework(pod)?.allRejections(pod) ?? []) {
    const node = cache.node(id);
    const reasons = reasonsOf(rejections, node, spec);
    const unmet = selectors.filter(({ matches }) => matches?.(node) === false);
    const isTooLarge = pod.shape.requests.some(
      ({ resource, amount }) =>
        amount > cache.allocatable(id, resource) &&
        reasons.some((one) => one.code === "resource" && one.resource === cache.resources.nameOf(resource)),
    );
    found.set(node.name, {
      nodes: 1,
      reasons,
      rules: unmet.map(({ rule }) => rule),
      ...(unmet.some(({ keys }) => keys.some(isLocationKey)) && { isByLocation: true }),
      ...(isTooLarge && { isTooLarge }),
    });
  }
  return found;
}

/** The plugin NodeAffinity checks both fields together, and does not say which of them failed. */
export function selectorsOf({ nodeSelector, affinity }: PodSpec) {
  const terms = affinity?.nodeAffinity?.required ?? [];
  return [
    {
      rule: "nodeSelector",
      matches: compileRequiredNodeAffinity(nodeSelector, undefined),
      keys: Object.keys(nodeSelector),
    },
    {
      rule: "nodeAffinity",
      matches: compileRequiredNodeAffinity({}, affinity?.nodeAffinity),
      keys: terms.flatMap((term) => [...term.matchExpressions, ...term.matchFields].map(({ key }) => key)),
    },
  ] as const;
}

/** Covers the well-known labels, their former names, those of CSI drivers, and the field `metadata.name`. */
export function isLocationKey(key: string): boolean {
  return /(^|\/)(zone|region|rack|hostname)$|^metadata\.name$/.test(key);
}

/** The plugin TaintToleration names only the first taint, and since Kubernetes 1.34.3 none. */
function reasonsOf(
  rejections: readonly Rejection[],
  { taints }: NodeInfo,
  { tolerations }: PodSpec,
): SchedulerReason[] {
  return rejections.flatMap((rejection) =>
    rejection.plugin === "TaintToleration"
      ? untoleratedTaints(tolerations, taints).map(({ key, value }) => untoleratedTaintReason(key, value))
      : codedReasons(rejection),
  );
}
