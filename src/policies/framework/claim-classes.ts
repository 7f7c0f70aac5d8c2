/** Finds the StorageClass of each of a pod's claims, whether or not the claim exists yet. */

import type { PodSpec } from "../../kube/api/pods.ts";
import { isSharedFileSystem, isZoneLabel } from "../../kube/api/provisioners.ts";
import { defaultClassOf } from "../../kube/api/storage.ts";
import { claimNameOf, podVolumesOf, type VolumeTable } from "./volumes.ts";

export interface ClassedClaim {
  readonly name: string;
  readonly className: string | undefined;
  /** Whether it asks for a ReadWriteMany volume that is not a block device. */
  readonly isSharedFileSystem: boolean;
  /** The zones in the node affinity of its volume. */
  readonly zones: readonly string[];
}

export function classedClaimsOf(
  { namespace, name }: { readonly namespace: string; readonly name: string },
  spec: PodSpec,
  table: VolumeTable,
): ClassedClaim[] {
  const defaultName = defaultClassOf(table.storageClasses)?.metadata.name;
  return podVolumesOf(spec).flatMap((volume) => {
    if (volume.kind === "disk") return [];
    const written = spec.volumes.find((one) => volume.kind !== "claim" && one.name === volume.name);
    const claim =
      table.claim(namespace, claimNameOf(volume, name)) ?? written?.ephemeral ?? written?.volumeClaimTemplate;
    if (claim === undefined) return [];
    const { storageClassName: className = defaultName, volumeName = "" } = claim.spec;
    const bound = table.volume(volumeName)?.object;
    const zones = (bound?.nodeAffinity ?? [])
      .flatMap(({ matchExpressions }) => matchExpressions)
      .flatMap(({ key, operator, values }) => (isZoneLabel(key) && operator === "In" ? values : []));
    return {
      name: claimNameOf(volume, name),
      className: bound?.storageClassName || className,
      isSharedFileSystem: isSharedFileSystem(claim.spec),
      zones,
    };
  });
}
