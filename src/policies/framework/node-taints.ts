/** When an update of a node is an event of its taints. */
import type { Taint } from "../../kube/api/objects.js";
import type { NodeInfo } from "./types.js";

/**
 * Other taints, or uncordoned (nodeTaintsChanged, nodeSpecUnschedulableChange). To be cordoned is none by itself: the taint is, which
 * the node controller adds.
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
