/**
 * Compiles Karpenter's NodePools. The scenario may list their instance types as pools with `min` or `max`, each of which
 * is one type in one zone. Its nodes get the labels and taints of its NodePool. If the manifests have no NodePool, one is
 * made up for each set of taints. A NodePool without such pools gets its types from `sourceOfNodePool`.
 */
import { listText } from "../../base/words.ts";
import {
  intersects,
  labelRequirements,
  normalizedKey,
} from "../../cluster/autoscaling/rules/karpenter/requirements.ts";
import { byWeight, poolRequirementsOf } from "../../cluster/autoscaling/rules/karpenter/templates.ts";
import { KARPENTER_DEFAULTS } from "../../cluster/autoscaling/rules/karpenter/types.ts";
import type { KarpenterModel, NodeGroupModel } from "../../cluster/autoscaling/rules/model.ts";
import {
  DO_NOT_DISRUPT,
  LABEL_CAPACITY_TYPE,
  LABEL_NODE_POOL,
  type NodePool,
  type NodePoolRequirement,
} from "../../kube/api/karpenter.ts";
import { type Labels, newMetadata } from "../../kube/api/metadata.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { Taint } from "../../kube/api/tolerations.ts";
import { LABEL_HOSTNAME, LABEL_REGION, LABEL_ZONE } from "../../kube/api/well-known.ts";
import { LABEL_INSTANCE_TYPE } from "../../kube/machines/allocatable.ts";
import { machineType } from "../../kube/machines/catalogue.ts";
import { cloudOf, providerLabelsOf } from "../../kube/machines/karpenter-labels.ts";
import { capacityTypeOf } from "../../kube/machines/prices.ts";
import { EKS_AUTO_MODE_GROUP, providerOfNode } from "../../kube/providers/detect.ts";
import { DEFAULT_EXPIRE_AFTER_US } from "../../kube/read/kinds/karpenter.ts";
import type { Topology } from "../../topology/topology.ts";
import { addAssumption, KEY } from "../assumptions.ts";
import { SCENARIO_DEFAULTS } from "../defaults.ts";
import { withDefaults } from "../fields.ts";
import { durationUs, fractionOf } from "../scalars.ts";
import { NODE_DEFAULTS } from "../schema/autoscaling.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, addUnknown } from "../shape.ts";
import { type NodesInput, poolsOf } from "./autoscaling.ts";
import { nodeAgesUs } from "./node-ages.ts";
import { type SourceFacts, sharedTaints, sourceOfNodePool } from "./node-sources.ts";
import type { ObjectContext } from "./objects.ts";
import type { NodeSource } from "./spare-nodes.ts";

/** A scalable pool of the scenario. */
interface Group {
  /** `centre/pool` */
  readonly name: string;
  readonly at: readonly (string | number)[];
  /** The labels that the scenario states, with the zone and region. */
  readonly labels: Labels;
  readonly taints: readonly Taint[];
}

type Warn = (at: Group["at"], message: string) => void;

export interface ListedPools {
  readonly topology: Topology;
  readonly declared: readonly NodePool[];
  readonly members: ReadonlyMap<NodePool, readonly Group[]>;
}

/** A source without a NodePool is a node group that grows as if it were one. */
interface PoolSource {
  readonly source: NodeSource;
  readonly pool?: NodePool;
}

/** Assigns the pools with `min` or `max` to the NodePools. */
export function withListedPools(
  spec: ScenarioSpec,
  objects: readonly KubernetesObject[],
  topology: Topology,
  context: ObjectContext,
): ListedPools {
  const warn = warnerOf(context);
  const declared = objects.filter((object) => object.kind === "NodePool").sort(byWeight);
  if (spec.autoscaling?.nodes?.by !== "karpenter") {
    const names = declared.map(({ metadata }) => metadata.name).join(", ");
    if (declared.length > 0)
      warn(
        ["workload"],
        `NodePool ${names} launches and removes no nodes, because autoscaling.nodes.by is not karpenter`,
      );
    return { topology, declared, members: new Map() };
  }
  const groups = groupsOf(spec, topology);
  const members = declared.length === 0 ? madeUpPools(groups) : assigned(groups, declared, warn);
  const byName = new Map(
    [...members].flatMap(([pool, own]) =>
      own.map((group) => [group.name, { pool, labels: labelsIn(pool, group) }]),
    ),
  );
  const nodes = topology.nodes.map((node) => {
    const member = byName.get(groupNameOf(node, topology));
    if (member === undefined) return node;
    return { ...node, labels: { ...node.labels, ...member.labels }, taints: member.pool.taints };
  });
  return { topology: { ...topology, nodes }, declared, members };
}

/** Returns the NodePools without listed pools. If no pool is listed at all, those that only the nodes name are added. */
export function nodePoolSources(
  { declared, members }: ListedPools,
  facts: SourceFacts,
  { place, problems }: ObjectContext,
): PoolSource[] {
  const named = Map.groupBy(members.size > 0 ? [] : facts.nodes, ({ labels }) => labels[LABEL_NODE_POOL]);
  const missing = [...named].flatMap(([name, nodes]) =>
    name === undefined || declared.some(({ metadata }) => metadata.name === name)
      ? []
      : [{ ...madeUpPool(name, sharedTaints(nodes)), ...builtInPool(name, nodes[0]?.labels ?? {}) }],
  );
  const unknown = missing.filter(({ nodeClassGroup }) => nodeClassGroup === "");
  if (unknown.length > 0) {
    const names = listText(unknown.map(({ metadata }) => metadata.name));
    const text = `NodePool ${names} has no limits and launches nodes like its present ones in every zone, because the input lacks it (kubectl get nodepools)`;
    addAssumption(place, "autoscaling.nodes", text, problems, KEY);
  }
  return [...declared.filter((pool) => !members.has(pool)), ...missing].map((pool) => ({
    pool,
    source: sourceOfNodePool(pool, !unknown.includes(pool), facts),
  }));
}

export function karpenterModel(
  spec: ScenarioSpec,
  objects: readonly KubernetesObject[],
  { declared, members }: ListedPools,
  derived: readonly (PoolSource & { readonly groups: readonly NodeGroupModel[] })[],
  topology: Topology,
  context: ObjectContext,
): KarpenterModel {
  const input = spec.autoscaling?.nodes ?? {};
  const labelsOf = ({ template = -1 }: NodeGroupModel): Labels => topology.nodes[template]?.labels ?? {};
  const keys = new Set(derived.flatMap(({ groups }) => groups.flatMap((one) => Object.keys(labelsOf(one)))));
  const nodePools = [
    ...Array.from(members, ([pool, own]) => ({
      object: withOverrides(forGroups(pool, own), input),
      groups: own.map(({ name }) => name),
    })),
    ...derived.map(({ source, pool, groups }) => ({
      object: forMachines(
        pool ? withOverrides(pool, input) : poolOfGroup(source),
        groups.map(labelsOf),
        keys,
      ),
      groups: groups.map(({ name }) => name),
    })),
  ];
  for (const pool of declared) {
    const own = derived.find((one) => one.pool === pool);
    checkNodePool(pool, own, context);
  }
  const { preferencePolicy, minValuesPolicy, spotToSpotConsolidation } = withDefaults(
    KARPENTER_DEFAULTS,
    input,
  );
  const drifting = [...members.keys(), ...derived.flatMap(({ pool }) => pool ?? [])];
  return {
    by: "karpenter",
    settings: { preferencePolicy, minValuesPolicy, spotToSpotConsolidation },
    startsAtUs: Date.parse(spec.startsAt ?? SCENARIO_DEFAULTS.startsAt) * 1000,
    nodePools,
    disrupts: input.disruption?.enabled ?? true,
    agesUs: nodeAgesUs(objects, topology, spec.startsAt),
    protectedNodes: objects.flatMap(({ kind, metadata }) =>
      kind === "Node" && metadata.annotations[DO_NOT_DISRUPT] === "true" ? metadata.name : [],
    ),
    drifts: driftsOf(input, [...new Set(drifting.map(({ metadata }) => metadata.name))], context),
  };
}

function warnerOf({ place, problems }: ObjectContext): Warn {
  return (at, message) => addProblem(place, at, { message, warning: "unsimulatedObject" }, problems);
}

function driftsOf(
  { drift = [], disruption }: NodesInput,
  known: readonly string[],
  { place, problems }: ObjectContext,
): KarpenterModel["drifts"] {
  const path = ["autoscaling", "nodes", "drift"];
  if (drift.length > 0 && disruption?.enabled === false)
    addProblem(place, path, { message: "expected no drift, because disruption.enabled is false" }, problems);
  return drift
    .flatMap(({ at, nodePool: value }, index) => {
      if (value !== undefined && !known.includes(value))
        addUnknown(place, [...path, index, "nodePool"], { what: "a NodePool", value, known }, problems);
      return (value === undefined ? known : [value]).map((nodePool) => ({ atUs: durationUs(at), nodePool }));
    })
    .sort((a, b) => a.atUs - b.atUs);
}

function groupNameOf({ centre, pool }: Topology["nodes"][number], { centres }: Topology): string {
  return `${centres[centre]?.name}/${pool}`;
}

function groupsOf(spec: ScenarioSpec, topology: Topology): Group[] {
  const nodes = Map.groupBy(topology.nodes, (node) => groupNameOf(node, topology));
  return poolsOf(spec).flatMap(({ centre, pool, at }) => {
    const name = `${centre}/${pool.name}`;
    const [node] = nodes.get(name) ?? [];
    if (node === undefined || (pool.min === undefined && pool.max === undefined)) return [];
    const place = { [LABEL_ZONE]: centre, [LABEL_REGION]: node.labels[LABEL_REGION] ?? "" };
    const spot = capacityTypeOf(node.labels) === "spot" && { [LABEL_CAPACITY_TYPE]: "spot" };
    return [{ name, at, labels: { ...place, ...spot, ...pool.labels }, taints: node.taints }];
  });
}

function madeUpPools(groups: readonly Group[]): Map<NodePool, Group[]> {
  const nameOf = ({ labels }: Pick<Group, "labels">): string => labels[LABEL_NODE_POOL] ?? "default";
  const alike = Map.groupBy(groups, (group) =>
    JSON.stringify([nameOf(group), group.taints.map(taintText).sort()]),
  );
  return new Map(
    Array.from(alike.values(), (own): [NodePool, Group[]] => {
      const { labels = {}, taints = [] } = own[0] ?? {};
      return [madeUpPool(nameOf({ labels }), taints), own];
    }),
  );
}

function madeUpPool(name: string, taints: readonly Taint[]): NodePool {
  return {
    kind: "NodePool",
    metadata: newMetadata(name),
    labels: {},
    requirements: [],
    taints,
    startupTaints: [],
    nodeClassGroup: "",
    expireAfterUs: DEFAULT_EXPIRE_AFTER_US,
    limits: {},
    // A pod that merely tolerates a taint should not cause a dedicated node to be launched.
    weight: taints.length === 0 ? 1 : 0,
    consolidationPolicy: "WhenEmptyOrUnderutilized",
    consolidateAfterUs: durationUs(NODE_DEFAULTS.consolidateAfter),
    budgets: [budgetOf(NODE_DEFAULTS.budget)],
    isStatic: false,
    ready: true,
  };
}

const BUILT_IN_ARCHITECTURES = new Map([
  ["general-purpose", ["amd64"]],
  ["system", ["amd64", "arm64"]],
]);

/** The two NodePools of EKS Auto Mode that cannot be changed (EKS User Guide, "set-builtin-node-pools"). */
function builtInPool(name: string, labels: Labels): Partial<NodePool> {
  const architectures = BUILT_IN_ARCHITECTURES.get(name);
  if (architectures === undefined || providerOfNode(labels, "eks") !== "eks-auto-mode") return {};
  return {
    nodeClassGroup: EKS_AUTO_MODE_GROUP,
    requirements: [
      { key: "kubernetes.io/arch", operator: "In", values: architectures },
      { key: LABEL_CAPACITY_TYPE, operator: "In", values: ["on-demand"] },
      { key: `${EKS_AUTO_MODE_GROUP}/instance-category`, operator: "In", values: ["c", "m", "r"] },
      { key: `${EKS_AUTO_MODE_GROUP}/instance-generation`, operator: "Gt", values: ["4"] },
    ],
  };
}

/** Only one autoscaler runs, so Karpenter grows a named node group too. It never removes that group's nodes. */
function poolOfGroup({ name, machines }: NodeSource): NodePool {
  const pool = madeUpPool(name, machines[0]?.taints ?? []);
  return { ...pool, expireAfterUs: undefined, consolidateAfterUs: undefined };
}

/**
 * The machines were chosen to meet the requirements, and are too few for `minValues`. The requirements become the
 * labels that they have, which keeps the DaemonSets of other nodes out of their overhead.
 */
function forMachines(pool: NodePool, machines: readonly Labels[], keys: ReadonlySet<string>): NodePool {
  const requirements = [...keys].flatMap((key): NodePoolRequirement[] => {
    const values = machines.flatMap((labels) => labels[key] ?? []);
    if (key === LABEL_HOSTNAME || key === LABEL_NODE_POOL || normalizedKey(key) !== key) return [];
    if (values.length === 0) return [{ key, operator: "DoesNotExist", values }];
    return values.length < machines.length ? [] : [{ key, operator: "In", values: [...new Set(values)] }];
  });
  return { ...pool, labels: {}, requirements };
}

/** A pool belongs to the NodePool that its label names, or else to the first one that allows its nodes. */
function assigned(groups: readonly Group[], pools: readonly NodePool[], warn: Warn): Map<NodePool, Group[]> {
  const members = new Map<NodePool, Group[]>();
  for (const group of groups) {
    const named = group.labels[LABEL_NODE_POOL];
    const possible = pools.filter(
      (pool) =>
        group.taints.every((taint) => pool.taints.map(taintText).includes(taintText(taint))) &&
        (named === undefined
          ? intersects(poolRequirementsOf(pool), labelRequirements(labelsIn(pool, group)))
          : named === pool.metadata.name),
    );
    const pool = possible.find(({ taints }) => taints.length === group.taints.length) ?? possible[0];
    if (pool !== undefined) members.getOrInsert(pool, []).push(group);
    else {
      const wanted = named === undefined ? "allows its labels" : `is named ${named}`;
      warn(
        group.at,
        `Karpenter does not resize this pool, because no NodePool in the manifests ${wanted} and has its taints`,
      );
    }
  }
  return members;
}

function taintText({ key, value, effect }: Taint): string {
  return `${key}=${value}:${effect}`;
}

/** Returns the labels of the pool's nodes if it is in this NodePool. A label that it lacks gets an allowed value. */
function labelsIn(pool: NodePool, { labels }: Group): Labels {
  const chosen = [...poolRequirementsOf(pool)].flatMap(([key, { isComplement, values }]) =>
    isComplement || key === LABEL_INSTANCE_TYPE ? [] : [[key, [...values].sort()[0]]],
  );
  const type = machineType(labels[LABEL_INSTANCE_TYPE] ?? "");
  const all = {
    [LABEL_CAPACITY_TYPE]: "on-demand",
    ...Object.fromEntries(chosen),
    ...(type && providerLabelsOf(type, pool.nodeClassGroup)),
    ...labels,
    [LABEL_NODE_POOL]: pool.metadata.name,
  };
  return Object.fromEntries(
    Object.entries<string | undefined>(all).flatMap(([key, value]) =>
      value === undefined ? [] : [[key, value]],
    ),
  );
}

/**
 * Fits the requirements to what the scenario describes. Those on labels that a pool does not state count as
 * met, and only the capacity types of the pools are offered.
 */
function forGroups(pool: NodePool, groups: readonly Group[]): NodePool {
  const labels = groups.map((group) => labelsIn(pool, group));
  const known = pool.requirements.filter(({ key }) => labels.every((one) => normalizedKey(key) in one));
  const values = labels.map((one) => one[LABEL_CAPACITY_TYPE] ?? "");
  return { ...pool, requirements: [...known, { key: LABEL_CAPACITY_TYPE, operator: "In", values }] };
}

function withOverrides(pool: NodePool, { disruption = {} }: NodesInput): NodePool {
  const { consolidationPolicy = pool.consolidationPolicy, consolidateAfter, budget } = disruption;
  return {
    ...pool,
    consolidationPolicy,
    ...(consolidateAfter !== undefined && { consolidateAfterUs: durationUs(consolidateAfter) }),
    ...(budget !== undefined && { budgets: [budgetOf(budget)] }),
  };
}

function budgetOf(fraction: Parameters<typeof fractionOf>[0]): NodePool["budgets"][number] {
  // 0.07 * 100 is slightly above 7, which rounding up would turn into an extra node.
  return { nodes: { percent: Math.round(fractionOf(fraction) * 1e8) / 1e6 }, reasons: [] };
}

/** `derived` is undefined if the scenario lists the NodePool's pools. */
function checkNodePool(pool: NodePool, derived: PoolSource | undefined, context: ObjectContext): void {
  const { metadata, isStatic, startupTaints, nodeClassGroup } = pool;
  const say = (text: string): void =>
    warnerOf(context)(["autoscaling", "nodes"], `NodePool ${metadata.name} ${text}`);
  if (derived?.source.machines.length === 0 && cloudOf(nodeClassGroup, []) === undefined)
    say(
      `has no known instance types; add a pool with max and the label ${LABEL_NODE_POOL}: ${metadata.name}`,
    );
  if (derived?.source.machines.some(({ isAssumed }) => isAssumed))
    say("needs instance types that are not in the built-in catalogue, so they are assumed to fit its pods");
  if (derived?.source.zones.length === 0) say("allows none of the cluster's zones, so it launches no nodes");
  if (isStatic) say("has replicas, which are not simulated, so its pools keep their count");
  if (startupTaints.length === 0) return;
  if (derived === undefined)
    say("has startupTaints, which are not simulated; include their time in provisioning");
  else {
    const text = `the launch time includes the removal of the startupTaints of NodePool ${metadata.name}`;
    addAssumption(context.place, "autoscaling.nodes.provisioning", text, context.problems, KEY);
  }
}
