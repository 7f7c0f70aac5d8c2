/**
 * Code that the scores of NodeResourcesFit and NodeResourcesBalancedAllocation share
 * (resourceAllocationScorer in pkg/scheduler/framework/plugins/noderesources).
 */
import type { ResourceSpec } from "../args.ts";
import { MAX_NODE_SCORE } from "../framework/plugin.ts";
import { EPHEMERAL_STORAGE } from "../framework/resource-ids.ts";
import type { SchedulerView } from "../framework/view.ts";

/** A configured resource that is scored for a pod, with the pod's request. */
export interface ScoredResource {
  readonly resource: number;
  readonly weight: number;
  readonly request: number;
}

/**
 * Returns the configured resources in order. It omits resources that no node or pod has ever named, and
 * scalar resources that the pod does not request.
 */
export function scoredResources(
  configured: readonly ResourceSpec[],
  view: SchedulerView,
  requestOf: (resource: number) => number,
): readonly ScoredResource[] {
  const scored: ScoredResource[] = [];
  for (const { name, weight } of configured) {
    const resource = view.resources.idOf(name);
    if (resource < 0) continue;
    const request = requestOf(resource);
    if (request > 0 || resource <= EPHEMERAL_STORAGE) scored.push({ resource, weight, request });
  }
  return scored;
}

/** Converts the standard deviation of a node's used fractions to a score. */
export function balanceScore(deviation: number): number {
  return Math.trunc((1 - deviation) * MAX_NODE_SCORE);
}

/** The score of v1.36, from the balance without and with the pod. It is 75 if the balance does not change. */
export function balanceChangeScore(before: number, after: number): number {
  const half = MAX_NODE_SCORE / 2;
  return half + Math.trunc((half + after - before) / 2);
}
