/**
 * Counts how many more copies of a pod fit into a cluster, and where, by adding them until one is
 * unschedulable.
 */

import { type PendingReasons, podLevelReason } from "../base/metrics/pending-reasons.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import type { Pod } from "../kube/api/pods.ts";
import { controllerOf } from "../kube/rules/snapshot/controllers.ts";
import { subjectOf } from "../kube/rules/workload-kinds.ts";
import { type PlacedPod, type PlacementCluster, podKey } from "../placement/cluster.ts";
import { recreated } from "../placement/displacement.ts";
import { isNodeDown } from "../placement/nodes.ts";
import { pendingReasonsOf } from "../policies/framework/failure.ts";
import { withObstacles } from "../policies/framework/obstacles.ts";
import { movedPod } from "./changes.ts";

export interface Headroom {
  /** The `namespace/name` of the pod that was copied. */
  readonly pod: string;
  /** The number of copies that fit without preemption. */
  readonly more: number;
  /** True if counting stopped at the limit and not at an unschedulable pod. */
  readonly limited: boolean;
  /** The number of copies on each node, in node order. Nodes without any are omitted. */
  readonly nodes: ReadonlyMap<string, number>;
  /** The scheduler's message for the first copy that does not fit; undefined if the limit was reached. */
  readonly message: string | undefined;
  /** The rejection reasons of `message` in structured form. They are not written to JSON output. */
  readonly reasons?: PendingReasons;
}

/**
 * The default limit on the number of copies to count. Without a limit, counting could take very long for a
 * pod that has no resource requests.
 */
const HEADROOM_MAX = 100_000;

/**
 * Counts how many more copies of the pod can be scheduled. It works on a copy of the cluster, so `cluster`
 * keeps its pods.
 */
export function headroomFor(cluster: PlacementCluster, pod: Pod, limit = HEADROOM_MAX): Headroom {
  const copy = cluster.copy();
  const nodes = new Map<string, number>();
  const key = podKey(pod);
  const { nodeName, ...spec } = pod.spec;
  const { deletionTimestamp, ...metadata } = pod.metadata;
  const wanted: Pod = { ...pod, metadata, spec, status: { phase: "Pending", ready: false } };
  for (let more = 0; more < limit; more++) {
    const next: Pod = { ...wanted, metadata: { ...metadata, name: `${metadata.name} (${more + 1} more)` } };
    const { key: nextKey, info } = copy.addPod(next);
    const framework = copy.framework(info);
    if (framework === undefined) {
      const message = `no profile for the scheduler ${info.shape.schedulerName}`;
      return { pod: key, more, limited: false, nodes, message, reasons: podLevelReason("other", message) };
    }
    const decision = framework.schedule(info);
    if (decision.kind !== "scheduled") {
      return {
        pod: key,
        more,
        limited: false,
        nodes: inOrder(copy, nodes),
        message: decision.message,
        reasons: withObstacles(pendingReasonsOf(decision), copy, info, spec),
      };
    }
    const node = copy.cache.node(decision.node).name;
    copy.removePod(nextKey);
    copy.addPod(movedPod(next, node));
    nodes.set(node, (nodes.get(node) ?? 0) + 1);
  }
  return { pod: key, more: limit, limited: true, nodes: inOrder(copy, nodes), message: undefined };
}

function inOrder(cluster: PlacementCluster, nodes: ReadonlyMap<string, number>): Map<string, number> {
  return new Map(
    cluster.nodes
      .filter((node) => !isNodeDown(node))
      .flatMap(({ metadata: { name } }) => {
        const count = nodes.get(name);
        return count === undefined ? [] : [[name, count] as const];
      }),
  );
}

/**
 * Returns the next pod that each workload would create, by `namespace/name` and by `kind/namespace/name`. A workload
 * that has no pod to copy is absent.
 */
export function nextPods(pods: Iterable<PlacedPod>, objects: readonly KubernetesObject[]): Map<string, Pod> {
  const deployments = new Map(
    objects
      .filter(({ kind }) => kind === "ReplicaSet")
      .map(({ metadata }) => [`${metadata.namespace}/${metadata.name}`, controllerOf(metadata)]),
  );
  const found = new Map<string, Pod>();
  for (const { object } of pods) {
    const { namespace } = object.metadata;
    const [owner, next] = [controllerOf(object.metadata), recreated(object)];
    if (owner === undefined || next === undefined) continue;
    const above = owner.kind === "ReplicaSet" ? deployments.get(`${namespace}/${owner.name}`) : undefined;
    for (const { kind, name } of above === undefined ? [owner] : [above, owner]) {
      for (const key of [`${namespace}/${name}`, subjectOf({ kind, metadata: { namespace, name } })])
        if (!found.has(key)) found.set(key, next);
    }
  }
  return found;
}
