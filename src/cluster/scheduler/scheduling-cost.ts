/**
 * The time that one scheduling attempt takes in the scheduler's loop, including its part of the API work.
 * `cycleUs` is the cost of a pod that is scheduled and bound, and `cyclePerNodeUs` is the cost of filtering
 * and scoring one node. All other costs are multiples of these two.
 *
 * The factors are fitted to the thresholds of kube-scheduler's performance tests
 * (test/integration/scheduler_perf) with 5,000 nodes, of which 10 % are scored. In pods per second, the
 * thresholds are: basic 680, preemption 570, node affinity 220, required spreading 460, preferred spreading
 * 340, pod anti-affinity 60 and pod affinity 35.
 */
import type { Decision, PodShape } from "../../policies/framework/types.js";
import type { SchedulerModel } from "../model.js";

/** The cost of an attempt that binds nothing, relative to `cycleUs`. */
const UNSCHEDULABLE_FACTOR = 0.2;
/** The cost of a node that a filter rejects, relative to a scored node. */
const REJECTED_NODE_FACTOR = 0.1;
/**
 * PreFilter and PreScore examine every node in the cluster. These are their costs per node, relative to a
 * scored node.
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
