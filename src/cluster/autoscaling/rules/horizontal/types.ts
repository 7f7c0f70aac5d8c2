/**
 * What a pass of the HorizontalPodAutoscaler is told and what it says. Times are on one clock of the caller's, in µs;
 * metric values in thousandths (millicores, thousandths of a byte).
 */
import type { HorizontalPodAutoscalerSpec, MetricSpec } from "../../../../kube/api/autoscaling.js";
import type { PodPhase } from "../../../../kube/api/objects.js";

/** The controller's flags, and the one gate that changes its decisions. */
export interface HorizontalFlags {
  /** --horizontal-pod-autoscaler-downscale-stabilization */
  readonly downscaleStabilizationUs: number;
  /** --horizontal-pod-autoscaler-tolerance, a share. */
  readonly tolerance: number;
  /** --horizontal-pod-autoscaler-cpu-initialization-period */
  readonly cpuInitializationPeriodUs: number;
  /** --horizontal-pod-autoscaler-initial-readiness-delay */
  readonly initialReadinessDelayUs: number;
  /** Feature gate HPAScaleToZero. */
  readonly scaleToZero: boolean;
}

/** What pods of one template request, in thousandths by resource; a request that is missing is absent. */
export interface PodRequests {
  /** Containers and restartable init containers. */
  readonly containers: readonly {
    readonly name: string;
    readonly requests: Readonly<Record<string, number>>;
  }[];
  /** spec.resources.requests, where given. */
  readonly pod?: Readonly<Record<string, number>>;
}

/** A pod as the controller's informer has it. */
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

/** The metrics APIs as they answer in this pass; undefined: an error, or nothing to answer with. */
export interface MetricsApi {
  /** By pod: all containers' sum, or one container's. */
  resource(resource: string, container?: string): ReadonlyMap<string, PodMetric> | undefined;
  pods(metric: Extract<MetricSpec, { type: "Pods" }>): ReadonlyMap<string, PodMetric> | undefined;
  object(metric: Extract<MetricSpec, { type: "Object" }>): number | undefined;
  /** One value a series. */
  external(metric: Extract<MetricSpec, { type: "External" }>): readonly number[] | undefined;
}

export interface HorizontalFacts {
  readonly nowUs: number;
  readonly spec: HorizontalPodAutoscalerSpec;
  readonly flags: HorizontalFlags;
  /** The scale subresource. */
  readonly specReplicas: number;
  readonly statusReplicas: number;
  /** All pods that the scale's selector matches. */
  readonly pods: readonly ScaledPod[];
  readonly metrics: MetricsApi;
  /** Another autoscaler selects some of the same pods. */
  readonly ambiguousSelector: boolean;
}

export interface Timestamped {
  readonly atUs: number;
  readonly replicas: number;
}

/** What the controller keeps in memory about one autoscaler; lost when it restarts. */
export interface HorizontalMemory {
  readonly recommendations: readonly Timestamped[];
  /** Sizes of the steps up and down. */
  readonly scaleUps: readonly Timestamped[];
  readonly scaleDowns: readonly Timestamped[];
}

export const FORGOTTEN: HorizontalMemory = { recommendations: [], scaleUps: [], scaleDowns: [] };

export type ConditionType = "AbleToScale" | "ScalingActive" | "ScalingLimited" | "ScaledToZero";
export interface Condition {
  readonly status: boolean;
  readonly reason: string;
}
export type Conditions = Readonly<Partial<Record<ConditionType, Condition>>>;

/** status, as far as decisions or people read it. */
export interface HorizontalStatus {
  readonly desiredReplicas: number;
  readonly conditions: Conditions;
}

export const NO_STATUS: HorizontalStatus = { desiredReplicas: 0, conditions: {} };

/** What one metric asks for; undefined: it could not be evaluated. */
export type Proposal = number | undefined;

export interface HorizontalPass {
  /** Replicas after the pass. */
  readonly desired: number;
  /** Whether `desired` is written to the scale. */
  readonly rescaled: boolean;
  readonly status: HorizontalStatus;
  readonly memory: HorizontalMemory;
  /** One a metric; undefined where the pass did not get to them. */
  readonly proposals?: readonly Proposal[] | undefined;
  /** The way from the highest proposal to `desired`; undefined where the pass did not get that far. */
  readonly way?: Way;
}

export interface Way {
  readonly recommended: number;
  /** After the stabilization windows. */
  readonly stabilized: number;
  /** What the growth limit or the policies allow; undefined where nothing asked them. */
  readonly rateLimit?: number;
  /** After policies, minimum and maximum. */
  readonly limited: number;
}
