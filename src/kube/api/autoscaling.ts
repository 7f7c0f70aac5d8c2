/**
 * The autoscaling/v2 types as plain data, after API defaulting. Metric targets are in thousandths, as the
 * controller reads them (Quantity.MilliValue, which rounds up).
 */
import type { LabelSelector, ObjectMeta } from "./metadata.ts";

export interface HorizontalPodAutoscaler {
  readonly kind: "HorizontalPodAutoscaler";
  readonly metadata: ObjectMeta;
  readonly spec: HorizontalPodAutoscalerSpec;
}

export interface HorizontalPodAutoscalerSpec {
  readonly scaleTargetRef: CrossVersionObjectReference;
  readonly minReplicas: number;
  readonly maxReplicas: number;
  readonly metrics: readonly MetricSpec[];
  /**
   * The scaling behaviour, or undefined if the manifest has no `behavior`. This differs from an empty
   * `behavior: {}`, which gets the API defaults. Without the field, the HPA controller uses its older,
   * built-in scaling rules.
   */
  readonly behavior?: ScalingBehavior;
}

export interface CrossVersionObjectReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
}

export interface MetricIdentifier {
  readonly name: string;
  readonly selector?: LabelSelector;
}

/** A target for the average resource usage of the pods, as a percentage of their request. */
export interface UtilizationTarget {
  readonly type: "Utilization";
  readonly percent: number;
}
/** A target for the metric's average value per pod, in thousandths. */
export interface AverageValueTarget {
  readonly type: "AverageValue";
  readonly milli: number;
}
/** A target for the metric's total value, in thousandths. */
export interface ValueTarget {
  readonly type: "Value";
  readonly milli: number;
}

export type MetricSpec =
  | {
      readonly type: "Resource";
      readonly resource: string;
      readonly target: UtilizationTarget | AverageValueTarget;
    }
  | {
      readonly type: "ContainerResource";
      readonly resource: string;
      readonly container: string;
      readonly target: UtilizationTarget | AverageValueTarget;
    }
  | { readonly type: "Pods"; readonly metric: MetricIdentifier; readonly target: AverageValueTarget }
  | {
      readonly type: "Object";
      readonly describedObject: CrossVersionObjectReference;
      readonly metric: MetricIdentifier;
      readonly target: ValueTarget | AverageValueTarget;
    }
  | {
      readonly type: "External";
      readonly metric: MetricIdentifier;
      readonly target: ValueTarget | AverageValueTarget;
    };

export interface ScalingPolicy {
  readonly type: "Pods" | "Percent";
  readonly value: number;
  readonly periodSeconds: number;
}

/** The rules for scaling in one direction, up or down (HPAScalingRules). */
export interface ScalingRules {
  /**
   * The stabilisation window. It can be undefined only for scaleDown, which then uses the controller
   * manager's --horizontal-pod-autoscaler-downscale-stabilization.
   */
  readonly stabilizationWindowSeconds?: number;
  readonly selectPolicy: "Max" | "Min" | "Disabled";
  readonly policies: readonly ScalingPolicy[];
  /**
   * The relative deviation from the target that causes no scaling, such as 0.1. If it is undefined,
   * --horizontal-pod-autoscaler-tolerance applies.
   */
  readonly tolerance?: number;
}

export interface ScalingBehavior {
  readonly scaleUp: ScalingRules;
  readonly scaleDown: ScalingRules;
}
