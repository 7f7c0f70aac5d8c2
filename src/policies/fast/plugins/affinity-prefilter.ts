/**
 * Builds InterPodAffinity's PreFilter state without iterating over all pods in the cluster. It reads the
 * per-node pod counts that the scheduler keeps for each set of pods with the same namespace and labels.
 */
import { present } from "../../../base/assert.ts";
import type { PodShape } from "../../framework/pod-info.ts";
import type { NodeInfo, SchedulerView } from "../../framework/view.ts";
import {
  type AffinityState,
  addExistingAntiAffinity,
  emptyAffinity,
  type PairCounts,
} from "../../kubernetes/affinity-filter.ts";
import type { TopologyDomains } from "../../kubernetes/topology-domains.ts";
import type { AffinityPlan, TermMatch } from "./affinity-plan.ts";

/**
 * Returns the same PreFilter state as the plugin's own `countAffinity`. `plan` holds the terms that apply to
 * the pod. It must have been built for `shape` and for the cluster that `view` shows.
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
  // The plugin counts a matching pod once per term, but `plan.affinity` has only one entry per topology key.
  // So each entry is added once for each term with its key.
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
  for (const { on } of classes()) for (const [node, pods] of on) visit(view.node(node), pods);
}
