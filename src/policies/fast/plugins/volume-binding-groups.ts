/** What VolumeBinding reads of a node for a pod's claims: labels by which nodes are grouped, or more. */
import type { PersistentVolumeClaim } from "../../../kube/api/objects.js";
import type { Pin } from "../../framework/volume-places.js";
import type { VolumeInfo, VolumesView } from "../../framework/volumes.js";
import { classOf, type PodClaims, SELECTED_NODE } from "../../kubernetes/volume-claims.js";
import { VolumeNodes } from "../../kubernetes/volume-nodes.js";
import type { VerdictsByClaims } from "../../kubernetes/volume-verdicts.js";
import type { ClusterGroups } from "../cluster-groups.js";
import type { NodesApart } from "./volume-groups.js";

/** The nodes where the claims may fare otherwise than on the rest of their group; undefined: there are none. */
export function apartForClaims(
  groups: ClusterGroups,
  volumes: VolumesView,
  claims: PodClaims,
  known: VerdictsByClaims,
): NodesApart | undefined {
  const { bound, delayed, kept } = claims;
  const nodes = VolumeNodes.of(groups.cache);
  const areGrouped = (keys: readonly string[] | undefined): boolean =>
    keys !== undefined && !keys.some((key) => nodes.isFine(key)) && groups.ask(keys);
  if (!delayed.every((claim) => areGrouped(labelsAskedFor(volumes, claim))))
    return { nodes: nodes.all, recall: known.recallFor(nodes, volumes, claims) };
  const own: VolumeInfo[] = [
    ...bound.flatMap(({ spec }) => volumes.volume(spec.volumeName ?? "") ?? []),
    ...[...kept.values()].flat(),
  ];
  const pins: Pin[] = [];
  for (const volume of own) {
    if (areGrouped(volume.labelsAsked)) continue;
    // Nodes without one of its pins are all alike to it: out of its reach.
    if (volume.pins === undefined) return { nodes: nodes.all };
    pins.push(...volume.pins);
  }
  return pins.length === 0 ? undefined : { nodes: nodes.withAny(pins) };
}

/** The labels that say whether a claim finds an unclaimed volume or gets a new one; undefined: it takes more than labels. */
function labelsAskedFor(volumes: VolumesView, claim: PersistentVolumeClaim): readonly string[] | undefined {
  const storageClass = volumes.storageClass(classOf(claim));
  if (storageClass === undefined || claim.metadata.annotations[SELECTED_NODE] !== undefined) return undefined;
  if (volumes.csiDriver(storageClass.provisioner)?.storageCapacity === true) return undefined;
  const ofVolumes = volumes.labelsAskedByUnclaimed(classOf(claim));
  if (ofVolumes === undefined) return undefined;
  return [...ofVolumes, ...storageClass.allowedTopologies.flat().map(({ key }) => key)];
}
