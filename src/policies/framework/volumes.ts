/**
 * The storage objects that scheduling reads: claims, persistent volumes, storage classes, and the CSI
 * objects. Like the API server's objects, one table may serve several caches (one per scheduler leader).
 */

import { IndexedMap } from "../../base/units/indexed-map.ts";
import type { Labels } from "../../kube/api/metadata.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { compileLabelSelector, labelOf } from "../../kube/api/selectors.ts";
import type {
  ClaimTemplate,
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  PersistentVolume,
  PersistentVolumeClaim,
  StorageClass,
  VolumeAttachment,
  VolumeObject,
} from "../../kube/api/storage.ts";
import { type Pin, pinsOf, StorageClassPins } from "../fast/volume-pins.ts";
import { compileNodeSelectorTerms, labelKeysReadBy } from "./node-selector.ts";
import type { PodVolume } from "./pod-info.ts";
import type { NodeInfo } from "./view.ts";

/** A persistent volume with its node affinity compiled. */
export interface VolumeInfo {
  readonly object: PersistentVolume;
  /** Returns true if the node can mount the volume (CheckNodeAffinity). */
  reaches(node: NodeInfo): boolean;
  /**
   * Node labels taken from the volume's node affinity. A node can mount the volume only if it has at least
   * one of them. Undefined if the affinity cannot be narrowed down in this way.
   */
  readonly pins: readonly Pin[] | undefined;
  /**
   * The node label keys that the volume's node affinity reads, or undefined if it also reads the node's name.
   */
  readonly labelsAsked: readonly string[] | undefined;
}

/** A CSIStorageCapacity with its selector compiled. */
export interface StorageCapacityInfo {
  readonly object: CSIStorageCapacity;
  readonly isFor: (labels: Labels) => boolean;
}

/** The read-only part of the table that plugins see. */
export interface VolumesView {
  claim(namespace: string, name: string): PersistentVolumeClaim | undefined;
  volume(name: string): VolumeInfo | undefined;
  /**
   * Returns all volumes of the storage class. It is provided for user-defined policies. Like the other lists
   * here, it is in order of addition, whereas kube-scheduler uses the order of a Go map.
   */
  volumesOfClass(storageClassName: string): readonly VolumeInfo[];
  /**
   * Returns the volumes of any class whose claimRef names this claim. This list and the ones below are valid
   * until the next change.
   */
  volumesKeptFor(namespace: string, claimName: string): readonly VolumeInfo[];
  /**
   * Returns the volumes of the storage class that have no claimRef. If a node is given, the result includes
   * all such volumes that the node can mount, and may include others.
   */
  unclaimedVolumes(storageClassName: string, node?: NodeInfo): readonly VolumeInfo[];
  /**
   * Returns the node label keys in the node affinity of the storage class's unclaimed volumes, and possibly
   * further keys. Returns undefined if such a volume matches on node names. It is provided for user-defined
   * policies.
   */
  labelsAskedByUnclaimed(storageClassName: string): readonly string[] | undefined;
  /**
   * Returns a log of the changes to the storage class's unclaimed volumes, oldest first. Each entry is the
   * {@link VolumeInfo.pins} of a volume that was added, changed or removed. The log only grows.
   */
  changesOfUnclaimed(storageClassName: string): readonly (readonly Pin[] | undefined)[];
  /**
   * Incremented on each change to a StorageClass, CSIDriver or CSIStorageCapacity, which decide where volumes
   * can be provisioned.
   */
  readonly provisioningVersion: number;
  readonly storageClasses: Iterable<StorageClass>;
  storageClass(name: string): StorageClass | undefined;
  csiNode(nodeName: string): CSINode | undefined;
  csiDriver(name: string): CSIDriver | undefined;
  /** Returns the storage class's CSIStorageCapacity objects. */
  roomFor(storageClassName: string): readonly StorageCapacityInfo[];
  attachmentsTo(nodeName: string): readonly VolumeAttachment[];
  /**
   * Returns a lower bound on how many more of the CSI driver's volumes any node can attach, beyond its
   * VolumeAttachments. Returns Infinity if no node has a limit for the driver. It is provided for
   * user-defined policies.
   */
  volumesTakenEverywhere(driver: string): number;
}

/** The index key for claims without a phase. */
const UNPROCESSED = "unseen";
const CLASSLESS = "classless";

export class VolumeTable implements VolumesView {
  #version = 0;
  #provisioningVersion = 0;
  readonly #claims = new IndexedMap<PersistentVolumeClaim>(({ phase, spec }) => {
    if (phase === undefined) return [UNPROCESSED];
    return phase === "Pending" && (spec.storageClassName ?? spec.volumeName) === undefined ? [CLASSLESS] : [];
  });
  readonly #volumes = new IndexedMap(indexKeysOf);
  /** Keyed by storage class name. */
  readonly #pinsByClass = new Map<string, StorageClassPins>();
  readonly #classes = new Map<string, StorageClass>();
  readonly #csiNodes = new Map<string, CSINode>();
  readonly #csiDrivers = new Map<string, CSIDriver>();
  readonly #capacities = new IndexedMap<StorageCapacityInfo>(({ object }) => [object.storageClassName]);
  readonly #attachments = new IndexedMap<VolumeAttachment>(({ nodeName }) => [nodeName]);
  /**
   * `#minLimits` holds, for each CSI driver, the lowest volume limit that any node has ever had.
   * `#maxAttachments` is the highest number of VolumeAttachments that any node has ever had.
   */
  readonly #minLimits = new Map<string, number>();
  #maxAttachments = 0;

  /** Builds a table from the storage objects among the given ones. */
  static of(objects: Iterable<KubernetesObject>): VolumeTable {
    const table = new VolumeTable();
    for (const object of objects) if (isVolumeObject(object)) table.set(object);
    return table;
  }

  /** All objects that are currently in the table. */
  get objects(): readonly KubernetesObject[] {
    const compiled = [...this.#volumes.values(), ...this.#capacities.values()].map(({ object }) => object);
    const others = [this.#classes, this.#csiNodes, this.#csiDrivers, this.#attachments, this.#claims];
    return [...compiled, ...others.flatMap((table) => [...table.values()])];
  }

  /** Incremented on every change. */
  get version(): number {
    return this.#version;
  }

  get provisioningVersion(): number {
    return this.#provisioningVersion;
  }

  /** The claims without a phase, which no controller has processed yet. */
  get unseenClaims(): readonly PersistentVolumeClaim[] {
    return [...this.#claims.withKey(UNPROCESSED)];
  }

  /** The Pending claims that name neither a class nor a volume. */
  get classlessClaims(): readonly PersistentVolumeClaim[] {
    return this.#claims.withKey(CLASSLESS);
  }

  get storageClasses(): Iterable<StorageClass> {
    return this.#classes.values();
  }

  /** Adds the object, or replaces the one with the same name. */
  set(object: VolumeObject): void {
    this.#version++;
    const { name, namespace } = object.metadata;
    switch (object.kind) {
      case "PersistentVolumeClaim":
        this.#claims.set(`${namespace}/${name}`, object);
        break;
      case "PersistentVolume":
        this.#setVolume(infoOf(object));
        break;
      case "StorageClass":
        this.#classes.set(name, object);
        this.#provisioningVersion++;
        break;
      case "CSINode":
        this.#csiNodes.set(name, object);
        for (const { name: driver, volumesMax = Number.POSITIVE_INFINITY } of object.drivers)
          this.#minLimits.set(driver, Math.min(volumesMax, this.#minLimit(driver)));
        break;
      case "CSIDriver":
        this.#csiDrivers.set(name, object);
        this.#provisioningVersion++;
        break;
      case "CSIStorageCapacity":
        this.#capacities.set(`${namespace}/${name}`, capacityInfoOf(object));
        this.#provisioningVersion++;
        break;
      case "VolumeAttachment":
        this.#attachments.set(name, object);
        this.#maxAttachments = Math.max(this.#maxAttachments, this.attachmentsTo(object.nodeName).length);
    }
  }

  deleteClaim(namespace: string, name: string): void {
    if (this.#claims.delete(`${namespace}/${name}`)) this.#version++;
  }

  claim(namespace: string, name: string): PersistentVolumeClaim | undefined {
    return this.#claims.get(`${namespace}/${name}`);
  }

  volume(name: string): VolumeInfo | undefined {
    return this.#volumes.get(name);
  }

  volumesOfClass(storageClassName: string): readonly VolumeInfo[] {
    return this.#volumes.values().filter(({ object }) => object.storageClassName === storageClassName);
  }

  volumesKeptFor(namespace: string, claimName: string): readonly VolumeInfo[] {
    return this.#volumes.withKey(reservedFor(namespace, claimName));
  }

  unclaimedVolumes(storageClassName: string, node?: NodeInfo): readonly VolumeInfo[] {
    if (node === undefined) return this.#volumes.withKey(unclaimed(storageClassName));
    const indexKeys = [unpinned(storageClassName)];
    for (const key of this.#pinsByClass.get(storageClassName)?.pinKeys ?? []) {
      const value = labelOf(node.labels, key);
      if (value !== undefined) indexKeys.push(pinned(storageClassName, { key, value }));
    }
    return this.#volumes.withAnyKey(indexKeys);
  }

  labelsAskedByUnclaimed(storageClassName: string): readonly string[] | undefined {
    if (this.unclaimedVolumes(storageClassName).length === 0) return [];
    return this.#pinsByClass.get(storageClassName)?.labelsAsked;
  }

  changesOfUnclaimed(storageClassName: string): readonly (readonly Pin[] | undefined)[] {
    return this.#pinsByClass.get(storageClassName)?.changes ?? [];
  }

  storageClass(name: string): StorageClass | undefined {
    return this.#classes.get(name);
  }

  csiNode(nodeName: string): CSINode | undefined {
    return this.#csiNodes.get(nodeName);
  }

  csiDriver(name: string): CSIDriver | undefined {
    return this.#csiDrivers.get(name);
  }

  roomFor(storageClassName: string): readonly StorageCapacityInfo[] {
    return this.#capacities.withKey(storageClassName);
  }

  attachmentsTo(nodeName: string): readonly VolumeAttachment[] {
    return this.#attachments.withKey(nodeName);
  }

  volumesTakenEverywhere(driver: string): number {
    return this.#minLimit(driver) - this.#maxAttachments;
  }

  #minLimit(driver: string): number {
    return this.#minLimits.get(driver) ?? Number.POSITIVE_INFINITY;
  }

  #setVolume(volume: VolumeInfo): void {
    const { name } = volume.object.metadata;
    const before = this.#volumes.get(name);
    if (before !== undefined) this.#recordPins(before);
    this.#volumes.set(name, volume);
    this.#recordPins(volume);
  }

  #recordPins({ object: { storageClassName, claimRef }, pins, labelsAsked }: VolumeInfo): void {
    if (claimRef !== undefined) return;
    const pinIndex = this.#pinsByClass.get(storageClassName) ?? new StorageClassPins();
    pinIndex.record(pins, labelsAsked);
    this.#pinsByClass.set(storageClassName, pinIndex);
  }
}

function indexKeysOf({ object: { claimRef, storageClassName }, pins }: VolumeInfo): readonly string[] {
  if (claimRef !== undefined) return [reservedFor(claimRef.namespace, claimRef.name)];
  const pinIndex = pins?.map((pin) => pinned(storageClassName, pin)) ?? [unpinned(storageClassName)];
  return [unclaimed(storageClassName), ...pinIndex];
}

const reservedFor = (namespace: string, claimName: string): string => `kept ${namespace}/${claimName}`;
const unclaimed = (className: string): string => `unclaimed ${className}`;
const unpinned = (className: string): string => `unpinned ${className}`;
const pinned = (className: string, { key, value }: Pin): string => `pinned ${className} ${key}=${value}`;

function isVolumeObject(object: KubernetesObject): object is VolumeObject {
  return (
    object.kind === "PersistentVolumeClaim" ||
    object.kind === "PersistentVolume" ||
    object.kind === "StorageClass" ||
    object.kind === "CSINode" ||
    object.kind === "CSIDriver" ||
    object.kind === "CSIStorageCapacity" ||
    object.kind === "VolumeAttachment"
  );
}

function capacityInfoOf(object: CSIStorageCapacity): StorageCapacityInfo {
  const { nodeTopology } = object;
  return { object, isFor: nodeTopology === undefined ? () => false : compileLabelSelector(nodeTopology) };
}

function infoOf(object: PersistentVolume): VolumeInfo {
  const { nodeAffinity } = object;
  return {
    object,
    reaches: nodeAffinity === undefined ? () => true : compileNodeSelectorTerms(nodeAffinity),
    pins: nodeAffinity === undefined ? undefined : pinsOf(nodeAffinity),
    labelsAsked: labelKeysReadBy({ required: nodeAffinity ?? [], preferred: [] }),
  };
}

/** Returns the volumes of a pod that some plugin reads. Most pods have none. */
export function podVolumesOf(spec: PodSpec): readonly PodVolume[] {
  const volumes: PodVolume[] = [];
  for (const { name, claimName, ephemeral, volumeClaimTemplate, disk } of spec.volumes) {
    if (claimName !== undefined) volumes.push({ kind: "claim", claimName });
    else if (volumeClaimTemplate !== undefined) volumes.push({ kind: "statefulSet", name });
    else if (ephemeral !== undefined) volumes.push({ kind: "ephemeral", name });
    else if (disk !== undefined) volumes.push({ kind: "disk", disk });
  }
  return volumes;
}

/**
 * Returns the claim's name: `<template>-<pod>` for a StatefulSet, and `<pod>-<volume>` for an ephemeral
 * volume.
 */
export function claimNameOf(volume: Exclude<PodVolume, { kind: "disk" }>, podName: string): string {
  if (volume.kind === "claim") return volume.claimName;
  return volume.kind === "statefulSet" ? `${volume.name}-${podName}` : `${podName}-${volume.name}`;
}

/**
 * Creates the missing claims that the StatefulSet controller (before it creates a pod) and the ephemeral
 * volume controller (afterwards) would create for the pod. A StatefulSet's claims outlive the pod, while
 * ephemeral claims are owned by it.
 */
export function ensureClaims(
  table: VolumeTable,
  pod: { readonly namespace: string; readonly name: string; readonly uid: string },
  spec: PodSpec,
): void {
  const { namespace, name: podName, uid } = pod;
  for (const { name, ephemeral, volumeClaimTemplate } of spec.volumes) {
    if (volumeClaimTemplate !== undefined) {
      ensure(`${name}-${podName}`, volumeClaimTemplate, []);
    } else if (ephemeral !== undefined) {
      const owner = { apiVersion: "v1", kind: "Pod", name: podName, uid, controller: true };
      ensure(`${podName}-${name}`, ephemeral, [owner]);
    }
  }

  function ensure(
    name: string,
    { labels, annotations, spec: claimSpec }: ClaimTemplate,
    ownerReferences: PersistentVolumeClaim["metadata"]["ownerReferences"],
  ): void {
    if (table.claim(namespace, name) !== undefined) return;
    const metadata = { name, namespace, uid: "", labels, annotations, ownerReferences };
    table.set({ kind: "PersistentVolumeClaim", metadata, spec: claimSpec });
  }
}

/**
 * Returns true if the storage class's allowedTopologies is empty or admits a node with these labels
 * (MatchTopologySelectorTerms). A term admits the node if each of its labels has one of the listed values. An
 * empty term admits no node.
 */
export function topologyAllows({ allowedTopologies }: StorageClass, labels: Labels): boolean {
  if (allowedTopologies.length === 0) return true;
  return allowedTopologies.some(
    (term) =>
      term.length > 0 &&
      term.every(({ key, values }) => {
        const value = labelOf(labels, key);
        return value !== undefined && values.includes(value);
      }),
  );
}
