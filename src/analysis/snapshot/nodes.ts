/** Nodes made after the picture of others, and the DaemonSet pods that come with them. */
import type { Labels, Node, Pod, Taint } from "../../kube/api/objects.js";
import { isMirrorPod } from "../../kube/api/pods.js";
import {
  NODE_TAINT_PREFIX,
  TAINT_NOT_READY,
  TAINT_OUT_OF_SERVICE,
  TAINT_UNREACHABLE,
} from "../../kube/api/well-known.js";
import { pinnedToNode } from "../../kube/rules/daemon-pods.js";
import { isEvictedByDrain } from "../../kube/rules/eviction.js";
import { workloadKindOf } from "../../kube/rules/workload-kinds.js";
import { LABEL_HOSTNAME } from "../../topology/topology.js";

/** A node of another name: same labels (but for the hostname), taints and capacity, ready and uncordoned. */
export function nodeLike(like: Node, name: string, own: Labels = {}): Node {
  const { annotations } = like.metadata;
  const labels = { ...like.metadata.labels, ...own };
  return {
    ...like,
    metadata: {
      name,
      namespace: "",
      uid: "",
      labels: Object.hasOwn(labels, LABEL_HOSTNAME) ? { ...labels, [LABEL_HOSTNAME]: name } : labels,
      annotations,
      ownerReferences: [],
    },
    // Controllers write these on nodes in trouble; a new one is in none.
    taints: like.taints.filter(({ key }) => !key.startsWith(NODE_TAINT_PREFIX)),
    unschedulable: false,
    ready: true,
  };
}

const DEATH_TAINTS: readonly string[] = [TAINT_NOT_READY, TAINT_UNREACHABLE, TAINT_OUT_OF_SERVICE];

/** Written on nodes that do not report, or are surely off: what is bound there does not run. */
export function isDeathTaint({ key }: Taint): boolean {
  return DEATH_TAINTS.includes(key);
}

/** Listed, but no pod that is bound there now would run. */
export function isDead({ ready, taints }: Node): boolean {
  return !ready || taints.some(isDeathTaint);
}

/** Made by the same controller: when one goes, another comes in its place. */
export function areSiblings(a: Pod, b: Pod): boolean {
  if (a.metadata.namespace !== b.metadata.namespace) return false;
  const owner = a.metadata.ownerReferences.find(({ controller }) => controller);
  return (
    owner !== undefined &&
    b.metadata.ownerReferences.some(
      ({ controller, kind, name }) => controller && kind === owner.kind && name === owner.name,
    )
  );
}

export function isDaemonPod({ metadata }: Pod): boolean {
  return metadata.ownerReferences.some(
    ({ controller, kind }) => controller && workloadKindOf(kind)?.controller === "DaemonSet",
  );
}

/** Whether a drain of the pod's node tries to evict the pod. */
export function isDrained(pod: Pod): boolean {
  const { annotations } = pod.metadata;
  return isEvictedByDrain({ phase: pod.status.phase, annotations, ownedByDaemonSet: isDaemonPod(pod) });
}

/** Whether the pod exists only for its node, so that nothing replaces it on another node. */
export function isTiedToNode(pod: Pod): boolean {
  return isDaemonPod(pod) || isMirrorPod(pod.metadata);
}

/** The DaemonSet pods on `like` once more, on the node `name`. `bound: false`: they look for their way there. */
export function daemonPodsFor(
  name: string,
  like: string,
  podsOnLike: readonly Pod[],
  { bound = true }: { readonly bound?: boolean } = {},
): Pod[] {
  return podsOnLike.filter(isDaemonPod).map((pod) => {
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
