/** Helpers for copying nodes with their DaemonSet pods, and for classifying nodes and pods. */

import { type Labels, newMetadata } from "../kube/api/metadata.ts";
import type { Node } from "../kube/api/nodes.ts";
import { isMirrorPod, type Pod } from "../kube/api/pods.ts";
import type { Taint } from "../kube/api/tolerations.ts";
import {
  NODE_TAINT_PREFIX,
  TAINT_NOT_READY,
  TAINT_OUT_OF_SERVICE,
  TAINT_UNREACHABLE,
} from "../kube/api/well-known.ts";
import { pinnedToNode } from "../kube/rules/daemon-pods.ts";
import { isEvictedByDrain } from "../kube/rules/eviction.ts";
import { controllerOf } from "../kube/rules/snapshot/controllers.ts";
import { workloadKindOf } from "../kube/rules/workload-kinds.ts";
import { LABEL_HOSTNAME } from "../topology/topology.ts";

/**
 * Returns a Ready, uncordoned copy of a node under another name. It has the same labels (except the
 * hostname), taints and capacity.
 */
export function nodeLike(like: Node, name: string, extraLabels: Labels = {}): Node {
  const { annotations } = like.metadata;
  const labels = { ...like.metadata.labels, ...extraLabels };
  return {
    ...like,
    metadata: newMetadata(name, {
      labels: Object.hasOwn(labels, LABEL_HOSTNAME) ? { ...labels, [LABEL_HOSTNAME]: name } : labels,
      annotations,
    }),
    // Drop the `node.kubernetes.io/` taints. Controllers set them on unhealthy or cordoned nodes, so a new
    // node would not have them.
    taints: like.taints.filter(({ key }) => !key.startsWith(NODE_TAINT_PREFIX)),
    unschedulable: false,
    ready: true,
  };
}

const NODE_DOWN_TAINTS: readonly string[] = [TAINT_NOT_READY, TAINT_UNREACHABLE, TAINT_OUT_OF_SERVICE];

/** Whether the taint marks a node as not ready, unreachable or out of service. */
export function isNodeDownTaint({ key }: Taint): boolean {
  return NODE_DOWN_TAINTS.includes(key);
}

/** Whether the Node object exists but a pod bound to it would not run. */
export function isNodeDown({ ready, taints }: Node): boolean {
  return !ready || taints.some(isNodeDownTaint);
}

/** Whether two pods have the same controller, which replaces either if it is removed. */
export function areSiblings(a: Pod, b: Pod): boolean {
  if (a.metadata.namespace !== b.metadata.namespace) return false;
  const [owner, other] = [controllerOf(a.metadata), controllerOf(b.metadata)];
  return owner !== undefined && owner.kind === other?.kind && owner.name === other.name;
}

export function isDaemonPod({ metadata }: Pod): boolean {
  return workloadKindOf(controllerOf(metadata)?.kind ?? "")?.controller === "DaemonSet";
}

/** Whether a drain of the pod's node tries to evict the pod. */
export function isDrained(pod: Pod): boolean {
  const { annotations } = pod.metadata;
  return isEvictedByDrain({ phase: pod.status.phase, annotations, ownedByDaemonSet: isDaemonPod(pod) });
}

/**
 * Whether the pod is a DaemonSet pod or a static (mirror) pod. Such a pod belongs to its node and is not
 * replaced on another one.
 */
export function isTiedToNode(pod: Pod): boolean {
  return isDaemonPod(pod) || isMirrorPod(pod.metadata);
}

/**
 * Copies the DaemonSet pods of the node `like` for the new node `name`. With `bound: false`, the copies are
 * Pending, with a node affinity for the new node.
 */
export function daemonPodsFor(
  name: string,
  like: string,
  podsOnLike: readonly Pod[],
  { bound = true }: { readonly bound?: boolean } = {},
): Pod[] {
  const copied = podsOnLike.filter((pod) => isDaemonPod(pod) && pod.requestedNode === undefined);
  return copied.map((pod) => {
    const { nodeName, ...spec } = pod.spec;
    const affinity = pinnedToNode(spec.affinity, name);
    const { uid, deletionTimestamp, ...metadata } = pod.metadata;
    return {
      ...pod,
      metadata: { ...metadata, uid: "", name: `${pod.metadata.name}-${suffixOf(name, like)}` },
      spec: {
        ...spec,
        affinity,
        ...(bound ? { nodeName: name } : {}),
      },
      status: { phase: bound ? "Running" : "Pending", ready: bound },
    };
  });
}

function suffixOf(name: string, like: string): string {
  return name.startsWith(`${like}-`) ? name.slice(like.length + 1) : name;
}
