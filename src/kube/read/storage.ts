/**
 * Finds the StorageClasses, claims and volumes that the manifests need but do not include, and
 * generates substitutes. A real cluster has them, but a team's manifests rarely do.
 */

import { formatQuantity } from "../../base/units/quantity.ts";
import type { KubernetesObject } from "../api/objects.ts";
import {
  ASSUMED_PROVISIONER,
  DISK_OR_SHARE_PROVISIONER,
  isAssumedProvisioner,
  isSharedFileSystem,
  volumeScopeOf,
} from "../api/provisioners.ts";
import {
  type AccessMode,
  type ClaimSpec,
  defaultClassOf,
  type PersistentVolumeClaim,
  type StorageClass,
} from "../api/storage.ts";
import { LABEL_HOSTNAME } from "../api/well-known.ts";
import type { WorkloadObject } from "../api/workloads.ts";
import type { ProviderName } from "../providers/table.ts";
import { topLevelObjects } from "../rules/snapshot/workloads.ts";
import { isWorkload, podSpecOf, scaleTargetOf, subjectOf, workloadSize } from "../rules/workload-kinds.ts";

/** A storage object that is needed but missing from the manifests. */
export interface MissingStorage {
  /** The first object that needs it, as `kind namespace/name`. */
  readonly by: string;
  readonly missing:
    | { readonly kind: "defaultClass" }
    | { readonly kind: "class"; readonly name: string }
    | { readonly kind: "claim"; readonly namespace: string; readonly name: string }
    /** Another tool creates it for a claim that names it, or that asks for no class. */
    | { readonly kind: "volume"; readonly claim: PersistentVolumeClaim };
}

/** Returns each missing object once, in the order in which the objects are first needed. */
export function missingStorage(objects: readonly KubernetesObject[]): MissingStorage[] {
  const classes = new Set<string>();
  const claims = new Set<string>();
  const volumes = new Set<string>();
  let hasDefault = false;
  for (const object of objects) {
    if (object.kind === "StorageClass") {
      classes.add(object.metadata.name);
      hasDefault ||= object.isDefault;
      // Count the class of a PersistentVolume as present, because a claim can bind to that volume even if the
      // StorageClass does not exist.
    } else if (object.kind === "PersistentVolume") {
      classes.add(object.storageClassName);
      volumes.add(object.metadata.name);
    } else if (object.kind === "PersistentVolumeClaim") {
      claims.add(`${object.metadata.namespace}/${object.metadata.name}`);
    }
  }
  const found = new Map<string, MissingStorage>();
  const checkClaim = (by: string, { storageClassName, volumeName }: ClaimSpec): void => {
    if (volumeName !== undefined || storageClassName === "") return;
    if (storageClassName === undefined) {
      if (!hasDefault) add("default", { by, missing: { kind: "defaultClass" } });
    } else if (!classes.has(storageClassName)) {
      add(`class/${storageClassName}`, { by, missing: { kind: "class", name: storageClassName } });
    }
  };
  const add = (key: string, entry: MissingStorage): void => {
    if (!found.has(key)) found.set(key, entry);
  };
  for (const object of objects) {
    const { namespace, name } = object.metadata;
    const by = `${object.kind} ${namespace}/${name}`;
    if (object.kind === "PersistentVolumeClaim" && object.phase !== "Bound") checkClaim(by, object.spec);
    // A claim of a snapshot has a phase, and its volume is really missing if the snapshot lacks it.
    if (object.kind === "PersistentVolumeClaim" && object.phase === undefined) {
      const { volumeName, storageClassName } = object.spec;
      const isMissing =
        volumeName === undefined ? storageClassName === "" && !classes.has("") : !volumes.has(volumeName);
      if (isMissing)
        add(`volume/${volumeName ?? `${namespace}/${name}`}`, {
          by,
          missing: { kind: "volume", claim: object },
        });
    }
    const spec = podSpecOf(object);
    for (const { claimName, ephemeral, volumeClaimTemplate } of spec?.volumes ?? []) {
      const template = ephemeral ?? volumeClaimTemplate;
      if (template !== undefined) checkClaim(by, template.spec);
      if (claimName === undefined || claims.has(`${namespace}/${claimName}`)) continue;
      add(`claim/${namespace}/${claimName}`, { by, missing: { kind: "claim", namespace, name: claimName } });
    }
  }
  return [...found.values()];
}

/** The name of the default StorageClass that is generated for claims without a class. */
const DEFAULT_CLASS = "standard";
/** The class of the generated claims that must not get a file share from the default one. */
const DISK_CLASS = "placeholder-disk";
/** The class of the generated claims that must not get a disk from the default one. */
const SHARE_CLASS = "placeholder-share";

const SHARED: Pick<ClaimSpec, "accessModes" | "volumeMode"> = {
  accessModes: ["ReadWriteMany"],
  volumeMode: "Filesystem",
};

/**
 * Since 1.29, the built-in classes of an AKS cluster with several zones create zone-redundant disks
 * (learn.microsoft.com/azure/aks/concepts-storage). Only AKS uses the names with `csi`. A team's own class usually says ZRS in its name.
 */
function isZoneRedundant(name: string, isDefault: boolean, provider: ProviderName | undefined): boolean {
  if (/(?:^|[-_.])zrs(?:[-_.]|$)/.test(name)) return true;
  if (provider === undefined) return /^managed-csi(?:-premium)?$/.test(name);
  return provider === "aks" && (isDefault || /^(?:default|managed(?:-csi)?(?:-premium)?)$/.test(name));
}

/**
 * Built-in classes whose volumes survive less than those of a placeholder, which therefore gets the real provisioner. The file
 * shares of AKS and GKE are in one zone by default, which is a gap (storage-parameters.ts). A volume of k3s is on one node.
 */
const BUILT_IN_CLASSES = [
  { names: /^azurefile(?:-csi)?(?:-premium)?$/, provisioner: "file.csi.azure.com", isForShares: true },
  {
    names: /^(?:standard|premium|zonal)-rwx$/,
    provisioner: "filestore.csi.storage.gke.io",
    isForShares: true,
  },
  { names: /^local-path$/, provisioner: "rancher.io/local-path", isForShares: false },
];

/** The usual names of classes that have only disks, on EKS, AKS, GKE, DigitalOcean and Hetzner. */
const DISK_CLASSES =
  /^(?:(?:ebs-)?(?:gp|io)[123](?:-.*)?|ebs(?:-.*)?|managed-(?:csi|premium)(?:-.*)?|.*-rwo|do-block-storage.*|hcloud-volumes)$/;

/**
 * Generates manifests for the missing storage: StorageClasses that provision a disk wherever the pod is scheduled, or a
 * file share for a ReadWriteMany claim; claims; and volumes that every node can reach. `diskAccess` is the access mode of the
 * missing claims that are taken for disks.
 */
export function assumedStorage(
  objects: readonly KubernetesObject[],
  provider?: ProviderName,
  diskAccess: AccessMode = "ReadWriteOnce",
): Readonly<Record<string, unknown>>[] {
  const missing = missingStorage(objects).map((entry) => entry.missing);
  const claims = missingClaims(objects);
  const classes = new Set(missing.flatMap((entry) => (entry.kind === "class" ? [entry.name] : [])));
  const hasDefault = objects.some((object) => object.kind === "StorageClass" && object.isDefault);
  const makesDefault = !hasDefault && missing.some(({ kind }) => kind === "defaultClass" || kind === "claim");
  if (makesDefault) classes.add(DEFAULT_CLASS);
  const withShares = new Set([
    ...objects
      .flatMap(unboundClaimsOf)
      .filter(isSharedFileSystem)
      .flatMap(({ storageClassName }) => storageClassName ?? (makesDefault ? DEFAULT_CLASS : [])),
    ...(makesDefault && claims.some(({ isShare }) => isShare) ? [DEFAULT_CLASS] : []),
    SHARE_CLASS,
  ]);
  const classOf = ({ isShare }: MissingClaim): string | undefined => {
    if (isShare) return hasDefault && hasDisksByDefault(objects) ? SHARE_CLASS : undefined;
    const wouldGetShare = diskAccess === "ReadWriteMany" && makesDefault && withShares.has(DEFAULT_CLASS);
    return wouldGetShare ? DISK_CLASS : undefined;
  };
  for (const name of claims.flatMap((claim) => classOf(claim) ?? [])) classes.add(name);
  return [
    ...[...classes].map((name) =>
      assumedClass(name, {
        isDefault: makesDefault && name === DEFAULT_CLASS,
        hasShares: withShares.has(name) && !DISK_CLASSES.test(name),
        provider,
      }),
    ),
    ...claims.map((claim) => ({
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { namespace: claim.namespace, name: claim.name },
      spec: {
        accessModes: [claim.isShare ? "ReadWriteMany" : diskAccess],
        resources: { requests: { storage: "1Gi" } },
        ...(classOf(claim) !== undefined && { storageClassName: classOf(claim) }),
      },
    })),
    ...missing.flatMap((entry) => (entry.kind === "volume" ? [assumedVolume(entry.claim)] : [])),
  ];
}

export interface MissingClaim {
  readonly namespace: string;
  readonly name: string;
  /** Whether several pods mount it. Nothing shows that the claim of one pod is a share, which would hide the loss of its zone. */
  readonly isShare: boolean;
}

export function missingClaims(objects: readonly KubernetesObject[]): MissingClaim[] {
  return missingStorage(objects)
    .flatMap(({ missing }) => (missing.kind === "claim" ? missing : []))
    .map(({ namespace, name }) => ({ namespace, name, isShare: podCountOn(namespace, name, objects) > 1 }));
}

/** Whether the default class is known to give only disks, or has yet to be generated. */
export function hasDisksByDefault(objects: readonly KubernetesObject[]): boolean {
  const defaultClass = defaultClassOf(objects.filter((object) => object.kind === "StorageClass"));
  return defaultClass === undefined || volumeScopeOf(defaultClass, SHARED) !== undefined;
}

/** Whether {@link assumedStorage} can have generated the class. */
export function mayBePlaceholder({ metadata, provisioner }: StorageClass): boolean {
  return (
    isAssumedProvisioner(provisioner) ||
    BUILT_IN_CLASSES.some((known) => known.names.test(metadata.name) && known.provisioner === provisioner)
  );
}

export function unboundClaimsOf(object: KubernetesObject): ClaimSpec[] {
  if (object.kind === "PersistentVolumeClaim")
    return object.spec.volumeName === undefined ? [object.spec] : [];
  const volumes = podSpecOf(object)?.volumes ?? [];
  return volumes.flatMap(
    ({ ephemeral, volumeClaimTemplate }) => (ephemeral ?? volumeClaimTemplate)?.spec ?? [],
  );
}

/** Returns the most pods that mount the claim at once. A Job counts by itself, because a backup often mounts another workload's disk. */
function podCountOn(namespace: string, name: string, objects: readonly KubernetesObject[]): number {
  const autoscalers = objects.filter((object) => object.kind === "HorizontalPodAutoscaler");
  const workloads = topLevelObjects(objects)
    .filter(isWorkload)
    .filter(({ metadata }) => metadata.namespace === namespace)
    .filter(({ template }) => template.spec.volumes.some(({ claimName }) => claimName === name))
    .filter((workload) => !joinsAnotherPod(workload));
  let [lasting, ofLargestJob] = [0, 0];
  for (const workload of workloads) {
    const autoscaler = autoscalers.find((object) => scaleTargetOf(object) === subjectOf(workload));
    const count = autoscaler?.spec.maxReplicas ?? workloadSize(workload) ?? Number.POSITIVE_INFINITY;
    if (workload.kind === "Job") ofLargestJob = Math.max(ofLargestJob, count);
    else lasting += count;
  }
  return Math.max(lasting, ofLargestJob);
}

/** That is the usual way to share a ReadWriteOnce disk, so such pods are no sign of a file share. */
function joinsAnotherPod({ template }: WorkloadObject): boolean {
  const terms = template.spec.affinity?.podAffinity?.required ?? [];
  return terms.some(({ topologyKey }) => topologyKey === LABEL_HOSTNAME);
}

interface AssumedClass {
  readonly isDefault: boolean;
  /** Whether a ReadWriteMany claim uses it. */
  readonly hasShares: boolean;
  readonly provider: ProviderName | undefined;
}

function assumedClass(
  name: string,
  { isDefault, hasShares, provider }: AssumedClass,
): Record<string, unknown> {
  const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
  const builtIn = BUILT_IN_CLASSES.find(
    ({ names, isForShares }) => names.test(name) && (hasShares || !isForShares),
  );
  return {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name, ...(isDefault && { annotations }) },
    provisioner: builtIn?.provisioner ?? (hasShares ? DISK_OR_SHARE_PROVISIONER : ASSUMED_PROVISIONER),
    ...(isZoneRedundant(name, isDefault, provider) && { parameters: { skuName: "StandardSSD_ZRS" } }),
    volumeBindingMode: "WaitForFirstConsumer",
  };
}

function assumedVolume({
  metadata: { namespace, name },
  spec,
}: PersistentVolumeClaim): Record<string, unknown> {
  const {
    volumeName = `${namespace}-${name}`,
    accessModes,
    storage,
    storageClassName,
    volumeMode,
    selector,
  } = spec;
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name: volumeName, ...(selector?.matchLabels && { labels: selector.matchLabels }) },
    spec: {
      accessModes,
      volumeMode,
      capacity: { storage: formatQuantity(storage) },
      claimRef: { namespace, name },
      ...(storageClassName !== undefined && { storageClassName }),
      csi: { driver: "example.com/disk", volumeHandle: volumeName },
    },
  };
}

/** Describes the missing storage and its consequence, for a message. */
export function describeMissing({ by, missing }: MissingStorage): string {
  return `${by} ${needOf(missing)}: its pods stay Pending`;
}

function needOf(missing: MissingStorage["missing"]): string {
  switch (missing.kind) {
    case "defaultClass":
      return "claims storage without naming a class, and there is no default StorageClass";
    case "class":
      return `claims storage of the class "${missing.name}", and there is no such StorageClass`;
    case "claim":
      return `uses the claim "${missing.name}", and there is no such PersistentVolumeClaim`;
    case "volume":
      return "needs an existing PersistentVolume, and the manifests have none for it";
  }
}
