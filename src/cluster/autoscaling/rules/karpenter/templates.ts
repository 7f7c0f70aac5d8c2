/** The starting points of a scheduling pass: a template for each NodePool, and the free capacity of each node. */
import { LABEL_NODE_POOL, type NodePool } from "../../../../kube/api/karpenter.ts";
import type { PodSpec } from "../../../../kube/api/pods.ts";
import { LABEL_HOSTNAME } from "../../../../kube/api/well-known.ts";
import { UsedPorts } from "../../../../policies/framework/ports.ts";
import { hostPortsOf } from "../../../../policies/framework/shape.ts";
import { type Amounts, minus, requestsOf, sumOf } from "./amounts.ts";
import { gpusAfter } from "./gpus.ts";
import { isLaunchable, unmetMinValues } from "./instance-types.ts";
import {
  podRequirementsOf,
  toleratingSoftTaints,
  untoleratedTaint,
  withoutFirstRequiredTerm,
} from "./pods.ts";
import {
  conflictingKey,
  type LabelRequirements,
  labelRequirements,
  narrowed,
  oneOf,
  requirementsOf,
} from "./requirements.ts";
import type { InstanceType, KarpenterState, NodeState, PodVolumes, PoolState } from "./types.ts";

/** What a node or a new NodeClaim has before a pass adds pods to it. */
interface Start {
  readonly requirements: LabelRequirements;
  readonly ports: UsedPorts;
}

export interface ClaimTemplate extends Start {
  readonly pool: PoolState;
  readonly instanceTypes: readonly InstanceType[];
  /** The requests of every DaemonSet that might run on some node of the NodePool. */
  readonly overhead: Amounts;
}

export interface ExistingNode extends Start {
  readonly node: NodeState;
  readonly free: Amounts;
  readonly freeGpuMilli: readonly number[];
  readonly attached: PodVolumes["drivers"];
}

export function poolRequirementsOf({ requirements, labels }: NodePool): LabelRequirements {
  return narrowed(requirementsOf(requirements), labelRequirements(labels));
}

/** The highest weight comes first. Of equal weights, the last name comes first (OrderByWeight). */
export function byWeight(a: NodePool, b: NodePool): number {
  return (
    b.weight - a.weight ||
    Number(a.metadata.name < b.metadata.name) - Number(a.metadata.name > b.metadata.name)
  );
}

/** Returns the templates and the nodes, each in the order in which they are tried. `pools` are in that order. */
export function startingPoints(state: KarpenterState, pools: readonly PoolState[]) {
  // Karpenter plans for no pod with resource claims, not even for that of a DaemonSet.
  const daemons = state.daemonSets.filter(({ resourceClaims = [] }) => resourceClaims.length === 0);
  const usable = pools.flatMap((pool) => {
    const name = oneOf([pool.object.metadata.name]);
    const requirements = narrowed(poolRequirementsOf(pool.object), [[LABEL_NODE_POOL, name]]);
    const instanceTypes = pool.instanceTypes.filter((type) => isLaunchable(type, requirements));
    const isStrict = state.settings.minValuesPolicy === "Strict";
    if (instanceTypes.length === 0 || (isStrict && unmetMinValues(instanceTypes, requirements).length > 0))
      return [];
    return [{ pool, requirements, instanceTypes }];
  });
  const templates = usable.map((template): ClaimTemplate => {
    const specs = daemonsOf(template, daemons, state.wellKnownLabels);
    return { ...template, overhead: sumOf(specs.map(requestsOf)), ports: portsOf(specs) };
  });
  const existing = state.nodes
    .filter(({ isDeleting }) => !isDeleting)
    .sort((a, b) => Number(b.isInitialized) - Number(a.isInitialized) || (a.name < b.name ? -1 : 1))
    .map((node) => existingNode(node, daemons));
  return { templates, existing };
}

/**
 * Returns the DaemonSets that count for a NodePool. As in Karpenter, `daemons` is changed: a required node
 * affinity term that one NodePool does not meet stays dropped for the later NodePools and for existing nodes.
 */
function daemonsOf(
  { pool, requirements }: Pick<ClaimTemplate, "pool" | "requirements">,
  daemons: PodSpec[],
  wellKnown: ReadonlySet<string>,
): PodSpec[] {
  return daemons.flatMap((original, index) => {
    let spec: PodSpec | undefined = toleratingSoftTaints(original);
    daemons[index] = spec;
    if (untoleratedTaint(pool.object.taints, spec) !== undefined) return [];
    for (; spec !== undefined; spec = withoutFirstRequiredTerm(spec)) {
      daemons[index] = spec;
      if (conflictingKey(requirements, podRequirementsOf(spec).strict, wellKnown) === undefined)
        return [spec];
    }
    return [];
  });
}

function existingNode(node: NodeState, daemons: readonly PodSpec[]): ExistingNode {
  const labels = labelRequirements(node.labels);
  const pods = node.pods.filter(({ hasEnded }) => !hasEnded);
  const expected = daemons.filter(
    (spec) =>
      untoleratedTaint(node.taints, spec) === undefined &&
      conflictingKey(labels, podRequirementsOf(spec).strict) === undefined,
  );
  const running = pods
    .filter(({ ownerKind }) => ownerKind === "DaemonSet")
    .map(({ spec }) => requestsOf(spec));
  const missing = Object.entries(minus(sumOf(expected.map(requestsOf)), sumOf(running)));
  const reserved = Object.fromEntries(missing.filter(([, amount]) => amount > 0));
  return {
    node,
    requirements: labels.has(LABEL_HOSTNAME)
      ? labels
      : narrowed(labels, [[LABEL_HOSTNAME, oneOf([node.name])]]),
    free: minus(node.allocatable, sumOf([reserved, ...pods.map(({ spec }) => requestsOf(spec))])),
    freeGpuMilli: node.freeGpuMilli ?? gpusAfter(node.allocatable, pods) ?? [],
    ports: portsOf(pods.map(({ spec }) => spec)),
    attached: new Map(pods.flatMap(({ volumes }) => [...volumes.drivers])),
  };
}

function portsOf(specs: readonly PodSpec[]): UsedPorts {
  const ports = new UsedPorts();
  for (const spec of specs) ports.add(hostPortsOf(spec));
  return ports;
}
