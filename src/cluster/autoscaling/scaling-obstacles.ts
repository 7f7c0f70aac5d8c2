/** Says why a HorizontalPodAutoscaler cannot give its workload the replicas that it needs. */
import type { HorizontalPodAutoscaler } from "../../kube/api/autoscaling.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { ConditionFact } from "../observer.ts";
import type { HorizontalStatus, PodRequests } from "./rules/horizontal/types.ts";

/** Returns undefined if nothing is in the way. Metrics that are only late, as they are for new pods, do not count. */
export function scalingObstacle(
  autoscaler: HorizontalPodAutoscaler,
  workload: string,
  { conditions: { ScalingActive, ScalingLimited } }: HorizontalStatus,
  requests: PodRequests | undefined,
): ConditionFact | undefined {
  const isInactive = ScalingActive?.status === false;
  const resource = isInactive && requests ? unrequestedResource(autoscaler, requests) : undefined;
  const cause =
    ScalingActive?.reason === "AmbiguousSelector"
      ? "twoAutoscalers"
      : resource !== undefined
        ? "noRequest"
        : !isInactive && ScalingLimited?.reason === "TooManyReplicas"
          ? "maxReplicas"
          : undefined;
  if (cause === undefined) return undefined;
  const scaling = {
    autoscaler: subjectOf(autoscaler),
    maxReplicas: autoscaler.spec.maxReplicas,
    ...(resource !== undefined && { resource }),
  };
  const row = { of: workload, condition: "cannotScale", amount: 1, unit: "times" } as const;
  return { ...row, cause, detail: scaling.autoscaler, facts: { scaling } };
}

/** A utilization is a fraction of the requests, so every container that counts needs one (calculatePodRequests). */
function unrequestedResource({ spec }: HorizontalPodAutoscaler, { pod, containers }: PodRequests) {
  return spec.metrics.flatMap((metric) => {
    if (metric.type !== "Resource" && metric.type !== "ContainerResource") return [];
    const counted = containers.filter(({ name }) => !("container" in metric) || name === metric.container);
    const isRequested =
      (metric.type === "Resource" && pod?.[metric.resource] !== undefined) ||
      counted.every(({ requests }) => requests[metric.resource] !== undefined);
    return metric.target.type === "Utilization" && !isRequested ? metric.resource : [];
  })[0];
}
