/**
 * Kubernetes' own volume plugins whose work CSI drivers do since: those of which kube-scheduler v1.34 takes migration to be on
 * (nodevolumelimits, isCSIMigrationOn; csi-translation-lib).
 */
const DRIVERS: ReadonlyMap<string, string> = new Map([
  ["kubernetes.io/aws-ebs", "ebs.csi.aws.com"],
  ["kubernetes.io/gce-pd", "pd.csi.storage.gke.io"],
  ["kubernetes.io/azure-disk", "disk.csi.azure.com"],
  ["kubernetes.io/cinder", "cinder.csi.openstack.org"],
  ["kubernetes.io/portworx-volume", "pxd.portworx.com"],
]);

/** The driver that serves a class' provisioner: it itself, unless another took over. */
export function driverOf(provisioner: string): string {
  return DRIVERS.get(provisioner) ?? provisioner;
}

/** Sources of a persistent volume that a driver took over: field, plugin, and the field that names the volume. */
export const MIGRATED_SOURCES = [
  ["awsElasticBlockStore", "kubernetes.io/aws-ebs", "volumeID"],
  ["gcePersistentDisk", "kubernetes.io/gce-pd", "pdName"],
  ["azureDisk", "kubernetes.io/azure-disk", "diskURI"],
  ["cinder", "kubernetes.io/cinder", "volumeID"],
  ["portworxVolume", "kubernetes.io/portworx-volume", "volumeID"],
] as const;

/** The driver's handle of a volume called so: `aws://us-east-1a/vol-1` is `vol-1`. */
export function handleOf(name: string): string {
  return name.startsWith("aws://") ? name.slice(name.lastIndexOf("/") + 1) : name;
}
