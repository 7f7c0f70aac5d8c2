/** What is known about where the volumes of well-known provisioners can be attached. */
import { driverOf } from "./migrated-volumes.ts";
import type { ClaimSpec, StorageClass } from "./storage.ts";

/** The CSI drivers of cloud disks, which exist in one zone unless a parameter of their class says otherwise. */
const ZONAL_DISKS: readonly string[] = [
  "ebs.csi.aws.com",
  "ebs.csi.eks.amazonaws.com",
  "pd.csi.storage.gke.io",
  "disk.csi.azure.com",
  "cinder.csi.openstack.org",
  "diskplugin.csi.alibabacloud.com",
  "com.tencent.cloud.csi.cbs",
  "blockvolume.csi.oraclecloud.com",
  "vpc.block.csi.ibm.io",
  "csi.hetzner.cloud",
  "csi.scaleway.com",
];

/** These create a volume on the disk of one node, and give it a node affinity to that node. */
const NODE_LOCAL: readonly string[] = [
  "rancher.io/local-path",
  "microk8s.io/hostpath",
  "hostpath.csi.k8s.io",
  "topolvm.io",
  "openebs.io/local",
  "local.csi.openebs.io",
  "zfs.csi.openebs.io",
];

/** The drivers of network file systems. Each storage system in src/products names its own. */
const NETWORK_FILE_SYSTEMS =
  /\b(?:nfs|smb|glusterfs|efs|fsx|filestore|azure-file)\b|^file\.csi\.azure\.com$/i;

/**
 * Provisioners whose volumes are network file systems or local disks. According to each project's own
 * manifests, their CSIDriver has `attachRequired: false`, or they are not CSI drivers.
 */
const NOT_ATTACHED: readonly string[] = [
  "kubernetes.io/no-provisioner",
  "k8s.io/minikube-hostpath",
  "nfs.csi.k8s.io",
  "smb.csi.k8s.io",
  "efs.csi.aws.com",
  "fsx.csi.aws.com",
  "file.csi.azure.com",
  "filestore.csi.storage.gke.io",
];
/** NFS provisioners have many different names, which all contain "nfs". */
const NFS = /\bnfs\b/i;

/** The provisioner of a placeholder for an unknown class. It creates a disk in one zone. */
export const ASSUMED_PROVISIONER = "example.com/disk";

/**
 * The provisioner of a placeholder for an unknown class that has ReadWriteMany claims. A disk cannot serve those, so they get a
 * file share. The other claims of the class get a disk in one zone.
 */
export const DISK_OR_SHARE_PROVISIONER = "example.com/disk-or-share";

export function isAssumedProvisioner(provisioner: string): boolean {
  return provisioner === ASSUMED_PROVISIONER || provisioner === DISK_OR_SHARE_PROVISIONER;
}

type Access = Pick<ClaimSpec, "accessModes" | "volumeMode">;

/** Whether pods on several nodes can write to the files of this claim or volume. */
export function isSharedFileSystem({ accessModes, volumeMode }: Access): boolean {
  return accessModes.includes("ReadWriteMany") && volumeMode === "Filesystem";
}

/** Returns the zones that the class gives to this claim or volume, if they are more than one. */
export function replicationOf(
  storageClass: StorageClass | undefined,
  access: Access,
): StorageClass["replication"] {
  const isShare = storageClass?.provisioner === DISK_OR_SHARE_PROVISIONER && isSharedFileSystem(access);
  return isShare ? "allZones" : storageClass?.replication;
}

/** Returns the place to which a new volume of the class is known to be tied, if it is one node or one zone. */
export function volumeScopeOf(storageClass: StorageClass, access: Access): "node" | "zone" | undefined {
  const { provisioner } = storageClass;
  if (isNodeLocal(provisioner)) return "node";
  const isDisk = isCloudDisk(provisioner) || isAssumedProvisioner(provisioner);
  return isDisk && replicationOf(storageClass, access) === undefined ? "zone" : undefined;
}

/** Whether the volumes are on one NFS server that only the settings of the provisioner name, as with nfs-subdir-external-provisioner. */
export function hasUnnamedNfsServer(provisioner: string): boolean {
  return NFS.test(provisioner) && !/\bcsi\b/.test(provisioner);
}

/**
 * Whether the provisioner's only pod is itself the NFS server. The chart of kubernetes-sigs/nfs-ganesha-server-and-external-provisioner
 * names it `cluster.local/RELEASE-nfs-server-provisioner`, and its docs/deployment.md allows one replica.
 */
export function isNfsServerPod(provisioner: string): boolean {
  return /\bnfs-(?:server-provisioner|ganesha)\b/.test(provisioner);
}

export function needsNoAttach(provisioner: string): boolean {
  return isNodeLocal(provisioner) || NOT_ATTACHED.includes(provisioner) || NFS.test(provisioner);
}

export function isNetworkFileSystem(provisioner: string): boolean {
  return NETWORK_FILE_SYSTEMS.test(provisioner);
}

export function isNodeLocal(provisioner: string): boolean {
  return NODE_LOCAL.includes(provisioner);
}

export function isCloudDisk(provisioner: string): boolean {
  return ZONAL_DISKS.includes(driverOf(provisioner));
}

/** Whether a new volume of the class is known to be created in particular zones. */
export function isZonal({ provisioner, replication }: StorageClass): boolean {
  return replication === undefined ? isCloudDisk(provisioner) : replication === "twoZones";
}

/** Whether neither the provisioner nor the class tells where its volumes can be attached. */
export function hasUnknownTopology(storageClass: StorageClass): boolean {
  const { provisioner, replication, allowedTopologies, isOnNodeOfPod } = storageClass;
  return (
    provisioner !== "kubernetes.io/no-provisioner" &&
    replication === undefined &&
    allowedTopologies.length === 0 &&
    !isNodeLocal(provisioner) &&
    !isOnNodeOfPod &&
    !isZonal(storageClass)
  );
}

/** A driver that serves a ReadWriteMany claim creates no disk, so its volume is not taken to be in the zone of the first pod. */
export function isShareOfUnknownDriver(storageClass: StorageClass, access: Access): boolean {
  const isKnown = storageClass.isNetworkStorage === true || isAssumedProvisioner(storageClass.provisioner);
  return isSharedFileSystem(access) && !isKnown && hasUnknownTopology(storageClass);
}

/** Whether a label is the well-known zone label or a driver's own, such as `topology.gke.io/zone`. */
export function isZoneLabel(key: string): boolean {
  return key.endsWith("/zone");
}
