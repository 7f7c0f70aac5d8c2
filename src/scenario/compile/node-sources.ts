/** Finds the nodes, zones and machines of a NodePool, or of a node group that `autoscaling.nodes.groups` names. */
import { describedZones } from "../../cluster/autoscaling/rules/cluster-autoscaler/zones.ts";
import { amountsOf } from "../../cluster/autoscaling/rules/karpenter/amounts.ts";
import { intersects, labelRequirements } from "../../cluster/autoscaling/rules/karpenter/requirements.ts";
import { poolRequirementsOf } from "../../cluster/autoscaling/rules/karpenter/templates.ts";
import { LABEL_NODE_POOL, type NodePool } from "../../kube/api/karpenter.ts";
import { nodeGroupOf, permanentTaints } from "../../kube/api/nodes.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Taint } from "../../kube/api/tolerations.ts";
import { machineLabels } from "../../kube/api/well-known.ts";
import { machineType, machineTypes } from "../../kube/machines/catalogue.ts";
import { cloudOf } from "../../kube/machines/karpenter-labels.ts";
import type { PriceList } from "../../kube/machines/prices.ts";
import type { ProviderName } from "../../kube/providers/table.ts";
import type { Topology, TopologyNode } from "../../topology/topology.ts";
import { addProblem, addUnknown, placeBelow } from "../shape.ts";
import type { NodesInput } from "./autoscaling.ts";
import { type Machine, machinesOfNodePool, machinesOfNodes } from "./launchable-machines.ts";
import { withMachineType } from "./machines.ts";
import type { ObjectContext } from "./objects.ts";
import type { PodDemands } from "./pod-demands.ts";
import { type NodeSource, placeLabelsOf } from "./spare-nodes.ts";
import { poolSpec } from "./topology.ts";

export interface SourceFacts {
  readonly topology: Topology;
  /** The centres of the cluster, which can be only some of the topology's. */
  readonly centres: Topology["centres"];
  /** The initial nodes that are not in a pool with `min` or `max`. */
  readonly nodes: readonly TopologyNode[];
  readonly provider: ProviderName | undefined;
  readonly pods: PodDemands;
  readonly prices: PriceList | undefined;
}

/** A NodePool whose requirements are not known gets no types from the catalogue. */
export function sourceOfNodePool(pool: NodePool, isKnown: boolean, facts: SourceFacts): NodeSource {
  const { topology, pods, prices } = facts;
  const { name } = pool.metadata;
  const cloud = cloudOf(pool.nodeClassGroup, topology.nodes);
  const priced = prices && new Set(prices.prices.map(({ type }) => type.toLowerCase()));
  const types = machineTypes().filter(
    (type) => isKnown && type.provider === cloud && (priced?.has(type.name.toLowerCase()) ?? true),
  );
  const nodes = facts.nodes.filter(({ labels }) => labels[LABEL_NODE_POOL] === name);
  const allowed = poolRequirementsOf(pool);
  return {
    name,
    machines: machinesOfNodePool(pool, nodes, types, pods),
    zones: facts.centres.filter((zone) =>
      intersects(allowed, labelRequirements(placeLabelsOf(topology, zone))),
    ),
    minSize: 0,
    cpuLimitMilli: amountsOf(pool.limits).cpu,
  };
}

export function sourcesOfGroups(
  { groups = [] }: NodesInput,
  objects: readonly KubernetesObject[],
  { topology, centres, nodes, pods, provider }: SourceFacts,
  { place, problems }: ObjectContext,
): NodeSource[] {
  const annotations = new Map(
    objects.flatMap(({ kind, metadata }) => (kind === "Node" ? [[metadata.name, metadata.annotations]] : [])),
  );
  const groupOf = ({ name, labels }: TopologyNode) =>
    nodeGroupOf({ labels, annotations: annotations.get(name) ?? {} });
  const zoneNames = topology.centres.map(({ name }) => name);
  const taken = new Set<TopologyNode>();
  return groups.flatMap(({ name, min, max, zones, template, missingTags }, index): NodeSource[] => {
    const at = placeBelow(place, "autoscaling", "nodes", "groups", index);
    const own = nodes.filter(
      (node) => !(LABEL_NODE_POOL in node.labels) && (node.pool === name || groupOf(node) === name),
    );
    const errorsBefore = problems.errorCount;
    if (own.length === 0 && (template?.instanceType ?? template?.allocatable) === undefined) {
      const what = "a group that has nodes, or a template with instanceType or allocatable";
      const known = [...new Set(nodes.flatMap((node) => groupOf(node) ?? []))];
      addUnknown(at, ["name"], { what, value: name, known }, problems);
    }
    if (own.some((node) => taken.has(node)))
      addProblem(at, ["name"], { message: "expected only one entry for each group", value: name }, problems);
    if (min !== undefined && max !== undefined && min > max)
      addProblem(at, ["min"], { message: `expected at most max, which is ${max}`, value: min }, problems);
    for (const [nth, value] of (zones ?? []).entries())
      if (!zoneNames.includes(value))
        addUnknown(at, ["zones", nth], { what: "a zone", value, known: zoneNames }, problems);
    const value = template?.instanceType;
    if (value !== undefined && machineType(value) === undefined) {
      const known = machineTypes().map((type) => type.name);
      addUnknown(
        at,
        ["template", "instanceType"],
        { what: "a machine type of EKS, GKE or AKS", value, known },
        problems,
      );
    }
    if (problems.errorCount > errorsBefore) return [];
    for (const node of own) taken.add(node);
    const isAllowed = (zone: Topology["centres"][number]): boolean =>
      zones?.includes(zone.name) ?? (own.length === 0 || own.some(({ centre }) => centre === zone.id));
    const machines =
      own.length > 0 ? machinesOfNodes(own, sharedTaints(own), pods) : [machineOfTemplate(name, template)];
    const allowed = centres.filter(isAllowed);
    const asListed = zones?.flatMap((zone) => allowed.filter((one) => one.name === zone)) ?? allowed;
    return [
      {
        name,
        machines,
        zones: allowed,
        describedZones: describedZones(asListed, machines[0]?.labels ?? {}, provider)?.map(({ id }) => id),
        minSize: min ?? own.length,
        maxSize: max,
        missingTags,
      },
    ];
  });
}

/** A taint that only some nodes of a group have was added later, so a new node lacks it. */
export function sharedTaints([first, ...others]: readonly TopologyNode[]): Taint[] {
  return permanentTaints(first?.taints ?? []).filter(({ key }) =>
    others.every(({ taints }) => taints.some((taint) => taint.key === key)),
  );
}

function machineOfTemplate(
  name: string,
  template: NonNullable<NodesInput["groups"]>[number]["template"],
): Machine {
  const { labels, taints, allocatable } = poolSpec(withMachineType({ name, count: 0, ...template }));
  return { labels: { ...machineLabels(labels), ...labels }, taints, allocatable, nodes: [] };
}
