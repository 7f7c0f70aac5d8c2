/** Counts the pods in each domain of a spread constraint, for explanations and suggestions. */
import { labelOf } from "../kube/api/selectors.ts";
import { untoleratedTaints } from "../kube/api/tolerations.ts";
import type { PlacementCluster } from "../placement/cluster.ts";
import { isNodeDown } from "../placement/nodes.ts";
import type { PodInfo, SpreadConstraint } from "../policies/framework/pod-info.ts";
import type { NodeInfo } from "../policies/framework/view.ts";

interface Domain {
  pods: number;
  /**
   * Whether at least one node of the domain is up, uncordoned and free of taints that the pod does not
   * tolerate. `closed` says why each of the other nodes is unusable.
   */
  open: boolean;
  readonly closed: string[];
}

/**
 * Returns the topology domains that the spread constraint takes into account, each with its number of
 * matching pods. It mirrors `countHard` in the PodTopologySpread plugin.
 */
export function domainsOf(
  cluster: PlacementCluster,
  info: PodInfo,
  constraint: SpreadConstraint,
): Map<string, Domain> {
  const { cache } = cluster;
  const { shape } = info;
  const domains = new Map<string, Domain>();
  for (const id of cache.nodeOrder) {
    const node = cache.node(id);
    const value = labelOf(node.labels, constraint.topologyKey);
    if (value === undefined) continue;
    const why = whyUnavailable(cluster, node, info);
    if (
      constraint.nodeTaintsPolicy === "Honor" &&
      untoleratedTaints(shape.tolerations, node.taints).length > 0
    )
      continue;
    if (constraint.nodeAffinityPolicy === "Honor" && shape.nodeAffinity?.(node) === false) continue;
    const domain = domains.getOrInsertComputed(value, () => ({ pods: 0, open: false, closed: [] }));
    domain.pods += cache.podsOn(id).filter((pod) => isCounted(constraint, info, pod)).length;
    if (why === undefined) domain.open = true;
    else domain.closed.push(why);
  }
  return domains;
}

function whyUnavailable(cluster: PlacementCluster, node: NodeInfo, info: PodInfo): string | undefined {
  const object = cluster.node(node.name);
  if (object !== undefined && isNodeDown(object)) return `node ${node.name} is down`;
  if (node.unschedulable) return `node ${node.name} is cordoned`;
  const [taint] = untoleratedTaints(info.shape.tolerations, node.taints);
  return taint === undefined ? undefined : `node ${node.name} has the taint ${taint.key}`;
}

export function isCounted(constraint: SpreadConstraint, incoming: PodInfo, pod: PodInfo): boolean {
  if (constraint.selectorIsEmpty || pod.terminating) return false;
  return pod.shape.namespace === incoming.shape.namespace && constraint.matches(pod.shape.labels);
}

export function hardConstraints({ shape }: PodInfo): SpreadConstraint[] {
  return shape.spreadConstraints.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule");
}
