import type { InTreeDisk } from "../../kube/api/pods.ts";
import type { SchedulerCache } from "../framework/cache.ts";
import { type Rejection, resolvable, unresolvable } from "../framework/decision.ts";
import { observePods } from "../framework/observe-pods.ts";
import type { Plugin, PluginFactory } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import { SKIP } from "../framework/skip.ts";
import type { SchedulerView } from "../framework/view.ts";
import { claimNameOf } from "../framework/volumes.ts";
import { claimsOf, isNamedClaim, notFound } from "./volume-claims.ts";

const NAME = "VolumeRestrictions";

const DISK_CONFLICT = resolvable(NAME, { code: "volumeInUse", reason: "node(s) had no available disk" });

const CLAIM_IN_USE = resolvable(NAME, {
  code: "volumeInUse",
  reason:
    "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod",
});

/**
 * VolumeRestrictions of kube-scheduler v1.34. Two pods on one node cannot mount the same disk unless both
 * mount it read-only. An EBS volume cannot be shared even then. A ReadWriteOncePod claim can be used by only
 * one pod in the whole cluster.
 *
 * If two pods already share a ReadWriteOncePod claim, preemption counts two uses. kube-scheduler counts one.
 */
export const volumeRestrictions: PluginFactory = {
  name: NAME,
  description:
    "Rejects nodes with a conflicting disk mount, and all nodes while a ReadWriteOncePod claim is in use.",
  origin: "kubernetes",
  create: (_args, { cache }) => create(cache),
};

interface RestrictionsState {
  readonly disks: readonly InTreeDisk[];
  /** Names of the pod's ReadWriteOncePod claims. */
  readonly claims: ReadonlySet<string>;
  /**
   * How often assigned pods use these claims. kube-scheduler initially counts each claim that is in use only
   * once, however many pods use it.
   */
  uses: number;
}

function create(cache: SchedulerCache | undefined): Plugin<RestrictionsState> {
  /**
   * The number of uses of each claim. Counting starts when the first pod with a ReadWriteOncePod claim is
   * scheduled.
   */
  let counted: ReadonlyMap<string, number> | undefined;
  const usesOf = (view: SchedulerView, pod: PodInfo, claims: ReadonlySet<string>): number => {
    // The counts describe only the scheduler cache. Any other view (a dry run) may contain different pods, so
    // it is scanned.
    if (cache === undefined || view !== cache) return usesInCluster(view, pod, claims);
    counted ??= countUses(cache);
    let uses = 0;
    for (const name of claims) uses += counted.get(`${pod.shape.namespace}/${name}`) ?? 0;
    return uses;
  };
  return {
    name: NAME,
    dependsOn: "cluster",
    preFilter(view, pod) {
      const { volumes } = pod.shape;
      if (volumes.length === 0 || view.volumes === undefined) return SKIP;
      const disks = disksOf(pod.shape);
      const claims = new Set<string>();
      for (const { name, claim } of claimsOf(view.volumes, pod, isNamedClaim)) {
        if (claim === undefined) return { kind: "reject", rejection: missing(name) };
        if (claim.spec.accessModes.includes("ReadWriteOncePod")) claims.add(name);
      }
      const uses = claims.size === 0 ? 0 : usesOf(view, pod, claims);
      if (disks.length === 0 && uses === 0) return SKIP;
      return { kind: "state", state: { disks, claims, uses } };
    },
    // Only claim names are compared here, not namespaces, as upstream does.
    addPod: (state, _view, _pod, added) => {
      state.uses += usesBy(added, state.claims);
    },
    removePod: (state, _view, _pod, removed) => {
      state.uses -= usesBy(removed, state.claims);
    },
    cloneState: (state) => ({ ...state }),
    filter(view, _pod, node, state) {
      if (state.disks.length > 0 && hasConflict(state.disks, view.podsOn(node))) return DISK_CONFLICT;
      return state.uses > 0 ? CLAIM_IN_USE : undefined;
    },
    requeueOn: ["AssignedPodDelete", "NodeAdd", "PersistentVolumeClaimAdd"],
    queueingHint: (pod, event) => event.kind !== "AssignedPodDelete" || wasConflicting(event.pod, pod),
  };
}

/**
 * Returns true if the deleted pod mounted a disk or a claim of the pending pod
 * (isSchedulableAfterPodDeleted).
 */
function wasConflicting(deleted: PodInfo, { name, shape }: PodInfo): boolean {
  if (deleted.shape.namespace !== shape.namespace) return false;
  const claims = new Set(shape.volumes.filter(isNamedClaim).map((volume) => claimNameOf(volume, name)));
  return hasConflict(disksOf(shape), [deleted]) || usesBy(deleted, claims) > 0;
}

function disksOf({ volumes }: PodInfo["shape"]): readonly InTreeDisk[] {
  return volumes.flatMap((volume) => (volume.kind === "disk" ? [volume.disk] : []));
}

function missing(claimName: string): Rejection {
  return unresolvable(NAME, { code: "claim", reason: notFound(claimName) });
}

/**
 * Returns how often pods on the cluster's nodes use each claim, keyed by `namespace/name`. The map stays up
 * to date.
 */
function countUses(cache: SchedulerCache): ReadonlyMap<string, number> {
  const uses = new Map<string, number>();
  observePods(cache, {
    pod({ name, shape }, delta) {
      for (const volume of shape.volumes) {
        if (!isNamedClaim(volume)) continue;
        const claim = `${shape.namespace}/${claimNameOf(volume, name)}`;
        uses.set(claim, (uses.get(claim) ?? 0) + delta);
      }
    },
  });
  return uses;
}

function usesInCluster(view: SchedulerView, pod: PodInfo, claims: ReadonlySet<string>): number {
  let uses = 0;
  for (const node of view.nodeOrder) {
    for (const other of view.podsOn(node)) {
      if (other.shape.namespace === pod.shape.namespace) uses += usesBy(other, claims);
    }
  }
  return uses;
}

function usesBy(pod: PodInfo, claims: ReadonlySet<string>): number {
  let uses = 0;
  for (const volume of pod.shape.volumes) {
    if (isNamedClaim(volume) && claims.has(claimNameOf(volume, pod.name))) uses++;
  }
  return uses;
}

function hasConflict(disks: readonly InTreeDisk[], pods: readonly PodInfo[]): boolean {
  return pods.some((pod) =>
    pod.shape.volumes.some(
      (volume) => volume.kind === "disk" && disks.some((disk) => conflict(disk, volume.disk)),
    ),
  );
}

/**
 * Returns true for two mounts of the same disk that are not both read-only. Two RBD images are the same if
 * they have the same pool and image and share a monitor.
 */
function conflict(a: InTreeDisk, b: InTreeDisk): boolean {
  if (a.type === "awsElasticBlockStore") return b.type === a.type && a.volumeID === b.volumeID;
  if (b.type === "awsElasticBlockStore" || (a.readOnly && b.readOnly)) return false;
  if (a.type === "gcePersistentDisk") return b.type === a.type && a.pdName === b.pdName;
  if (a.type === "iscsi") return b.type === a.type && a.iqn === b.iqn;
  return (
    b.type === a.type &&
    a.pool === b.pool &&
    a.image === b.image &&
    a.monitors.some((monitor) => b.monitors.includes(monitor))
  );
}
