/** Converts a cluster snapshot to a scenario for capacity planning: similar nodes of a zone become one node pool. */

import { present } from "../../base/assert.js";
import { groupedBy } from "../../base/units/lists.js";
import { formatQuantity } from "../../base/units/quantity.js";
import type { Node } from "../../kube/api/objects.js";
import { LABEL_HOSTNAME, LABEL_REGION, LABEL_ZONE } from "../../kube/api/well-known.js";
import type { Snapshot } from "../../kube/read/snapshot.js";
import type { TextFile } from "../../kube/read/texts.js";
import { writeYaml } from "../../kube/read/yaml.js";
import { scenarioName } from "./name.js";
import { snapshotManifests } from "./snapshot.js";

/** Returns the files of the generated scenario: the manifests and `scenario.yaml`. */
export function pooledScenarioFiles(
  snapshot: Snapshot,
  name: string,
  warn: (line: string) => void,
): TextFile[] {
  const nodes = snapshot.objects.filter((object): object is Node => object.kind === "Node");
  const manifests = snapshotManifests(snapshot, false, warn).filter(
    ({ path }) => !path.endsWith("/nodes.yaml"),
  );
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name },
    spec: {
      warmUp: "2m",
      horizon: "20m",
      replications: 1,
      topology: { regions: regionsOf(nodes) },
      workload: { manifests: ["manifests"] },
      objectives: [{ metric: "podsPendingAtEnd", atMost: 0 }],
      plan: { survive: [] },
    },
  };
  return [...manifests, { path: "scenario.yaml", text: writeYaml(scenario) }];
}

function regionsOf(nodes: readonly Node[]): object[] {
  const regionOf = ({ metadata }: Node): string => metadata.labels[LABEL_REGION] ?? "region";
  const zoneOf = ({ metadata }: Node): string => metadata.labels[LABEL_ZONE] ?? "zone";
  return [...groupedBy(nodes, regionOf)].map(([region, inRegion]) => ({
    name: region,
    zones: [...groupedBy(inRegion, zoneOf)].map(([zone, inZone]) => ({
      name: zone,
      nodePools: poolsOf(inZone),
    })),
  }));
}

/**
 * The labels that identify a node's pool, in order of preference. The cloud providers' pool labels come
 * first, and the instance type is the fallback.
 */
const POOL_LABELS = [
  "cloud.google.com/gke-nodepool",
  "eks.amazonaws.com/nodegroup",
  "kubernetes.azure.com/agentpool",
  "karpenter.sh/nodepool",
  "node.kubernetes.io/instance-type",
];

function poolsOf(nodes: readonly Node[]): object[] {
  // Machines of one type differ by a few pages of memory, so memory sizes are grouped into buckets that are
  // about 2 % wide.
  const kindOf = ({ metadata, allocatable, taints }: Node): string =>
    JSON.stringify([
      POOL_LABELS.map((label) => metadata.labels[label]),
      String(allocatable.cpu ?? 0n),
      Math.round(50 * Math.log(Number(allocatable.memory ?? 1n))),
      permanent(taints).map(({ key, value, effect }) => [key, value, effect]),
    ]);
  const taken = new Set<string>();
  return [...groupedBy(nodes, kindOf)].map(([, similar]) => {
    const first = present(similar[0], "a group has a node");
    const poolLabel = POOL_LABELS.map((label) => first.metadata.labels[label]).find(
      (name) => name !== undefined,
    );
    const base = scenarioName(poolLabel ?? "pool", "imported");
    let name = base;
    for (let suffix = 2; taken.has(name); suffix++) name = `${base}-${suffix}`;
    taken.add(name);
    const taints = permanent(first.taints).map(({ key, value, effect }) => ({ key, value, effect }));
    return {
      name,
      count: similar.length,
      allocatable: smallestAllocatable(similar),
      labels: commonLabels(similar),
      ...(taints.length === 0 ? {} : { taints }),
    };
  });
}

/** Leaves out the taints that only reflect a node's current conditions. */
function permanent(taints: Node["taints"]): Node["taints"] {
  return taints.filter(({ key }) => !key.startsWith("node.kubernetes.io/"));
}

function smallestAllocatable(nodes: readonly Node[]): Record<string, string> {
  const [first] = nodes;
  return Object.fromEntries(
    Object.keys(first?.allocatable ?? {}).map((resource) => {
      const amounts = nodes.map(({ allocatable }) => allocatable[resource] ?? 0n);
      return [resource, formatQuantity(amounts.reduce((least, one) => (one < least ? one : least)))];
    }),
  );
}

function commonLabels(nodes: readonly Node[]): Record<string, string> {
  const [first, ...others] = nodes.map(({ metadata }) => metadata.labels);
  const perNodeLabels = [LABEL_HOSTNAME, LABEL_ZONE, LABEL_REGION];
  return Object.fromEntries(
    Object.entries(first ?? {}).filter(
      ([key, value]) => !perNodeLabels.includes(key) && others.every((labels) => labels[key] === value),
    ),
  );
}
