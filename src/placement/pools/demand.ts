/**
 * What the pods that must run need, and what one node of each pool offers once its DaemonSet pods are running.
 * Neither depends on the node counts. Every figure errs on the side of fitting, so that a lower bound can be built
 * from them.
 */
import { formatQuantity, fromMilli, fromWhole } from "../../base/units/quantity.ts";
import type { Node } from "../../kube/api/nodes.ts";
import type { Pod } from "../../kube/api/pods.ts";
import { isTolerated, untoleratedTaints } from "../../kube/api/tolerations.ts";
import { LABEL_POD_TEMPLATE_HASH } from "../../kube/api/well-known.ts";
import { targetNodeOf } from "../../kube/rules/daemon-pods.ts";
import { compileNode } from "../../policies/framework/node.ts";
import type { PodShape } from "../../policies/framework/pod-info.ts";
import type { NodeInfo } from "../../policies/framework/view.ts";
import { LABEL_HOSTNAME, LABEL_RACK } from "../../topology/topology.ts";
import type { PlacedPod, PlacementCluster } from "../cluster.ts";
import { CORDON } from "../displacement.ts";
import { isDaemonPod } from "../nodes.ts";
import { DeviceDemand } from "./device-demand.ts";
import { drainable } from "./drains.ts";

/** Amounts by resource name, in millicores for CPU and in whole units otherwise. `pods` counts pod slots. */
export type ResourceAmounts = ReadonlyMap<string, number>;

/** One node of a pool, or a node that belongs to no pool. */
export interface Supplier {
  /** `centre/pool`, or the node's name. */
  readonly name: string;
  readonly node: Node;
  readonly allocatable: ResourceAmounts;
  /** The allocatable resources less the requests of DaemonSet pods. */
  readonly free: ResourceAmounts;
}

/** Pods with the same scheduling requirements. */
export interface DemandClass {
  /** `namespace/name` */
  readonly workload: string;
  readonly pods: readonly string[];
  readonly requests: ResourceAmounts;
  /** False for pods that are not replaced when their node is lost, such as those of a StatefulSet. */
  readonly isReplaced: boolean;
  /** False for pods that may wait after an eviction, or that no controller creates again. */
  readonly isReplacedInDrain: boolean;
  /** True if the pods certainly need another node when theirs is drained, and each of their pools is drained in turn. */
  readonly isMovedByDrain: boolean;
  /** For each supplier, whether the pods' node affinity and tolerations allow it. */
  readonly isAllowed: readonly boolean[];
  /** For each supplier, how many of the pods fit on one empty node. */
  readonly slots: readonly number[];
}

export interface Demand {
  readonly suppliers: readonly Supplier[];
  readonly classes: readonly DemandClass[];
}

export interface PodRules {
  readonly mayStayPending: (pod: PlacedPod) => boolean;
  readonly isReplaced: (pod: PlacedPod) => boolean;
  readonly isReplacedInDrain: (pod: PlacedPod) => boolean;
}

/** `cluster` holds the pods before scheduling, and `nodes` has one of its nodes for each supplier. */
export function demandOf(
  cluster: PlacementCluster,
  nodes: ReadonlyMap<string, Node>,
  rules: PodRules,
): Demand {
  const { resources } = cluster.cache;
  const named = (amounts: PodShape["requests"], pods: number): Map<string, number> =>
    new Map([
      ...amounts.map(({ resource, amount }) => [resources.nameOf(resource), amount] as const),
      ["pods", pods],
    ]);
  const pending = [...cluster.pods].filter(
    (pod) => pod.node === undefined && !pod.info.terminating && !rules.mayStayPending(pod),
  );
  const daemons = Map.groupBy(pending, ({ object }) =>
    isDaemonPod(object) && object.requestedNode === undefined ? targetNodeOf(object.spec) : undefined,
  );
  const { devices } = cluster.cache;
  const infos = [...nodes.values()].map((node) => cluster.cache.node(cluster.nodeId(node.metadata.name)));
  const deviceDemand = devices && new DeviceDemand(devices, infos);
  const requestsOf = ({ info }: PlacedPod): Map<string, number> => {
    const requests = named(info.shape.requests, 1);
    const isChecked =
      devices?.isNeededBy(info.shape) === true && filtersOf(cluster, info.shape).has("DynamicResources");
    return (isChecked ? deviceDemand?.add(info, requests) : undefined) ?? requests;
  };
  // This registers the kinds of devices that the suppliers must count.
  if (deviceDemand !== undefined) pending.forEach(requestsOf);
  const suppliers = [...nodes].map(([name, node], index) => {
    const { info, ...compiled } = compileNode({ ...node, ...node.metadata }, 0, resources);
    const allocatable = named(compiled.allocatable, compiled.podsMax);
    for (const [resource, amount] of deviceDemand?.suppliesOf(index) ?? [])
      allocatable.set(resource, allocatable.get(resource) || amount);
    const free = new Map(allocatable);
    for (const daemon of daemons.get(node.metadata.name) ?? []) {
      for (const [resource, amount] of named(daemon.info.shape.requests, 1))
        free.set(resource, Math.max(0, (free.get(resource) ?? 0) - amount));
    }
    return { name, node, info, allocatable, free };
  });
  const needed = daemons.get(undefined) ?? [];
  const isDrainable = drainable([...nodes.values()]);
  const byClass = Map.groupBy(
    needed,
    (pod) => `${pod.info.shape.id} ${rules.isReplaced(pod)} ${rules.isReplacedInDrain(pod)}`,
  );
  const classes = [...byClass.values()].flatMap((pods) =>
    pods.slice(0, 1).map((first): DemandClass => {
      const { shape } = first.info;
      const filters = filtersOf(cluster, shape);
      const requests = filters.has("NodeResourcesFit") ? requestsOf(first) : new Map<string, number>();
      const isAllowed = suppliers.map(({ info }) => allows(info, shape, filters));
      const most = isAloneOnNode(shape, filters) ? 1 : pods.length;
      const slots = suppliers.map(({ free }, index) =>
        isAllowed[index] ? Math.min(most, copiesIn(free, requests)) : 0,
      );
      const keys = pods.map(({ key }) => key);
      return {
        workload: workloadOfPod(first.object),
        pods: keys,
        requests,
        isReplaced: rules.isReplaced(first),
        isReplacedInDrain: rules.isReplacedInDrain(first),
        isMovedByDrain:
          rules.isReplacedInDrain(first) &&
          filters.has("NodeUnschedulable") &&
          !isTolerated(shape.tolerations, CORDON) &&
          slots.every((count, index) => count === 0 || isDrainable[index]),
        isAllowed,
        slots,
      };
    }),
  );
  return { suppliers, classes };
}

export function copiesIn(free: ResourceAmounts, requests: ResourceAmounts): number {
  return Math.min(
    ...[...requests].map(([resource, amount]) => Math.floor((free.get(resource) ?? 0) / amount)),
  );
}

/**
 * Names a workload whose pods are too large for all suppliers that they may use and for which `isUsable` holds.
 * Returns undefined if there is none.
 */
export function obstacleOf(
  { suppliers, classes }: Demand,
  isUsable: (name: string) => boolean,
): string | undefined {
  const usable = [...suppliers.entries()].filter(([, { name }]) => isUsable(name));
  const blocked = classes.find(({ slots }) => usable.every(([index]) => slots[index] === 0));
  if (blocked === undefined) return undefined;
  const { workload, requests, isAllowed } = blocked;
  const allowed = usable.filter(([index]) => isAllowed[index]).map(([, { free }]) => free);
  if (allowed.length === 0) return undefined;
  for (const [resource, amount] of requests) {
    const most = Math.max(...allowed.map((free) => free.get(resource) ?? 0));
    if (most >= amount) continue;
    const offer =
      most === 0
        ? "no node that it may use has any"
        : `no node that it may use has more than ${amountText(resource, most)} free`;
    return `${workload} requests ${amountText(resource, amount)} of ${resource}, and ${offer}`;
  }
  const list = [...requests.keys()].filter((resource) => resource !== "pods").join(" and ");
  return `no single node has enough ${list} for a pod of ${workload}`;
}

function amountText(resource: string, amount: number): string {
  return formatQuantity(resource === "cpu" ? fromMilli(amount) : fromWhole(amount));
}

/** Returns the `namespace/name` of the pod's workload, or of the pod itself if it has no controller. */
export function workloadOfPod({ metadata }: Pod): string {
  const owner = metadata.ownerReferences.find(({ controller }) => controller)?.name ?? metadata.name;
  const suffix = `-${metadata.labels[LABEL_POD_TEMPLATE_HASH]}`;
  return `${metadata.namespace}/${owner.endsWith(suffix) ? owner.slice(0, -suffix.length) : owner}`;
}

/** The filter plugins of the pod's scheduler profile. A rule whose plugin is disabled must not raise the bound. */
function filtersOf({ profiles }: PlacementCluster, shape: PodShape): ReadonlySet<string> {
  if (shape.nodeName !== undefined) return new Set(["NodeResourcesFit"]);
  const plugins = profiles.find(({ schedulerName }) => schedulerName === shape.schedulerName)?.plugins ?? [];
  return new Set(plugins.filter(({ filter }) => filter).map(({ name }) => name));
}

function allows(node: NodeInfo, shape: PodShape, filters: ReadonlySet<string>): boolean {
  // The nodes of a pool differ in these labels, so one node cannot answer for the others.
  const variesInPool =
    shape.nodeLabelsAsked?.some((key) => key === LABEL_HOSTNAME || key === LABEL_RACK) ?? true;
  if (filters.has("NodeAffinity") && !variesInPool && shape.nodeAffinity?.(node) === false) return false;
  return !filters.has("TaintToleration") || untoleratedTaints(shape.tolerations, node.taints).length === 0;
}

function isAloneOnNode(shape: PodShape, filters: ReadonlySet<string>): boolean {
  if (filters.has("NodePorts") && shape.hostPorts.length > 0) return true;
  return (
    filters.has("InterPodAffinity") &&
    shape.requiredAntiAffinity.some((term) => term.topologyKey === LABEL_HOSTNAME && term.matches(shape, {}))
  );
}
