/**
 * Groups of pods that are scheduled together, in the APIs of Kubernetes (scheduling.k8s.io), Volcano and
 * scheduler-plugins.
 */
import type { LabelSelector, ObjectMeta } from "./metadata.ts";

/**
 * A gang of pods that must be scheduled together, selected by the label scheduling.x-k8s.io/pod-group
 * (scheduler-plugins).
 */
export interface PodGroup {
  readonly kind: "PodGroup";
  readonly metadata: ObjectMeta;
  /** No pod of the group is bound until the scheduler has found nodes for this many of its pods. */
  readonly minMember: number;
  readonly scheduleTimeoutSeconds?: number;
}

export const VOLCANO_SCHEDULER = "volcano";

export interface GangPolicy {
  /** No pod is bound unless this many have a node. It is 1 for Kubernetes' `basic` policy. */
  readonly minCount: number;
  readonly topology?: GangTopology;
}

export type GangTopology =
  /** All pods run on nodes that have the same value for this label. */
  | { readonly kind: "label"; readonly key: string }
  /** Volcano's `networkTopology`: all pods run within one HyperNode, of the lowest tier that has one for them. */
  | {
      readonly kind: "hyperNode";
      /** If false, the pods may also be spread over the cluster. */
      readonly isHard: boolean;
      /** A tier's number or its `tierName`. */
      readonly highestTier: number | string;
    };

/** A pod's membership in a group. */
export interface SchedulingGroup {
  readonly name: string;
  /** Pods with different keys form separate groups with the same policy (`workloadRef` of Kubernetes 1.35). */
  readonly replicaKey?: string;
  /** Set if the pod's controller creates the group. Otherwise `name` refers to a {@link Gang}. */
  readonly policy?: GangPolicy;
  /** The pod's task in a Volcano Job. Each task has a minimum of its own. */
  readonly task?: { readonly name: string; readonly minCount: number };
}

/** A PodGroup of Kubernetes or Volcano. The kind is renamed, because Coscheduling has a PodGroup too. */
export interface Gang {
  readonly kind: "Gang";
  readonly metadata: ObjectMeta;
  readonly policy: GangPolicy;
}

/** A domain of Volcano's network topology. It contains nodes or HyperNodes of lower tiers. */
export interface HyperNode {
  readonly kind: "HyperNode";
  readonly metadata: ObjectMeta;
  readonly tier: number;
  readonly tierName: string | undefined;
  readonly members: readonly HyperNodeMember[];
}

export interface HyperNodeMember {
  readonly type: "Node" | "HyperNode";
  /** Exactly one of the three selectors is set. */
  readonly name: string | undefined;
  readonly pattern: string | undefined;
  readonly labels: LabelSelector | undefined;
}
