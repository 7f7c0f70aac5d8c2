import { driverOf } from "../api/migrated-volumes.ts";
import type { KubernetesObject } from "../api/objects.ts";
import { hasUnknownTopology, isShareOfUnknownDriver } from "../api/provisioners.ts";
import { defaultClassOf } from "../api/storage.ts";
import { podSpecOf } from "./workload-kinds.ts";

/**
 * Names the classes from which `users` get volumes that work in every zone, although nothing in `objects` tells where
 * those can be attached. These are all volumes of an Immediate class, and the file shares of any other.
 */
export function storageAssumptions(objects: readonly KubernetesObject[], users = objects): string[] {
  const classes = objects.filter((one) => one.kind === "StorageClass");
  const unknown = classes.filter(hasUnknownTopology);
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
  const unbound = claims.filter(({ volumeName }) => !volumeName);
  return unknown.flatMap((storageClass) => {
    const { metadata, provisioner, volumeBindingMode } = storageClass;
    const isImmediate = volumeBindingMode === "Immediate";
    const isUsed = unbound
      .filter(({ storageClassName = defaultName }) => storageClassName === metadata.name)
      .some((claim) => isImmediate || isShareOfUnknownDriver(storageClass, claim));
    if (!isUsed || registered.has(driverOf(provisioner))) return [];
    return `${isImmediate ? "" : "ReadWriteMany "}volumes of StorageClass ${metadata.name} work in every zone, because it is not known whether ${provisioner} is zonal (if it is, list the zones in allowedTopologies)`;
  });
}
