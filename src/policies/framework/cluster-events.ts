/** The changes in the cluster after which an unschedulable pod may be tried again. */
import type { PodInfo } from "./pod-info.ts";
import type { NodeInfo } from "./view.ts";

/** The events that the scheduling queue reacts to (framework.ClusterEvent, by resource and action). */
export type ClusterEvent =
  | "NodeAdd"
  | "NodeAllocatableUpdate"
  | "NodeLabelUpdate"
  | "NodeTaintUpdate"
  | "NodeDelete"
  | "AssignedPodAdd"
  | "AssignedPodUpdate"
  | "AssignedPodDelete"
  | "PodUpdate"
  | "PersistentVolumeAdd"
  | "PersistentVolumeUpdate"
  | "PersistentVolumeClaimAdd"
  | "PersistentVolumeClaimUpdate"
  | "StorageClassAdd"
  | "CSINodeAdd"
  | "CSINodeUpdate";

/** A Node object as it appears in an event, with its allocatable resources. */
export interface EventNode {
  readonly info: NodeInfo;
  readonly podsMax: number;
  readonly allocatable: readonly { readonly resource: number; readonly amount: number }[];
}

/**
 * An event with its object: a node before and after the change, an assigned pod, or the pending pod itself.
 */
export type QueueEvent =
  | { readonly kind: "NodeAdd"; readonly node: EventNode }
  | {
      readonly kind: "NodeAllocatableUpdate" | "NodeLabelUpdate" | "NodeTaintUpdate";
      readonly before: EventNode;
      readonly node: EventNode;
    }
  | { readonly kind: "NodeDelete"; readonly before: EventNode }
  | {
      readonly kind: "AssignedPodAdd" | "AssignedPodUpdate" | "AssignedPodDelete" | "PodUpdate";
      readonly pod: PodInfo;
    };
