/**
 * Chooses the next drifted node to replace (pkg/controllers/disruption/drift.go). A command has one node and any
 * number of replacements, whatever they cost, and is not validated.
 */
import { allowedDisruptions, blockingPod, disruptable, type Stay } from "./candidates.ts";
import type { KarpenterCluster } from "./cluster.ts";
import { scheduleWithout } from "./consolidate.ts";
import { isMovable } from "./pods.ts";
import type { NodeState, Schedule } from "./types.ts";

export interface DriftCommand extends Pick<Schedule, "claims" | "placed"> {
  readonly node: NodeState;
}

/** Empty nodes go first, and then those that drifted first. */
export function driftCommand(cluster: KarpenterCluster): DriftCommand | undefined {
  const isOccupied = ({ pods }: NodeState): number => Number(pods.some(isMovable));
  const drifted = cluster.state.nodes
    .filter(({ claim }) => claim?.driftedUs !== undefined)
    .sort((a, b) => isOccupied(a) - isOccupied(b) || (a.claim?.driftedUs ?? 0) - (b.claim?.driftedUs ?? 0));
  if (drifted.length === 0) return undefined;
  const allowed = allowedDisruptions(cluster.state, "Drifted");
  for (const node of drifted) {
    const result = replaceDrifted(cluster, node, allowed);
    if (!("reason" in result)) return result;
  }
  return undefined;
}

export function replaceDrifted(
  cluster: KarpenterCluster,
  node: NodeState,
  allowed = allowedDisruptions(cluster.state, "Drifted"),
): DriftCommand | Stay {
  const managed = disruptable(node, cluster.state.nowUs);
  if ("reason" in managed) return managed;
  const { isStatic, terminationGracePeriodUs } = managed.pool.object;
  if (isStatic) return { reason: "static" };
  // With a terminationGracePeriod, a pod that blocks the drain only delays it (NewCandidate).
  const blocked = terminationGracePeriodUs === undefined ? blockingPod(cluster, node) : undefined;
  if (blocked !== undefined) return blocked;
  if (allowed.get(managed.pool) === 0) return { reason: "budget" };
  const moved = scheduleWithout(cluster, new Set([node]));
  return "reason" in moved ? moved : { node, claims: moved.claims, placed: moved.placed };
}
