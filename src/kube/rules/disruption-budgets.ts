/** The status of a PodDisruptionBudget, as the disruption controller computes it (pkg/controller/disruption). */

import type { BudgetLimit } from "../../base/metrics/cause-facts.ts";
import type { PodDisruptionBudget } from "../api/disruptions.ts";
import { type IntOrPercent, intOrPercentText, resolveIntOrPercent } from "../api/int-or-percent.ts";
import { subjectOf } from "./workload-kinds.ts";

export interface BudgetSpec {
  readonly minAvailable?: IntOrPercent | undefined;
  readonly maxUnavailable?: IntOrPercent | undefined;
}

export interface BudgetStatus {
  readonly currentHealthy: number;
  readonly desiredHealthy: number;
  readonly disruptionsAllowed: number;
}

/**
 * Computes the status of a PodDisruptionBudget. `currentHealthy` is the number of its pods that are Ready and
 * not terminating.
 *
 * `expectedScale` is called only if the budget uses maxUnavailable or a percentage. It must return the total
 * replicas of the workloads that own the selected pods. A Deployment counts once for all of its ReplicaSets,
 * and a pod without a controller adds nothing. If an owner has no scale subresource, like a Job or a
 * DaemonSet, `expectedScale` must return undefined. The budget then allows no disruption, as in the real
 * controller (getExpectedScale, failSafe).
 */
export function budgetStatus(
  { minAvailable, maxUnavailable }: BudgetSpec,
  currentHealthy: number,
  expectedScale: () => number | undefined,
): BudgetStatus {
  const bound = maxUnavailable ?? minAvailable;
  if (bound !== undefined && maxUnavailable === undefined && "absolute" in bound) {
    return statusOf(currentHealthy, bound.absolute);
  }
  const expected = bound === undefined ? 0 : (expectedScale() ?? 0);
  if (bound === undefined || expected === 0)
    return { currentHealthy, desiredHealthy: 0, disruptionsAllowed: 0 };
  // A percentage is rounded up, for both minAvailable and maxUnavailable.
  const pods = resolveIntOrPercent(bound, expected, "up");
  return statusOf(currentHealthy, maxUnavailable === undefined ? pods : Math.max(0, expected - pods));
}

function statusOf(currentHealthy: number, desiredHealthy: number): BudgetStatus {
  return { currentHealthy, desiredHealthy, disruptionsAllowed: Math.max(0, currentHealthy - desiredHealthy) };
}

/** Returns the budget's limit, as a diagnosis names it. */
export function budgetLimitOf(
  budget: BudgetSpec & { readonly namespace: string; readonly name: string },
): BudgetLimit {
  const { namespace, name, minAvailable, maxUnavailable } = budget;
  const limit = minAvailable ?? maxUnavailable;
  return {
    of: subjectOf({ kind: "PodDisruptionBudget", metadata: { namespace, name } }),
    field: minAvailable === undefined ? "maxUnavailable" : "minAvailable",
    ...(limit && { limit: intOrPercentText(limit) }),
  };
}

/** The evictions that a budget allows at once while all these replicas are Ready. One without a limit allows none. */
export function allowedDisruptions(
  { minAvailable, maxUnavailable }: PodDisruptionBudget,
  replicas: number,
): number {
  if (maxUnavailable !== undefined) return resolveIntOrPercent(maxUnavailable, replicas, "up");
  return minAvailable === undefined ? 0 : replicas - resolveIntOrPercent(minAvailable, replicas, "up");
}
