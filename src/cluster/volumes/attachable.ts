/**
 * Determines which volumes of a pod attach to one node at a time. They must be detached from a failed node
 * before the pod can start elsewhere.
 */

import type { KubernetesObject } from "../../kube/api/objects.ts";
import { isCloudDisk } from "../../kube/api/provisioners.ts";
import {
  type AccessMode,
  type ClaimSpec,
  defaultClassOf,
  type StorageClass,
} from "../../kube/api/storage.ts";
import { claimNameOf, podVolumesOf, VolumeTable } from "../../policies/framework/volumes.ts";
import type { PodRecord } from "../store/records.ts";

/** The access modes that allow only one node at a time. */
const EXCLUSIVE: readonly AccessMode[] = ["ReadWriteOnce", "ReadWriteOncePod"];

/** With `ownNode`, the storage needs the node that the volume is attached to, because the only replica is there. */
type Attacher = "none" | "provider" | "storage" | "ownNode";

export class AttachableVolumes {
  readonly #objects: VolumeTable;
  readonly #defaultClass: StorageClass | undefined;
  /** What attaches the volume of each claim, by `namespace/name`. */
  readonly #cache = new Map<string, Attacher>();
  readonly #declaredClasses: readonly string[];

  constructor(objects: readonly KubernetesObject[], declaredClasses: readonly string[] = []) {
    this.#declaredClasses = declaredClasses;
    this.#objects = VolumeTable.of(objects);
    this.#defaultClass = defaultClassOf(this.#objects.storageClasses);
  }

  /** Returns the claims of the pod's attachable volumes, as `namespace/name`. */
  of({ namespace, name: podName, template: { spec } }: PodRecord): string[] {
    if (spec.volumes.length === 0) return [];
    const claims: string[] = [];
    for (const volume of podVolumesOf(spec)) {
      if (volume.kind === "disk") continue;
      const name = claimNameOf(volume, podName);
      const key = `${namespace}/${name}`;
      let attacher = this.#cache.get(key);
      if (attacher === undefined) {
        const podVolume = spec.volumes.find((one) => volume.kind !== "claim" && one.name === volume.name);
        const template = podVolume?.ephemeral ?? podVolume?.volumeClaimTemplate;
        attacher = this.#attacherOf(this.#objects.claim(namespace, name)?.spec ?? template?.spec);
        this.#cache.set(key, attacher);
      }
      if (attacher !== "none") claims.push(key);
    }
    return claims;
  }

  needsProvider(claim: string): boolean {
    return this.#cache.get(claim) === "provider";
  }

  needsOwnNode(claim: string): boolean {
    return this.#cache.get(claim) === "ownNode";
  }

  #attacherOf(claim: ClaimSpec | undefined): Attacher {
    if (claim === undefined || !claim.accessModes.every((mode) => EXCLUSIVE.includes(mode))) return "none";
    const volume = claim.volumeName === undefined ? undefined : this.#objects.volume(claim.volumeName);
    const storageClass =
      claim.storageClassName === undefined
        ? this.#defaultClass
        : this.#objects.storageClass(claim.storageClassName);
    // A statically provisioned volume without a CSI driver is taken to be a network share or a directory.
    const driver = volume === undefined ? storageClass?.provisioner : volume.object.csi?.driver;
    const { skipsAttach, isNetworkStorage } = volume?.object ?? storageClass ?? {};
    if (driver === undefined || skipsAttach) return "none";
    const className = volume?.object.storageClassName ?? storageClass?.metadata.name ?? "";
    const isDeclared = this.#declaredClasses.includes(className);
    if (!isDeclared && this.#objects.storageClass(className)?.isOnNodeOfPod) return "ownNode";
    const isArray = isDeclared && !isCloudDisk(driver);
    return isArray || isNetworkStorage ? "storage" : "provider";
  }
}
