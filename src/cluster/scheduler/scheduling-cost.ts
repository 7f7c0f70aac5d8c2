/**
 * Estimates the time that one scheduling attempt takes in the scheduler's loop, including the scheduler's own
 * work on API requests. `cycleUs` is the cost of a pod that is scheduled and bound, and `cyclePerNodeUs` is
 * the cost of filtering and scoring one node. All other costs are multiples of these two.
 *
 * The factors are fitted to the minimum throughputs that kube-scheduler's performance tests require
 * (test/integration/scheduler_perf) with 5,000 nodes, of which 10 % are scored. In pods per second, these are
 * 680 for basic pods, 570 with preemption, 220 with node affinity, 460 with required and 340 with preferred
 * topology spreading, 60 with pod anti-affinity, and 35 with pod affinity.
 */
import type { Decision } from "../../policies/framework/decision.ts";
import type { PodShape } from "../../policies/framework/pod-info.ts";
import type { SchedulerModel } from "../model/control-plane.ts";

/** The cost of an attempt that binds nothing, relative to `cycleUs`. */
const UNSCHEDULABLE_FACTOR = 0.2;
/** The cost of a node that a filter rejects, relative to a scored node. */
const REJECTED_NODE_FACTOR = 0.1;
/**
 * For pods with these constraints, PreFilter and PreScore examine every node in the cluster. The values are
 * the extra cost per node, as multiples of the cost of scoring one node.
 */
const PER_NODE_FACTORS = {
  nodeAffinity: 0.62,
  requiredSpread: 0.14,
  preferredSpread: 0.3,
  podAntiAffinity: 3,
  podAffinity: 5.4,
};

/**
 * Returns the cost of an attempt in µs. `cycleUs` is the value sampled for this attempt, and `nodes` is the
 * size of the cluster.
 */
export function attemptCostUs(
  { cyclePerNodeUs }: Pick<SchedulerModel, "cyclePerNodeUs">,
  cycleUs: number,
  shape: PodShape,
  decision: Decision,
  nodes: number,
): number {
  const scored = decision.kind === "scheduled" ? decision.feasible : 0;
  const rejected = decision.evaluated - scored;
  const perNode = scored + REJECTED_NODE_FACTOR * rejected + preFilterFactor(shape) * nodes;
  return (decision.kind === "scheduled" ? 1 : UNSCHEDULABLE_FACTOR) * cycleUs + perNode * cyclePerNodeUs;
}

function preFilterFactor(shape: PodShape): number {
  const constraints = shape.spreadConstraints;
  const isHard = ({ whenUnsatisfiable }: { whenUnsatisfiable: string }): boolean =>
    whenUnsatisfiable === "DoNotSchedule";
  const defaulted = constraints.length === 0 && shape.defaultSpreadSelector !== undefined;
  const hasAffinity = shape.requiredAffinity.length + shape.preferredAffinity.length > 0;
  const hasAntiAffinity = shape.requiredAntiAffinity.length + shape.preferredAntiAffinity.length > 0;
  return (
    (shape.nodeAffinity === undefined ? 0 : PER_NODE_FACTORS.nodeAffinity) +
    (constraints.some(isHard) ? PER_NODE_FACTORS.requiredSpread : 0) +
    (defaulted || !constraints.every(isHard) ? PER_NODE_FACTORS.preferredSpread : 0) +
    (hasAntiAffinity ? PER_NODE_FACTORS.podAntiAffinity : 0) +
    (hasAffinity ? PER_NODE_FACTORS.podAffinity : 0)
  );
}
