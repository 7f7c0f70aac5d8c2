/**
 * Works out which nodes VolumeBinding must filter individually for a pod's claims. If the claims depend only
 * on labels that many nodes share, the node groups are split by those labels, and one node can stand for each
 * group. Otherwise the affected nodes are reported as exception nodes, which are filtered one by one.
 */
import type { PersistentVolumeClaim } from "../../../kube/api/objects.js";
import type { VolumeInfo, VolumesView } from "../../framework/volumes.js";
import { classOf, type PodClaims, SELECTED_NODE } from "../../kubernetes/volume-claims.js";
import type { ClusterGroups } from "../cluster-groups.js";
import type { Pin } from "../volume-pins.js";
import { VolumeNodes } from "./volume-nodes.js";
import type { VolumeExceptions } from "./volume-rule.js";
import type { VolumeVerdictCache } from "./volume-verdict-cache.js";

/** Returns the nodes whose result may differ from the rest of their group, or undefined if there are none. */
export function exceptionsForClaims(
  groups: ClusterGroups,
  volumes: VolumesView,
  claims: PodClaims,
  verdictCache: VolumeVerdictCache,
): VolumeExceptions | undefined {
  const { bound, delayed, preBound } = claims;
  const nodes = VolumeNodes.of(groups.cache);
  const areGrouped = (keys: readonly string[] | undefined): boolean =>
    keys !== undefined && !keys.some((key) => nodes.isNearlyUnique(key)) && groups.ask(keys);
  if (!delayed.every((claim) => areGrouped(labelKeysFor(volumes, claim))))
    return { nodes: nodes.all, memoize: verdictCache.memoizerFor(nodes, volumes, claims) };
  const assigned: VolumeInfo[] = [
    ...bound.flatMap(({ spec }) => volumes.volume(spec.volumeName ?? "") ?? []),
    ...[...preBound.values()].flat(),
  ];
  const pins: Pin[] = [];
  for (const volume of assigned) {
    if (areGrouped(volume.labelsAsked)) continue;
    // A volume's pins are node labels, one of which a node needs in order to access it. All nodes without
    // such a label get the same result. If the volume has no pins, every node must be filtered individually.
    if (volume.pins === undefined) return { nodes: nodes.all };
    pins.push(...volume.pins);
  }
  return pins.length === 0 ? undefined : { nodes: nodes.withAny(pins) };
}

/**
 * Returns the node label keys that decide whether a claim can bind an available volume or have one
 * provisioned on a node. Returns undefined if node labels alone do not decide it.
 */
function labelKeysFor(volumes: VolumesView, claim: PersistentVolumeClaim): readonly string[] | undefined {
  const storageClass = volumes.storageClass(classOf(claim));
  if (storageClass === undefined || claim.metadata.annotations[SELECTED_NODE] !== undefined) return undefined;
  if (volumes.csiDriver(storageClass.provisioner)?.storageCapacity === true) return undefined;
  const ofVolumes = volumes.labelsAskedByUnclaimed(classOf(claim));
  if (ofVolumes === undefined) return undefined;
  return [...ofVolumes, ...storageClass.allowedTopologies.flat().map(({ key }) => key)];
}
