/** What Kubernetes does to the pods of a node that fails or is drained, in a cluster in which no time passes. */
import type { Node } from "../kube/api/nodes.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import type { Pod } from "../kube/api/pods.ts";
import type { Taint } from "../kube/api/tolerations.ts";
import { TAINT_UNREACHABLE, TAINT_UNSCHEDULABLE } from "../kube/api/well-known.ts";
import { controllerOf, objectKey } from "../kube/rules/snapshot/controllers.ts";
import { unreachableToleratedUs } from "../kube/rules/taint-eviction.ts";
import { managedBy, workloadKindOf } from "../kube/rules/workload-kinds.ts";
import { Budgets } from "./budgets.ts";
import { hasEnded, podKey } from "./cluster.ts";
import { isDrained, isTiedToNode } from "./nodes.ts";

/** A list of objects, or a `PlacementCluster`. Pods are named as `namespace/name`. */
export interface EditableCluster {
  replaceNode(node: Node): void;
  addPod(pod: Pod): void;
  removePod(key: string): void;
  /** Replaces a pod's object, possibly with one of another name. The pod stays on its node. */
  relist(key: string, pod: Pod): void;
  deleteEphemeralClaims(pod: Pod): void;
}

/** The pods that had to leave their node, by `namespace/name`. */
export interface DisplacedPods {
  /** The former node of each pod that has a replacement. */
  readonly moved: ReadonlyMap<string, string>;
  /** The former node of each pod that is gone because no controller replaces it. */
  readonly lost: ReadonlyMap<string, string>;
  /** The pods that a drain cannot evict. */
  readonly held: ReadonlyMap<string, HeldPod>;
  /** The failed node of each pod that is not replaced while the Node object exists. */
  readonly stranded: ReadonlyMap<string, string>;
  readonly strandedBy: ReadonlyMap<string, StrandingCause>;
}

export interface HeldPod {
  readonly node: string;
  readonly reason: string;
  /** Set if the eviction succeeds, but the replacement runs on `node`, which is drained. */
  readonly returns?: true;
}

export type StrandingCause = "statefulSet" | "podReplacementPolicy" | "toleration";

/** Looks up an object by `Kind/namespace/name`. */
export type ObjectLookup = (key: string) => KubernetesObject | undefined;

export const CORDON: Taint = { key: TAINT_UNSCHEDULABLE, value: "", effect: "NoSchedule" };

/** The taints that the node lifecycle controller eventually sets on a node that has stopped reporting. */
const UNREACHABLE: readonly Taint[] = [
  { key: TAINT_UNREACHABLE, value: "", effect: "NoSchedule" },
  { key: TAINT_UNREACHABLE, value: "", effect: "NoExecute" },
];

/** Edits a cluster and records the pods that it displaces. It leaves their replacements Pending. */
export class Displacement implements DisplacedPods {
  readonly moved = new Map<string, string>();
  readonly lost = new Map<string, string>();
  readonly held = new Map<string, HeldPod>();
  readonly stranded = new Map<string, string>();
  readonly strandedBy = new Map<string, StrandingCause>();
  readonly #cluster: EditableCluster;
  readonly #budgets: Budgets;

  constructor(cluster: EditableCluster, budgets = new Budgets([])) {
    this.#cluster = cluster;
    this.#budgets = budgets;
  }

  markUnreachable(node: Node): void {
    this.#cluster.replaceNode({ ...node, ready: false, taints: [...node.taints, ...UNREACHABLE] });
  }

  /**
   * Evicts a pod from an unreachable node, as the taint eviction controller does. No kubelet confirms the deletion,
   * so the pod stays Terminating for as long as the Node object exists.
   */
  failPod(pod: Pod, node: string, objectAt: ObjectLookup): void {
    const key = podKey(pod);
    this.#budgets.evicted(pod);
    const fate = fateOnFailedNode(pod, objectAt);
    if (fate === "lost") this.lost.set(key, node);
    else if (fate !== "replaced" && fate !== "unaffected") {
      this.stranded.set(key, node);
      this.strandedBy.set(key, fate);
    }
    if (fate === "unaffected" || fate === "toleration") {
      if (pod.status.ready) this.#cluster.relist(key, notReady(pod));
      return;
    }
    // The replacement keeps the pod's name, so that users can trace it, and the old pod is renamed.
    const name = fate === "replaced" ? `${pod.metadata.name} (terminating)` : pod.metadata.name;
    this.#cluster.relist(key, terminating(pod, name, node));
    if (fate === "replaced") this.#replace(pod, node);
  }

  /**
   * Cordons the node and evicts those of its pods that `kubectl drain --ignore-daemonsets --delete-emptydir-data
   * --force` would, as far as budgets currently allow.
   */
  drain(node: Node, pods: readonly Pod[]): void {
    const others = node.taints.filter(({ key }) => key !== CORDON.key);
    this.#cluster.replaceNode({ ...node, unschedulable: true, taints: [...others, CORDON] });
    for (const pod of pods) if (isDrained(pod)) this.evict(pod, node.metadata.name);
  }

  /** Calls the eviction API. Returns false if a budget refuses the eviction. */
  evict(pod: Pod, node: string): boolean {
    const reason = this.#budgets.refusal(pod);
    if (reason === undefined) {
      this.held.delete(podKey(pod));
      this.deletePod(pod, node);
    } else this.held.set(podKey(pod), { node, reason });
    return reason === undefined;
  }

  deletePod(pod: Pod, node: string): void {
    this.#budgets.evicted(pod);
    this.#cluster.removePod(podKey(pod));
    if (needsReplacement(pod)) this.#replace(pod, node);
  }

  #replace(pod: Pod, node: string): void {
    // An ephemeral claim belongs to one pod, so the replacement gets a new one.
    this.#cluster.deleteEphemeralClaims(pod);
    const replacement = recreated(pod);
    (replacement === undefined ? this.lost : this.moved).set(podKey(pod), node);
    if (replacement !== undefined) this.#cluster.addPod(replacement);
  }
}

/** Most controllers replace a pod as soon as it is Terminating. The others wait until its object is gone. */
export function fateOnFailedNode(
  pod: Pod,
  objectAt: ObjectLookup,
): "unaffected" | "replaced" | "lost" | StrandingCause {
  if (!needsReplacement(pod)) return "unaffected";
  if (unreachableToleratedUs(pod.spec.tolerations) === Number.POSITIVE_INFINITY) return "toleration";
  const owner = controllerOf(pod.metadata);
  if (owner === undefined) return "lost";
  if (workloadKindOf(owner.kind)?.controller === "StatefulSet") return "statefulSet";
  const workload = objectAt(objectKey(owner.kind, pod.metadata.namespace, owner.name));
  const job = workload && managedBy("Job", workload);
  return job?.podReplacementPolicy === "Failed" ? "podReplacementPolicy" : "replaced";
}

function needsReplacement(pod: Pod): boolean {
  return pod.metadata.deletionTimestamp === undefined && !hasEnded(pod) && !isTiedToNode(pod);
}

/**
 * Returns the replacement that the pod's controller creates, or undefined if it has no controller. The
 * replacement keeps the pod's name, although in Kubernetes only a StatefulSet's pods do.
 */
export function recreated(pod: Pod): Pod | undefined {
  return controllerOf(pod.metadata) && asCreated(pod);
}

/** A plan loses the same pods thousands of times. The same replacement also finds its shape at once (shapes.ts). */
const CREATED = new WeakMap<Pod, Pod>();
/** Only the latest is kept, because the losses of one placement follow each other. */
const TERMINATING = new WeakMap<Pod, Pod>();

export function asCreated(pod: Pod): Pod {
  return CREATED.getOrInsertComputed(pod, () => newPodLike(pod));
}

function terminating(pod: Pod, name: string, node: string): Pod {
  const known = TERMINATING.get(pod);
  if (known?.spec.nodeName === node && known.metadata.name === name) return known;
  const metadata = { ...pod.metadata, name, deletionTimestamp: pod.metadata.creationTimestamp ?? "now" };
  const changed = { ...notReady(pod), metadata, spec: { ...pod.spec, nodeName: node } };
  TERMINATING.set(pod, changed);
  return changed;
}

function notReady(pod: Pod): Pod {
  return { ...pod, status: { ...pod.status, ready: false } };
}

function newPodLike(pod: Pod): Pod {
  const { creationTimestamp, deletionTimestamp, ...metadata } = pod.metadata;
  const { nodeName, ...rest } = pod.spec;
  // Keep the same spec object if possible. The cache in shapes.ts recognises the pods of one template by that
  // object's identity.
  const spec = nodeName === undefined ? pod.spec : rest;
  return { ...pod, metadata: { ...metadata, uid: "" }, spec, status: { phase: "Pending", ready: false } };
}
