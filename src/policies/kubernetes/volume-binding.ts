import type { MissingClass, SchedulerReason } from "../../base/metrics/pending-reasons.ts";
import type { PersistentVolumeClaim, StorageClass } from "../../kube/api/storage.ts";
import { VolumeBindingRule } from "../fast/plugins/volume-rule.ts";
import { type Rejection, unresolvable } from "../framework/decision.ts";
import type { Plugin, PluginFactory } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import { SKIP } from "../framework/skip.ts";
import type { NodeInfo } from "../framework/view.ts";
import { topologyAllows, type VolumeInfo, type VolumesView } from "../framework/volumes.ts";
import {
  claimsOf,
  classOf,
  findMatchingVolume,
  isClaim,
  isFullyBound,
  NO_PROVISIONER,
  notFound,
  type PodClaims,
  preBoundVolumes,
  SELECTED_NODE,
  whyNotOwned,
} from "./volume-claims.ts";

const NAME = "VolumeBinding";

const UNBOUND = "pod has unbound immediate PersistentVolumeClaims";
const NODE_CONFLICT: SchedulerReason = {
  code: "volumeZone",
  reason: "node(s) didn't match PersistentVolume's node affinity",
};
const BIND_CONFLICT: SchedulerReason = {
  code: "noVolume",
  reason: "node(s) didn't find available persistent volumes to bind",
};
const NO_SPACE: SchedulerReason = { code: "noVolume", reason: "node(s) did not have enough free storage" };
const VOLUME_MISSING: SchedulerReason = {
  code: "claim",
  reason: "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)",
};

/**
 * VolumeBinding of kube-scheduler v1.34. The node must be able to mount the pod's bound volumes. Each
 * WaitForFirstConsumer claim needs a matching volume on the node, or a provisioner that can create one there.
 * Immediate claims must already be bound. The plugin does not score, because that is behind a feature gate
 * that is off by default.
 */
export const volumeBinding: PluginFactory = {
  name: NAME,
  description:
    "Rejects nodes that cannot access the pod's volumes, or where its unbound claims cannot be satisfied.",
  origin: "kubernetes",
  create() {
    const plugin = create();
    return { ...plugin, grouped: new VolumeBindingRule(plugin) };
  },
};

/** The bindings and provisioning that the pod's WaitForFirstConsumer claims would get on a node. */
export interface PodVolumes {
  readonly bindings: readonly { readonly claim: PersistentVolumeClaim; readonly volume: VolumeInfo }[];
  readonly provisions: readonly PersistentVolumeClaim[];
}

function create(): Plugin<PodClaims> {
  const rejections = new Map<string, Rejection>();
  const rejectionFor = (reasons: readonly SchedulerReason[]) => {
    const key = reasons.map(({ reason }) => reason).join();
    return rejections.getOrInsertComputed(key, () => unresolvable(NAME, ...reasons));
  };
  return {
    name: NAME,
    dependsOn: "cluster",
    preFilter(view, pod) {
      if (view.volumes === undefined || !pod.shape.volumes.some(isClaim)) return SKIP;
      const sorted = classifyClaims(view.volumes, pod);
      if (typeof sorted !== "string") return { kind: "state", state: sorted };
      const missingClass = sorted === UNBOUND ? missingClassOf(view.volumes, pod) : undefined;
      const reason = { code: "claim", reason: sorted, ...(missingClass && { missingClass }) } as const;
      return { kind: "reject", rejection: unresolvable(NAME, reason) };
    },
    filter(view, _pod, node, claims) {
      if (view.volumes === undefined) return undefined;
      const found = findPodVolumes(view.volumes, claims, view.node(node));
      return Array.isArray(found) ? rejectionFor(found) : undefined;
    },
    requeueOn: [
      "StorageClassAdd",
      "PersistentVolumeClaimAdd",
      "PersistentVolumeClaimUpdate",
      "PersistentVolumeAdd",
      "PersistentVolumeUpdate",
      "NodeAdd",
      "NodeLabelUpdate",
      "CSINodeAdd",
    ],
  };
}

/**
 * Sorts the pod's claims into bound claims and unbound WaitForFirstConsumer claims (`delayed`). If the pod
 * cannot be scheduled on any node, for example because a claim is missing, it returns the reason instead.
 */
export function classifyClaims(volumes: VolumesView, pod: PodInfo): PodClaims | string {
  const claims: PersistentVolumeClaim[] = [];
  for (const { name, ephemeral, claim } of claimsOf(volumes, pod, isClaim)) {
    const obstacle = whyUnusable(name, ephemeral, claim, pod);
    if (obstacle !== undefined) return obstacle;
    if (claim !== undefined) claims.push(claim);
  }
  const unbound = claims.filter((claim) => !isFullyBound(claim));
  const isDelayed = (claim: PersistentVolumeClaim) =>
    claim.spec.volumeName === undefined &&
    volumes.storageClass(classOf(claim))?.volumeBindingMode === "WaitForFirstConsumer";
  if (!unbound.every(isDelayed)) return UNBOUND;
  const bySize = (a: PersistentVolumeClaim, b: PersistentVolumeClaim) =>
    a.spec.storage < b.spec.storage ? -1 : a.spec.storage > b.spec.storage ? 1 : 0;
  return {
    bound: claims.filter(isFullyBound),
    delayed: unbound.sort(bySize),
    preBound: new Map(unbound.map((claim) => [claim, preBoundVolumes(volumes, claim)])),
  };
}

function missingClassOf(volumes: VolumesView, pod: PodInfo): MissingClass | undefined {
  const classes = [...volumes.storageClasses];
  for (const { claim } of claimsOf(volumes, pod, isClaim)) {
    if (claim === undefined || claim.spec.volumeName !== undefined) continue;
    const wanted = claim.spec.storageClassName;
    if (
      classes.some(({ metadata, isDefault }) => (wanted === undefined ? isDefault : metadata.name === wanted))
    )
      continue;
    return {
      ...(wanted !== undefined && { wanted }),
      existing: classes.map((one) => one.metadata.name).sort(),
    };
  }
  return undefined;
}

function whyUnusable(
  name: string,
  ephemeral: boolean,
  claim: PersistentVolumeClaim | undefined,
  pod: PodInfo,
): string | undefined {
  if (claim === undefined) {
    return ephemeral
      ? `waiting for ephemeral volume controller to create the persistentvolumeclaim "${name}"`
      : notFound(name);
  }
  if (claim.phase === "Lost") {
    const { volumeName = "" } = claim.spec;
    return `persistentvolumeclaim "${name}" bound to non-existent persistentvolume "${volumeName}"`;
  }
  if (claim.metadata.deletionTimestamp !== undefined) {
    return `persistentvolumeclaim "${name}" is being deleted`;
  }
  return ephemeral ? whyNotOwned(claim, pod) : undefined;
}

/**
 * Returns the volumes that the pod's unbound claims would be bound to on this node and the claims that would
 * be provisioned, or the reasons why the node is infeasible (FindPodVolumes in binder.go).
 */
export function findPodVolumes(
  volumes: VolumesView,
  { bound, delayed, preBound }: PodClaims,
  node: NodeInfo,
): PodVolumes | SchedulerReason[] {
  const reasons = boundConflicts(volumes, bound, node);
  const conflict = [...reasons.filter((reason) => reason === NODE_CONFLICT), BIND_CONFLICT];
  const others = reasons.filter((reason) => reason !== NODE_CONFLICT);
  const bindings: { claim: PersistentVolumeClaim; volume: VolumeInfo }[] = [];
  const provisions: PersistentVolumeClaim[] = [];
  const unmatched: PersistentVolumeClaim[] = [];
  // A claim that is being provisioned for another node rejects this node immediately.
  const selected = (claim: PersistentVolumeClaim) => claim.metadata.annotations[SELECTED_NODE];
  if (delayed.some((claim) => selected(claim) !== undefined && selected(claim) !== node.name)) {
    return [...conflict, ...others];
  }
  const chosen = new Set<VolumeInfo>();
  for (const claim of delayed) {
    if (selected(claim) !== undefined) {
      provisions.push(claim);
      continue;
    }
    const candidates = [...(preBound.get(claim) ?? []), ...volumes.unclaimedVolumes(classOf(claim), node)];
    const volume = findMatchingVolume(claim, candidates, node, chosen, true);
    if (volume === undefined) unmatched.push(claim);
    else {
      chosen.add(volume);
      bindings.push({ claim, volume });
    }
  }
  provisions.push(...unmatched);
  // The first claim that cannot be provisioned determines the reason.
  for (const claim of provisions) {
    const storageClass = volumes.storageClass(classOf(claim));
    if (!mayProvision(storageClass, node)) return [...conflict, ...others];
    if (hasEnoughCapacity(volumes, claim, storageClass, node)) continue;
    return [...reasons.filter((reason) => reason === NODE_CONFLICT), NO_SPACE, ...others];
  }
  return reasons.length > 0 ? reasons : { bindings, provisions };
}

/** Checks the bound claims, and stops at the first conflict. */
function boundConflicts(
  volumes: VolumesView,
  bound: readonly PersistentVolumeClaim[],
  node: NodeInfo,
): SchedulerReason[] {
  for (const { spec } of bound) {
    const volume = volumes.volume(spec.volumeName ?? "");
    if (volume === undefined) return [VOLUME_MISSING];
    if (!volume.reaches(node)) return [NODE_CONFLICT];
  }
  return [];
}

function mayProvision(storageClass: StorageClass | undefined, node: NodeInfo): storageClass is StorageClass {
  if (storageClass === undefined) return false;
  const { provisioner } = storageClass;
  return provisioner !== "" && provisioner !== NO_PROVISIONER && topologyAllows(storageClass, node.labels);
}

/**
 * Returns true if the CSI driver reports enough storage capacity for the claim at this node. It also returns
 * true if the driver does not report capacity at all, which is common (hasEnoughCapacity in binder.go).
 */
function hasEnoughCapacity(
  volumes: VolumesView,
  { spec }: PersistentVolumeClaim,
  { metadata, provisioner }: StorageClass,
  node: NodeInfo,
): boolean {
  if (volumes.csiDriver(provisioner)?.storageCapacity !== true) return true;
  return volumes
    .roomFor(metadata.name)
    .some(
      ({ object: { volumeMax }, isFor }) =>
        volumeMax !== undefined && volumeMax >= spec.storage && isFor(node.labels),
    );
}
