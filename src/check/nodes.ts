/** The nodes of a check that the input does not give: estimated ones, and spare ones that a fix adds. */

import { isMapping } from "../base/units/plain-data.ts";
import { parseQuantity, wholeValue } from "../base/units/quantity.ts";
import { LABEL_NODE_POOL } from "../kube/api/karpenter.ts";
import { type Node, nodeGroupOf } from "../kube/api/nodes.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import { type PodSpec, podAffinityTermsOf } from "../kube/api/pods.ts";
import { providerOfNode, spotNodesOf } from "../kube/providers/detect.ts";
import type { Field } from "../kube/read/field.ts";
import type { Mapping } from "../kube/read/operators/manifest.ts";
import { reducedManifest } from "../kube/read/reduce/reduce.ts";
import { OLD_REGION, OLD_ZONE, placeOf } from "../kube/read/snapshot.ts";
import { generatedDocument, type YamlDocument } from "../kube/read/yaml-document.ts";
import { isWorkload, podSpecOf, workloadSize } from "../kube/rules/workload-kinds.ts";
import { podRequestsOf } from "../policies/framework/pod-requests.ts";
import { KNOWN_PRODUCTS } from "../products/known-products.ts";
import {
  type ClusterLayout,
  dedicatedNodeCount,
  estimateLayout,
  type NodePool,
  namedValues,
  type PodGroup,
} from "../scenario/init/nodes.ts";
import type { ScenarioFields } from "../scenario/schema/scenario.ts";
import type { NodePoolInput } from "../scenario/schema/topology.ts";
import { LABEL_HOSTNAME, LABEL_REGION, LABEL_ZONE } from "../topology/topology.ts";

/** The pods per node that the estimate allows for, of the kubelet's default limit of 110. */
const PODS_PER_NODE = 70;
/** Pods that may only use some zones get this many times the nodes, so that one zone holds them with a rollout's surge. */
const PINNED_SCALE = 3;

/** A zone has at least this many nodes, so that the replicas of a small workload can all be in it on separate nodes. */
const NODES_PER_ZONE_MIN = 3;
/** The estimate has at least three zones, of which one can fail. */
const SURVIVING_ZONES = 2;
const LARGE_NODE: NodePool["allocatable"] = { cpu: "256", memory: "1Ti", "ephemeral-storage": "1Ti" };
const GIB = 2 ** 30;
const ZONE_LABELS = [LABEL_ZONE, OLD_ZONE];
const REGION_LABELS = [LABEL_REGION, OLD_REGION];

/**
 * Estimates nodes on which the workloads never lack capacity, so that no finding comes from the estimate. The requests
 * of the pods decide only the size of the nodes, and never their number.
 */
export function estimatedNodes(objects: readonly KubernetesObject[]): ClusterLayout {
  const layout = estimateLayout(objects, 1, { sharesPools: true });
  const zones = [...new Set([...namedValues(objects, OLD_ZONE), ...layout.zones])].slice(
    0,
    layout.zones.length,
  );
  const workloads = objects.flatMap((object) => {
    const spec = podSpecOf(object);
    return spec ? [{ spec, replicas: isWorkload(object) ? (workloadSize(object) ?? 1) : 1 }] : [];
  });
  const isPinned = ZONE_LABELS.some((label) => namedValues(objects, label).length > 0);
  const scale = isPinned ? PINNED_SCALE : 1;
  const pods = workloads.reduce((sum, { replicas }) => sum + replicas, 0);
  const nodes = workloads.reduce(
    // A hard spread over nodes blocks a drain unless some node has no pod.
    (most, one) =>
      Math.max(most, scale * dedicatedNodeCount(one), hasHardNodeSpread(one.spec) ? one.replicas : 0),
    (scale * pods) / PODS_PER_NODE,
  );
  const count = Math.max(NODES_PER_ZONE_MIN, Math.ceil(nodes / SURVIVING_ZONES));
  const allocatable = allocatableFor(workloads);
  const sized = (pool: NodePool) => ({
    ...pool,
    count,
    allocatable,
    zoneLabels: zoneLabelsFor(workloads, pool),
  });
  return { ...layout, zones, pools: layout.pools.map(sized) };
}

function hasHardNodeSpread({ topologySpreadConstraints }: PodSpec): boolean {
  return topologySpreadConstraints.some(
    (one) => one.topologyKey === LABEL_HOSTNAME && one.whenUnsatisfiable === "DoNotSchedule",
  );
}

/** One node holds every pod, its replacement in a rollout, and a predecessor that is still terminating. */
function allocatableFor(workloads: readonly PodGroup[]): NodePool["allocatable"] {
  const needed = new Map<string, bigint>();
  for (const { spec, replicas } of workloads) {
    for (const [name, amount] of podRequestsOf(spec).effective)
      needed.set(name, (needed.get(name) ?? 0n) + 3n * BigInt(Math.min(replicas, PODS_PER_NODE)) * amount);
  }
  const larger = [...needed]
    .filter(([name, amount]) => amount > (parseQuantity(LARGE_NODE[name] ?? "0") ?? 0n))
    .map(([name, amount]) => [name, String(wholeValue(amount))]);
  return { ...LARGE_NODE, ...Object.fromEntries(larger) };
}

/** A node without a label over which pods are spread would accept none of those pods. */
function zoneLabelsFor(workloads: readonly PodGroup[], { labels }: NodePool): string[] {
  const keys = workloads
    .flatMap(({ spec }) => [...spec.topologySpreadConstraints, ...podAffinityTermsOf(spec)])
    .map(({ topologyKey }) => topologyKey)
    .filter((key) => ![LABEL_HOSTNAME, LABEL_ZONE, ...REGION_LABELS].includes(key) && !(key in labels));
  return OLD_ZONE in labels ? [...keys, OLD_ZONE] : keys;
}

/** Returns a Node for each host that the objects name, since no estimated node has such a name. */
export function namedNodes(
  objects: readonly KubernetesObject[],
  { region, zones, pools }: ClusterLayout,
): Mapping[] {
  const names = new Set([
    ...namedValues(objects, LABEL_HOSTNAME),
    ...objects.flatMap((one) => podSpecOf(one)?.nodeName ?? []),
  ]);
  const estimated = zones.flatMap((zone) =>
    pools.flatMap((pool) =>
      Array.from({ length: pool.count }, (_, index) => `${zone}-${pool.name}-${index + 1}`),
    ),
  );
  const nodeNames = new Map([...names].map((name) => [name.toLowerCase().replaceAll("_", "-"), name]));
  for (const name of estimated) nodeNames.delete(name.toLowerCase());
  return [...nodeNames].map(([nodeName, name], index) => ({
    apiVersion: "v1",
    kind: "Node",
    metadata: {
      name: nodeName,
      labels: {
        ...pools[0]?.labels,
        "kubernetes.io/os": "linux",
        [LABEL_HOSTNAME]: name,
        [LABEL_ZONE]: zones[index % zones.length],
        [LABEL_REGION]: region,
      },
    },
    status: { allocatable: { ...pools[0]?.allocatable, pods: "110" } },
  }));
}

/** Returns copies of the largest schedulable Node of each zone. */
export function spareNodeDocuments(
  fields: ReadonlyMap<KubernetesObject, Field>,
  perZone: number,
): YamlDocument[] {
  if (perZone === 0) return [];
  const nodes = [...fields.keys()]
    .filter((object) => object.kind === "Node")
    .filter(({ ready, unschedulable }) => ready && !unschedulable);
  const isBetter = (a: Node, b: Node): boolean =>
    a.taints.length === b.taints.length
      ? (a.allocatable.cpu ?? 0n) > (b.allocatable.cpu ?? 0n)
      : a.taints.length < b.taints.length;
  return [...Map.groupBy(nodes, (node) => placeOf(node).zone).values()].flatMap((inZone, zone) => {
    const largest = inZone.reduce((best, node) => (isBetter(node, best) ? node : best));
    const manifest = fields.get(largest)?.value;
    return Array.from({ length: perZone }, (_, index) => {
      const name = `spare-${zone + 1}-${index + 1}`;
      const metadata = { name, labels: { ...largest.metadata.labels, [LABEL_HOSTNAME]: name } };
      const data = {
        ...(isMapping(manifest) && reducedManifest(manifest, KNOWN_PRODUCTS)),
        apiVersion: "v1",
        kind: "Node",
        metadata,
      };
      return generatedDocument("spare nodes", data);
    });
  });
}

/** Enlarges the pool with the most nodes in each zone of the user's topology. */
export function withSpareNodes(own: ScenarioFields, perZone: number): ScenarioFields {
  if (perZone === 0) return own;
  return withPools(own, (pools) => {
    const largest = pools.toSorted((a, b) => b.count - a.count)[0];
    return pools.map((pool) => (pool === largest ? { ...pool, count: pool.count + perZone } : pool));
  });
}

/** Leaves out the nodes of a pool that a group by itself cannot use, so that its cost does not grow with the cluster. */
export function withNodesFor(spec: ScenarioFields, objects: readonly KubernetesObject[]): ScenarioFields {
  const countMax = equalNodesMax(spec, objects);
  return withPools(spec, (pools) =>
    pools.map((pool) => (pool.count > countMax ? { ...pool, count: countMax } : pool)),
  );
}

/**
 * Does the same for Node objects. Nodes count as equal if they differ only in labels that no manifest of the group
 * mentions, and a node whose name one mentions is always kept.
 */
export function withoutSurplusNodes(
  spec: ScenarioFields,
  objects: readonly KubernetesObject[],
  manifestOf: (object: KubernetesObject) => unknown,
): readonly KubernetesObject[] {
  const nodes = objects.filter((object) => object.kind === "Node");
  const countMax = equalNodesMax(spec, objects);
  if (nodes.length <= countMax) return objects;
  const others = objects.filter(({ kind }) => kind !== "Node" && kind !== "CSINode");
  const mentioned = new Set(JSON.stringify(others.map(manifestOf)).split('"'));
  const classOf = (node: Node): string => {
    const { metadata, allocatable, taints, ready, unschedulable } = node;
    if (mentioned.has(metadata.name)) return metadata.name;
    const labels = Object.entries(metadata.labels).filter(
      ([key]) => key !== LABEL_HOSTNAME && mentioned.has(key),
    );
    // The memory of equal machines differs by a few kilobytes.
    const size = [
      Object.keys(allocatable),
      String(allocatable.cpu),
      Math.round(wholeValue(allocatable.memory ?? 0n) / GIB),
    ];
    const group =
      (spec.autoscaling ?? spec.nodeUpgrades) && (metadata.labels[LABEL_NODE_POOL] ?? nodeGroupOf(metadata));
    const provider = spec.provider && providerOfNode(metadata.labels, spec.provider);
    const isSpot = spotNodesOf(metadata.labels) !== undefined;
    return JSON.stringify([
      placeOf(node),
      labels,
      group,
      provider,
      isSpot,
      size,
      taints,
      ready,
      unschedulable,
    ]);
  };
  const surplus = new Set<KubernetesObject>(
    [...Map.groupBy(nodes, classOf).values()].flatMap((equal) => equal.slice(countMax)),
  );
  return objects.filter((object) => !surplus.has(object));
}

/** The most equal nodes of one zone that a group can use. There is no limit if it matters which nodes exist. */
function equalNodesMax(spec: ScenarioFields, objects: readonly KubernetesObject[]): number {
  const namesNodes =
    namedValues(objects, LABEL_HOSTNAME).length > 0 || objects.some((one) => podSpecOf(one)?.nodeName);
  if (namesNodes || !spec.controlPlane?.managed) return Number.POSITIVE_INFINITY;
  const pods = objects.reduce(
    (sum, object) => sum + (isWorkload(object) ? (workloadSize(object) ?? 0) : Number(object.kind === "Pod")),
    0,
  );
  // A rollout can run every pod twice.
  return Math.max(NODES_PER_ZONE_MIN, 2 * pods);
}

function withPools(
  spec: ScenarioFields,
  change: (pools: NodePoolInput[]) => NodePoolInput[],
): ScenarioFields {
  const sites = spec.topology?.sites?.map((site) => ({
    ...site,
    centres: site.centres.map((zone) => ({
      ...zone,
      ...(zone.nodePools && { nodePools: change(zone.nodePools) }),
    })),
  }));
  return sites === undefined ? spec : { ...spec, topology: { ...spec.topology, sites } };
}
