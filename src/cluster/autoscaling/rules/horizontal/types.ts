/**
 * The inputs and outputs of one reconcile pass of a HorizontalPodAutoscaler. Times are in µs on the caller's
 * clock, and metric values are in milli-units (millicores, millibytes).
 */
import type { HorizontalPodAutoscalerSpec, MetricSpec } from "../../../../kube/api/autoscaling.ts";
import type { PodPhase } from "../../../../kube/api/pods.ts";

/** The controller's flags, and the only feature gate that affects its decisions. */
export interface HorizontalFlags {
  /** --horizontal-pod-autoscaler-downscale-stabilization */
  readonly downscaleStabilizationUs: number;
  /** --horizontal-pod-autoscaler-tolerance, as a fraction. */
  readonly tolerance: number;
  /** --horizontal-pod-autoscaler-cpu-initialization-period */
  readonly cpuInitializationPeriodUs: number;
  /** --horizontal-pod-autoscaler-initial-readiness-delay */
  readonly initialReadinessDelayUs: number;
  /** Feature gate HPAScaleToZero. */
  readonly scaleToZero: boolean;
}

/**
 * The requests of a pod template, in milli-units by resource name. Resources without a request are absent.
 */
export interface PodRequests {
  /** Containers and restartable init containers. */
  readonly containers: readonly {
    readonly name: string;
    readonly requests: Readonly<Record<string, number>>;
  }[];
  /** The pod-level `spec.resources.requests`, if set. */
  readonly pod?: Readonly<Record<string, number>>;
}

/** A pod as the controller's informer sees it. */
export interface ScaledPod {
  readonly name: string;
  readonly phase: PodPhase;
  readonly deleting: boolean;
  /** status.startTime */
  readonly startedAtUs?: number;
  /** The Ready condition and its last transition. */
  readonly ready?: { readonly status: boolean; readonly sinceUs: number };
  readonly requests: PodRequests;
}

export interface PodMetric {
  readonly milli: number;
  readonly atUs: number;
  readonly windowUs: number;
}

/**
 * The responses of the metrics APIs during one reconcile. A method returns undefined for an error or an empty
 * response.
 */
export interface MetricsApi {
  /** Returns the usage by pod name, summed over all containers unless `container` is given. */
  resource(resource: string, container?: string): ReadonlyMap<string, PodMetric> | undefined;
  pods(metric: Extract<MetricSpec, { type: "Pods" }>): ReadonlyMap<string, PodMetric> | undefined;
  object(metric: Extract<MetricSpec, { type: "Object" }>): number | undefined;
  /** Returns one value per time series. */
  external(metric: Extract<MetricSpec, { type: "External" }>): readonly number[] | undefined;
}

export interface HorizontalFacts {
  readonly nowUs: number;
  readonly spec: HorizontalPodAutoscalerSpec;
  readonly flags: HorizontalFlags;
  /** `spec.replicas` of the scale subresource. */
  readonly specReplicas: number;
  readonly statusReplicas: number;
  /** All pods that match the scale subresource's selector. */
  readonly pods: readonly ScaledPod[];
  readonly metrics: MetricsApi;
  /** True if another autoscaler selects some of the same pods. */
  readonly ambiguousSelector: boolean;
}

export interface Timestamped {
  readonly atUs: number;
  readonly replicas: number;
}

/** The state that the controller keeps in memory for one autoscaler. It is lost on restart. */
export interface HorizontalMemory {
  readonly recommendations: readonly Timestamped[];
  /** Recent scale events, each with the number of replicas added or removed. */
  readonly scaleUps: readonly Timestamped[];
  readonly scaleDowns: readonly Timestamped[];
}

export const EMPTY_HORIZONTAL_MEMORY: HorizontalMemory = {
  recommendations: [],
  scaleUps: [],
  scaleDowns: [],
};

export type ConditionType = "AbleToScale" | "ScalingActive" | "ScalingLimited" | "ScaledToZero";
export interface Condition {
  readonly status: boolean;
  readonly reason: string;
}
export type Conditions = Readonly<Partial<Record<ConditionType, Condition>>>;

/** The status fields that affect decisions or are reported. */
export interface HorizontalStatus {
  readonly desiredReplicas: number;
  readonly conditions: Conditions;
}

export const NO_STATUS: HorizontalStatus = { desiredReplicas: 0, conditions: {} };

/** The replica count that one metric proposes, or undefined if the metric could not be evaluated. */
export type Proposal = number | undefined;

export interface HorizontalPass {
  /** The desired replica count that the reconcile computed. */
  readonly desired: number;
  /** Whether `desired` must be written to the scale subresource. */
  readonly rescaled: boolean;
  readonly status: HorizontalStatus;
  readonly memory: HorizontalMemory;
  /**
   * The replica count that each metric proposes, or undefined if the reconcile ended before it evaluated the
   * metrics.
   */
  readonly proposals?: readonly Proposal[] | undefined;
  /**
   * The intermediate replica counts that lead from the metrics' recommendation to `desired`. It is undefined
   * if the reconcile ended without a recommendation.
   */
  readonly steps?: NormalizationSteps;
}

export interface NormalizationSteps {
  readonly recommended: number;
  /** The recommendation after applying the stabilization windows. */
  readonly stabilized: number;
  /** The replica count that the rate limit or the policies allow, or undefined if they were not consulted. */
  readonly rateLimit?: number;
  /** The replica count after applying the policies, minReplicas and maxReplicas. */
  readonly limited: number;
}
