/**
 * Reads PersistentVolumeClaims, PersistentVolumes, StorageClasses, CSI objects and pod volumes, with the API
 * server's defaults.
 */

import { driverOf, handleOf, MIGRATED_SOURCES } from "../../api/migrated-volumes.ts";
import type { InTreeDisk, Volume } from "../../api/pods.ts";
import { isNetworkFileSystem, isZoneLabel, needsNoAttach } from "../../api/provisioners.ts";
import type {
  AccessMode,
  ClaimSpec,
  ClaimTemplate,
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  DriverTraits,
  PersistentVolume,
  PersistentVolumeClaim,
  StorageClass,
  TopologySelectorTerm,
  VolumeAttachment,
  VolumeReplicas,
} from "../../api/storage.ts";
import type { Field } from "../field.ts";
import type { ReadOptions } from "../read-options.ts";
import type { StorageDriver } from "../storage-driver.ts";
import { readNodeSelectorTerms } from "./affinity.ts";
import { readLabelSelector, readMetadata } from "./metadata.ts";

const ACCESS_MODES = [
  "ReadWriteOnce",
  "ReadOnlyMany",
  "ReadWriteMany",
  "ReadWriteOncePod",
] as const satisfies readonly AccessMode[];
const VOLUME_MODES = ["Filesystem", "Block"] as const;

/**
 * This legacy annotation takes precedence over storageClassName
 * (storagehelpers.GetPersistentVolumeClaimClass).
 */
const CLASS_ANNOTATION = "volume.beta.kubernetes.io/storage-class";
const DEFAULT_CLASS_ANNOTATIONS = [
  "storageclass.kubernetes.io/is-default-class",
  "storageclass.beta.kubernetes.io/is-default-class",
];

export function readPersistentVolumeClaim(object: Field): PersistentVolumeClaim {
  const metadata = readMetadata(object, "namespaced");
  const phase = object.in("status", "phase");
  const spec = readClaimSpec(object.at("spec"), metadata.annotations[CLASS_ANNOTATION]);
  // The scheduler goes by the annotation, which a snapshot may have been stripped of.
  const isBound = phase.value === "Bound" && spec.volumeName !== undefined;
  const annotations = { ...metadata.annotations, "pv.kubernetes.io/bind-completed": "yes" };
  return {
    kind: "PersistentVolumeClaim",
    metadata: isBound ? { ...metadata, annotations } : metadata,
    spec,
    ...(phase.present ? { phase: phase.oneOf(["Pending", "Bound", "Lost"]) } : {}),
  };
}

function readClaimSpec(spec: Field, annotatedClass: string | undefined): ClaimSpec {
  spec.requireMapping("a claim's spec");
  const storageClassName = annotatedClass ?? spec.at("storageClassName").optionalString();
  const selector = readLabelSelector(spec.at("selector"));
  const volumeName = spec.at("volumeName").optionalString();
  return {
    accessModes: readAccessModes(spec),
    storage: readStorage(spec.in("resources", "requests", "storage")),
    ...(storageClassName === undefined ? {} : { storageClassName }),
    volumeMode: spec.at("volumeMode").oneOf(VOLUME_MODES, "Filesystem"),
    ...(selector === undefined ? {} : { selector }),
    ...(volumeName === undefined || volumeName === "" ? {} : { volumeName }),
  };
}

export function readClaimTemplate(template: Field): ClaimTemplate {
  template.requireMapping("a claim template");
  const annotations = template.in("metadata", "annotations").stringMap();
  return {
    labels: template.in("metadata", "labels").stringMap(),
    annotations,
    spec: readClaimSpec(template.at("spec"), annotations[CLASS_ANNOTATION]),
  };
}

function readAccessModes(spec: Field): AccessMode[] {
  const modes = spec.at("accessModes");
  if (spec.present && modes.list().length === 0) {
    modes.problem("expected at least one access mode, such as ReadWriteOnce", { hideValue: true });
  }
  return modes.list().map((mode) => mode.oneOf(ACCESS_MODES));
}

function readStorage(storage: Field): bigint {
  return storage.present ? (storage.quantity() ?? 0n) : 0n;
}

export function readPersistentVolume(object: Field, { products }: ReadOptions): PersistentVolume {
  const metadata = readMetadata(object, "cluster");
  const spec = object.at("spec");
  spec.requireMapping("a volume's spec");
  const claimRef = spec.at("claimRef");
  const required = spec.in("nodeAffinity", "required");
  const csi = readCsiSource(spec);
  return {
    kind: "PersistentVolume",
    metadata,
    storage: readStorage(spec.in("capacity", "storage")),
    accessModes: readAccessModes(spec),
    storageClassName: metadata.annotations[CLASS_ANNOTATION] ?? spec.at("storageClassName").stringOr(""),
    volumeMode: spec.at("volumeMode").oneOf(VOLUME_MODES, "Filesystem"),
    ...(claimRef.checkMapping()
      ? {
          claimRef: {
            namespace: claimRef.at("namespace").stringOr("default"),
            name: claimRef.at("name").stringOr(""),
            uid: claimRef.at("uid").stringOr(""),
          },
        }
      : {}),
    ...(required.checkMapping() ? { nodeAffinity: readNodeSelectorTerms(required) } : {}),
    ...(csi === undefined ? {} : { csi }),
    ...(csi && driverTraitsOf(csi.driver, products.storageDrivers)),
    // The phase defaults to Available, because the volume controller sets that phase on a new volume
    // immediately.
    phase: object
      .in("status", "phase")
      .oneOf(["Available", "Bound", "Released", "Failed", "Pending"], "Available"),
  };
}

/** Reads the CSI source, or translates an in-tree volume source that has migrated to CSI. */
function readCsiSource(spec: Field): PersistentVolume["csi"] {
  const csi = spec.at("csi");
  if (csi.checkMapping()) {
    return { driver: csi.at("driver").string(), volumeHandle: csi.at("volumeHandle").string() };
  }
  for (const [source, plugin, name] of MIGRATED_SOURCES) {
    const migrated = spec.at(source);
    if (!migrated.checkMapping()) continue;
    return { driver: driverOf(plugin), volumeHandle: handleOf(migrated.at(name).string()) };
  }
  return undefined;
}

export function readStorageClass(object: Field, { products: { storageDrivers } }: ReadOptions): StorageClass {
  const metadata = readMetadata(object, "cluster");
  const provisioner = object.at("provisioner").string();
  const parameters = object.at("parameters");
  const driverTraits = driverTraitsOf(provisioner, storageDrivers);
  const replication =
    driverTraits.isNetworkStorage && !isConfined(parameters, storageDrivers)
      ? "allZones"
      : diskReplicationOf(parameters);
  const allowedTopologies = object.at("allowedTopologies").list().map(readTopologyTerm);
  const storageClass: StorageClass = {
    kind: "StorageClass",
    metadata,
    provisioner,
    volumeBindingMode: object
      .at("volumeBindingMode")
      .oneOf(["Immediate", "WaitForFirstConsumer"], "Immediate"),
    allowedTopologies,
    isDefault: DEFAULT_CLASS_ANNOTATIONS.some((key) => metadata.annotations[key] === "true"),
    ...(replication !== undefined && { replication }),
    ...driverTraits,
  };
  const [traits] = storageDrivers.flatMap((driver) => driver.traitsOf?.(provisioner, parameters) ?? []);
  if (traits !== undefined) return { ...storageClass, ...traits };
  const replicas = diskReplicasOf(storageClass, parameters);
  return replicas === undefined ? storageClass : { ...storageClass, replicas };
}

function driverTraitsOf(name: string, drivers: readonly StorageDriver[]): DriverTraits {
  const isNetworkStorage =
    isNetworkFileSystem(name) || drivers.some(({ provisioners }) => provisioners.test(name));
  const skipsAttach =
    needsNoAttach(name) || drivers.some(({ unattachedDrivers }) => unattachedDrivers?.includes(name));
  return { ...(isNetworkStorage && { isNetworkStorage }), ...(skipsAttach && { skipsAttach }) };
}

/** Drivers share the names of such parameters, so each counts for every provisioner. */
function isConfined(parameters: Field, drivers: readonly StorageDriver[]): boolean {
  return drivers
    .flatMap(({ confiningParameters = {} }) => Object.entries(confiningParameters))
    .some(([key, values]) => values.test(String(parameters.at(key).value)));
}

/** Sources: CreateVolume in azuredisk-csi-driver and in gcp-compute-persistent-disk-csi-driver. */
function diskReplicationOf(parameters: Field): StorageClass["replication"] {
  const has = (pattern: RegExp, ...keys: string[]): boolean =>
    keys.some((key) => pattern.test(String(parameters.at(key).value)));
  if (has(/^cloud_regional_disk_auto$/, "type")) return "allZones";
  if (has(/_ZRS$/i, "skuName", "skuname", "storageAccountType", "storageaccounttype")) return "allZones";
  const isRegional =
    has(/^regional-pd$/i, "replication-type") || has(/^hyperdisk-balanced-high-availability$/, "type");
  return isRegional ? "twoZones" : undefined;
}

function diskReplicasOf(
  { allowedTopologies, replication, isNetworkStorage }: StorageClass,
  parameters: Field,
): VolumeReplicas | undefined {
  const allowed = allowedTopologies.flat().flatMap(({ key, values }) => (isZoneLabel(key) ? values : []));
  const zones = allowed.length > 0 ? allowed : listedZones(parameters);
  const places = { zones, namesPlaces: zones.length > 0 };
  if (replication === "twoZones") return { product: "regionalDisk", count: 2, ...places };
  const isDisk = replication === "allZones" && !isNetworkStorage;
  return isDisk ? { product: "zoneRedundantDisk", count: 3, ...places } : undefined;
}

/** Returns the names in the parameter `zones` of a class. */
export function listedZones(parameters: Field): string[] {
  return String(parameters.at("zones").value ?? "").match(/[^\s,;]+/g) ?? [];
}

function readTopologyTerm(term: Field): TopologySelectorTerm {
  return term
    .at("matchLabelExpressions")
    .list()
    .map((expression) => ({
      key: expression.at("key").string(),
      values: expression.at("values").strings(),
    }));
}

export function readCSINode(object: Field): CSINode {
  return {
    kind: "CSINode",
    metadata: readMetadata(object, "cluster"),
    drivers: object
      .in("spec", "drivers")
      .list()
      .map((driver) => {
        const volumesMax = driver.in("allocatable", "count").optionalInteger({ min: 0 });
        return {
          name: driver.at("name").string(),
          topologyKeys: driver.at("topologyKeys").strings(),
          ...(volumesMax === undefined ? {} : { volumesMax }),
        };
      }),
  };
}

export function readCSIDriver(object: Field): CSIDriver {
  return {
    kind: "CSIDriver",
    metadata: readMetadata(object, "cluster"),
    storageCapacity: object.in("spec", "storageCapacity").booleanOr(false),
    ...(object.in("spec", "preventPodSchedulingIfMissing").booleanOr(false) && {
      preventPodSchedulingIfMissing: true,
    }),
  };
}

export function readCSIStorageCapacity(object: Field): CSIStorageCapacity {
  const nodeTopology = readLabelSelector(object.at("nodeTopology"));
  const largest = object.at("maximumVolumeSize");
  const limit = largest.present ? largest : object.at("capacity");
  const volumeMax = limit.present ? limit.quantity() : undefined;
  return {
    kind: "CSIStorageCapacity",
    metadata: readMetadata(object, "namespaced"),
    storageClassName: object.at("storageClassName").string(),
    ...(nodeTopology === undefined ? {} : { nodeTopology }),
    ...(volumeMax === undefined ? {} : { volumeMax }),
  };
}

export function readVolumeAttachment(object: Field): VolumeAttachment {
  const spec = object.at("spec");
  spec.requireMapping("a spec");
  const persistentVolumeName = spec.in("source", "persistentVolumeName").optionalString();
  return {
    kind: "VolumeAttachment",
    metadata: readMetadata(object, "cluster"),
    attacher: spec.at("attacher").stringOr(""),
    nodeName: spec.at("nodeName").stringOr(""),
    ...(persistentVolumeName === undefined ? {} : { persistentVolumeName }),
  };
}

/** Reads a volume of a pod. It keeps only the name and the parts that affect scheduling, draining or eviction. */
export function readVolume(volume: Field): Volume {
  const claim = volume.at("persistentVolumeClaim");
  const ephemeral = volume.at("ephemeral");
  const disk = readDisk(volume);
  const image = volume.in("image", "reference").stringOr("");
  const size = volume.in("emptyDir", "sizeLimit");
  const sizeLimit = size.value === undefined ? undefined : size.quantity();
  const isEmptyDir = isLocal(volume) && !volume.at("hostPath").checkMapping();
  return {
    name: volume.at("name").string(),
    ...(image === "" ? {} : { image }),
    ...(claim.checkMapping() ? { claimName: claim.at("claimName").stringOr("") } : {}),
    ...(ephemeral.checkMapping()
      ? { ephemeral: readClaimTemplate(ephemeral.at("volumeClaimTemplate")) }
      : {}),
    ...(disk === undefined ? {} : { disk }),
    ...(isLocal(volume) ? { local: true as const } : {}),
    ...(isEmptyDir ? { emptyDir: sizeLimit ? { sizeLimit } : {} } : {}),
    ...(volume.in("emptyDir", "medium").value === "Memory" ? { inMemory: true as const } : {}),
  };
}

/**
 * Returns true for a hostPath volume or a disk-backed emptyDir. A volume without a source defaults to
 * emptyDir.
 */
function isLocal(volume: Field): boolean {
  if (Object.keys(Object(volume.value)).every((key) => key === "name")) return true;
  const emptyDir = volume.at("emptyDir");
  return (
    volume.at("hostPath").checkMapping() ||
    (emptyDir.checkMapping() && emptyDir.at("medium").value !== "Memory")
  );
}

/**
 * Reads a volume's GCE, EBS, iSCSI or RBD source, if it has one. An RBD pool defaults to "rbd"
 * (SetDefaults_RBDVolumeSource).
 */
function readDisk(volume: Field): InTreeDisk | undefined {
  const gce = volume.at("gcePersistentDisk");
  if (gce.checkMapping()) {
    const readOnly = gce.at("readOnly").booleanOr(false);
    return { type: "gcePersistentDisk", pdName: gce.at("pdName").string(), readOnly };
  }
  const ebs = volume.at("awsElasticBlockStore");
  if (ebs.checkMapping()) return { type: "awsElasticBlockStore", volumeID: ebs.at("volumeID").string() };
  const iscsi = volume.at("iscsi");
  if (iscsi.checkMapping()) {
    const readOnly = iscsi.at("readOnly").booleanOr(false);
    return { type: "iscsi", iqn: iscsi.at("iqn").string(), readOnly };
  }
  const rbd = volume.at("rbd");
  if (!rbd.checkMapping()) return undefined;
  return {
    type: "rbd",
    monitors: rbd.at("monitors").strings(),
    pool: rbd.at("pool").stringOr("rbd") || "rbd",
    image: rbd.at("image").string(),
    readOnly: rbd.at("readOnly").booleanOr(false),
  };
}
