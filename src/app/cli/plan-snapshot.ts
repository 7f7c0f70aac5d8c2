/** A running cluster's snapshot as a scenario whose nodes can be counted: alike nodes of a zone become a pool. */

import { join } from "node:path";
import { BadInput, stopOnErrors } from "../../analysis/input/bad-input.js";
import { writeFiles } from "../../analysis/input/files.js";
import { present } from "../../base/assert.js";
import { groupedBy } from "../../base/units/lists.js";
import { formatQuantity } from "../../base/units/quantity.js";
import type { Node } from "../../kube/api/objects.js";
import { LABEL_HOSTNAME, LABEL_REGION, LABEL_ZONE } from "../../kube/api/well-known.js";
import type { FileSource } from "../../kube/read/files.js";
import { Problems } from "../../kube/read/problems.js";
import { readSnapshotFiles } from "../../kube/read/snapshot.js";
import { writeYaml } from "../../kube/read/yaml.js";
import { snapshotManifests } from "../../scenario/init/snapshot.js";
import { nameOf } from "./names.js";
import type { Terminal } from "./terminal.js";

/** Writes the scenario below `folder` and returns its file. */
export function snapshotPlan(file: string, from: FileSource, folder: string, terminal: Terminal): string {
  const problems = new Problems();
  const snapshot = readSnapshotFiles([file], from, problems);
  stopOnErrors(problems);
  const nodes = snapshot.objects.filter((object): object is Node => object.kind === "Node");
  if (nodes.length === 0) {
    throw new BadInput([`${file}: expected a scenario, or a snapshot with its Node objects`]);
  }
  const manifests = snapshotManifests(snapshot, false, (line) => terminal.err(line)).filter(
    ({ path }) => !path.endsWith("/nodes.yaml"),
  );
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: nameOf(file.replace(/\.\w+$/, "")) },
    spec: {
      warmUp: "2m",
      horizon: "20m",
      replications: 1,
      topology: { sites: sitesOf(nodes) },
      workload: { manifests: ["manifests"] },
      objectives: [{ metric: "podsPendingAtEnd", atMost: 0 }],
      plan: { survive: [] },
    },
  };
  writeFiles(folder, [...manifests, { path: "scenario.yaml", text: writeYaml(scenario) }]);
  return join(folder, "scenario.yaml");
}

function sitesOf(nodes: readonly Node[]): object[] {
  const regionOf = ({ metadata }: Node): string => metadata.labels[LABEL_REGION] ?? "region";
  const zoneOf = ({ metadata }: Node): string => metadata.labels[LABEL_ZONE] ?? "zone";
  return [...groupedBy(nodes, regionOf)].map(([region, inRegion]) => ({
    name: region,
    centres: [...groupedBy(inRegion, zoneOf)].map(([zone, inZone]) => ({
      name: zone,
      nodePools: poolsOf(inZone),
    })),
  }));
}

/** What the clouds call a node's pool, then its kind of machine. */
const POOL_LABELS = [
  "cloud.google.com/gke-nodepool",
  "eks.amazonaws.com/nodegroup",
  "kubernetes.azure.com/agentpool",
  "karpenter.sh/nodepool",
  "node.kubernetes.io/instance-type",
];

function poolsOf(nodes: readonly Node[]): object[] {
  // Machines of a kind differ by a few pages of memory.
  const kindOf = ({ metadata, allocatable, taints }: Node): string =>
    JSON.stringify([
      POOL_LABELS.map((label) => metadata.labels[label]),
      String(allocatable.cpu ?? 0n),
      Math.round(50 * Math.log(Number(allocatable.memory ?? 1n))),
      standing(taints).map(({ key, value, effect }) => [key, value, effect]),
    ]);
  const taken = new Set<string>();
  return [...groupedBy(nodes, kindOf)].map(([, alike]) => {
    const first = present(alike[0], "a group has a node");
    const wanted = POOL_LABELS.map((label) => first.metadata.labels[label]).find(
      (name) => name !== undefined,
    );
    const base = nameOf(wanted ?? "pool");
    let name = base;
    for (let more = 2; taken.has(name); more++) name = `${base}-${more}`;
    taken.add(name);
    const taints = standing(first.taints).map(({ key, value, effect }) => ({ key, value, effect }));
    return {
      name,
      count: alike.length,
      allocatable: leastOf(alike),
      labels: commonLabels(alike),
      ...(taints.length === 0 ? {} : { taints }),
    };
  });
}

/** Taints of the moment come and go with the node's conditions. */
function standing(taints: Node["taints"]): Node["taints"] {
  return taints.filter(({ key }) => !key.startsWith("node.kubernetes.io/"));
}

function leastOf(nodes: readonly Node[]): Record<string, string> {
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
  const own = [LABEL_HOSTNAME, LABEL_ZONE, LABEL_REGION];
  return Object.fromEntries(
    Object.entries(first ?? {}).filter(
      ([key, value]) => !own.includes(key) && others.every((labels) => labels[key] === value),
    ),
  );
}
