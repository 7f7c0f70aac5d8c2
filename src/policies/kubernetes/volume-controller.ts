/**
 * Applies the changes that Kubernetes makes to storage objects around a scheduling decision, without any
 * delay. Before the decision, the volume controller binds claims. After it, the scheduler requests bindings
 * in Reserve and PreBind, and the provisioner creates volumes. The time that a real cluster spends on API
 * writes and on waiting for the provisioner (up to bindTimeoutSeconds, 600 by default) is not modelled here.
 */

import { assert } from "../../base/assert.ts";
import type { NodeSelectorTerm } from "../../kube/api/affinity.ts";
import { newMetadata } from "../../kube/api/metadata.ts";
import { driverOf } from "../../kube/api/migrated-volumes.ts";
import {
  isNodeLocal,
  isShareOfUnknownDriver,
  isZonal,
  isZoneLabel,
  replicationOf,
} from "../../kube/api/provisioners.ts";
import { labelOf } from "../../kube/api/selectors.ts";
import {
  defaultClassOf,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type StorageClass,
  withReplicaZone,
} from "../../kube/api/storage.ts";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../kube/api/well-known.ts";
import type { SchedulerCache } from "../framework/cache.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import type { NodeInfo } from "../framework/view.ts";
import type { VolumeInfo, VolumesView, VolumeTable } from "../framework/volumes.ts";
import { classifyClaims, findPodVolumes } from "./volume-binding.ts";
import {
  BIND_COMPLETED,
  classOf,
  findMatchingVolume,
  isForClaim,
  NO_PROVISIONER,
  preBoundVolumes,
} from "./volume-claims.ts";
import { immediateTopology, type LabelledNode } from "./volume-topology.ts";

/**
 * Processes the claims that have no status.phase yet, as is the case for claims from manifests rather than
 * from a cluster snapshot. It tries to bind claims that name their volume, have a pre-bound volume or use an
 * Immediate storage class. The others become Pending. A claim without a storage class gets the default class,
 * as it would from admission. Since Kubernetes 1.28, so does a Pending one (assignDefaultStorageClass in
 * pv_controller.go). `nodesNow` is called only if a volume has to be created.
 */
export function bindImmediateClaims(table: VolumeTable, nodesNow: () => readonly LabelledNode[]): void {
  const defaultClass = defaultClassOf(table.storageClasses)?.metadata.name;
  const classless = defaultClass === undefined ? [] : table.classlessClaims;
  for (const given of [...classless, ...table.unseenClaims]) {
    const named = given.spec.storageClassName !== undefined || defaultClass === undefined;
    const claim = named ? given : { ...given, spec: { ...given.spec, storageClassName: defaultClass } };
    const volume = immediateVolume(table, claim, nodesNow);
    if (volume !== undefined) bind(table, claim, volume.object);
    else table.set({ ...claim, phase: "Pending" });
  }
}

function immediateVolume(
  table: VolumeTable,
  claim: PersistentVolumeClaim,
  nodesNow: () => readonly LabelledNode[],
): VolumeInfo | undefined {
  const { volumeName } = claim.spec;
  if (volumeName !== undefined) {
    const volume = table.volume(volumeName);
    const free =
      volume !== undefined && (volume.object.claimRef === undefined || isForClaim(volume.object, claim));
    return free ? volume : undefined;
  }
  const storageClass = table.storageClass(classOf(claim));
  const delayed = storageClass?.volumeBindingMode === "WaitForFirstConsumer";
  const unclaimed = delayed ? [] : table.unclaimedVolumes(classOf(claim));
  const candidates = [...preBoundVolumes(table, claim), ...unclaimed];
  const found = findMatchingVolume(claim, candidates, undefined, new Set(), delayed);
  if (found !== undefined || delayed || storageClass === undefined || !canProvision(storageClass))
    return found;
  if (replicationOf(storageClass, claim.spec) === "allZones") return provision(table, claim, storageClass);
  const nodes = nodesNow();
  const terms = immediateTopology(table, storageClass, claim.metadata.name, nodes).map(([key, value]) => ({
    key,
    operator: "In" as const,
    values: [value],
  }));
  return provision(table, claim, storageClass, replicated(terms, claim, storageClass, nodes));
}

/**
 * Binds the pod's unbound WaitForFirstConsumer claims for the chosen node. Each claim gets a matching volume,
 * or a new volume that is restricted to the node's topology. The pod must pass VolumeBinding's Filter on that
 * node.
 */
export function bindPodVolumes(
  table: VolumeTable,
  pod: PodInfo,
  cache: SchedulerCache,
  nodeId: number,
): void {
  if (pod.shape.volumes.length === 0) return;
  const node = cache.node(nodeId);
  const claims = classifyClaims(table, pod);
  assert(typeof claims !== "string", "the pod's claims were usable when its node was chosen");
  const found = findPodVolumes(table, claims, node);
  assert(!Array.isArray(found), "the node satisfies the pod's claims");
  for (const { claim, volume } of found.bindings) bind(table, claim, volume.object);
  for (const claim of found.provisions) {
    const storageClass = table.storageClass(classOf(claim));
    assert(storageClass !== undefined, "a claim that is provisioned has a class");
    const nodes =
      storageClass.replication === "twoZones" ? Array.from(cache.nodeOrder, (id) => cache.node(id)) : [];
    const terms = replicated(topologyOf(table, claim, storageClass, node), claim, storageClass, nodes);
    bind(table, claim, provision(table, claim, storageClass, terms).object);
  }
}

function canProvision({ provisioner }: StorageClass): boolean {
  return provisioner !== "" && provisioner !== NO_PROVISIONER;
}

/**
 * Returns the node affinity of a volume that is provisioned for the node. It requires the node's values for
 * the topology keys that the CSI driver registered there. If the driver is not registered, it uses the keys
 * in the storage class's allowedTopologies, or else the zone label. A volume on the node's own disk also requires its
 * hostname, and the file share of an unknown driver requires nothing.
 */
function topologyOf(
  volumes: VolumesView,
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  node: NodeInfo,
): NodeSelectorTerm["matchExpressions"] {
  const { provisioner, allowedTopologies } = storageClass;
  const driver = volumes.csiNode(node.name)?.drivers.find(({ name }) => name === driverOf(provisioner));
  if (driver === undefined && isShareOfUnknownDriver(storageClass, claim.spec)) return [];
  const restricted = [...new Set(allowedTopologies.flatMap((term) => term.map(({ key }) => key)))];
  // A disk is in one zone even if its class names only a region.
  const needsZone = restricted.length === 0 || (isZonal(storageClass) && !restricted.some(isZoneLabel));
  const keys = driver?.topologyKeys ?? (needsZone ? [...restricted, LABEL_ZONE] : restricted);
  return [...new Set(isNodeLocal(provisioner) ? [...keys, LABEL_HOSTNAME] : keys)].flatMap((key) => {
    const value = labelOf(node.labels, key);
    return value === undefined ? [] : [{ key, operator: "In" as const, values: [value] }];
  });
}

/** Widens the node affinity of a new volume to the zones of its replicas. */
function replicated(
  terms: NodeSelectorTerm["matchExpressions"],
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  nodes: readonly LabelledNode[],
): NodeSelectorTerm["matchExpressions"] {
  const { allowedTopologies } = storageClass;
  const replication = replicationOf(storageClass, claim.spec);
  if (replication === undefined) return terms;
  return terms.flatMap((term) => {
    const [zone] = term.values;
    if (!isZoneLabel(term.key) || zone === undefined) return [term];
    if (replication === "allZones") return [];
    const allowed = allowedTopologies.flat().flatMap(({ key, values }) => (isZoneLabel(key) ? values : []));
    const zones =
      allowed.length > 0 ? allowed : nodes.flatMap(({ labels }) => labelOf(labels, term.key) ?? []);
    return [{ ...term, values: withReplicaZone(zone, zones) }];
  });
}

function provision(
  table: VolumeTable,
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  terms: NodeSelectorTerm["matchExpressions"] = [],
): VolumeInfo {
  const { zones } = storageClass;
  const topology: typeof terms = zones ? [{ key: LABEL_ZONE, operator: "In", values: zones }] : terms;
  const { namespace, name } = claim.metadata;
  const volumeName = `pvc-${namespace}-${name}`;
  const { storage, accessModes, volumeMode } = claim.spec;
  table.set({
    kind: "PersistentVolume",
    metadata: newMetadata(volumeName),
    storage,
    accessModes,
    storageClassName: storageClass.metadata.name,
    volumeMode,
    ...(topology.length === 0 ? {} : { nodeAffinity: [{ matchExpressions: topology, matchFields: [] }] }),
    csi: { driver: driverOf(storageClass.provisioner), volumeHandle: volumeName },
    phase: "Available",
  });
  const created = table.volume(volumeName);
  assert(created !== undefined, "a provisioned volume is in the table");
  return created;
}

/** Writes both sides of a completed binding. */
function bind(table: VolumeTable, claim: PersistentVolumeClaim, volume: PersistentVolume): void {
  const { namespace, name, uid, annotations } = claim.metadata;
  table.set({ ...volume, claimRef: { namespace, name, uid }, phase: "Bound" });
  table.set({
    ...claim,
    metadata: { ...claim.metadata, annotations: { ...annotations, [BIND_COMPLETED]: "yes" } },
    spec: { ...claim.spec, volumeName: volume.metadata.name },
    phase: "Bound",
  });
}
