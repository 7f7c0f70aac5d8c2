/** Builds the node autoscaler that the scenario chooses. */
import type { ClusterCore } from "../core.js";
import { Karpenter } from "./karpenter.js";
import { NodeAutoscaler } from "./node-autoscaler.js";
import type { NodeGroups } from "./node-groups.js";
import { CLUSTER_AUTOSCALER_WAYS, KARPENTER_WAYS, NodeRemovals } from "./node-removals.js";

/** Returns a component, or undefined if nothing scales the node pools. With `isReference`, no pass is skipped. */
export function createNodeAutoscaler(core: ClusterCore, groups: NodeGroups, isReference = false) {
  const settings = core.model.autoscaling?.nodes?.autoscaler;
  if (settings === undefined) return undefined;
  const isKarpenter = settings.by === "karpenter";
  const removals = new NodeRemovals(core, groups, isKarpenter ? KARPENTER_WAYS : CLUSTER_AUTOSCALER_WAYS);
  const autoscaler = isKarpenter
    ? new Karpenter(core, settings, groups, removals, isReference)
    : new NodeAutoscaler(core, settings, groups, removals, isReference);
  return {
    handlers: {
      "node-autoscaler": () => autoscaler.look(),
      "node-removal": (node: number) => removals.continue(node),
    },
    start: () => autoscaler.start(),
  };
}
