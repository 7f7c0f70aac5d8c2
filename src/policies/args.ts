/**
 * Plugin arguments as typed plain data, with the defaults of Kubernetes (kubescheduler.config.k8s.io/v1,
 * v1.34). The KubeSchedulerConfiguration reader validates the arguments and fills in defaults. A plugin that
 * is created without arguments uses the defaults below.
 */
import type { NodeAffinity, TopologySpreadConstraint } from "../kube/api/affinity.ts";

/** A resource and its weight in a score. Weights are integers from 1 to 100. */
export interface ResourceSpec {
  readonly name: string;
  readonly weight: number;
}

/**
 * A point of RequestedToCapacityRatio's piecewise linear function: a utilization from 0 to 100 percent and a
 * score from 0 to 10.
 */
export interface UtilizationShapePoint {
  readonly utilization: number;
  readonly score: number;
}

export type ScoringStrategy =
  | { readonly type: "LeastAllocated" | "MostAllocated"; readonly resources: readonly ResourceSpec[] }
  | {
      readonly type: "RequestedToCapacityRatio";
      readonly resources: readonly ResourceSpec[];
      /** *Invariant:* there is at least one point, and utilization is strictly increasing. */
      readonly shape: readonly UtilizationShapePoint[];
    };

export interface NodeResourcesFitArgs {
  /** Extended resources that Filter ignores. */
  readonly ignoredResources: readonly string[];
  /** Groups of extended resources that Filter ignores. The group is the part of the name before the slash. */
  readonly ignoredResourceGroups: readonly string[];
  readonly scoringStrategy: ScoringStrategy;
}

export interface NodeResourcesBalancedAllocationArgs {
  /**
   * The resources to balance. The plugin ignores their weights, but their order can affect floating-point
   * rounding.
   */
  readonly resources: readonly ResourceSpec[];
}

export interface NodeAffinityArgs {
  /** Applies to every pod in addition to the pod's own node affinity. */
  readonly addedAffinity?: NodeAffinity;
}

export interface PodTopologySpreadArgs {
  /**
   * Used for pods without constraints if `defaultingType` is List. The selectors are derived from the pod's
   * owners.
   */
  readonly defaultConstraints: readonly TopologySpreadConstraint[];
  readonly defaultingType: "System" | "List";
}

export interface InterPodAffinityArgs {
  /**
   * The score weight that a matching required affinity term of an existing pod contributes, from 0 to 100.
   */
  readonly hardPodAffinityWeight: number;
  readonly ignorePreferredTermsOfExistingPods: boolean;
}

export interface DefaultPreemptionArgs {
  /** The percentage of nodes (0 to 100) that preemption tries to find as candidates before it stops. */
  readonly minCandidateNodesPercentage: number;
  readonly minCandidateNodesAbsolute: number;
}

/** `defaultResourceSpec` of pkg/scheduler/apis/config/v1/defaults.go. */
export const DEFAULT_RESOURCES: readonly ResourceSpec[] = [
  { name: "cpu", weight: 1 },
  { name: "memory", weight: 1 },
];

export const DEFAULT_NODE_RESOURCES_FIT_ARGS: NodeResourcesFitArgs = {
  ignoredResources: [],
  ignoredResourceGroups: [],
  scoringStrategy: { type: "LeastAllocated", resources: DEFAULT_RESOURCES },
};

export const DEFAULT_BALANCED_ALLOCATION_ARGS: NodeResourcesBalancedAllocationArgs = {
  resources: DEFAULT_RESOURCES,
};

export const DEFAULT_NODE_AFFINITY_ARGS: NodeAffinityArgs = {};

export const DEFAULT_POD_TOPOLOGY_SPREAD_ARGS: PodTopologySpreadArgs = {
  defaultConstraints: [],
  defaultingType: "System",
};

export const DEFAULT_INTER_POD_AFFINITY_ARGS: InterPodAffinityArgs = {
  hardPodAffinityWeight: 1,
  ignorePreferredTermsOfExistingPods: false,
};

export const DEFAULT_PREEMPTION_ARGS: DefaultPreemptionArgs = {
  minCandidateNodesPercentage: 10,
  minCandidateNodesAbsolute: 100,
};

/** Returns the arguments that a factory was given, or the defaults if it was given none. */
export function argsOr<T>(args: unknown, defaults: T): T {
  return args === undefined ? defaults : (args as T);
}
