/** Builds the node autoscaler that the scenario chooses. */
import type { VolumeTable } from "../../policies/framework/volumes.ts";
import type { ClusterCore } from "../core.ts";
import { AutoscalerConditions } from "./autoscaler-conditions.ts";
import { ClusterAutoscaler } from "./cluster-autoscaler.ts";
import { Karpenter } from "./karpenter.ts";
import type { NodeGroups } from "./node-groups.ts";
import { CLUSTER_AUTOSCALER_REMOVAL, KARPENTER_REMOVAL, NodeRemovals } from "./node-removals.ts";
import { AUTOSCALER_NAMES } from "./rules/verdicts.ts";

/**
 * Returns the node autoscaler as a simulation component, or undefined if the scenario has none. `isReference`
 * selects the unoptimised reference implementation for tests, which does not reuse cached results.
 */
export function createNodeAutoscaler(
  core: ClusterCore,
  groups: NodeGroups,
  volumes: () => VolumeTable,
  isReference = false,
) {
  const settings = core.model.autoscaling?.nodes?.autoscaler;
  if (settings === undefined) return undefined;
  const isKarpenter = settings.by === "karpenter";
  const removals = new NodeRemovals(
    core,
    groups,
    isKarpenter ? KARPENTER_REMOVAL : CLUSTER_AUTOSCALER_REMOVAL,
  );
  const autoscaler = isKarpenter
    ? new Karpenter(core, settings, groups, removals, volumes, isReference)
    : new ClusterAutoscaler(core, settings, groups, removals, volumes, isReference);
  const conditions = new AutoscalerConditions(core, AUTOSCALER_NAMES[settings.by], groups, removals);
  return {
    handlers: {
      "node-autoscaler": () => autoscaler.poll(),
      "node-removal": (node: number) => removals.continue(node),
    },
    start: () => autoscaler.start(),
    conditions: () => conditions.rows(autoscaler.verdicts()),
  };
}
