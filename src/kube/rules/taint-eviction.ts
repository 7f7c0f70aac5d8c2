/** When the taint eviction controller (pkg/controller/tainteviction) deletes a pod. */
import { type Micros, SECOND } from "../../base/units/time.ts";
import { type Taint, type Toleration, toleratesTaint } from "../api/tolerations.ts";
import { TAINT_UNREACHABLE } from "../api/well-known.ts";

/**
 * Returns how long a pod with these tolerations may stay on a node with these NoExecute taints. Only the first
 * toleration that matches a taint counts. The result is 0 if a taint is not tolerated, Infinity if all are tolerated
 * without a limit, and otherwise the shortest time (GetMatchingTolerations, getMinTolerationTime).
 */
export function toleratedUs(tolerations: readonly Toleration[], taints: readonly Taint[]): Micros {
  let shortest = Number.POSITIVE_INFINITY;
  for (const taint of taints) {
    const used = tolerations.find((toleration) => toleratesTaint(toleration, taint));
    if (used === undefined) return 0;
    if (used.tolerationSeconds !== undefined) shortest = Math.min(shortest, used.tolerationSeconds);
  }
  return Math.max(0, shortest) * SECOND;
}

/** How long a pod stays on an unreachable node. It is Infinity if the pod is never evicted. */
export function unreachableToleratedUs(tolerations: readonly Toleration[]): Micros {
  return toleratedUs(tolerations, [{ key: TAINT_UNREACHABLE, value: "", effect: "NoExecute" }]);
}
