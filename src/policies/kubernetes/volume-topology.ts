/**
 * Chooses where the volume of a claim with Immediate binding is created. The provisioner knows nothing about the pod,
 * and takes the topologies in turn by the claim's name (GenerateAccessibilityRequirements in pkg/controller/topology.go
 * of kubernetes-csi/external-provisioner). The drivers of zonal disks use the topology that it prefers.
 */
import { sortTexts } from "../../base/units/lists.ts";
import { driverOf } from "../../kube/api/migrated-volumes.ts";
import { isNodeLocal, isZonal, isZoneLabel } from "../../kube/api/provisioners.ts";
import { labelOf } from "../../kube/api/selectors.ts";
import type { StorageClass } from "../../kube/api/storage.ts";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../kube/api/well-known.ts";
import type { NodeInfo } from "../framework/view.ts";
import { topologyAllows, type VolumesView } from "../framework/volumes.ts";

export type LabelledNode = Pick<NodeInfo, "name" | "labels">;

/** The labels that a node must all have. */
type Topology = readonly (readonly [key: string, value: string])[];

const UINT32_MAX = 0xffff_ffff;

/** Returns no label for a volume that is not known to be restricted. */
export function immediateTopology(
  volumes: VolumesView,
  storageClass: StorageClass,
  claimName: string,
  nodes: readonly LabelledNode[],
): Topology {
  const requisite = isNodeLocal(storageClass.provisioner)
    ? allowedNodes(storageClass, nodes)
    : storageClass.allowedTopologies.length > 0
      ? allowedTopologies(storageClass, nodes)
      : topologiesOfNodes(volumes, storageClass, nodes);
  const byText = new Map(requisite.map((one) => [sortKeyOf(one), one]));
  const sorted = sortTexts([...byText.keys()]);
  return byText.get(sorted[claimOffset(claimName) % sorted.length] ?? "") ?? [];
}

function allowedNodes(storageClass: StorageClass, nodes: readonly LabelledNode[]): Topology[] {
  return nodes
    .filter(({ labels }) => topologyAllows(storageClass, labels))
    .flatMap(({ labels }) => labelOf(labels, LABEL_HOSTNAME) ?? [])
    .map((hostname) => [[LABEL_HOSTNAME, hostname]]);
}

function allowedTopologies(storageClass: StorageClass, nodes: readonly LabelledNode[]): Topology[] {
  const allowed = storageClass.allowedTopologies.flatMap((term) =>
    term.reduce<Topology[]>(
      (partial, { key, values }) =>
        partial.flatMap((one) => values.map((value): Topology => [...one, [key, value]])),
      [[]],
    ),
  );
  return isZonal(storageClass) ? allowed.flatMap((one) => zonesWithin(one, nodes)) : allowed;
}

/** A disk is in one zone even if its class names only a region. */
function zonesWithin(topology: Topology, nodes: readonly LabelledNode[]): Topology[] {
  if (topology.some(([key]) => isZoneLabel(key))) return [topology];
  const zones = nodes
    .filter(({ labels }) => topology.every(([key, value]) => labelOf(labels, key) === value))
    .flatMap(({ labels }) => labelOf(labels, LABEL_ZONE) ?? []);
  return zones.length === 0 ? [topology] : zones.map((zone) => [...topology, [LABEL_ZONE, zone]]);
}

/** Every node that has the driver's topology keys counts, whether or not it is Ready or schedulable. */
function topologiesOfNodes(
  volumes: VolumesView,
  storageClass: StorageClass,
  nodes: readonly LabelledNode[],
): Topology[] {
  const driver = driverOf(storageClass.provisioner);
  const keysOn = ({ name }: LabelledNode): readonly string[] =>
    volumes.csiNode(name)?.drivers.find((one) => one.name === driver)?.topologyKeys ?? [];
  const registered = nodes.find((node) => keysOn(node).length > 0);
  // The drivers of cloud disks also register keys, such as the operating system, that do not restrict a volume.
  const keys = isZonal(storageClass) ? [LABEL_ZONE] : registered === undefined ? [] : keysOn(registered);
  return nodes
    .map(
      ({ labels }): Topology =>
        keys.flatMap((key) => {
          const value = labelOf(labels, key);
          return value === undefined ? [] : [[key, value]];
        }),
    )
    .filter(({ length }) => length === keys.length);
}

/** Topologies sort by their number of labels, and then by the keys and values in the order of the keys. */
function sortKeyOf(topology: Topology): string {
  return [topology.length, ...sortTexts(topology.map((label) => label.join(" ")))].join(" ");
}

/**
 * Of `data-web-2`, only `web` is hashed and the ordinal is added, so the pods of a StatefulSet take the zones in turn,
 * and the claims of one pod share a zone (getPVCNameHashAndIndexOffset).
 */
function claimOffset(name: string): number {
  const [, base, ordinal] = /([^-]*)-(\d+)$/.exec(name) ?? [];
  if (base === undefined || Number(ordinal) > UINT32_MAX) return fnv1(name);
  return (fnv1(base) + Number(ordinal)) >>> 0;
}

/** The 32-bit FNV-1 hash of an ASCII text. */
function fnv1(text: string): number {
  let hash = 0x811c_9dc5;
  for (let index = 0; index < text.length; index++)
    hash = Math.imul(hash, 0x0100_0193) ^ text.charCodeAt(index);
  return hash >>> 0;
}
