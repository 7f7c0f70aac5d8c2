import { driverOf, handleOf } from "../../kube/api/migrated-volumes.ts";
import type { InTreeDisk } from "../../kube/api/pods.ts";
import type { PersistentVolumeClaim } from "../../kube/api/storage.ts";
import { type Rejection, resolvable, unresolvable } from "../framework/decision.ts";
import type { Plugin, PluginFactory } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import { SKIP } from "../framework/skip.ts";
import type { VolumesView } from "../framework/volumes.ts";
import { claimsOf, classOf, isClaim, notFound, whyNotOwned } from "./volume-claims.ts";

const NAME = "NodeVolumeLimits";

const TOO_MANY = resolvable(NAME, { code: "volumeLimit", reason: "node(s) exceed max volume count" });

/**
 * NodeVolumeLimits of kube-scheduler v1.34. The number of a CSI driver's volumes on a node, including the
 * pod's, must not exceed the limit in the node's CSINode. A volume counts once even if several pods share it,
 * and it also counts if it is attached but unused. A volume that is still to be provisioned counts towards
 * the limit of its storage class's provisioner. An in-tree volume counts towards the CSI driver that it was
 * migrated to.
 */
export const nodeVolumeLimits: PluginFactory = {
  name: NAME,
  description: "Rejects nodes where the pod's volumes would exceed a CSI driver's attach limit.",
  origin: "kubernetes",
  create,
};

/** Maps a volume's unique name to its driver. */
type AttachedVolumes = Map<string, string>;

function create(): Plugin<AttachedVolumes | Rejection> {
  return {
    name: NAME,
    dependsOn: "cluster",
    preFilter(view, pod) {
      if (view.volumes === undefined || !isAnyCounted(pod)) return SKIP;
      return { kind: "state", state: volumesOfIncoming(view.volumes, pod) };
    },
    filter(view, _pod, node, state) {
      const { volumes } = view;
      if (!(state instanceof Map)) return state;
      if (volumes === undefined || state.size === 0) return undefined;
      const { name } = view.node(node);
      const missing = driversRequiredOnNode(volumes, state).find(
        (driver) => volumes.csiNode(name)?.drivers.some((installed) => installed.name === driver) === false,
      );
      if (missing !== undefined)
        return resolvable(NAME, {
          code: "noVolume",
          reason: `${missing} CSI driver is not installed on the node`,
        });
      const limits =
        volumes.csiNode(name)?.drivers.filter(({ volumesMax }) => volumesMax !== undefined) ?? [];
      if (limits.length === 0) return undefined;
      const attached: AttachedVolumes = new Map();
      for (const other of view.podsOn(node)) addVolumesOfExisting(volumes, other, attached);
      const added = countByDriver([...state].filter(([volume]) => !attached.has(volume)));
      for (const [volume, driver] of attachedTo(volumes, name)) attached.set(volume, driver);
      const present = countByDriver(attached);
      for (const { name: driver, volumesMax = 0 } of limits) {
        const more = added.get(driver) ?? 0;
        if (more > 0 && (present.get(driver) ?? 0) + more > volumesMax) return TOO_MANY;
      }
      return undefined;
    },
    requeueOn: ["CSINodeAdd", "CSINodeUpdate", "AssignedPodDelete", "PersistentVolumeClaimAdd"],
    queueingHint: (_pod, event) => event.kind !== "AssignedPodDelete" || isAnyCounted(event.pod),
  };
}

/** Returns the drivers that a node's CSINode must list (VolumeLimitScaling). A node without a CSINode passes. */
function driversRequiredOnNode(volumes: VolumesView, needed: AttachedVolumes): string[] {
  return [...needed.values()].filter((driver) => volumes.csiDriver(driver)?.preventPodSchedulingIfMissing);
}

function isAnyCounted({ shape }: PodInfo): boolean {
  return shape.volumes.some((volume) => isClaim(volume) || isMigrated(volume.disk));
}

/**
 * Returns the incoming pod's volumes by unique name, or a rejection if a claim is missing or belongs to
 * another pod.
 */
function volumesOfIncoming(volumes: VolumesView, pod: PodInfo): AttachedVolumes | Rejection {
  const { namespace } = pod.shape;
  const found: AttachedVolumes = new Map();
  for (const { name, ephemeral, claim } of claimsOf(volumes, pod, isClaim)) {
    if (claim === undefined)
      return unresolvable(NAME, {
        code: "claim",
        reason: `looking up PVC ${namespace}/${name}: ${notFound(name)}`,
      });
    const foreign = ephemeral ? whyNotOwned(claim, pod) : undefined;
    if (foreign !== undefined) return unresolvable(NAME, { code: "claim", reason: foreign });
    addVolume(volumes, claim, found);
  }
  addDisks(pod, found);
  return found;
}

/** Adds the disks that the pod mounts without a claim. */
function addDisks({ shape }: PodInfo, found: AttachedVolumes): void {
  for (const volume of shape.volumes) {
    if (isClaim(volume) || !isMigrated(volume.disk)) continue;
    const { disk } = volume;
    const isEbs = disk.type === "awsElasticBlockStore";
    const driver = driverOf(isEbs ? "kubernetes.io/aws-ebs" : "kubernetes.io/gce-pd");
    found.set(`${driver}/${handleOf(isEbs ? disk.volumeID : disk.pdName)}`, driver);
  }
}

type MigratedDisk = Extract<InTreeDisk, { readonly type: "awsElasticBlockStore" | "gcePersistentDisk" }>;

function isMigrated(disk: InTreeDisk): disk is MigratedDisk {
  return disk.type === "awsElasticBlockStore" || disk.type === "gcePersistentDisk";
}

/** Adds an existing pod's volumes. A missing claim is ignored. */
function addVolumesOfExisting(volumes: VolumesView, pod: PodInfo, found: AttachedVolumes): void {
  if (pod.shape.volumes.length === 0) return;
  for (const { claim } of claimsOf(volumes, pod, isClaim)) {
    if (claim !== undefined) addVolume(volumes, claim, found);
  }
  addDisks(pod, found);
}

/**
 * Adds a claim's volume to `found`, keyed by CSI driver and volume handle. A claim without a volume is keyed
 * by its storage class's provisioner and its own name.
 */
function addVolume(volumes: VolumesView, claim: PersistentVolumeClaim, found: AttachedVolumes): void {
  const { namespace, name } = claim.metadata;
  const volume = claim.spec.volumeName === undefined ? undefined : volumes.volume(claim.spec.volumeName);
  if (volume !== undefined) {
    const { csi } = volume.object;
    if (csi !== undefined && csi.driver !== "" && csi.volumeHandle !== "") {
      found.set(`${csi.driver}/${csi.volumeHandle}`, csi.driver);
    }
    return;
  }
  const driver = driverOf(volumes.storageClass(classOf(claim))?.provisioner ?? "");
  if (driver !== "") found.set(`${driver}/claim ${namespace}/${name}`, driver);
}

/** Returns the CSI volumes that have a VolumeAttachment to the node, whether or not a pod uses them. */
function attachedTo(volumes: VolumesView, node: string): AttachedVolumes {
  const found: AttachedVolumes = new Map();
  for (const { attacher, persistentVolumeName } of volumes.attachmentsTo(node)) {
    if (attacher === "" || persistentVolumeName === undefined) continue;
    const csi = volumes.volume(persistentVolumeName)?.object.csi;
    if (csi !== undefined) found.set(`${attacher}/${csi.volumeHandle}`, attacher);
  }
  return found;
}

function countByDriver(volumes: Iterable<readonly [volume: string, driver: string]>): Map<string, number> {
  const counts = new Map<string, number>();
  for (const [, driver] of volumes) counts.set(driver, (counts.get(driver) ?? 0) + 1);
  return counts;
}
