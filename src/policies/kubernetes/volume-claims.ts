/** Looks up a pod's claims for the volume plugins, and finds a persistent volume that matches a claim. */

import { compileLabelSelector } from "../../kube/api/selectors.ts";
import type { PersistentVolume, PersistentVolumeClaim } from "../../kube/api/storage.ts";
import type { PodInfo, PodVolume } from "../framework/pod-info.ts";
import type { NodeInfo } from "../framework/view.ts";
import { claimNameOf, type VolumeInfo, type VolumesView } from "../framework/volumes.ts";

/**
 * The annotation that the volume controller sets once both sides of a binding are written
 * (storagehelpers.AnnBindCompleted).
 */
export const BIND_COMPLETED = "pv.kubernetes.io/bind-completed";
/**
 * The annotation that names the node for which a claim is to be provisioned (storagehelpers.AnnSelectedNode).
 */
export const SELECTED_NODE = "volume.kubernetes.io/selected-node";
/** The provisioner of a class whose volumes are created manually (storagehelpers.NotSupportedProvisioner). */
export const NO_PROVISIONER = "kubernetes.io/no-provisioner";

export type ClaimVolume = Exclude<PodVolume, { readonly kind: "disk" }>;

/** A pod's claims, sorted by what they need. */
export interface PodClaims {
  readonly bound: readonly PersistentVolumeClaim[];
  /** The unbound WaitForFirstConsumer claims, smallest request first. */
  readonly delayed: readonly PersistentVolumeClaim[];
  /** For each claim in `delayed`, the volumes whose claimRef names it. */
  readonly preBound: ReadonlyMap<PersistentVolumeClaim, readonly VolumeInfo[]>;
}

export function isClaim(volume: PodVolume): volume is ClaimVolume {
  return volume.kind !== "disk";
}

/**
 * Returns true for a volume that names a persistentVolumeClaim. An ephemeral volume's claim is not named in
 * the pod spec.
 */
export function isNamedClaim(volume: PodVolume): volume is ClaimVolume {
  return volume.kind === "claim" || volume.kind === "statefulSet";
}

/**
 * Returns the claim name and the claim for each of the pod's volumes that `wanted` accepts. A claim is
 * undefined if it does not exist.
 */
export function claimsOf(
  volumes: VolumesView,
  pod: PodInfo,
  wanted: (volume: PodVolume) => volume is ClaimVolume,
): {
  readonly name: string;
  readonly ephemeral: boolean;
  readonly claim: PersistentVolumeClaim | undefined;
}[] {
  const { namespace, volumes: ofPod } = pod.shape;
  return ofPod.filter(wanted).map((volume) => {
    const name = claimNameOf(volume, pod.name);
    return { name, ephemeral: volume.kind === "ephemeral", claim: volumes.claim(namespace, name) };
  });
}

export function notFound(claimName: string): string {
  return `persistentvolumeclaim "${claimName}" not found`;
}

/**
 * Returns an error message if the pod does not own the ephemeral volume's claim, and otherwise undefined
 * (ephemeral.VolumeIsForPod).
 */
export function whyNotOwned(claim: PersistentVolumeClaim, pod: PodInfo): string | undefined {
  const { name, namespace, ownerReferences } = claim.metadata;
  const owned = ownerReferences.some(
    (owner) => owner.controller && owner.kind === "Pod" && owner.name === pod.name,
  );
  if (owned) return undefined;
  return `PVC ${namespace}/${name} was not created for pod ${namespace}/${pod.name} (pod is not owner)`;
}

export function classOf(claim: PersistentVolumeClaim): string {
  return claim.spec.storageClassName ?? "";
}

/** Returns true if the claim names its volume and the binding is complete. */
export function isFullyBound({ metadata, spec }: PersistentVolumeClaim): boolean {
  return spec.volumeName !== undefined && Object.hasOwn(metadata.annotations, BIND_COMPLETED);
}

/** Returns true if the volume is bound or pre-bound to the claim. */
export function isForClaim({ claimRef }: PersistentVolume, { metadata }: PersistentVolumeClaim): boolean {
  if (claimRef === undefined) return false;
  if (claimRef.name !== metadata.name || claimRef.namespace !== metadata.namespace) return false;
  return claimRef.uid === "" || claimRef.uid === metadata.uid;
}

/**
 * Returns the volumes of the claim's class whose claimRef names the claim. The claim can only get one of
 * these or an unclaimed volume.
 */
export function preBoundVolumes(volumes: VolumesView, claim: PersistentVolumeClaim): readonly VolumeInfo[] {
  const { namespace, name } = claim.metadata;
  return volumes
    .volumesKeptFor(namespace, name)
    .filter(({ object }) => object.storageClassName === classOf(claim));
}

/**
 * Returns the volume that is pre-bound to the claim, or else the smallest matching one (FindMatchingVolume in
 * component-helpers). A volume matches if it is large enough, available and accessible from the node, and has
 * the claim's volume mode, class, access modes and labels. Returns undefined if there is none, or if the node
 * cannot access the pre-bound volume.
 *
 * The volume controller calls this without a node. If `delayed` is set, it then considers only pre-bound
 * volumes and leaves the rest to the scheduler.
 */
export function findMatchingVolume(
  claim: PersistentVolumeClaim,
  candidates: readonly VolumeInfo[],
  node: NodeInfo | undefined,
  excluded: ReadonlySet<VolumeInfo>,
  delayed: boolean,
): VolumeInfo | undefined {
  const { storage, volumeMode, selector, accessModes } = claim.spec;
  const selects = selector === undefined ? () => true : compileLabelSelector(selector);
  let smallest: VolumeInfo | undefined;
  for (const candidate of candidates) {
    const { object } = candidate;
    if (excluded.has(candidate) || (object.claimRef !== undefined && !isForClaim(object, claim))) continue;
    if (object.storage < storage || object.volumeMode !== volumeMode) continue;
    if (object.metadata.deletionTimestamp !== undefined) continue;
    const isAccessible = node === undefined || candidate.reaches(node);
    if (isForClaim(object, claim)) return isAccessible ? candidate : undefined;
    if (node === undefined && delayed) continue;
    if (object.phase !== "Available" || object.storageClassName !== classOf(claim)) continue;
    if (!isAccessible || !selects(object.metadata.labels)) continue;
    if (!accessModes.every((mode) => object.accessModes.includes(mode))) continue;
    if (smallest === undefined || object.storage < smallest.object.storage) smallest = candidate;
  }
  return smallest;
}
