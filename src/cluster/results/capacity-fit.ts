/**
 * Compares the requests of workloads with the nodes that they can use.
 *
 * Nodes that only some workloads can use must not be added to the others. So the nodes of each workload are compared
 * with all workloads that are confined to them, and all usable nodes with all workloads. The result is an upper bound,
 * because it ignores how pods of several sizes pack, and the rules between pods.
 */
import type { Bottleneck, CapacityFit } from "../../base/metrics/remaining-capacity.ts";
import { sumOf } from "../../base/units/lists.ts";
import type { PodSpec } from "../../kube/api/pods.ts";
import { untoleratedTaints } from "../../kube/api/tolerations.ts";
import { compileRequiredNodeAffinity } from "../../policies/framework/node-selector.ts";
import type { TopologyNode } from "../../topology/topology.ts";

/** In millicores and bytes. */
export type Amounts = Readonly<Record<"cpu" | "memory", number>>;

type NodeConstraints = Pick<PodSpec, "nodeSelector" | "affinity" | "tolerations">;

export interface WorkloadDemand {
  readonly workload: string;
  readonly spec: NodeConstraints;
  /** The other workloads behind the same Service, such as a standby, can carry the load on their own nodes. */
  readonly peers?: readonly NodeConstraints[];
  /** With several clusters: those whose nodes can carry it. */
  readonly clusters?: readonly number[];
  /** The total of its pods. */
  readonly requests: Amounts;
  /** The requests of one pod, and of one of each peer. */
  readonly podSizes?: readonly Amounts[];
}

export interface FreeNode extends Pick<TopologyNode, "name" | "labels" | "taints"> {
  readonly free: Amounts;
  readonly cluster?: number;
}

export function capacityFit(demands: readonly WorkloadDemand[], nodes: readonly FreeNode[]): CapacityFit {
  const alike = Map.groupBy(demands, ({ spec, peers = [], clusters }) =>
    JSON.stringify(
      [spec, ...peers].map((one) => [
        clusters,
        one.nodeSelector,
        one.affinity?.nodeAffinity?.required,
        one.tolerations,
      ]),
    ),
  );
  const groups = Array.from(alike.values(), (own) => ({ own, usable: usableNodes(own, nodes) }));
  const placeable = groups.filter(({ usable }) => usable.length > 0);
  const pools = [...placeable.map(({ usable }) => usable), placeable.flatMap(({ usable }) => usable)];
  const loads = pools.map((pool) => {
    const members = new Set(pool);
    const confined = placeable.filter(({ usable }) => usable.every((node) => members.has(node)));
    return { own: confined.flatMap(({ own }) => own), usable: [...members] };
  });
  const bottleneck = tightest(loads.flatMap(({ own, usable }) => bottlenecksOf(own, usable)));
  const cores = tightest(
    loads.flatMap(({ own, usable }) => {
      const [amounts, workloads] = [amountsOf("cpu", own, usable), workloadsOf(own)];
      // The work of a workload cannot be compared with the nodes of only one of its clusters.
      const all = placeable.flatMap((one) => one.own).filter((one) => workloads.includes(one.workload));
      return amounts.requested > 0 && all.length === own.length ? { ...amounts, workloads } : [];
    }),
  );
  return {
    bottleneck: bottleneck ?? null,
    ...(cores && { cores }),
    withoutNodes: workloadsOf(groups.flatMap(({ own, usable }) => (usable.length === 0 ? own : []))),
  };
}

/** The demands have the same rules. */
function usableNodes([first]: readonly WorkloadDemand[], nodes: readonly FreeNode[]): FreeNode[] {
  if (first === undefined) return [];
  const tests = [first.spec, ...(first.peers ?? [])].map(({ nodeSelector, affinity, tolerations }) => {
    const matches = compileRequiredNodeAffinity(nodeSelector, affinity?.nodeAffinity);
    return (node: FreeNode) =>
      (matches?.(node) ?? true) && untoleratedTaints(tolerations, node.taints).length === 0;
  });
  return nodes.filter(
    (node) => (first.clusters?.includes(node.cluster ?? 0) ?? true) && tests.some((canUse) => canUse(node)),
  );
}

const SCALES: Amounts = { cpu: 1000, memory: 1 };

function amountsOf(resource: keyof Amounts, demands: readonly WorkloadDemand[], nodes: readonly FreeNode[]) {
  return {
    requested: sumOf(demands, ({ requests }) => requests[resource]) / SCALES[resource],
    available: sumOf(nodes, ({ free }) => Math.max(0, free[resource])) / SCALES[resource],
  };
}

function tightest<One extends Pick<Bottleneck, "requested" | "available">>(all: One[]): One | undefined {
  return all.sort((a, b) => a.available / a.requested - b.available / b.requested)[0];
}

function bottlenecksOf(demands: readonly WorkloadDemand[], nodes: readonly FreeNode[]): Bottleneck[] {
  return (["cpu", "memory"] as const).flatMap((resource) => {
    const { requested, available } = amountsOf(resource, demands, nodes);
    if (requested === 0) return [];
    const sizes = [...new Set(demands.flatMap(({ podSizes }) => podSizes?.map((one) => one[resource]) ?? 1))];
    const usable =
      nodes.reduce((sum, { free }) => sum + usableAmount(free[resource], sizes), 0) / SCALES[resource];
    const whole =
      usable < Math.min(requested, available) && ({ available: usable, hasPending: true } as const);
    return { resource, requested, available, ...whole, workloads: workloadsOf(demands) };
  });
}

/** Returns an upper bound on what whole pods of these sizes can use of a node. It is exact for one size. */
function usableAmount(free: number, sizes: readonly number[]): number {
  const fitting = sizes.filter((size) => size > 0 && size <= free);
  if (fitting.length === 0) return 0;
  return Math.min(free, Math.floor(free / Math.min(...fitting)) * Math.max(...fitting));
}

function workloadsOf(demands: readonly WorkloadDemand[]): string[] {
  return [...new Set(demands.map(({ workload }) => workload))];
}
