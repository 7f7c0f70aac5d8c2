/** Tells the workloads that Seatrial derived from an operator's custom resource from those that the user wrote. */
import type { KubernetesObject } from "../api/objects.ts";
import { ANNOTATION_OPERATOR } from "../api/well-known.ts";

/** An operator adds probes, hooks and budgets that the custom resource does not show. An Argo Rollout has its own. */
export function isManagedByOperator({ metadata }: KubernetesObject): boolean {
  return metadata.annotations[ANNOTATION_OPERATOR]?.startsWith("Rollout.") === false;
}
