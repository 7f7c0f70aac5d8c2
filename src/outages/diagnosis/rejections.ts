/**
 * Classifies the reasons for which the scheduler rejects a pod.
 *
 * A plan must know whether adding nodes can place a Pending pod, or it would add them without end. That depends on the
 * reason, and for some on the nodes as well. For example, more nodes help a pod that is rejected with `Insufficient cpu`,
 * unless it requests more than an empty node has. They never help one that is also rejected for a taint.
 *
 * The words for each reason are in report/phrases/rejections.ts, and the advice is in remedies/list/rejections.ts.
 */

import { unreachable } from "../../base/assert.ts";
import type { Shortage } from "../../base/metrics/cause-facts.ts";
import type { SchedulerReason } from "../../base/metrics/pending-reasons.ts";
import type { Binding } from "./binding.ts";

/** Whether more nodes of an existing type would remove every obstacle. */
export function moreNodesHelp(binding: Binding): boolean {
  return binding.reasons.every((reason) => moreNodesRemove(reason, binding));
}

function moreNodesRemove({ code }: SchedulerReason, binding: Binding): boolean {
  switch (code) {
    case "resource":
      return !binding.isTooLarge;
    case "volumeZone":
      // A new node must be where the volume is. That fails if the place is down, or if the pod cannot run there.
      return binding.immediateClass === undefined && binding.ownNodes !== "down";
    case "pods":
    case "ports":
    case "antiAffinity":
    case "existingAntiAffinity":
    case "cordon":
    case "volumeLimit":
    case "noVolume":
    case "devices":
      return true;
    // These reasons do not say what is lacking, so more nodes cannot be ruled out.
    case "podGroup":
    case "noVictims":
    case "other":
      return true;
    case "spread":
    case "label":
    case "affinity":
    case "nodeSelector":
    case "nodeName":
    case "addedAffinity":
    case "taint":
    case "nodeDown":
    case "volumeInUse":
    case "claim":
    case "devicesElsewhere":
    case "deviceClaim":
    case "quota":
    case "gate":
      return false;
    default:
      return unreachable(code);
  }
}

/** The taints that a kubelet's eviction manager causes, each with the resource that has run out. */
const PRESSURE_TAINTS: Readonly<Record<string, Shortage["resource"]>> = {
  "node.kubernetes.io/memory-pressure": "memory",
  "node.kubernetes.io/disk-pressure": "ephemeral-storage",
};

/** Returns undefined unless the reason is a taint for node pressure. */
export function resourceOfPressure(reason: SchedulerReason): Shortage["resource"] | undefined {
  return reason.code === "taint" ? PRESSURE_TAINTS[reason.taint?.key ?? ""] : undefined;
}
