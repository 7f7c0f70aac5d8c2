/**
 * The volume objects that decisions look at: claims, volumes, storage classes, and what CSI drivers say of nodes. One
 * table may serve several caches (one a leader), as the API server's objects do.
 */

import { HeadedMap } from "../../base/units/headed-map.js";
import type {
  ClaimTemplate,
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  KubernetesObject,
  Labels,
  PersistentVolume,
  PersistentVolumeClaim,
  PodSpec,
  StorageClass,
  VolumeAttachment,
  VolumeObject,
} from "../../kube/api/objects.js";
import { compileLabelSelector, labelOf } from "../../kube/api/selectors.js";
import { compileNodeSelectorTerms, labelsAskedBy } from "./node-selector.js";
import type { NodeInfo, PodVolume } from "./types.js";
import { type Pin, PlacesOfClass, pinsOf } from "./volume-places.js";

/** A persistent volume with its node affinity compiled. */
export interface VolumeInfo {
  readonly object: PersistentVolume;
  /** Can the node mount it? (CheckNodeAffinity) */
  reaches(node: NodeInfo): boolean;
  /** Labels of which each node that it reaches has one; undefined: there are none such. */
  readonly pins: readonly Pin[] | undefined;
  /** Keys of the labels that `reaches` looks at; undefined: at the node's name, too. */
  readonly labelsAsked: readonly string[] | undefined;
}

/** A CSIStorageCapacity with its selector compiled. */
export interface StorageRoom {
  readonly object: CSIStorageCapacity;
  readonly isFor: (labels: Labels) => boolean;
}

/** What plugins see of the table. */
export interface VolumesView {
  claim(namespace: string, name: string): PersistentVolumeClaim | undefined;
  volume(name: string): VolumeInfo | undefined;
  /** For users' policies. Like all lists here in the order in which they joined; upstream's order is that of a map. */
  volumesOfClass(storageClassName: string): readonly VolumeInfo[];
  /** Volumes of any class whose claimRef has this name. This list and those below are valid until the next change. */
  volumesKeptFor(namespace: string, claimName: string): readonly VolumeInfo[];
  /** Volumes of the class without a claimRef. With a node: all that reach it, and perhaps others. */
  unclaimedVolumes(storageClassName: string, node?: NodeInfo): readonly VolumeInfo[];
  /** The `labelsAsked` of those volumes together, and perhaps more. */
  labelsAskedByUnclaimed(storageClassName: string): readonly string[] | undefined;
  /** Where those volumes have changed: the pins of each that came or went, oldest first. The list only grows. */
  changesOfUnclaimed(storageClassName: string): readonly (readonly Pin[] | undefined)[];
  /** Grows with each change of what says where volumes can be made: classes, drivers, their room. */
  readonly provisioningVersion: number;
  storageClass(name: string): StorageClass | undefined;
  csiNode(nodeName: string): CSINode | undefined;
  csiDriver(name: string): CSIDriver | undefined;
  /** Where there is room for new volumes of the class, for drivers that tell. */
  roomFor(storageClassName: string): readonly StorageRoom[];
  attachmentsTo(nodeName: string): readonly VolumeAttachment[];
  /** Each node takes at least so many of the driver's volumes besides its VolumeAttachments. Infinity: none has a limit. */
  volumesTakenEverywhere(driver: string): number;
}

/** The heading of claims without a phase. */
const UNSEEN = "unseen";

export class VolumeTable implements VolumesView {
  #version = 0;
  #provisioningVersion = 0;
  readonly #claims = new HeadedMap<PersistentVolumeClaim>(({ phase }) =>
    phase === undefined ? [UNSEEN] : [],
  );
  readonly #volumes = new HeadedMap(headingsOf);
  /** By class. */
  readonly #places = new Map<string, PlacesOfClass>();
  readonly #classes = new Map<string, StorageClass>();
  readonly #csiNodes = new Map<string, CSINode>();
  readonly #csiDrivers = new Map<string, CSIDriver>();
  readonly #rooms = new HeadedMap<StorageRoom>(({ object }) => [object.storageClassName]);
  readonly #attachments = new HeadedMap<VolumeAttachment>(({ nodeName }) => [nodeName]);
  /** The lowest limit by driver, and the most attachments, that any node ever had. */
  readonly #leastLimits = new Map<string, number>();
  #mostAttachments = 0;

  /** The volume objects among the given ones. */
  static of(objects: Iterable<KubernetesObject>): VolumeTable {
    const table = new VolumeTable();
    for (const object of objects) if (isVolumeObject(object)) table.set(object);
    return table;
  }

  /** All of it, as it is now. */
  get objects(): readonly KubernetesObject[] {
    const compiled = [...this.#volumes.values(), ...this.#rooms.values()].map(({ object }) => object);
    const others = [this.#classes, this.#csiNodes, this.#csiDrivers, this.#attachments, this.#claims];
    return [...compiled, ...others.flatMap((table) => [...table.values()])];
  }

  /** Grows with every change. */
  get version(): number {
    return this.#version;
  }

  get provisioningVersion(): number {
    return this.#provisioningVersion;
  }

  /** Those that no controller has said anything of: they have no phase. */
  get unseenClaims(): readonly PersistentVolumeClaim[] {
    return [...this.#claims.under(UNSEEN)];
  }

  get storageClasses(): Iterable<StorageClass> {
    return this.#classes.values();
  }

  /** Adds the object, or puts it in the place of the one with its name. */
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
          this.#leastLimits.set(driver, Math.min(volumesMax, this.#leastLimit(driver)));
        break;
      case "CSIDriver":
        this.#csiDrivers.set(name, object);
        this.#provisioningVersion++;
        break;
      case "CSIStorageCapacity":
        this.#rooms.set(`${namespace}/${name}`, roomOf(object));
        this.#provisioningVersion++;
        break;
      case "VolumeAttachment":
        this.#attachments.set(name, object);
        this.#mostAttachments = Math.max(this.#mostAttachments, this.attachmentsTo(object.nodeName).length);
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
    return this.#volumes.under(keptFor(namespace, claimName));
  }

  unclaimedVolumes(storageClassName: string, node?: NodeInfo): readonly VolumeInfo[] {
    if (node === undefined) return this.#volumes.under(unclaimed(storageClassName));
    const headings = [unpinned(storageClassName)];
    for (const key of this.#places.get(storageClassName)?.pinKeys ?? []) {
      const value = labelOf(node.labels, key);
      if (value !== undefined) headings.push(pinned(storageClassName, { key, value }));
    }
    return this.#volumes.underAny(headings);
  }

  labelsAskedByUnclaimed(storageClassName: string): readonly string[] | undefined {
    if (this.unclaimedVolumes(storageClassName).length === 0) return [];
    return this.#places.get(storageClassName)?.labelsAsked;
  }

  changesOfUnclaimed(storageClassName: string): readonly (readonly Pin[] | undefined)[] {
    return this.#places.get(storageClassName)?.changes ?? [];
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

  roomFor(storageClassName: string): readonly StorageRoom[] {
    return this.#rooms.under(storageClassName);
  }

  attachmentsTo(nodeName: string): readonly VolumeAttachment[] {
    return this.#attachments.under(nodeName);
  }

  volumesTakenEverywhere(driver: string): number {
    return this.#leastLimit(driver) - this.#mostAttachments;
  }

  #leastLimit(driver: string): number {
    return this.#leastLimits.get(driver) ?? Number.POSITIVE_INFINITY;
  }

  #setVolume(volume: VolumeInfo): void {
    const { name } = volume.object.metadata;
    const before = this.#volumes.get(name);
    if (before !== undefined) this.#notePlaces(before);
    this.#volumes.set(name, volume);
    this.#notePlaces(volume);
  }

  #notePlaces({ object: { storageClassName, claimRef }, pins, labelsAsked }: VolumeInfo): void {
    if (claimRef !== undefined) return;
    const places = this.#places.get(storageClassName) ?? new PlacesOfClass();
    places.note(pins, labelsAsked);
    this.#places.set(storageClassName, places);
  }
}

function headingsOf({ object: { claimRef, storageClassName }, pins }: VolumeInfo): readonly string[] {
  if (claimRef !== undefined) return [keptFor(claimRef.namespace, claimRef.name)];
  const places = pins?.map((pin) => pinned(storageClassName, pin)) ?? [unpinned(storageClassName)];
  return [unclaimed(storageClassName), ...places];
}

const keptFor = (namespace: string, claimName: string): string => `kept ${namespace}/${claimName}`;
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

function roomOf(object: CSIStorageCapacity): StorageRoom {
  const { nodeTopology } = object;
  return { object, isFor: nodeTopology === undefined ? () => false : compileLabelSelector(nodeTopology) };
}

function infoOf(object: PersistentVolume): VolumeInfo {
  const { nodeAffinity } = object;
  return {
    object,
    reaches: nodeAffinity === undefined ? () => true : compileNodeSelectorTerms(nodeAffinity),
    pins: nodeAffinity === undefined ? undefined : pinsOf(nodeAffinity),
    labelsAsked: labelsAskedBy({ required: nodeAffinity ?? [], preferred: [] }),
  };
}

/** The volumes of a pod that any plugin looks at; most pods have none. */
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

/** The claim's name; a StatefulSet's is `template-pod`, an ephemeral volume's `pod-volume`. */
export function claimNameOf(volume: Exclude<PodVolume, { kind: "disk" }>, podName: string): string {
  if (volume.kind === "claim") return volume.claimName;
  return volume.kind === "statefulSet" ? `${volume.name}-${podName}` : `${podName}-${volume.name}`;
}

/**
 * Makes the claims that the StatefulSet controller (before it makes a pod) and the ephemeral volume controller (after)
 * would make for the pod, where they are missing. Claims of a StatefulSet outlive their pod; those of ephemeral volumes
 * are the pod's own.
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

/** MatchTopologySelectorTerms: any term whose labels all have one of their values; an empty term matches nothing. */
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
