/**
 * Reads a snapshot of a running cluster, as printed by `kubectl get nodes,pods,deployments,… -A -o yaml` (or
 * json). It also renders the snapshot as manifests for a scenario.
 */

import { mappingAt } from "../../base/units/plain-data.ts";
import { LABEL_REGION, LABEL_ZONE } from "../../topology/topology.ts";
import { LABEL_NODE_POOL } from "../api/karpenter.ts";
import type { Node } from "../api/nodes.ts";
import type { KubernetesObject } from "../api/objects.ts";
import type { PodTrouble } from "../api/pod-faults.ts";
import { isTerminal } from "../api/pods.ts";
import {
  ANNOTATION_JOINING,
  ANNOTATION_REVISION,
  ANNOTATION_SNAPSHOT_TEMPLATE,
  ANNOTATION_STUCK,
} from "../api/well-known.ts";
import { missingControllers } from "../rules/snapshot/controllers.ts";
import { presentState, type SnapshotHealth } from "../rules/snapshot/present-state.ts";
import { topControllers } from "../rules/snapshot/workloads.ts";
import { isWorkload, type ManagedBy, managedBy, workloadKindOf } from "../rules/workload-kinds.ts";
import { apiVersionOf } from "./api-groups.ts";
import type { Field } from "./field.ts";
import type { FileSource } from "./files.ts";
import { readDocuments } from "./json-documents.ts";
import { readManifests } from "./manifests.ts";
import { topicOf } from "./omissions.ts";
import { PodConfiguration } from "./pod-configuration.ts";
import type { Problems } from "./problems.ts";
import type { KnownProducts } from "./products.ts";
import type { ReadOptions } from "./read-options.ts";
import {
  isReadByOperator,
  REDUCED_NOTICE,
  reducedByProduct,
  reducedManifest,
  reducedYaml,
  stubOf,
} from "./reduce/reduce.ts";
import { templateStamp } from "./template-stamp.ts";
import type { TextFile } from "./texts.ts";
import { deployedFiles } from "./unlisted-files.ts";
import { effectOf } from "./unmodelled.ts";
import { withWrittenAdditions } from "./written-additions.ts";
import type { YamlDocument } from "./yaml-document.ts";

/** The topology labels from before Kubernetes 1.17, which old clusters still have. */
export const OLD_ZONE = "failure-domain.beta.kubernetes.io/zone";
export const OLD_REGION = "failure-domain.beta.kubernetes.io/region";
/** The zone and region that are assumed for nodes without topology labels. */
const UNLABELLED_ZONE = "zone-1";
const UNLABELLED_REGION = "region-1";

export interface Snapshot {
  /** The snapshot's objects, in file order. */
  readonly objects: readonly KubernetesObject[];
  /** The parsed YAML or JSON of each object before defaults were applied, in the same order as `objects`. */
  readonly raw: readonly Readonly<Record<string, unknown>>[];
  /** The commands, variables and files of the containers, by which applications are recognised. */
  readonly configuration?: PodConfiguration;
  /** The `namespace/name` of the workloads whose requests a VerticalPodAutoscaler sets. */
  readonly resized?: readonly string[];
  /** The reduced manifests of what is not in `objects`, but a verdict needs, such as KEDA's ScaledObjects and MetalLB's pools. */
  readonly leftOut?: readonly Readonly<Plain>[];
}

/**
 * Reads one snapshot from files, folders and globs, such as a dump with one file per kind. JSON may have any
 * size.
 */
export function readSnapshotFiles(
  paths: readonly string[],
  from: FileSource,
  problems: Problems,
  products: KnownProducts,
): Snapshot {
  const files = deployedFiles(paths, from, problems);
  const documents = function* (): Generator<YamlDocument, void, undefined> {
    for (const file of files) yield* readDocuments(file, from, problems);
  };
  const snapshot = readWithRaw(documents(), problems, { products, listsOmissions: true });
  if (snapshot.objects.length === 0 && !problems.hasErrors) {
    problems.addFileError(
      paths.join(" "),
      "expected the output of kubectl get -o yaml or -o json, found no object",
    );
  }
  return snapshot;
}

/** Reads the objects of parsed documents, and keeps each as it was written. */
export function readWithRaw(
  documents: Iterable<YamlDocument>,
  problems: Problems,
  options: ReadOptions,
): Snapshot {
  const { products } = options;
  const raw: Readonly<Record<string, unknown>>[] = [];
  const configuration = new PodConfiguration(products);
  const resized: string[] = [];
  const leftOut: Readonly<Plain>[] = [];
  const objects = readManifests(documents, problems, {
    configuration,
    ...options,
    claims: (object, kind) => {
      if (kind === "VerticalPodAutoscaler") resized.push(...resizedBy(object));
      if (topicOf(object) !== undefined && effectOf(object, kind, products) !== undefined) {
        const manifest = mappingAt(object.value);
        leftOut.push(
          isReadByOperator(manifest, products)
            ? reducedManifest(manifest, products)
            : stubOf(manifest, products),
        );
      }
      const ofProduct = reducedByProduct(mappingAt(object.value), products, { onlyVerbatim: true });
      if (ofProduct !== undefined) leftOut.push(ofProduct);
      return options.claims?.(object, kind) === true;
    },
    onObject: (object, field) => {
      raw.push(field.value as Readonly<Record<string, unknown>>);
      options.onObject?.(object, field);
    },
  });
  return { objects, raw, configuration, resized, leftOut };
}

function resizedBy(autoscaler: Field): string[] {
  const textAt = (...path: string[]): string => String(autoscaler.tolerant().in(...path).value ?? "");
  // YAML 1.1 reads an unquoted Off as false.
  if (/^(?:Off|false)$/.test(textAt("spec", "updatePolicy", "updateMode"))) return [];
  return [`${textAt("metadata", "namespace") || "default"}/${textAt("spec", "targetRef", "name")}`];
}

/** Returns a node's zone and region from its current or legacy labels, or the defaults if it has none. */
export function placeOf(node: Node): { readonly region: string; readonly zone: string } {
  const { labels } = node.metadata;
  return {
    region: labels[LABEL_REGION] ?? labels[OLD_REGION] ?? UNLABELLED_REGION,
    zone: labels[LABEL_ZONE] ?? labels[OLD_ZONE] ?? UNLABELLED_ZONE,
  };
}

/** Counts the nodes that {@link placeOf} puts into the default zone. */
export function unlabelledNodeCount(objects: readonly KubernetesObject[]): number {
  return objects.filter(
    ({ kind, metadata: { labels } }) =>
      kind === "Node" && (labels[LABEL_ZONE] ?? labels[OLD_ZONE]) === undefined,
  ).length;
}

/** A kind with more objects than this is written as JSON, which is many times faster to write and to read. */
const YAML_OBJECTS_MAX = 2000;
/** The most objects in one JSON file, which keeps a file far below the longest string of JavaScript. */
const JSON_OBJECTS_MAX = 20_000;

/** The manifests of one kind. */
export interface ManifestGroup {
  /** The name of their file, without an extension. */
  readonly name: string;
  readonly manifests: readonly Readonly<Plain>[];
}

/**
 * Groups the snapshot's manifests by kind. It drops terminated pods, and every field that the simulation does not
 * need. Every node gets zone and region labels. With `owned`, the pods and ReplicaSets of controllers are kept, so that
 * a scenario starts from the snapshot's exact placement. Otherwise the simulated controllers recreate them.
 */
export function reducedSnapshot(
  given: Snapshot,
  products: KnownProducts,
  { owned = false } = {},
): ManifestGroup[] {
  const snapshot = owned ? given : withWrittenAdditions(given, products);
  const state = presentState(owned ? snapshot.objects : []);
  const isKept = keptObjectTest(snapshot.objects, owned, state);
  const kept = snapshot.objects.flatMap((object, index) => {
    const raw = snapshot.raw[index];
    return raw !== undefined && isKept(object) ? [{ object, raw }] : [];
  });
  return [...Map.groupBy(kept, ({ object }) => object.kind)].map(([kind, group]) => ({
    name: fileNameOf(kind),
    manifests: group.map(({ object, raw }) => cleaned(object, reducedManifest(raw, products), owned, state)),
  }));
}

export function renderManifests({ name, manifests }: ManifestGroup): TextFile[] {
  if (manifests.length <= YAML_OBJECTS_MAX) return [{ path: `${name}.yaml`, text: reducedYaml(manifests) }];
  return Array.from({ length: Math.ceil(manifests.length / JSON_OBJECTS_MAX) }, (_, index) => {
    const items = manifests
      .slice(index * JSON_OBJECTS_MAX, (index + 1) * JSON_OBJECTS_MAX)
      .map((manifest) => JSON.stringify(manifest));
    return {
      path: `${name}-${String(index + 1).padStart(3, "0")}.json`,
      text: `{"comment":"${REDUCED_NOTICE}","apiVersion":"v1","kind":"List","items":[\n${items.join(",\n")}\n]}\n`,
    };
  });
}

const FILE_NAMES: Readonly<Record<string, string>> = {
  PriorityClass: "priority-classes",
  RuntimeClass: "runtime-classes",
  IngressClass: "ingress-classes",
  GatewayClass: "gateway-classes",
  TargetGroupBinding: "target-group-bindings",
  PodDisruptionBudget: "pod-disruption-budgets",
  VirtualService: "virtual-services",
  DestinationRule: "destination-rules",
  LimitRange: "limit-ranges",
  ResourceQuota: "resource-quotas",
  ReplicaSet: "replica-sets",
  ReplicationController: "replication-controllers",
  StatefulSet: "stateful-sets",
  DaemonSet: "daemon-sets",
  PersistentVolumeClaim: "persistent-volume-claims",
  PersistentVolume: "persistent-volumes",
  StorageClass: "storage-classes",
  DeviceClass: "device-classes",
  ResourceSlice: "resource-slices",
  ResourceClaim: "resource-claims",
  ResourceClaimTemplate: "resource-claim-templates",
  CSINode: "csi-nodes",
  CSIDriver: "csi-drivers",
  CSIStorageCapacity: "csi-storage-capacities",
  VolumeAttachment: "volume-attachments",
};

function fileNameOf(kind: string): string {
  return FILE_NAMES[kind] ?? `${kind.toLowerCase()}s`;
}

function keptObjectTest(
  objects: readonly KubernetesObject[],
  owned: boolean,
  { faults }: SnapshotHealth,
): (object: KubernetesObject) => boolean {
  const isLive = (object: KubernetesObject): boolean =>
    object.kind !== "Pod" || !isTerminal(object.status) || faults.has(object);
  if (owned) return isLive;
  // The pods of an absent controller stay, because nothing else describes them.
  const { added, adopt } = missingControllers(objects);
  const controllerAbove = topControllers([...objects, ...added]);
  const standIns = new Set(added);
  return (object) => {
    const controller = controllerAbove(adopt(object));
    return isLive(object) && (controller === undefined || standIns.has(controller));
  };
}

type Plain = Record<string, unknown>;

function cleaned(
  object: KubernetesObject,
  raw: Readonly<Plain>,
  owned: boolean,
  state: SnapshotHealth,
): Plain {
  const { status, metadata, ...rest } = raw;
  const meta: Plain = { ...mappingAt(metadata) };
  // The oldest of two equal routes wins, and the newest of two default classes. Karpenter's nodes expire.
  const expires = object.kind === "Node" && LABEL_NODE_POOL in object.metadata.labels;
  const isDefault = object.kind === "StorageClass" && object.isDefault;
  if (!["Ingress", "HTTPRoute", "IngressClass"].includes(object.kind) && !expires && !isDefault)
    delete meta.creationTimestamp;
  if (object.kind !== "Pod" && object.kind !== "ReplicaSet") delete meta.ownerReferences;
  delete meta.finalizers;
  const annotations: Plain = { ...mappingAt(meta.annotations) };
  if (object.kind === "Pod" && (state.faults.has(object) || state.unscheduled.has(object)))
    annotations[ANNOTATION_STUCK] = "true";
  if (object.kind === "Node" && state.joining.has(object)) annotations[ANNOTATION_JOINING] = "true";
  // A ReplicaSet's revision tells which one of a Deployment is the newest.
  if (object.kind !== "ReplicaSet") delete annotations[ANNOTATION_REVISION];
  if (owned && isWorkload(object) && meta.ownerReferences === undefined)
    annotations[ANNOTATION_SNAPSHOT_TEMPLATE] ??= templateStamp(mappingAt(raw.spec).template);
  if (Object.keys(annotations).length === 0) delete meta.annotations;
  else meta.annotations = annotations;
  if (object.kind === "Node") {
    const { zone, region } = placeOf(object);
    meta.labels = { ...mappingAt(meta.labels), [LABEL_ZONE]: zone, [LABEL_REGION]: region };
  }
  const { apiVersion, kind, ...body } = rest;
  const kept =
    object.kind === "ResourceClaim" && owned
      ? claimStatus(mappingAt(status))
      : keptStatus(object, mappingAt(status), state);
  return {
    // Fill in apiVersion and kind, which the items of a typed list such as DeploymentList do not have.
    apiVersion: apiVersion ?? workloadKindOf(object.kind)?.apiVersion ?? apiVersionOf(object.kind),
    kind: kind ?? object.kind,
    metadata: meta,
    ...body,
    ...(kept === undefined ? {} : { status: kept }),
  };
}

function keptStatus(
  object: KubernetesObject,
  status: Plain,
  { faults, starting }: SnapshotHealth,
): Plain | undefined {
  if (object.kind === "Node") return nodeStatus(object, status);
  if (object.kind === "NodePool" && !object.ready)
    return { conditions: [{ type: "Ready", status: "False" }] };
  // Keep the phase. Without it, a claim would look as if no controller had processed it yet.
  if (object.kind === "PersistentVolumeClaim" || object.kind === "PersistentVolume") {
    return status.phase === undefined ? undefined : { phase: status.phase };
  }
  const job = managedBy("Job", object);
  if (job !== undefined) return jobStatus(job, status);
  if (object.kind !== "Pod" || starting.has(object)) return undefined;
  const isBroken = faults.has(object);
  if (object.status.phase === "Pending" && !isBroken) return undefined;
  const ready = object.status.ready ? { conditions: [{ type: "Ready", status: "True" }] } : {};
  const { startTime } = object.status;
  const claims = ["resourceClaimStatuses", "extendedResourceClaimStatus"]
    .filter((key) => key in status)
    .map((key) => [key, status[key]]);
  return {
    phase: object.status.phase,
    ...ready,
    ...(isBroken && waitingStatus(object.status.trouble)),
    ...(startTime === undefined ? {} : { startTime }),
    ...Object.fromEntries(claims),
  };
}

function waitingStatus({ waiting, restarts = 0 }: PodTrouble = {}): Plain {
  if (waiting === undefined) return {};
  const { container: name, isInit, reason } = waiting;
  const status = { name, restartCount: restarts, state: { waiting: { reason } } };
  return { [isInit ? "initContainerStatuses" : "containerStatuses"]: [status] };
}

/** Keeps the devices of a claim and the pods that use them. */
function claimStatus({ allocation, reservedFor }: Plain): Plain | undefined {
  return allocation === undefined ? undefined : { allocation, reservedFor };
}

/** Keeps a Job's progress, so that a finished Job does not run again. */
function jobStatus(
  { status: { finished, succeeded, failed } }: ManagedBy<"Job">,
  { completedIndexes }: Plain,
): Plain | undefined {
  const kept: Plain = {
    ...(completedIndexes === undefined ? {} : { completedIndexes }),
    ...(succeeded === 0 ? {} : { succeeded }),
    ...(failed === 0 ? {} : { failed }),
    ...(finished === undefined ? {} : { conditions: [{ type: finished, status: "True" }] }),
  };
  return Object.keys(kept).length === 0 ? undefined : kept;
}

/** Keeps a node's allocatable resources, images and conditions, and what identifies its distribution. */
function nodeStatus(node: Node, status: Plain): Plain {
  const kept: Plain = {};
  for (const key of ["allocatable", "images", "declaredFeatures"])
    if (status[key] !== undefined) kept[key] = status[key];
  if (kept.allocatable === undefined && status.capacity !== undefined) kept.allocatable = status.capacity;
  const { kubeletVersion, osImage } = node;
  const nodeInfo = { ...(kubeletVersion && { kubeletVersion }), ...(osImage && { osImage }) };
  if (Object.keys(nodeInfo).length > 0) kept.nodeInfo = nodeInfo;
  const conditions = [
    ...(node.ready ? [] : [{ type: "Ready", status: "False" }]),
    ...(node.pressures ?? []).map((type) => ({ type, status: "True" })),
  ];
  if (conditions.length > 0) kept.conditions = conditions;
  return kept;
}
