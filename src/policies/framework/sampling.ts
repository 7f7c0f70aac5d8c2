/**
 * `percentageOfNodesToScore` never reduces the number of feasible nodes to find below this
 * (scheduler.minFeasibleNodesToFind).
 */
const MIN_FEASIBLE_NODES = 100;
/** The adaptive percentage never falls below this (scheduler.minFeasibleNodesPercentageToFind). */
const MIN_PERCENTAGE = 5;

/**
 * Returns the number of feasible nodes after which a scan stops (numFeasibleNodesToFind in
 * pkg/scheduler/schedule_one.go). A `percentage` of 0 is adaptive: 50 %, minus one point for every 125 nodes.
 */
export function feasibleNodesToFind(nodes: number, percentage: number): number {
  if (nodes < MIN_FEASIBLE_NODES || percentage >= 100) return nodes;
  const effectivePercentage =
    percentage === 0 ? Math.max(MIN_PERCENTAGE, 50 - Math.floor(nodes / 125)) : percentage;
  return Math.max(MIN_FEASIBLE_NODES, Math.floor((nodes * effectivePercentage) / 100));
}
