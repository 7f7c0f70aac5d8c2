/**
 * The in-tree volume plugins that have been migrated to CSI drivers, as kube-scheduler v1.34 treats them
 * (isCSIMigrationOn in nodevolumelimits; csi-translation-lib).
 */
const DRIVERS: ReadonlyMap<string, string> = new Map([
  ["kubernetes.io/aws-ebs", "ebs.csi.aws.com"],
  ["kubernetes.io/gce-pd", "pd.csi.storage.gke.io"],
  ["kubernetes.io/azure-disk", "disk.csi.azure.com"],
  ["kubernetes.io/cinder", "cinder.csi.openstack.org"],
  ["kubernetes.io/portworx-volume", "pxd.portworx.com"],
]);

/**
 * Returns the CSI driver for a StorageClass's provisioner, which is the provisioner itself unless it was
 * migrated.
 */
export function driverOf(provisioner: string): string {
  return DRIVERS.get(provisioner) ?? provisioner;
}

/**
 * The migrated PersistentVolume sources: the source's field, its in-tree plugin, and the field that
 * identifies the volume.
 */
export const MIGRATED_SOURCES = [
  ["awsElasticBlockStore", "kubernetes.io/aws-ebs", "volumeID"],
  ["gcePersistentDisk", "kubernetes.io/gce-pd", "pdName"],
  ["azureDisk", "kubernetes.io/azure-disk", "diskURI"],
  ["cinder", "kubernetes.io/cinder", "volumeID"],
  ["portworxVolume", "kubernetes.io/portworx-volume", "volumeID"],
] as const;

/** Converts an in-tree volume id to a CSI volume handle, for example `aws://us-east-1a/vol-1` to `vol-1`. */
export function handleOf(name: string): string {
  return name.startsWith("aws://") ? name.slice(name.lastIndexOf("/") + 1) : name;
}
