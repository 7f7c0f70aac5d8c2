/** The taints that the node lifecycle controller puts on nodes (k8s.io/api/core/v1 well-known taints). */
import type { Taint, TaintEffect } from "../../kube/api/objects.js";
import {
  TAINT_MEMORY_PRESSURE,
  TAINT_NOT_READY,
  TAINT_UNREACHABLE,
  TAINT_UNSCHEDULABLE,
} from "../../kube/api/well-known.js";
import type { NodeReady } from "../store/records.js";

export const NOT_READY_NO_EXECUTE: Taint = taint(TAINT_NOT_READY, "NoExecute");
export const UNREACHABLE_NO_EXECUTE: Taint = taint(TAINT_UNREACHABLE, "NoExecute");
export const MEMORY_PRESSURE_NO_SCHEDULE: Taint = taint(TAINT_MEMORY_PRESSURE, "NoSchedule");

/** The NoSchedule taints this controller looks after; all others are somebody else's. */
const OWN_NO_SCHEDULE: readonly string[] = [
  TAINT_NOT_READY,
  TAINT_UNREACHABLE,
  TAINT_UNSCHEDULABLE,
  TAINT_MEMORY_PRESSURE,
];

export function hasTaint(taints: readonly Taint[], wanted: Taint): boolean {
  return taints.some((there) => there.key === wanted.key && there.effect === wanted.effect);
}

/** What NoSchedule taints follow from. */
export interface SeenNode {
  readonly ready: NodeReady;
  readonly taints: readonly Taint[];
  readonly unschedulable: boolean;
  /** Its condition MemoryPressure is True; Unknown and False are alike (nodeConditionToTaintKeyStatusMap). */
  readonly memoryPressure: boolean;
}

/** NoSchedule taints to add and remove so that they say what the node's conditions say. */
export function noScheduleDifference({ taints, ready, unschedulable, memoryPressure }: SeenNode): {
  readonly add: readonly Taint[];
  readonly remove: readonly Taint[];
} {
  const keys: string[] = [];
  if (ready === "False") keys.push(TAINT_NOT_READY);
  if (ready === "Unknown") keys.push(TAINT_UNREACHABLE);
  if (memoryPressure) keys.push(TAINT_MEMORY_PRESSURE);
  if (unschedulable) keys.push(TAINT_UNSCHEDULABLE);
  const wanted = keys.map((key) => taint(key, "NoSchedule"));
  return {
    add: wanted.filter((one) => !hasTaint(taints, one)),
    remove: taints.filter(
      (there) =>
        there.effect === "NoSchedule" && OWN_NO_SCHEDULE.includes(there.key) && !hasTaint(wanted, there),
    ),
  };
}

function taint(key: string, effect: TaintEffect): Taint {
  return { key, value: "", effect };
}
