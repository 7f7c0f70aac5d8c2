/**
 * The taints that the node lifecycle controller puts on nodes (the well-known taints of k8s.io/api/core/v1).
 */
import type { Taint, TaintEffect } from "../../kube/api/tolerations.ts";
import {
  TAINT_DISK_PRESSURE,
  TAINT_MEMORY_PRESSURE,
  TAINT_NOT_READY,
  TAINT_UNREACHABLE,
  TAINT_UNSCHEDULABLE,
} from "../../kube/api/well-known.ts";
import type { NodeReady } from "../store/records.ts";

export const NOT_READY_NO_EXECUTE: Taint = taint(TAINT_NOT_READY, "NoExecute");
export const UNREACHABLE_NO_EXECUTE: Taint = taint(TAINT_UNREACHABLE, "NoExecute");
export const MEMORY_PRESSURE_NO_SCHEDULE: Taint = taint(TAINT_MEMORY_PRESSURE, "NoSchedule");
export const DISK_PRESSURE_NO_SCHEDULE: Taint = taint(TAINT_DISK_PRESSURE, "NoSchedule");

/** The keys of the NoSchedule taints that this controller manages. It leaves all other taints alone. */
const MANAGED_NO_SCHEDULE_KEYS: readonly string[] = [
  TAINT_NOT_READY,
  TAINT_UNREACHABLE,
  TAINT_UNSCHEDULABLE,
  TAINT_MEMORY_PRESSURE,
  TAINT_DISK_PRESSURE,
];

export function hasTaint(taints: readonly Taint[], wanted: Taint): boolean {
  return taints.some((existing) => existing.key === wanted.key && existing.effect === wanted.effect);
}

/** The fields of a Node that determine its NoSchedule taints. */
export interface ObservedNode {
  readonly ready: NodeReady;
  readonly taints: readonly Taint[];
  readonly unschedulable: boolean;
  /**
   * Whether the pressure conditions are True. Unknown is treated like False (nodeConditionToTaintKeyStatusMap).
   */
  readonly memoryPressure: boolean;
  readonly diskPressure: boolean;
}

/** Returns the NoSchedule taints to add and to remove so that they match the node's conditions. */
export function noScheduleDifference({
  taints,
  ready,
  unschedulable,
  memoryPressure,
  diskPressure,
}: ObservedNode): {
  readonly add: readonly Taint[];
  readonly remove: readonly Taint[];
} {
  const keys: string[] = [];
  if (ready === "False") keys.push(TAINT_NOT_READY);
  if (ready === "Unknown") keys.push(TAINT_UNREACHABLE);
  if (memoryPressure) keys.push(TAINT_MEMORY_PRESSURE);
  if (diskPressure) keys.push(TAINT_DISK_PRESSURE);
  if (unschedulable) keys.push(TAINT_UNSCHEDULABLE);
  const wanted = keys.map((key) => taint(key, "NoSchedule"));
  return {
    add: wanted.filter((one) => !hasTaint(taints, one)),
    remove: taints.filter(
      (existing) =>
        existing.effect === "NoSchedule" &&
        MANAGED_NO_SCHEDULE_KEYS.includes(existing.key) &&
        !hasTaint(wanted, existing),
    ),
  };
}

function taint(key: string, effect: TaintEffect): Taint {
  return { key, value: "", effect };
}
