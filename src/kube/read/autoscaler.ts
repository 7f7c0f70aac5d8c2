/** What a HorizontalPodAutoscaler does to its target whatever the load: it keeps its replicas within its range. */
import type { HorizontalPodAutoscalerSpec } from "../api/autoscaling.js";
import type { KubernetesObject } from "../api/objects.js";
import { isScalable } from "../rules/workload-kinds.js";

/**
 * The target with as many replicas as its autoscaler leaves it within seconds (reconcileAutoscaler in
 * pkg/controller/podautoscaler/horizontal.go). A target of 0 replicas is not scaled.
 */
export function heldInRange(
  target: KubernetesObject,
  { minReplicas, maxReplicas }: Pick<HorizontalPodAutoscalerSpec, "minReplicas" | "maxReplicas">,
): KubernetesObject {
  if (!isScalable(target) || target.replicas === 0) return target;
  const replicas = Math.min(Math.max(target.replicas, minReplicas), maxReplicas);
  return replicas === target.replicas ? target : { ...target, replicas };
}
