/** InterPodAffinity's PreFilter state from the classes of pods that concern a pod, instead of from all pods of the cluster. */
import { present } from "../../../base/assert.js";
import type { NodeInfo, PodShape, SchedulerView } from "../../framework/types.js";
import {
  type AffinityState,
  addObjections,
  emptyAffinity,
  type PairCounts,
} from "../../kubernetes/affinity-filter.js";
import type { TopologyDomains } from "../../kubernetes/topology-domains.js";
import type { AffinityPlan, Concern } from "./affinity-plan.js";

/** What `countAffinity` returns. `plan` is of the shape and of the cluster that `view` shows. */
export function affinityByClasses(
  view: SchedulerView,
  shape: PodShape,
  plan: AffinityPlan,
  columns: TopologyDomains,
): AffinityState | undefined {
  const state = emptyAffinity(view, shape, columns);
  const countIn = (all: readonly PairCounts[], concern: Concern): void => {
    const counts = present(
      all.find(({ domains }) => domains.topologyKey === concern.topologyKey),
      "each key of a pod's terms has counts",
    );
    forEachNode(view, concern, (node, pods) => counts.add(node, pods));
  };
  // A pod counts once for each term, where the plan has a concern for each key.
  for (const { topologyKey } of shape.requiredAffinity)
    for (const concern of plan.affinity)
      if (concern.topologyKey === topologyKey) countIn(state.affinity, concern);
  for (const concern of plan.antiAffinity) countIn(state.antiAffinity, concern);
  for (const concern of plan.objections) {
    const column = columns.column(concern.topologyKey);
    forEachNode(view, concern, (node, pods) => addObjections(state, column, node, pods));
  }
  const keys = state.affinity.length + state.antiAffinity.length + state.existingAntiAffinity.size;
  return keys === 0 ? undefined : state;
}

function forEachNode(
  view: SchedulerView,
  { classes }: Concern,
  visit: (node: NodeInfo, pods: number) => void,
): void {
  for (const { on } of classes())
    for (const [i, node] of on.nodes.entries()) visit(view.node(node), on.countAt(i));
}
