/**
 * The file format (version 1) of recorded decisions of the real Cluster Autoscaler. Each file describes one
 * cluster.
 */

/** A Kubernetes object as JSON. */
export type Json = Readonly<Record<string, unknown>>;

export interface RecordedGroup {
  readonly name: string;
  readonly minSize: number;
  readonly maxSize: number;
  readonly targetSize: number;
  /** The names of the group's nodes. */
  readonly nodes: readonly string[];
  readonly template: Json;
  readonly templatePods: readonly Json[];
}

interface RecordedCluster {
  readonly name: string;
  readonly family: string;
  readonly nodeGroups: readonly RecordedGroup[];
  readonly nodes: readonly Json[];
  readonly pods: readonly Json[];
}

export interface RecordedScaleUp {
  readonly fitExistingNodes: readonly string[];
  readonly result: string;
  readonly options?: readonly {
    readonly nodeGroup: string;
    readonly nodeCount: number;
    readonly pods: readonly string[];
    readonly similar?: readonly string[];
  }[];
  /** For each expander, the node groups that tie for its best choice. */
  readonly best?: Readonly<Record<string, readonly string[]>>;
  readonly chosen?: string;
  readonly scaleUps: readonly { readonly nodeGroup: string; readonly from: number; readonly to: number }[];
  readonly podsTriggered: readonly string[] | null;
  readonly remaining: readonly {
    readonly pod: string;
    readonly rejected?: Readonly<Record<string, readonly string[]>>;
    readonly skipped?: Readonly<Record<string, readonly string[]>>;
  }[];
  readonly awaitingEvaluation: readonly string[] | null;
}

export interface ScaleUpRecording extends RecordedCluster {
  readonly kind: "scale-up";
  readonly options: {
    readonly expander?: string;
    readonly priorities?: Readonly<Record<string, readonly string[]>>;
    readonly balanceSimilarNodeGroups?: boolean;
    readonly maxNodesTotal?: number;
    readonly maxCoresTotal?: number;
    readonly maxMemoryTotalGiB?: number;
    readonly maxNodesPerScaleUp?: number;
  };
  readonly pending: readonly Json[];
  readonly scaleUp: RecordedScaleUp;
}

/**
 * The scale-down decisions of one iteration of the autoscaler's loop, `at` seconds after the first iteration.
 */
export interface RecordedScaleDown {
  readonly at: number;
  readonly candidates: readonly string[];
  readonly utilization: Readonly<Record<string, number>>;
  readonly unneeded: readonly string[];
  readonly unremovable: Readonly<
    Record<string, { readonly reason: string; readonly pod?: string; readonly podReason?: string }>
  >;
  readonly deleteEmpty: readonly string[];
  readonly deleteDrain: readonly string[];
  readonly keptBecause: Readonly<Record<string, { readonly reason: string }>>;
}

export interface ScaleDownRecording extends RecordedCluster {
  readonly kind: "scale-down";
  readonly options: {
    readonly scaleDownUtilizationThreshold?: number;
    readonly ignoreDaemonSetsUtilization?: boolean;
  };
  readonly podDisruptionBudgets: readonly Json[];
  readonly replicaSets: readonly Json[];
  readonly scaleDown: readonly RecordedScaleDown[];
}

export type ClusterRecording = ScaleUpRecording | ScaleDownRecording;
