/**
 * Turns individual probe results into a health state, using thresholds of consecutive failures and successes
 * (pkg/kubelet/prober).
 */
import { SECOND } from "../../../base/units/time.ts";
import type { Probe } from "../../../kube/api/containers.ts";

export interface ProbeRule {
  readonly periodUs: number;
  readonly timeoutUs: number;
  /** The number of consecutive failures after which the container is unhealthy. */
  readonly failureThreshold: number;
  /** The number of consecutive successes after which it is healthy again. */
  readonly successThreshold: number;
}

export interface ProbeState {
  readonly healthy: boolean;
  /** The number of consecutive results that contradict `healthy`. */
  readonly streak: number;
}

export const HEALTHY: ProbeState = { healthy: true, streak: 0 };

export function afterProbe({ healthy, streak }: ProbeState, rule: ProbeRule, succeeded: boolean): ProbeState {
  if (succeeded === healthy) return { healthy, streak: 0 };
  const needed = healthy ? rule.failureThreshold : rule.successThreshold;
  return streak + 1 >= needed ? { healthy: succeeded, streak: 0 } : { healthy, streak: streak + 1 };
}

export function ruleOf({
  periodSeconds,
  timeoutSeconds,
  failureThreshold,
  successThreshold,
}: Probe): ProbeRule {
  return {
    periodUs: periodSeconds * SECOND,
    timeoutUs: timeoutSeconds * SECOND,
    failureThreshold,
    successThreshold,
  };
}
