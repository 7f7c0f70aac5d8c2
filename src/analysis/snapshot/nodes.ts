/** Nodes made after the picture of others, and the DaemonSet pods that come with them. */
import type { Affinity, Labels, Node, Pod, Taint } from "../../kube/api/objects.js";
import {
  NODE_TAINT_PREFIX,
  TAINT_NOT_READY,
  TAINT_OUT_OF_SERVICE,
  TAINT_UNREACHABLE,
} from "../../kube/api/well-known.js";
import { LABEL_HOSTNAME } from "../../topology/topology.js";

const METADATA_NAME = "metadata.name";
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
  return metadata.ownerReferences.some(({ controller, kind }) => controller && kind === "DaemonSet");
}

/** Run by a kubelet from a file: no controller and no scheduler has a say (kubernetes.io/config.mirror). */
export function isMirrorPod({ metadata }: Pod): boolean {
  return Object.hasOwn(metadata.annotations, "kubernetes.io/config.mirror");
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
    const affinity = forNode(spec.affinity, name);
    const { uid, deletionTimestamp, ...metadata } = pod.metadata;
    return {
      ...pod,
      metadata: { ...metadata, uid: "", name: `${pod.metadata.name}-${suffixOf(name, like)}` },
      spec: {
        ...spec,
        ...(affinity === undefined ? {} : { affinity }),
        ...(bound ? { nodeName: name } : {}),
      },
      status: { phase: bound ? "Running" : "Pending", ready: bound },
    };
  });
}

function suffixOf(name: string, like: string): string {
  return name.startsWith(`${like}-`) ? name.slice(like.length + 1) : name;
}

/** As the DaemonSet controller pins a pod (util.ReplaceDaemonSetPodNodeNameNodeAffinity): in place of its required terms. */
export function forNode(affinity: Affinity | undefined, name: string): Affinity {
  const pin = { key: METADATA_NAME, operator: "In", values: [name] } as const;
  const { nodeAffinity } = affinity ?? {};
  return {
    ...affinity,
    nodeAffinity: {
      preferred: nodeAffinity?.preferred ?? [],
      required: [{ matchExpressions: [], matchFields: [pin] }],
    },
  };
}
