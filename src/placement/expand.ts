/**
 * Creates the pods that a snapshot's workloads are missing, as their controllers would. Unlike in a
 * simulation, no time passes: all pods appear at once, including those of an OrderedReady StatefulSet.
 */

import type { Labels, ObjectMeta } from "../kube/api/metadata.ts";
import type { Node } from "../kube/api/nodes.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import type { Pod, PodTemplate } from "../kube/api/pods.ts";
import { LABEL_POD_TEMPLATE_HASH } from "../kube/api/well-known.ts";
import type { ReplicaSet, WorkloadObject } from "../kube/api/workloads.ts";
import {
  daemonEligibility,
  daemonPodTemplate,
  pinnedToNode,
  targetNodeOf,
} from "../kube/rules/daemon-pods.ts";
import {
  desiredJobPods,
  jobPodTemplate,
  jobProgress,
  statefulPodLabels,
  statefulPodName,
} from "../kube/rules/desired-pods.ts";
import { controllerKeyOf, objectKey } from "../kube/rules/snapshot/controllers.ts";
import {
  isScalable,
  type ManagedBy,
  managedBy,
  WORKLOAD_KINDS,
  withController,
  withSize,
} from "../kube/rules/workload-kinds.ts";
import { compileRequiredNodeAffinity } from "../policies/framework/node-selector.ts";
import { hasEnded, podKey } from "./cluster.ts";

/**
 * The existing pods and ReplicaSets, indexed by owner, so that a workload gets only the pods that it lacks.
 */
export class Existing {
  readonly nodes: readonly Node[];
  /** The `namespace/name` of all pods. */
  readonly names = new Set<string>();
  /** The pods, keyed by the `Kind/namespace/name` of their controller. */
  readonly #pods = new Map<string, Pod[]>();
  readonly #replicaSets = new Map<string, ReplicaSet[]>();

  constructor(objects: readonly KubernetesObject[], nodes: readonly Node[]) {
    this.nodes = nodes;
    for (const object of objects) this.add(object);
  }

  add(object: KubernetesObject): void {
    if (object.kind === "Pod") {
      this.names.add(podKey(object));
      addTo(this.#pods, object);
    } else if (object.kind === "ReplicaSet") addTo(this.#replicaSets, object);
  }

  /** Returns all pods that the owner controls, including terminal ones. */
  podsOf(owner: OwningWorkload): readonly Pod[] {
    return this.#pods.get(objectKey(owner.kind, owner.metadata.namespace, owner.metadata.name)) ?? [];
  }

  replicaSetsOf(owner: OwningWorkload): readonly ReplicaSet[] {
    return this.#replicaSets.get(objectKey(owner.kind, owner.metadata.namespace, owner.metadata.name)) ?? [];
  }
}

function addTo<T extends KubernetesObject>(byOwner: Map<string, T[]>, object: T): void {
  const key = controllerKeyOf(object.metadata);
  if (key === undefined) return;
  byOwner.getOrInsert(key, []).push(object);
}

const NO_PODS: Expansion = { pods: [], replicaSets: [], surplus: 0 };

export interface Expansion {
  readonly pods: readonly Pod[];
  /**
   * The new ReplicaSet of a Deployment that had none. It is needed because default spread constraints and
   * PodDisruptionBudgets look up a pod's owner.
   */
  readonly replicaSets: readonly ReplicaSet[];
  /** How many more pods the workload has than its desired replicas. The surplus pods are not removed. */
  readonly surplus: number;
}

/** Returns the pods that a workload lacks, as Pending pods in the order in which its controller creates them. */
export function expandWorkload(object: WorkloadObject, existing: Existing): Expansion {
  const { controller, workload } = withController(object);
  switch (controller) {
    case "Deployment":
      return expandDeployment(workload, existing);
    case "ReplicaSet":
      return expandReplicaSet(workload, existing);
    case "StatefulSet":
      return expandStatefulSet(workload, existing);
    case "DaemonSet":
      return expandDaemonSet(workload, existing);
    case "Job":
      return expandJob(workload, existing);
  }
}

/**
 * Returns the workload changed so that it creates at least one sample pod. A paused or suspended workload is
 * resumed, and a scalable one gets one replica.
 */
export function withSamplePod(object: KubernetesObject): KubernetesObject {
  const job = managedBy("Job", object);
  if (job !== undefined) return { ...job, suspend: false, status: { succeeded: 0, failed: 0 } };
  const deployment = managedBy("Deployment", object);
  if (deployment !== undefined) return { ...deployment, paused: false, replicas: 1 };
  return isScalable(object) ? withSize(object, 1) : object;
}

/** If the Deployment already has ReplicaSets, the new pods join the largest one. */
function expandDeployment(deployment: ManagedBy<"Deployment">, existing: Existing): Expansion {
  const { metadata, template, selector, minReadySeconds } = deployment;
  const owned = existing.replicaSetsOf(deployment);
  if (owned.length === 0 && deployment.paused) return NO_PODS;
  const present = owned.reduce((sum, replicaSet) => sum + podsOf(replicaSet, existing).length, 0);
  const newest = [...owned].sort((a, b) => b.replicas - a.replicas)[0];
  const hash = newest?.metadata.labels[LABEL_POD_TEMPLATE_HASH] ?? hashOf(template);
  const labels = { ...template.labels, [LABEL_POD_TEMPLATE_HASH]: hash };
  const replicaSet: ReplicaSet = newest ?? {
    kind: "ReplicaSet",
    metadata: ownedMetadata(deployment, `${metadata.name}-${hash}`, labels),
    replicas: deployment.replicas,
    selector: { ...selector, matchLabels: { ...selector.matchLabels, [LABEL_POD_TEMPLATE_HASH]: hash } },
    template: { ...template, labels },
    minReadySeconds,
  };
  const pods = numberedPods(
    replicaSet,
    { ...template, labels },
    deployment.replicas - present,
    existing.names,
  );
  const surplus = Math.max(0, present - deployment.replicas);
  return { pods, replicaSets: newest === undefined ? [replicaSet] : [], surplus };
}

function expandReplicaSet(owner: ManagedBy<"ReplicaSet">, existing: Existing): Expansion {
  const present = podsOf(owner, existing).length;
  const pods = numberedPods(owner, owner.template, owner.replicas - present, existing.names);
  return { pods, replicaSets: [], surplus: Math.max(0, present - owner.replicas) };
}

function expandStatefulSet(set: ManagedBy<"StatefulSet">, existing: Existing): Expansion {
  const { namespace, name } = set.metadata;
  // The controller deletes a pod that has ended and creates it again under the same name.
  const ended = new Set(existing.podsOf(set).filter(hasEnded).map(podKey));
  const pods: Pod[] = [];
  for (let ordinal = 0; ordinal < set.replicas; ordinal++) {
    const member = set.members?.[ordinal];
    const podName = member?.name ?? statefulPodName(name, ordinal);
    const key = `${namespace}/${podName}`;
    if (existing.names.has(key) && !ended.has(key)) continue;
    const labels = statefulPodLabels(set.template, podName, ordinal);
    pods.push(podOf(set, member?.template ?? { ...set.template, labels }, podName));
  }
  return { pods, replicaSets: [], surplus: Math.max(0, podsOf(set, existing).length - set.replicas) };
}

function expandJob(job: ManagedBy<"Job">, existing: Existing): Expansion {
  const unended = existing.podsOf(job).filter((pod) => !hasEnded(pod)).length;
  const active = podsOf(job, existing).length;
  // Count the succeeded pods from the Job's status or from the pod objects, whichever gives more. The status
  // includes pods that have since been deleted, but a Job from a manifest has no status.
  const succeeded = Math.max(
    job.status.succeeded,
    existing.podsOf(job).filter(({ status }) => status.phase === "Succeeded").length,
  );
  const desired = desiredJobPods({ ...jobProgress(job), succeeded }, active);
  const missing = desired - (job.podReplacementPolicy === "Failed" ? unended : active);
  return { ...NO_PODS, pods: numberedPods(job, jobPodTemplate(job), missing, existing.names) };
}

function expandDaemonSet(set: ManagedBy<"DaemonSet">, existing: Existing): Expansion {
  const template = daemonPodTemplate(set.template);
  const { spec } = template;
  const matches = compileRequiredNodeAffinity(spec.nodeSelector, spec.affinity?.nodeAffinity);
  const covered = new Set(podsOf(set, existing).map((pod) => targetNodeOf(pod.spec)));
  const pods: Pod[] = [];
  for (const [id, { metadata, taints, unschedulable }] of existing.nodes.entries()) {
    const node = { id, name: metadata.name, labels: metadata.labels, taints, unschedulable, images: [] };
    const name = `${set.metadata.name}-${node.name}`;
    if (covered.has(node.name) || existing.names.has(`${set.metadata.namespace}/${name}`)) continue;
    if (!daemonEligibility(spec, node, matches?.(node) ?? true).run) continue;
    const affinity = pinnedToNode(spec.affinity, node.name);
    pods.push(podOf(set, { ...template, spec: { ...spec, affinity } }, name));
  }
  return { ...NO_PODS, pods };
}

type OwningWorkload = Pick<WorkloadObject, "kind" | "metadata">;

/** Returns the owner's pods that are neither terminal nor terminating. */
function podsOf(owner: OwningWorkload, existing: Existing): Pod[] {
  return existing
    .podsOf(owner)
    .filter((pod) => !hasEnded(pod) && pod.metadata.deletionTimestamp === undefined);
}

/**
 * Creates pods named `name-1`, `name-2` and so on, skipping names in use. Real pods have a random
 * five-character suffix.
 */
function numberedPods(
  owner: OwningWorkload,
  template: PodTemplate,
  count: number,
  names: ReadonlySet<string>,
): Pod[] {
  const pods: Pod[] = [];
  for (let number = 1; pods.length < count; number++) {
    const name = `${owner.metadata.name}-${number}`;
    if (!names.has(`${owner.metadata.namespace}/${name}`)) pods.push(podOf(owner, template, name));
  }
  return pods;
}

function podOf(owner: OwningWorkload, { labels, annotations, spec }: PodTemplate, name: string): Pod {
  return {
    kind: "Pod",
    metadata: { ...ownedMetadata(owner, name, labels), annotations },
    spec,
    status: { phase: "Pending", ready: false },
  };
}

function ownedMetadata({ kind, metadata }: OwningWorkload, name: string, labels: Labels): ObjectMeta {
  const { apiVersion } = WORKLOAD_KINDS[kind];
  return {
    name,
    namespace: metadata.namespace,
    uid: "",
    labels,
    annotations: {},
    ownerReferences: [{ apiVersion, kind, name: metadata.name, uid: metadata.uid, controller: true }],
  };
}

/** The alphabet of Kubernetes' template hashes (alphanums in apimachinery/pkg/util/rand). */
const HASH_CHARACTERS = "bcdfghjklmnpqrstvwxz2456789";

/**
 * Hashes a template with FNV-1a over its JSON. The value differs from that of Kubernetes, which hashes Go
 * structs.
 */
function hashOf(template: PodTemplate): string {
  const text = JSON.stringify(template, (_, value: unknown) =>
    typeof value === "bigint" ? `${value}n` : value,
  );
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  let name = "";
  for (let rest = hash >>> 0; name.length < 6; rest = Math.floor(rest / HASH_CHARACTERS.length)) {
    name += HASH_CHARACTERS[rest % HASH_CHARACTERS.length];
  }
  return name;
}
