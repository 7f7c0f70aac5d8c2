/** The table of modelled kinds, with the API group and the reader of each. */

import { present } from "../../base/assert.ts";
import type { MeshObject } from "../api/meshes.ts";
import type { BatchObject, KubernetesObject } from "../api/objects.ts";
import type { WorkloadObject } from "../api/workloads.ts";
import { WORKLOAD_KINDS } from "../rules/workload-kinds.ts";
import { groupOf } from "./api-groups.ts";
import { BATCH_KINDS, type BatchKind, MIN_RESOURCES } from "./batch-kinds.ts";
import type { Field } from "./field.ts";
import { readHorizontalPodAutoscaler } from "./kinds/autoscaling.ts";
import {
  readNamespace,
  readNode,
  readPodDisruptionBudget,
  readPriorityClass,
  readService,
} from "./kinds/cluster.ts";
import { readCronJob } from "./kinds/cron-job.ts";
import { readResourceClaim, readResourceClaimTemplate } from "./kinds/device-claims.ts";
import { readDeviceClass, readResourceSlice } from "./kinds/devices.ts";
import { readGateway, readReferenceGrant } from "./kinds/gateways.ts";
import { readNodeClaim, readNodePool } from "./kinds/karpenter.ts";
import { readLimitRange, readResourceQuota } from "./kinds/limits.ts";
import { readControllerClass, readTargetGroupBinding } from "./kinds/load-balancers.ts";
import { readNetworkPolicy } from "./kinds/network-policy.ts";
import { readPod } from "./kinds/pod.ts";
import { readPodGroup } from "./kinds/pod-group.ts";
import { readHttpRoute, readIngress } from "./kinds/routes.ts";
import { readRuntimeClass } from "./kinds/runtime-class.ts";
import {
  readCSIDriver,
  readCSINode,
  readCSIStorageCapacity,
  readPersistentVolume,
  readPersistentVolumeClaim,
  readStorageClass,
  readVolumeAttachment,
} from "./kinds/volumes.ts";
import { readWebhookConfiguration } from "./kinds/webhooks.ts";
import type { KnownProducts } from "./products.ts";
import type { ReadOptions } from "./read-options.ts";

type Reader = (object: Field, options: ReadOptions) => KubernetesObject;

interface KindReader extends Pick<BatchKind, "unmodelled"> {
  readonly group: string;
  /** A second API group that has the kind with the same fields. */
  readonly otherGroup?: string;
  readonly read: Reader;
}

/** The API group and the reader of every modelled kind that is not a workload. A mesh supplies those of its kinds. */
const OTHER_KINDS: Readonly<
  Record<Exclude<KubernetesObject, WorkloadObject | BatchObject | MeshObject>["kind"], KindReader>
> = {
  Pod: { group: "", read: readPod },
  CronJob: { group: "batch", read: readCronJob },
  Service: { group: "", read: readService },
  PriorityClass: { group: "scheduling.k8s.io", read: readPriorityClass },
  PodDisruptionBudget: { group: "policy", read: readPodDisruptionBudget },
  LimitRange: { group: "", read: readLimitRange },
  ResourceQuota: { group: "", read: readResourceQuota },
  RuntimeClass: { group: "node.k8s.io", read: readRuntimeClass },
  PodGroup: { group: "scheduling.x-k8s.io", read: readPodGroup, unmodelled: MIN_RESOURCES },
  NodePool: { group: "karpenter.sh", read: readNodePool },
  NodeClaim: { group: "karpenter.sh", read: readNodeClaim },
  Node: { group: "", read: readNode },
  Namespace: { group: "", read: readNamespace },
  Ingress: {
    group: "networking.k8s.io",
    read: (object, { products }) => readIngress(object, products.ingressDialects),
  },
  IngressClass: { group: "networking.k8s.io", read: readControllerClass("IngressClass") },
  GatewayClass: { group: "gateway.networking.k8s.io", read: readControllerClass("GatewayClass") },
  TargetGroupBinding: {
    group: "elbv2.k8s.aws",
    otherGroup: "eks.amazonaws.com",
    read: readTargetGroupBinding,
  },
  HTTPRoute: { group: "gateway.networking.k8s.io", read: readHttpRoute },
  Gateway: { group: "gateway.networking.k8s.io", read: readGateway },
  ReferenceGrant: { group: "gateway.networking.k8s.io", read: readReferenceGrant },
  NetworkPolicy: { group: "networking.k8s.io", read: readNetworkPolicy },
  MutatingWebhookConfiguration: {
    group: "admissionregistration.k8s.io",
    read: readWebhookConfiguration("MutatingWebhookConfiguration"),
  },
  ValidatingWebhookConfiguration: {
    group: "admissionregistration.k8s.io",
    read: readWebhookConfiguration("ValidatingWebhookConfiguration"),
  },
  HorizontalPodAutoscaler: { group: "autoscaling", read: readHorizontalPodAutoscaler },
  PersistentVolumeClaim: { group: "", read: readPersistentVolumeClaim },
  PersistentVolume: { group: "", read: readPersistentVolume },
  StorageClass: { group: "storage.k8s.io", read: readStorageClass },
  CSINode: { group: "storage.k8s.io", read: readCSINode },
  CSIDriver: { group: "storage.k8s.io", read: readCSIDriver },
  CSIStorageCapacity: { group: "storage.k8s.io", read: readCSIStorageCapacity },
  DeviceClass: { group: "resource.k8s.io", read: readDeviceClass },
  ResourceSlice: { group: "resource.k8s.io", read: readResourceSlice },
  ResourceClaim: { group: "resource.k8s.io", read: readResourceClaim },
  ResourceClaimTemplate: { group: "resource.k8s.io", read: readResourceClaimTemplate },
  VolumeAttachment: { group: "storage.k8s.io", read: readVolumeAttachment },
};

const KINDS: ReadonlyMap<string, KindReader> = new Map([
  ...Object.entries(WORKLOAD_KINDS).map(([kind, { apiVersion, read }]): [string, KindReader] => [
    kind,
    { group: groupOf(apiVersion), read },
  ]),
  ...Object.entries(OTHER_KINDS),
]);

/** `kind` must be one that {@link isModelled} accepts. */
export function readerOf(kind: KubernetesObject["kind"], products: KnownProducts): KindReader {
  return present(findReader(kind, products), "a modelled kind has a reader");
}

function findReader(kind: string, products: KnownProducts): KindReader | undefined {
  return KINDS.get(kind) ?? meshReaders(products).find(([meshKind]) => meshKind === kind)?.[1];
}

function meshReaders({ meshes: { routing } }: KnownProducts): [string, KindReader][] {
  if (routing === undefined) return [];
  return Object.entries(routing.readers).map(([kind, read]) => [kind, { group: routing.group, read }]);
}

/** Returns every kind that has a reader, with its API group, in the order in which a snapshot has them. */
export function modelledKinds(products: KnownProducts): { readonly kind: string; readonly group: string }[] {
  const afterRoutes = [...KINDS.keys()].indexOf("ReferenceGrant") + 1;
  const readers = [...KINDS].toSpliced(afterRoutes, 0, ...meshReaders(products));
  return [
    ...readers.flatMap(([kind, { group, otherGroup }]) =>
      [group, otherGroup ?? []].flat().map((apiGroup) => ({ kind, group: apiGroup })),
    ),
    ...BATCH_KINDS.filter(({ isFile }) => isFile !== true).map(({ kind, group }) => ({ kind, group })),
  ];
}

/** Former API groups of supported kinds, which still appear in old files. */
const OLD_GROUPS: ReadonlySet<string> = new Set(["extensions"]);

export function isModelled(
  kind: string,
  apiVersion: Field,
  products: KnownProducts,
): kind is KubernetesObject["kind"] {
  const reader = findReader(kind, products);
  if (reader === undefined) return false;
  const version = apiVersion.optionalString();
  if (version === undefined) return true;
  const group = groupOf(version);
  return group === reader.group || group === reader.otherGroup || OLD_GROUPS.has(group);
}
