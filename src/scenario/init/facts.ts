/** What is known about the cluster of some manifests or of a snapshot. `init`, `check` and `plan` all start from it. */

import { MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import { type Node, nodeGroupOf } from "../../kube/api/nodes.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { detectProvider } from "../../kube/providers/detect.ts";
import type { ProviderName } from "../../kube/providers/table.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { withMeshProxies } from "../../kube/read/mesh-proxies.ts";
import type { NodeGroup } from "../../kube/read/node-groups.ts";
import { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import { Problems } from "../../kube/read/problems.ts";
import { placeOf } from "../../kube/read/snapshot.ts";
import { NO_FILES } from "../../kube/read/texts.ts";
import { generatedDocument, type YamlDocument } from "../../kube/read/yaml-document.ts";
import { completeSnapshot } from "../../kube/rules/snapshot/complete.ts";
import { topLevelObjects } from "../../kube/rules/snapshot/workloads.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { type FoundApplications, findApplications } from "../applications/find.ts";
import { Facts } from "../evidence/facts.ts";
import type { RawManifest } from "../evidence/manifests.ts";
import type { ScenarioFields } from "../schema/scenario.ts";
import { type ClusterLayout, estimateLayout } from "./nodes.ts";
import { zonesOfGroups } from "./parts/node-groups.ts";
import type { ObjectiveSubjects } from "./parts/objectives.ts";
import type { SurvivableClass } from "./parts/survivable-failures.ts";
import type { TableService } from "./table/table.ts";

export interface ClusterInput {
  readonly objects: readonly KubernetesObject[];
  /** Without it, applications are recognised only by their images and labels. */
  readonly configuration?: PodConfiguration | undefined;
  /** The manifests as they were written. They also show the routes that are not simulated. */
  readonly writtenManifests?: RawManifest[];
  /** True if the scenario gets a reduced copy of the objects, which lacks their `configuration`. */
  readonly isCopied?: boolean;
  /** The node groups of an eksctl file or of Cluster API objects. The facts have them only if nothing else gives nodes. */
  readonly nodeGroups?: readonly NodeGroup[];
  /** The provider that an eksctl file gives. */
  readonly describedProvider?: ProviderName | undefined;
  /** The rows of a table of services, whose manifests are among the objects. */
  readonly table?: readonly TableService[] | undefined;
}

/** What the user has said about the cluster, in seatrial.yaml or in a scenario. */
export interface OwnSettings {
  /** Validated fields of a Scenario's `spec`, which replace the guesses. */
  readonly cluster: ScenarioFields;
  /** The file that has `cluster` below its `spec`. Errors point into it, and paths are relative to it. */
  readonly document?: YamlDocument;
  readonly from?: FileSource;
  /** As in `CompileOverrides`. */
  readonly omitsFacts?: true;
}

export interface ClusterFacts extends ClusterInput {
  /** All objects, including the stand-ins for controllers and volumes that a snapshot lacks. */
  readonly objects: readonly KubernetesObject[];
  /** The objects as they were read, which also have the pods whose nodes are missing. */
  readonly given: readonly KubernetesObject[];
  readonly isSnapshot: boolean;
  readonly own: OwnSettings;
  readonly applications: FoundApplications;
  /** The node groups whose size can vary, also if Node objects give the nodes. */
  readonly autoscaledGroups: readonly NodeGroup[];
  /** The upgrade settings of the node groups that have nodes. */
  readonly nodeUpgrades: NonNullable<ScenarioFields["nodeUpgrades"]>;
  readonly nodes: readonly Node[];
  /** The one that the user set, or else the detected one. `providerOfNode` gives that of each node. */
  readonly provider: ProviderName | undefined;
  /** True if there are Node objects, node groups or a topology of the user. Otherwise `layout` is the estimate. */
  readonly knowsNodes: boolean;
  readonly layout?: ClusterLayout;
  /** The zones of the Node objects, the node groups or the estimate. */
  readonly zones: readonly string[];
  /** The time that the pods need to become Ready. It is 0 until a trial run has measured it. */
  readonly warmUpUs: Micros;
  /** The time after which nothing more happens about a lost zone or node. Only `init` computes it. */
  readonly settlingUs?: Micros;
  /** The number of nodes, also if they come from node groups or an estimate. Only `init` computes it. */
  readonly nodeCount?: number;
  /** The classes of failures that the topology allows an application to survive. Only `init` computes them. */
  readonly survivable?: readonly SurvivableClass[];
  /** The Services and stores that get objectives. Only `init` computes them. */
  readonly objectiveSubjects?: ObjectiveSubjects;
}

const ONLY_DETECTION: OwnSettings = { cluster: { applications: { detect: true } } };

/** `estimate` chooses the nodes for the workloads if neither the input nor the user's settings have any. */
export function clusterFacts(
  input: ClusterInput,
  own = ONLY_DETECTION,
  estimate: (objects: readonly KubernetesObject[]) => ClusterLayout = estimateLayout,
): ClusterFacts {
  const {
    objects: given,
    configuration,
    isCopied = false,
    nodeGroups = [],
    describedProvider,
    table,
  } = input;
  const { objects } = completeSnapshot(given);
  const nodes = objects.filter((object) => object.kind === "Node");
  const applications = applicationsIn(objects, configuration, own);
  const read = { objects, given, configuration, isCopied, isSnapshot: isSnapshot(given), nodes, table };
  const nodePools = objects.filter((object) => object.kind === "NodePool");
  const groups = nodeGroups.map(({ labels }) => labels);
  const provider =
    own.cluster.provider ?? detectProvider({ nodes, groups, nodePools, described: describedProvider });
  const autoscaledGroups = nodeGroups.filter(({ sizes }) => sizes !== undefined);
  const hasOwnNodes = nodes.length > 0 || own.cluster.topology !== undefined;
  const hasNodes = ({ name, count }: NodeGroup): boolean =>
    hasOwnNodes ? nodes.some(({ metadata }) => nodeGroupOf(metadata) === name) : count > 0;
  const nodeUpgrades = nodeGroups
    .filter(hasNodes)
    .flatMap(({ name, drainsAtOnce }) => (drainsAtOnce === undefined ? [] : { pool: name, drainsAtOnce }));
  const facts = {
    ...read,
    own,
    autoscaledGroups,
    nodeUpgrades,
    provider,
    applications,
    knowsNodes: true,
    warmUpUs: 0,
  };
  if (hasOwnNodes) {
    const byRegion = [...Map.groupBy(nodes.map(placeOf), ({ region }) => region).values()].flat();
    return { ...facts, zones: [...new Set(byRegion.map(({ zone }) => zone))] };
  }
  if (nodeGroups.length > 0) return { ...facts, nodeGroups, zones: zonesOfGroups(nodeGroups) };
  const layout = estimate(topLevelObjects(withMeshProxies(objects, KNOWN_PRODUCTS.meshes)));
  return { ...facts, knowsNodes: false, layout, zones: layout.zones };
}

/** The objects show where the pods of a cluster are if a kubelet of their Nodes runs a pod, or has tried to. */
export function isSnapshot(objects: readonly KubernetesObject[]): boolean {
  const nodes = new Set(objects.flatMap(({ kind, metadata }) => (kind === "Node" ? metadata.name : [])));
  return objects.some(
    (pod) =>
      pod.kind === "Pod" &&
      (pod.status.phase === "Running" || pod.status.trouble?.waiting !== undefined) &&
      nodes.has(pod.spec.nodeName ?? ""),
  );
}

/** Errors in the settings are reported when the scenario is compiled. */
export function applicationsIn(
  objects: readonly KubernetesObject[],
  configuration = new PodConfiguration(KNOWN_PRODUCTS),
  { cluster, document = generatedDocument(""), from = NO_FILES, omitsFacts }: OwnSettings,
): FoundApplications {
  const context = { file: document.file, from, place: { document, at: ["spec"] }, problems: new Problems() };
  const accepted = (cluster.assumptions ?? []).flatMap(({ accepts }) => accepts ?? []);
  const facts = omitsFacts ? undefined : new Facts(accepted);
  return findApplications(cluster, { objects, configuration, complete: true }, { ...context, facts });
}

/**
 * Returns the warm-up for pods that were all Ready at `readyUs` in one run. Other runs have other random delays and
 * placements, so it adds a margin.
 */
export function warmUpFor(readyUs: Micros): Micros {
  return Math.ceil((1.25 * readyUs + 90 * SECOND) / MINUTE) * MINUTE;
}
