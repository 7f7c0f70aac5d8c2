/** The nodes of a check that the input does not give: estimated ones, and spare ones that a fix adds. */
import { groupedBy } from "../../base/units/lists.js";
import type { KubernetesObject, Node, NodeSelectorTerm } from "../../kube/api/objects.js";
import type { Field } from "../../kube/read/field.js";
import { placeOf } from "../../kube/read/snapshot.js";
import type { YamlDocument } from "../../kube/read/yaml-document.js";
import { isWorkload, podSpecOf, workloadSize } from "../../kube/rules/workload-kinds.js";
import { type ClusterLayout, estimateLayout } from "../../scenario/init/nodes.js";
import { type Fields, isFields } from "../../scenario/init/part.js";
import { LABEL_HOSTNAME, LABEL_REGION, LABEL_ZONE } from "../../topology/topology.js";

/** The pods per node that the estimate allows for, of the kubelet's default limit of 110. */
const PODS_PER_NODE = 70;
/** Pods that may only use some zones get this many times the nodes, so that one zone holds them with a rollout's surge. */
const PINNED_SCALE = 3;

/** Estimates nodes on which the workloads never lack capacity, so that no finding comes from the estimate. */
export function estimatedNodes(objects: readonly KubernetesObject[]): ClusterLayout {
  const layout = estimateLayout(objects, namedValues(objects, LABEL_ZONE).length > 0 ? PINNED_SCALE : 1);
  const pods = objects.reduce(
    (sum, object) => sum + (isWorkload(object) ? (workloadSize(object) ?? 0) : 0),
    0,
  );
  const countMin = Math.ceil(pods / PODS_PER_NODE / (layout.zones.length - 1));
  return {
    ...layout,
    pools: layout.pools.map((pool) => ({ ...pool, count: Math.max(pool.count, countMin) })),
  };
}

/** Returns a Node for each host that the objects name, since no estimated node has such a name. */
export function namedNodes(
  objects: readonly KubernetesObject[],
  { region, zones, pools }: ClusterLayout,
): Fields[] {
  const names = new Set([
    ...namedValues(objects, LABEL_HOSTNAME),
    ...objects.flatMap((one) => podSpecOf(one)?.nodeName ?? []),
  ]);
  return [...names].map((name, index) => ({
    apiVersion: "v1",
    kind: "Node",
    metadata: {
      name: name.toLowerCase().replaceAll("_", "-"),
      labels: {
        ...pools[0]?.labels,
        "kubernetes.io/os": "linux",
        [LABEL_HOSTNAME]: name,
        [LABEL_ZONE]: zones[index % zones.length],
        [LABEL_REGION]: region,
      },
    },
    status: { allocatable: { cpu: "256", memory: "1Ti", "ephemeral-storage": "1Ti", pods: "110" } },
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
  return [...groupedBy(nodes, (node) => placeOf(node).zone).values()].flatMap((inZone, zone) => {
    const largest = inZone.reduce((best, node) => (isBetter(node, best) ? node : best));
    const manifest = fields.get(largest)?.value;
    return Array.from({ length: perZone }, (_, index) => {
      const name = `spare-${zone + 1}-${index + 1}`;
      const metadata = { name, labels: { ...largest.metadata.labels, [LABEL_HOSTNAME]: name } };
      const data = { ...(isFields(manifest) && manifest), apiVersion: "v1", kind: "Node", metadata };
      return { file: "spare nodes", data, positionOf: () => ({ line: 1, column: 1 }) };
    });
  });
}

/** Enlarges the pool with the most nodes in each zone of the user's topology. */
export function withSpareNodes(own: Fields, perZone: number): Fields {
  const enlarged = (value: unknown, key: string): unknown => {
    if (isFields(value))
      return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, enlarged(one, name)]));
    if (!Array.isArray(value)) return value;
    if (key !== "nodePools") return value.map((item) => enlarged(item, ""));
    const pools = value.filter(isFields);
    const largest = pools.toSorted((a, b) => Number(b.count) - Number(a.count))[0];
    return pools.map((pool) => (pool === largest ? { ...pool, count: Number(pool.count) + perZone } : pool));
  };
  return perZone === 0 || own.topology === undefined ? own : { ...own, topology: enlarged(own.topology, "") };
}

function namedValues(objects: readonly KubernetesObject[], label: string): string[] {
  const inTerms = (terms: readonly NodeSelectorTerm[] = []): string[] =>
    terms.flatMap(({ matchExpressions }) =>
      matchExpressions.flatMap(({ key, operator, values }) =>
        key === label && operator === "In" ? values : [],
      ),
    );
  return objects.flatMap((object) => {
    if (object.kind === "PersistentVolume") return inTerms(object.nodeAffinity);
    if (object.kind === "StorageClass")
      return object.allowedTopologies.flat().flatMap(({ key, values }) => (key === label ? values : []));
    const spec = podSpecOf(object);
    return [spec?.nodeSelector[label] ?? [], inTerms(spec?.affinity?.nodeAffinity?.required)].flat();
  });
}
