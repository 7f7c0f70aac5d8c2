/** Finds the node groups that the scenario does not spell out as pools, and gives them to its node autoscaler. */
import type { KarpenterModel, NodeGroupModel } from "../../cluster/autoscaling/rules/model.ts";
import type { WorkloadSize } from "../../cluster/model/manual-actions.ts";
import type { ArrivalModel } from "../../cluster/model/workload.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { clusterOfCentre, type Topology, type TopologyNode } from "../../topology/topology.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { withAutopilotMachines } from "./autopilot.ts";
import { poolsOf } from "./autoscaling.ts";
import { karpenterModel, nodePoolSources, withListedPools } from "./karpenter.ts";
import { loadPrices } from "./machines.ts";
import { sourcesOfGroups } from "./node-sources.ts";
import type { ObjectContext } from "./objects.ts";
import { podDemandsOf } from "./pod-demands.ts";
import { withSpareNodes } from "./spare-nodes.ts";

export interface CompiledNodeGroups {
  readonly topology: Topology;
  /** The groups of the NodePools and of `autoscaling.nodes.groups`. */
  readonly derived: readonly NodeGroupModel[];
  readonly karpenter?: KarpenterModel;
}

export function compileNodeGroups(
  spec: ScenarioSpec,
  objects: readonly KubernetesObject[],
  arrivals: readonly ArrivalModel[],
  declared: Topology,
  context: ObjectContext,
  cluster = 0,
  fullSizes: readonly WorkloadSize[] = [],
): CompiledNodeGroups {
  const input = spec.autoscaling?.nodes;
  const listed = withListedPools(spec, objects, declared, context);
  if (input === undefined) return { topology: declared, derived: [] };
  const pools = new Map(poolsOf(spec).map(({ centre, pool }) => [`${centre}/${pool.name}`, pool]));
  const poolOf = ({ centre, pool }: TopologyNode) => pools.get(`${declared.centres[centre]?.name}/${pool}`);
  const facts = {
    topology: listed.topology,
    centres: listed.topology.centres.filter(({ id }) => clusterOfCentre(declared, id) === cluster),
    nodes: listed.topology.nodes.filter(
      (node) => node.joinsAtUs === undefined && (poolOf(node)?.min ?? poolOf(node)?.max) === undefined,
    ),
    pods: podDemandsOf(spec, objects, arrivals, fullSizes),
    prices: loadPrices(spec, context),
    priceOfNode: (node: TopologyNode) => poolOf(node)?.price,
    provider: spec.provider,
    avoidsFailedZones: input.avoidFailedZones ?? true,
  };
  const ofNodePools = input.by === "karpenter" ? nodePoolSources(listed, facts, context) : [];
  const named = sourcesOfGroups(input, objects, facts, context);
  const ofGroups = spec.provider === "gke-autopilot" ? withAutopilotMachines(named, facts.pods) : named;
  const sources = [...ofNodePools, ...ofGroups.map((source) => ({ source }))];
  const { topology, groups } = withSpareNodes(
    listed.topology,
    sources.map(({ source }) => source),
    facts,
  );
  const derived = groups.flat();
  if (input.by !== "karpenter") return { topology, derived };
  const members = sources.map((one, index) => ({ ...one, groups: groups[index] ?? [] }));
  return { topology, derived, karpenter: karpenterModel(spec, objects, listed, members, topology, context) };
}
