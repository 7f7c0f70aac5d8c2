/**
 * Builds stand-ins for the controllers that a snapshot's pods name but that are not in the snapshot.
 *
 * A missing ReplicaSet is rebuilt from its Deployment. Any other controller is rebuilt from its pods. The
 * controller of a custom resource becomes a ReplicaSet if its pods have random names, and otherwise a
 * StatefulSet that creates each pod again under its own name and with its own volumes.
 */
import { present } from "../../../base/assert.ts";
import { counted } from "../../../base/text-table.ts";
import { type Labels, newMetadata, type ObjectMeta, type OwnerReference } from "../../api/metadata.ts";
import type { KubernetesObject } from "../../api/objects.ts";
import { isTerminal, type Pod, type PodTemplate } from "../../api/pods.ts";
import { compileLabelSelector } from "../../api/selectors.ts";
import {
  ANNOTATION_APPLICATION,
  ANNOTATION_REVISION,
  LABEL_POD_TEMPLATE_HASH,
} from "../../api/well-known.ts";
import type {
  DaemonSet,
  Deployment,
  Job,
  ReplicaSet,
  StatefulSet,
  WorkloadObject,
} from "../../api/workloads.ts";
import { pinnedToNode, targetNodeOf } from "../daemon-pods.ts";
import { isWorkload, WORKLOAD_KINDS, workloadKindOf } from "../workload-kinds.ts";

export interface MissingControllers {
  readonly added: readonly WorkloadObject[];
  /** Points a pod's owner reference at its stand-in. Other objects are returned unchanged. */
  readonly adopt: (object: KubernetesObject) => KubernetesObject;
  readonly warnings: readonly string[];
}

/** The pods of one absent controller. */
interface Orphans {
  readonly owner: OwnerReference;
  readonly namespace: string;
  readonly pods: readonly [Pod, ...Pod[]];
}

export function controllerOf({ ownerReferences }: ObjectMeta): OwnerReference | undefined {
  return ownerReferences.find(({ controller }) => controller);
}

export function objectKey(kind: string, namespace: string, name: string): string {
  return `${kind}/${namespace}/${name}`;
}

export function keyOf({ kind, metadata }: KubernetesObject): string {
  return objectKey(kind, metadata.namespace, metadata.name);
}

export function controllerKeyOf(metadata: ObjectMeta): string | undefined {
  const owner = controllerOf(metadata);
  return owner && objectKey(owner.kind, metadata.namespace, owner.name);
}

export function missingControllers(objects: readonly KubernetesObject[]): MissingControllers {
  const taken = new Set(objects.filter(isWorkload).map(keyOf));
  const deployments = Map.groupBy(
    objects.filter((object) => object.kind === "Deployment"),
    ({ metadata }) => metadata.namespace,
  );
  const nodes = objects.flatMap(({ kind, metadata }) => (kind === "Node" ? [metadata.name] : []));
  const standIns = new Map<string, WorkloadObject>();
  const guessed: Orphans[] = [];
  for (const [index, orphans] of orphansOf(objects, taken).entries()) {
    const { owner, namespace } = orphans;
    const deployment = deploymentOf(orphans, deployments.get(namespace) ?? []);
    if (deployment === undefined) guessed.push(orphans);
    const standIn =
      deployment === undefined
        ? withFreeName(controllerFromPods(orphans, nodes), owner, taken)
        : replicaSetOfDeployment(orphans, deployment, index + 1);
    standIns.set(objectKey(owner.kind, namespace, owner.name), standIn);
  }
  const adopt = (object: KubernetesObject): KubernetesObject => {
    const standIn = object.kind === "Pod" ? standIns.get(controllerKeyOf(object.metadata) ?? "") : undefined;
    if (standIn === undefined) return object;
    return { ...object, metadata: { ...object.metadata, ownerReferences: [referenceTo(standIn)] } };
  };
  return { added: [...standIns.values()], adopt, warnings: warningsFor(guessed) };
}

/** Groups the pods by absent controller. The group whose first pod started last comes last. */
function orphansOf(objects: readonly KubernetesObject[], existing: ReadonlySet<string>): Orphans[] {
  const groups = new Map<string, Orphans & { readonly pods: [Pod, ...Pod[]] }>();
  for (const pod of objects) {
    if (pod.kind !== "Pod" || isTerminal(pod.status)) continue;
    const { namespace } = pod.metadata;
    const owner = controllerOf(pod.metadata);
    // The owner of a mirror pod is its Node, which does not replace it elsewhere.
    if (owner === undefined || owner.kind === "Node") continue;
    const key = objectKey(owner.kind, namespace, owner.name);
    if (existing.has(key)) continue;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, { owner, namespace, pods: [pod] });
    else group.pods.push(pod);
  }
  // RFC 3339 times in UTC sort as text, and "~" puts a pod that has not started after all of them.
  const startOf = ({ pods }: Orphans): string =>
    pods.reduce((first, { status: { startTime = "~" } }) => (startTime < first ? startTime : first), "~");
  return [...groups.values()]
    .map((group) => ({ group, start: startOf(group) }))
    .sort((a, b) => Number(a.start > b.start) - Number(a.start < b.start))
    .map(({ group }) => group);
}

/**
 * Finds the Deployment of a missing ReplicaSet, which is named `<deployment>-<pod-template-hash>`. If no name
 * fits, as when it was truncated, the Deployment's selector decides.
 */
function deploymentOf({ owner, pods }: Orphans, candidates: readonly Deployment[]): Deployment | undefined {
  if (owner.kind !== "ReplicaSet") return undefined;
  const { labels } = pods[0].metadata;
  const name = owner.name.slice(0, Math.max(0, owner.name.lastIndexOf("-")));
  const selects = ({ selector }: Deployment): boolean => compileLabelSelector(selector)(labels);
  return (
    candidates.find((deployment) => deployment.metadata.name === name && selects(deployment)) ??
    (labels[LABEL_POD_TEMPLATE_HASH] === undefined ? undefined : candidates.find(selects))
  );
}

function replicaSetOfDeployment(orphans: Orphans, deployment: Deployment, revision: number): ReplicaSet {
  const { selector, template, minReadySeconds } = deployment;
  const hash = orphans.pods[0].metadata.labels[LABEL_POD_TEMPLATE_HASH];
  const hashLabel = hash === undefined ? {} : { [LABEL_POD_TEMPLATE_HASH]: hash };
  const labels = { ...template.labels, ...hashLabel };
  return {
    kind: "ReplicaSet",
    metadata: {
      ...metadataOf(orphans, labels),
      annotations: { [ANNOTATION_REVISION]: String(revision) },
      ownerReferences: [referenceTo(deployment)],
    },
    replicas: activeCount(orphans),
    selector: { ...selector, matchLabels: { ...selector.matchLabels, ...hashLabel } },
    template: { ...template, labels },
    minReadySeconds,
  };
}

function controllerFromPods(orphans: Orphans, nodes: readonly string[]): WorkloadObject {
  const labels = commonLabels(orphans.pods);
  const shared = {
    metadata: metadataOf(orphans, labels),
    selector: { matchLabels: labels, matchExpressions: [] },
    template: { ...templateOf(orphans.pods[0]), labels },
    minReadySeconds: 0,
  };
  const controller = workloadKindOf(orphans.owner.kind)?.controller;
  if (controller === "Job") return jobOf(shared, activeCount(orphans));
  if (controller === "DaemonSet") return daemonSetOf(shared, orphans, nodes);
  if (controller === "StatefulSet" || (controller === undefined && !orphans.pods.every(isInterchangeable)))
    return statefulSetOf(shared, orphans);
  return { kind: "ReplicaSet", ...shared, replicas: activeCount(orphans) };
}

type Shared = Pick<ReplicaSet, "metadata" | "selector" | "template" | "minReadySeconds">;

function jobOf({ metadata, template }: Shared, pods: number): Job {
  return {
    kind: "Job",
    metadata,
    template,
    parallelism: pods,
    completions: pods,
    backoffLimit: 6,
    podReplacementPolicy: "TerminatingOrFailed",
    completionMode: "NonIndexed",
    suspend: false,
    status: { succeeded: 0, failed: 0 },
  };
}

/**
 * The controller has replaced each pod's node affinity with the name of its node, so the original is lost.
 * The stand-in therefore runs on exactly the nodes that have a pod.
 */
function daemonSetOf(shared: Shared, { pods }: Orphans, nodes: readonly string[]): DaemonSet {
  const { affinity: pinned, ...spec } = shared.template.spec;
  const covered = new Set(pods.map((pod) => targetNodeOf(pod.spec)));
  const required = nodes
    .filter((node) => covered.has(node))
    .flatMap((node) => pinnedToNode(undefined, node).nodeAffinity?.required ?? []);
  const { nodeAffinity: _, ...others } = pinned ?? {};
  const affinity =
    required.length === nodes.length ? others : { ...others, nodeAffinity: { required, preferred: [] } };
  return {
    kind: "DaemonSet",
    ...shared,
    template: { ...shared.template, spec: { ...spec, affinity } },
    updateStrategy: "RollingUpdate",
    maxUnavailable: { absolute: 1 },
    maxSurge: { absolute: 0 },
  };
}

function statefulSetOf(shared: Shared, { pods }: Orphans): StatefulSet {
  return {
    kind: "StatefulSet",
    ...shared,
    replicas: pods.length,
    members: pods.map((pod) => ({ name: pod.metadata.name, template: templateOf(pod) })),
    serviceName: "",
    podManagementPolicy: "Parallel",
    updateStrategy: "RollingUpdate",
    partition: 0,
    maxUnavailable: { absolute: 1 },
    persistentVolumeClaimRetentionPolicy: { whenDeleted: "Retain", whenScaled: "Retain" },
  };
}

/** The suffix that the API server appends to `generateName` (alphanums in apimachinery/pkg/util/rand). */
const RANDOM_SUFFIX = /-[bcdfghjklmnpqrstvwxz2456789]{5}$/;

function isInterchangeable({ metadata, spec }: Pod): boolean {
  return RANDOM_SUFFIX.test(metadata.name) && spec.volumes.every(({ claimName }) => claimName === undefined);
}

/** A custom resource can have the same name as a workload of the kind that stands in for it. */
function withFreeName(workload: WorkloadObject, owner: OwnerReference, taken: Set<string>): WorkloadObject {
  const { kind, metadata } = workload;
  const isTaken = taken.has(objectKey(kind, metadata.namespace, metadata.name));
  const name = isTaken ? `${metadata.name}-${owner.kind.toLowerCase()}` : metadata.name;
  taken.add(objectKey(kind, metadata.namespace, name));
  return { ...workload, metadata: { ...metadata, name } };
}

function templateOf({ metadata: { labels, annotations }, spec: { nodeName: _, ...spec } }: Pod): PodTemplate {
  return { labels, annotations, spec };
}

function commonLabels([first, ...others]: Orphans["pods"]): Labels {
  return Object.fromEntries(
    Object.entries(first.metadata.labels).filter(([key, value]) =>
      others.every(({ metadata }) => metadata.labels[key] === value),
    ),
  );
}

function activeCount({ pods }: Orphans): number {
  return pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined).length;
}

function metadataOf({ owner: { name, uid }, namespace, pods }: Orphans, labels: Labels): ObjectMeta {
  const rule = pods[0].metadata.annotations[ANNOTATION_APPLICATION];
  const annotations = rule === undefined ? {} : { [ANNOTATION_APPLICATION]: rule };
  return newMetadata(name, { namespace, uid, labels, annotations });
}

function referenceTo({ kind, metadata: { name, uid } }: WorkloadObject): OwnerReference {
  return { apiVersion: WORKLOAD_KINDS[kind].apiVersion, kind, name, uid, controller: true };
}

/** Returns one warning for each kind of controller. */
function warningsFor(guessed: readonly Orphans[]): string[] {
  return [...Map.groupBy(guessed, ({ owner }) => owner.kind)].map(([kind, groups]) => {
    const { namespace, owner } = present(groups[0], "a group has a member");
    const pods = groups.reduce((sum, group) => sum + group.pods.length, 0);
    const others = groups.length === 1 ? "" : ` and ${groups.length - 1} more`;
    const state = workloadKindOf(kind) === undefined ? "is not simulated" : "is not in the manifests";
    return `the controller of ${counted(pods, "pod")} ${state} (${kind} ${namespace}/${owner.name}${others}); a deleted pod is assumed to be replaced by an identical one`;
  });
}
