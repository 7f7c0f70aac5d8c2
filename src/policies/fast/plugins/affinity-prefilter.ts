/**
 * Builds InterPodAffinity's PreFilter state from the pod classes that its terms match, instead of from all
 * pods in the cluster.
 */
import { present } from "../../../base/assert.js";
import type { NodeInfo, PodShape, SchedulerView } from "../../framework/types.js";
import {
  type AffinityState,
  addExistingAntiAffinity,
  emptyAffinity,
  type PairCounts,
} from "../../kubernetes/affinity-filter.js";
import type { TopologyDomains } from "../../kubernetes/topology-domains.js";
import type { AffinityPlan, TermMatch } from "./affinity-plan.js";

/**
 * Returns the same state as `countAffinity`. `plan` must belong to this shape and to the cluster that `view`
 * shows.
 */
export function affinityByClasses(
  view: SchedulerView,
  shape: PodShape,
  plan: AffinityPlan,
  columns: TopologyDomains,
): AffinityState | undefined {
  const state = emptyAffinity(view, shape, columns);
  const addMatches = (all: readonly PairCounts[], match: TermMatch): void => {
    const counts = present(
      all.find(({ domains }) => domains.topologyKey === match.topologyKey),
      "each key of a pod's terms has counts",
    );
    forEachNode(view, match, (node, pods) => counts.add(node, pods));
  };
  // A pod counts once per term, whereas the plan has only one entry per topology key.
  for (const { topologyKey } of shape.requiredAffinity)
    for (const match of plan.affinity)
      if (match.topologyKey === topologyKey) addMatches(state.affinity, match);
  for (const match of plan.antiAffinity) addMatches(state.antiAffinity, match);
  for (const match of plan.existingAntiAffinity) {
    const column = columns.column(match.topologyKey);
    forEachNode(view, match, (node, pods) => addExistingAntiAffinity(state, column, node, pods));
  }
  const keys = state.affinity.length + state.antiAffinity.length + state.existingAntiAffinity.size;
  return keys === 0 ? undefined : state;
}

function forEachNode(
  view: SchedulerView,
  { classes }: TermMatch,
  visit: (node: NodeInfo, pods: number) => void,
): void {
  for (const { on } of classes())
    for (const [i, node] of on.nodes.entries()) visit(view.node(node), on.countAt(i));
}
