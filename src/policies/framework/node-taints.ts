/** Decides whether a node update counts as a taint event for the scheduling queue. */
import type { Taint } from "../../kube/api/tolerations.ts";
import type { NodeInfo } from "./view.ts";

/**
 * Returns true if the taints changed or the node was uncordoned (nodeTaintsChanged,
 * nodeSpecUnschedulableChange). Cordoning is not an event by itself, but the taint that the node controller
 * then adds is.
 */
export function isTaintEvent(before: NodeInfo, now: NodeInfo): boolean {
  return (before.unschedulable && !now.unschedulable) || !sameTaints(before.taints, now.taints);
}

export function sameTaints(a: readonly Taint[], b: readonly Taint[]): boolean {
  return (
    a.length === b.length &&
    a.every((taint, i) => {
      const other = b[i];
      return taint.key === other?.key && taint.value === other.value && taint.effect === other.effect;
    })
  );
}
