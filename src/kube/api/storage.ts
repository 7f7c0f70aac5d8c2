/** Persistent volumes, their claims, StorageClasses and the objects of CSI drivers. */
import type { Quantity } from "../../base/units/quantity.ts";
import type { Micros } from "../../base/units/time.ts";
import type { NodeSelectorTerm } from "./affinity.ts";
import type { LabelSelector, Labels, ObjectMeta } from "./metadata.ts";

export type AccessMode = "ReadWriteOnce" | "ReadOnlyMany" | "ReadWriteMany" | "ReadWriteOncePod";
export type VolumeMode = "Filesystem" | "Block";

/** The spec of a PersistentVolumeClaim. */
export interface ClaimSpec {
  readonly accessModes: readonly AccessMode[];
  /** spec.resources.requests.storage, or 0 if it is not set. */
  readonly storage: Quantity;
  /**
   * The claim's StorageClass. If it is undefined, admission sets the default StorageClass. An empty string
   * means that the claim has none.
   */
  readonly storageClassName?: string;
  readonly volumeMode: VolumeMode;
  readonly selector?: LabelSelector;
  readonly volumeName?: string;
}

export interface ClaimTemplate {
  readonly labels: Labels;
  readonly annotations: Labels;
  readonly spec: ClaimSpec;
}

export interface PersistentVolumeClaim {
  readonly kind: "PersistentVolumeClaim";
  readonly metadata: ObjectMeta;
  readonly spec: ClaimSpec;
  /**
   * The claim's phase, as read from a cluster snapshot. It is undefined for a plain manifest, which has no
   * status.
   */
  readonly phase?: "Pending" | "Bound" | "Lost";
}

/**
 * What the name of a provisioner or a CSI driver shows. For a claim that the input binds to a volume, the volume's traits apply,
 * and otherwise those of the class. The volumes that the scheduler provisions have none, because attaching reads only the input.
 */
export interface DriverTraits {
  /** Set for a network file system, and for block storage that the cluster replicates itself. No cloud attaches these. */
  readonly isNetworkStorage?: true;
  /** Set if a pod mounts the volumes without attaching them to its node. */
  readonly skipsAttach?: true;
}

export interface PersistentVolume extends DriverTraits {
  readonly kind: "PersistentVolume";
  readonly metadata: ObjectMeta;
  /** The volume's size (spec.capacity.storage). */
  readonly storage: Quantity;
  readonly accessModes: readonly AccessMode[];
  /** The volume's StorageClass. An empty string means that it has none. */
  readonly storageClassName: string;
  readonly volumeMode: VolumeMode;
  /** The claim that the volume is bound to or reserved for. */
  readonly claimRef?: { readonly namespace: string; readonly name: string; readonly uid: string };
  /** spec.nodeAffinity.required. If undefined, every node can mount the volume. */
  readonly nodeAffinity?: readonly NodeSelectorTerm[];
  readonly csi?: { readonly driver: string; readonly volumeHandle: string };
  readonly phase: "Available" | "Bound" | "Released" | "Failed" | "Pending";
}

/** A storage.k8s.io TopologySelectorTerm. Each of its labels must have one of the listed values. */
export type TopologySelectorTerm = readonly { readonly key: string; readonly values: readonly string[] }[];

export interface StorageClass extends DriverTraits {
  readonly kind: "StorageClass";
  readonly metadata: ObjectMeta;
  readonly provisioner: string;
  readonly volumeBindingMode: "Immediate" | "WaitForFirstConsumer";
  /**
   * The topologies in which volumes can be provisioned. A node must match one of these terms, and an empty
   * list allows all nodes.
   */
  readonly allowedTopologies: readonly TopologySelectorTerm[];
  /** Whether it is annotated as the default class, which is used for claims that name none. */
  readonly isDefault: boolean;
  /** Set if its volumes are replicated to a second zone, or can be attached in every zone of the region. */
  readonly replication?: "twoZones" | "allZones";
  /** Narrows `allZones` to the zones that a scenario declares. */
  readonly zones?: readonly string[];
  readonly replicas?: VolumeReplicas;
  /** Set if a volume has one replica, which is on the node of its pod. It cannot be attached elsewhere without that node. */
  readonly isOnNodeOfPod?: true;
  /** Set if the storage system can free a volume from a lost node, even if its settings do not let it. */
  readonly podDeletion?: PodDeletion;
  /** The settings of the product that `replicas` names. Only that product's files read them. */
  readonly productSettings?: object;
}

/** What the parameters of a class say about the replicas of a volume. */
export interface VolumeReplicas {
  /** The key of its rule in scenario/storage/volume-rules.ts: a folder of src/products, or a kind of cloud disk. */
  readonly product: string;
  readonly count: number;
  /** The zones among which the product chooses. An empty list allows all. */
  readonly zones: readonly string[];
  /** Whether the class lists zones, or demands another zone for each replica. */
  readonly namesPlaces: boolean;
}

/** How the controller of a storage system deletes terminating pods by force, on a node that is not Ready. */
export interface PodDeletion {
  /** It deletes only the pods of these owners, such as `StatefulSet` and `ReplicaSet`. */
  readonly ownerKinds: readonly string[];
  /** Its name as a client of the API. */
  readonly controller: string;
  /** No event marks the end of a grace period, so the controller notices it at the next resync of its informer. */
  readonly resyncUs: Micros;
  /** The random stream that gives the phase of that resync. Another name would change the results of a seed. */
  readonly resyncStream: string;
}

/** Whether the storage system frees a volume of the class from a lost node, if its pod has an owner of this kind. */
export function deletesPodsOf({ podDeletion }: StorageClass, ownerKind: string): boolean {
  return podDeletion?.ownerKinds.includes(ownerKind) === true;
}

/** Of several default classes, the newest applies, and then the first by name (GetDefaultClass in pkg/volume/util). */
export function defaultClassOf(classes: Iterable<StorageClass>): StorageClass | undefined {
  // A class without a timestamp has yet to be created.
  const createdMs = ({ metadata }: StorageClass): number =>
    Date.parse(metadata.creationTimestamp ?? "") || Number.MAX_SAFE_INTEGER;
  return [...classes]
    .filter(({ isDefault }) => isDefault)
    .sort((a, b) => createdMs(b) - createdMs(a) || (a.metadata.name < b.metadata.name ? -1 : 1))[0];
}

/**
 * Returns the zones of a disk in two zones: its pod's zone, and the next one by name (pickZonesFromTopology in
 * gcp-compute-persistent-disk-csi-driver).
 */
export function withReplicaZone(zone: string, zones: Iterable<string>): string[] {
  const others = [...new Set(zones)].filter((one) => one !== zone).sort();
  const next = others.find((one) => one > zone) ?? others[0];
  return next === undefined ? [zone] : [zone, next];
}

/** The CSI drivers that are registered on the node of the same name. */
export interface CSINode {
  readonly kind: "CSINode";
  readonly metadata: ObjectMeta;
  readonly drivers: readonly {
    readonly name: string;
    readonly topologyKeys: readonly string[];
    /** allocatable.count, the maximum number of attached volumes; undefined means no limit. */
    readonly volumesMax?: number;
  }[];
}

export interface CSIDriver {
  readonly kind: "CSIDriver";
  readonly metadata: ObjectMeta;
  /** Whether the driver publishes its free capacity as CSIStorageCapacity objects (spec.storageCapacity). */
  readonly storageCapacity: boolean;
  /** Set if a pod with one of the driver's volumes may only go to a node whose CSINode lists the driver. */
  readonly preventPodSchedulingIfMissing?: true;
}

/** The capacity that a driver can still provision for a StorageClass in one topology segment. */
export interface CSIStorageCapacity {
  readonly kind: "CSIStorageCapacity";
  readonly metadata: ObjectMeta;
  readonly storageClassName: string;
  /** The nodes that can access the storage. If undefined, no node can. */
  readonly nodeTopology?: LabelSelector;
  /**
   * The largest possible volume: maximumVolumeSize if set, otherwise capacity; undefined if neither is set.
   */
  readonly volumeMax?: Quantity;
}

export interface VolumeAttachment {
  readonly kind: "VolumeAttachment";
  readonly metadata: ObjectMeta;
  readonly attacher: string;
  readonly nodeName: string;
  readonly persistentVolumeName?: string;
}

/** The storage-related kinds. */
export type VolumeObject =
  | PersistentVolumeClaim
  | PersistentVolume
  | StorageClass
  | CSINode
  | CSIDriver
  | CSIStorageCapacity
  | VolumeAttachment;
