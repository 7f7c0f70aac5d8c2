import type { SchedulerReason } from "../../base/metrics/pending-reasons.ts";
import type { Rejection } from "../framework/decision.ts";

/**
 * With more requested resources than this, the bitmask of insufficient ones no longer fits exactly in a
 * double.
 */
export const MAX_CACHEABLE_RESOURCES = 50;

/** NodeResourcesFit's PreFilter state for one pod. */
export interface FitState {
  readonly requests: readonly { readonly resource: number; readonly amount: number }[];
  /** True if the pod requests nothing, so that only the node's pod limit applies. */
  readonly bestEffort: boolean;
  /** Cached rejections by bitmask of insufficient resources, so that rejecting a node allocates nothing. */
  readonly rejections: Map<number, Rejection>;
}

/** The reason for a node that has reached its pod limit. */
export const TOO_MANY_PODS: SchedulerReason = { code: "pods", reason: "Too many pods" };

/** Returns the reason for a node that has too little of a resource. */
export function insufficient(resource: string): SchedulerReason {
  return { code: "resource", reason: `Insufficient ${resource}`, resource };
}
