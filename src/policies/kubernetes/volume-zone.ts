import { labelOf } from "../../kube/api/selectors.ts";
import type { PersistentVolume } from "../../kube/api/storage.ts";
import { LABEL_REGION, LABEL_REGION_BETA, LABEL_ZONE, LABEL_ZONE_BETA } from "../../kube/api/well-known.ts";
import { unresolvable } from "../framework/decision.ts";
import type { Plugin, PluginFactory } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import { SKIP } from "../framework/skip.ts";
import type { NodeInfo } from "../framework/view.ts";
import type { VolumesView } from "../framework/volumes.ts";
import { claimsOf, classOf, isNamedClaim, notFound } from "./volume-claims.ts";

const NAME = "VolumeZone";

const CONFLICT = unresolvable(NAME, { code: "volumeZone", reason: "node(s) had no available volume zone" });

/** The deprecated beta topology labels and their current names. */
const TOPOLOGY_LABELS: readonly string[] = [LABEL_ZONE_BETA, LABEL_REGION_BETA, LABEL_ZONE, LABEL_REGION];

/** Separates the zones in the label of a multi-zone volume. */
const DELIMITER = "__";

/**
 * VolumeZone of kube-scheduler v1.34. The zone and region labels of a bound volume must match the node's. A
 * node without any such label accepts every volume. A volume's node affinity is checked by VolumeBinding
 * instead.
 */
export const volumeZone: PluginFactory = {
  name: NAME,
  description: "Rejects nodes outside the zones and regions in the labels of the pod's bound volumes.",
  origin: "kubernetes",
  create,
};

interface VolumeTopology {
  readonly key: string;
  readonly values: ReadonlySet<string>;
}

function create(): Plugin<readonly VolumeTopology[]> {
  return {
    name: NAME,
    dependsOn: "cluster",
    preFilter(view, pod) {
      if (view.volumes === undefined || !pod.shape.volumes.some(isNamedClaim)) return SKIP;
      const found = topologiesOf(view.volumes, pod);
      if (typeof found === "string")
        return { kind: "reject", rejection: unresolvable(NAME, { code: "claim", reason: found }) };
      return found.length === 0 ? SKIP : { kind: "state", state: found };
    },
    filter: (view, _pod, node, topologies) => (fits(topologies, view.node(node)) ? undefined : CONFLICT),
    requeueOn: [
      "StorageClassAdd",
      "NodeAdd",
      "NodeLabelUpdate",
      "PersistentVolumeClaimAdd",
      "PersistentVolumeClaimUpdate",
      "PersistentVolumeAdd",
      "PersistentVolumeUpdate",
    ],
  };
}

/** Returns the zone and region labels of the pod's bound volumes, or the reason why no node is feasible. */
function topologiesOf(volumes: VolumesView, pod: PodInfo): VolumeTopology[] | string {
  const topologies: VolumeTopology[] = [];
  for (const { name, claim } of claimsOf(volumes, pod, isNamedClaim)) {
    if (name === "") return "PersistentVolumeClaim had no name";
    if (claim === undefined) return notFound(name);
    const { volumeName } = claim.spec;
    if (volumeName === undefined) {
      const className = classOf(claim);
      if (className === "") return "PersistentVolumeClaim had no pv name and storageClass name";
      const storageClass = volumes.storageClass(className);
      if (storageClass === undefined) return `storageclass.storage.k8s.io "${className}" not found`;
      // The claim is bound after a node has been chosen, so it does not restrict the zone yet.
      if (storageClass.volumeBindingMode === "WaitForFirstConsumer") continue;
      return "PersistentVolume had no name";
    }
    const volume = volumes.volume(volumeName);
    if (volume === undefined) return `persistentvolume "${volumeName}" not found`;
    topologies.push(...labelledTopologies(volume.object));
  }
  return topologies;
}

/**
 * Returns the zones and regions in a volume's labels. A label that contains an empty zone name is ignored
 * (volumehelpers.LabelZonesToSet).
 */
function labelledTopologies({ metadata }: PersistentVolume): VolumeTopology[] {
  return TOPOLOGY_LABELS.flatMap((key) => {
    const label = labelOf(metadata.labels, key);
    const values = label?.split(DELIMITER).map((value) => value.trim());
    return values === undefined || values.includes("") ? [] : [{ key, values: new Set(values) }];
  });
}

function fits(topologies: readonly VolumeTopology[], { labels }: NodeInfo): boolean {
  if (!TOPOLOGY_LABELS.some((key) => labelOf(labels, key) !== undefined)) return true;
  return topologies.every(({ key, values }) => {
    const value = labelOf(labels, key) ?? labelOf(labels, currentLabelName(key));
    return value !== undefined && values.has(value);
  });
}

function currentLabelName(key: string): string {
  if (key === LABEL_ZONE_BETA) return LABEL_ZONE;
  return key === LABEL_REGION_BETA ? LABEL_REGION : key;
}
