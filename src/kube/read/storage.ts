/**
 * Finds the StorageClasses, claims and volumes that the manifests need but do not include, and
 * generates substitutes. A real cluster has them, but a team's manifests rarely do.
 */

import { formatQuantity } from "../../base/units/quantity.ts";
import type { KubernetesObject } from "../api/objects.ts";
import { ASSUMED_PROVISIONER, DISK_OR_SHARE_PROVISIONER, isSharedFileSystem } from "../api/provisioners.ts";
import type { ClaimSpec, PersistentVolumeClaim } from "../api/storage.ts";
import type { ProviderName } from "../providers/table.ts";
import { isWorkload, podSpecOf, workloadSize } from "../rules/workload-kinds.ts";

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
 * The built-in classes of AKS and GKE whose file shares are in one zone. With its real provisioner, a placeholder has that
 * provisioner's zonal default, which is a gap (storage-parameters.ts).
 */
const ZONAL_SHARES = [
  { names: /^azurefile(?:-csi)?(?:-premium)?$/, provisioner: "file.csi.azure.com" },
  { names: /^(?:standard|premium|zonal)-rwx$/, provisioner: "filestore.csi.storage.gke.io" },
];

/** The usual names of classes that have only disks, on EKS, AKS, GKE, DigitalOcean, Hetzner and k3s. */
const DISK_CLASSES =
  /^(?:(?:ebs-)?(?:gp|io)[123](?:-.*)?|ebs(?:-.*)?|managed-(?:csi|premium)(?:-.*)?|.*-rwo|do-block-storage.*|hcloud-volumes|local-path)$/;

/**
 * Generates manifests for the missing storage: StorageClasses that provision a disk wherever the pod is scheduled, or a
 * file share for a ReadWriteMany claim; ReadWriteMany claims; and volumes that every node can reach.
 */
export function assumedStorage(
  objects: readonly KubernetesObject[],
  provider?: ProviderName,
): Readonly<Record<string, unknown>>[] {
  const missing = missingStorage(objects).map((entry) => entry.missing);
  const claims = missing.flatMap((entry) => (entry.kind === "claim" ? [entry] : []));
  const classes = new Set(missing.flatMap((entry) => (entry.kind === "class" ? [entry.name] : [])));
  const hasDefault = objects.some((object) => object.kind === "StorageClass" && object.isDefault);
  const makesDefault = !hasDefault && missing.some(({ kind }) => kind === "defaultClass" || kind === "claim");
  if (makesDefault) classes.add(DEFAULT_CLASS);
  const sharedClaims = claims.filter((claim) => podCountOn(claim, objects) > 1);
  const withShares = new Set([
    ...objects
      .flatMap(unboundClaimsOf)
      .filter(isSharedFileSystem)
      .flatMap(({ storageClassName }) => storageClassName ?? (makesDefault ? DEFAULT_CLASS : [])),
    ...(makesDefault && sharedClaims.length > 0 ? [DEFAULT_CLASS] : []),
  ]);
  // Nothing shows that a missing claim of a single pod is a share, and a share would hide the loss of its zone.
  const onDisks =
    makesDefault && withShares.has(DEFAULT_CLASS)
      ? claims.filter((claim) => !sharedClaims.includes(claim))
      : [];
  if (onDisks.length > 0) classes.add(DISK_CLASS);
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
        accessModes: ["ReadWriteMany"],
        resources: { requests: { storage: "1Gi" } },
        ...(onDisks.includes(claim) && { storageClassName: DISK_CLASS }),
      },
    })),
    ...missing.flatMap((entry) => (entry.kind === "volume" ? [assumedVolume(entry.claim)] : [])),
  ];
}

function unboundClaimsOf(object: KubernetesObject): ClaimSpec[] {
  if (object.kind === "PersistentVolumeClaim")
    return object.spec.volumeName === undefined ? [object.spec] : [];
  const volumes = podSpecOf(object)?.volumes ?? [];
  return volumes.flatMap(
    ({ ephemeral, volumeClaimTemplate }) => (ephemeral ?? volumeClaimTemplate)?.spec ?? [],
  );
}

/** Returns the most pods of one workload that mount the claim. A backup Job often mounts the disk of another workload. */
function podCountOn(
  { namespace, name }: { readonly namespace: string; readonly name: string },
  objects: readonly KubernetesObject[],
): number {
  const counts = objects
    .filter(isWorkload)
    .filter(({ metadata }) => metadata.namespace === namespace)
    .filter(({ template }) => template.spec.volumes.some(({ claimName }) => claimName === name))
    .map((workload) => workloadSize(workload) ?? Number.POSITIVE_INFINITY);
  return Math.max(0, ...counts);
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
  const ofShares =
    ZONAL_SHARES.find(({ names }) => names.test(name))?.provisioner ?? DISK_OR_SHARE_PROVISIONER;
  return {
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name, ...(isDefault && { annotations }) },
    provisioner: hasShares ? ofShares : ASSUMED_PROVISIONER,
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
