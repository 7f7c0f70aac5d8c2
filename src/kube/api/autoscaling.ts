/**
 * The autoscaling/v2 types as plain data, after API defaulting. Metric targets are in thousandths, as the
 * controller reads them (Quantity.MilliValue, which rounds up).
 */
import type { LabelSelector, ObjectMeta } from "./metadata.js";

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
   * undefined if the manifest has no `behavior`. The controller then uses other rules than the defaults that
   * `{}` gets.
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

/** A percentage of the request. */
export interface UtilizationTarget {
  readonly type: "Utilization";
  readonly percent: number;
}
/** A value per pod, in thousandths. */
export interface AverageValueTarget {
  readonly type: "AverageValue";
  readonly milli: number;
}
/** A total value, in thousandths. */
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

/** The HPAScalingRules of one direction. */
export interface ScalingRules {
  /**
   * Only scaleDown can leave this undefined, which selects
   * --horizontal-pod-autoscaler-downscale-stabilization.
   */
  readonly stabilizationWindowSeconds?: number;
  readonly selectPolicy: "Max" | "Min" | "Disabled";
  readonly policies: readonly ScalingPolicy[];
  /** A fraction. If undefined, --horizontal-pod-autoscaler-tolerance applies. */
  readonly tolerance?: number;
}

export interface ScalingBehavior {
  readonly scaleUp: ScalingRules;
  readonly scaleDown: ScalingRules;
}
