/**
 * Applies a HorizontalPodAutoscaler's minReplicas and maxReplicas to its target when manifests are read.
 * These bounds hold regardless of the load.
 */
import type { HorizontalPodAutoscalerSpec } from "../api/autoscaling.ts";
import type { KubernetesObject } from "../api/objects.ts";
import { isScalable } from "../rules/workload-kinds.ts";

/**
 * Returns the target with its replicas clamped to the autoscaler's range, which a real autoscaler does within
 * seconds (reconcileAutoscaler in pkg/controller/podautoscaler/horizontal.go). A target with 0 replicas is
 * not scaled.
 */
export function clampReplicas(
  target: KubernetesObject,
  { minReplicas, maxReplicas }: Pick<HorizontalPodAutoscalerSpec, "minReplicas" | "maxReplicas">,
): KubernetesObject {
  if (!isScalable(target) || target.replicas === 0) return target;
  const replicas = Math.min(Math.max(target.replicas, minReplicas), maxReplicas);
  return replicas === target.replicas ? target : { ...target, replicas };
}
