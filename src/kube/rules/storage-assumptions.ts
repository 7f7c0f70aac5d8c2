import { driverOf } from "../api/migrated-volumes.ts";
import type { KubernetesObject } from "../api/objects.ts";
import { isNodeLocal, isZonal } from "../api/provisioners.ts";
import { defaultClassOf } from "../api/storage.ts";
import { podSpecOf } from "./workload-kinds.ts";

/**
 * Names the Immediate classes from which `users` need new volumes, although nothing in `objects` tells where those
 * volumes can be attached.
 */
export function storageAssumptions(objects: readonly KubernetesObject[], users = objects): string[] {
  const classes = objects.filter((one) => one.kind === "StorageClass");
  const unknown = classes.filter(
    (one) =>
      one.volumeBindingMode === "Immediate" &&
      one.provisioner !== "kubernetes.io/no-provisioner" &&
      one.replication === undefined &&
      one.allowedTopologies.length === 0 &&
      !isNodeLocal(one.provisioner) &&
      !one.isOnNodeOfPod &&
      !isZonal(one),
  );
  if (unknown.length === 0) return [];
  const registered = new Set(
    objects.flatMap((one) => (one.kind === "CSINode" ? one.drivers.map(({ name }) => name) : [])),
  );
  const defaultName = defaultClassOf(classes)?.metadata.name;
  const claims = users.flatMap((one) => {
    if (one.kind === "PersistentVolumeClaim") return one.phase === undefined ? one.spec : [];
    // An object of a snapshot has a UID, and its claims exist already.
    const volumes = one.metadata.uid === "" ? podSpecOf(one)?.volumes : undefined;
    return volumes?.flatMap((volume) => (volume.ephemeral ?? volume.volumeClaimTemplate)?.spec ?? []) ?? [];
  });
  const used = new Set(
    claims.flatMap((one) => (one.volumeName ? [] : (one.storageClassName ?? defaultName))),
  );
  return unknown
    .filter(({ metadata, provisioner }) => used.has(metadata.name) && !registered.has(driverOf(provisioner)))
    .map(
      ({ metadata, provisioner }) =>
        `volumes of StorageClass ${metadata.name} work in every zone, because it is not known whether ${provisioner} is zonal (if it is, list the zones in allowedTopologies)`,
    );
}
