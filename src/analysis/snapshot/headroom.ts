/** How many more pods of a kind a cluster takes, and where: pods are added one after the other until one finds no node. */

import { type PendingReasons, podLevelReason } from "../../base/metrics/pending-reasons.js";
import type { KubernetesObject, Pod } from "../../kube/api/objects.js";
import { subjectOf } from "../../kube/rules/workload-kinds.js";
import { pendingReasonsOf } from "../../policies/framework/failure.js";
import { movedPod } from "./changes.js";
import type { PlacedPod, PlacementCluster } from "./cluster.js";
import { podKey } from "./cluster.js";
import { isDead } from "./nodes.js";
import { recreated } from "./what-if.js";

export interface Headroom {
  /** The pod that was added again and again, `namespace/name`. */
  readonly pod: string;
  /** So many more find a node, with nobody evicted for them. */
  readonly more: number;
  /** Whether the count ended at the limit, not at a refusal. */
  readonly limited: boolean;
  /** Pods by node, in node order; nodes that take none are left out. */
  readonly nodes: ReadonlyMap<string, number>;
  /** The scheduler's message for the first that finds none; undefined where the limit came first. */
  readonly message: string | undefined;
  /** The same as data. It is not written to JSON output. */
  readonly reasons?: PendingReasons;
}

/** Where nothing ends it (a pod that asks for nothing on nodes without end), counting does. */
export const HEADROOM_MAX = 100_000;

/** Counts in a copy: the cluster stays as it is. */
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
      return { pod: key, more, limited: false, nodes, message, reasons: podLevelReason(message) };
    }
    const decision = framework.schedule(info);
    if (decision.kind !== "scheduled") {
      return {
        pod: key,
        more,
        limited: false,
        nodes: inOrder(copy, nodes),
        message: decision.message,
        reasons: pendingReasonsOf(decision),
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
      .filter((node) => !isDead(node))
      .flatMap(({ metadata: { name } }) => {
        const count = nodes.get(name);
        return count === undefined ? [] : [[name, count] as const];
      }),
  );
}

/** A pod as the named workload (`[kind/]namespace/name`) would make its next one; undefined where it has none. */
export function nextPodOf(
  pods: Iterable<PlacedPod>,
  objects: readonly KubernetesObject[],
  workload: string,
): Pod | undefined {
  const deployments = new Map(
    objects.flatMap(({ kind, metadata }) => {
      const owner = metadata.ownerReferences.find(({ controller }) => controller);
      return kind === "ReplicaSet" && owner !== undefined
        ? [[`${metadata.namespace}/${metadata.name}`, owner] as const]
        : [];
    }),
  );
  const wanted = workload.toLowerCase();
  for (const { object } of pods) {
    const { namespace, ownerReferences } = object.metadata;
    const owner = ownerReferences.find(({ controller }) => controller);
    if (owner === undefined) continue;
    const above = owner.kind === "ReplicaSet" ? deployments.get(`${namespace}/${owner.name}`) : undefined;
    for (const { kind, name } of above === undefined ? [owner] : [above, owner]) {
      const names = [`${namespace}/${name}`, subjectOf({ kind, metadata: { namespace, name } })];
      if (names.includes(wanted)) return recreated(object);
    }
  }
  return undefined;
}
