/** What a scenario says of autoscalers, compiled: plain data. Times in µs. */

import type { Variate } from "../../../base/units/variate.js";
import type { HorizontalPodAutoscaler } from "../../../kube/api/autoscaling.js";
import type { ScaleDownOptions } from "./cluster-autoscaler/scale-down.js";
import type { ScaleUpOptions } from "./cluster-autoscaler/scale-up.js";
import type { HorizontalFlags } from "./horizontal/types.js";

/** What a policy of a comparison may do without. */
export const AUTOSCALERS = ["horizontal", "nodes"] as const;

export interface AutoscalingModel {
  /** metrics-server's --metric-resolution: usage is known so often, as the mean since the last time. */
  readonly resolutionUs: number;
  /** Report what the VerticalPodAutoscaler would recommend. */
  readonly vertical: boolean;
  readonly horizontal?: HorizontalModel;
  readonly nodes?: NodeAutoscalingModel;
}

/** Pools of machines that may be ordered and given back, and what they cost. */
export interface NodeAutoscalingModel {
  readonly groups: readonly NodeGroupModel[];
  /** From an order to a kubelet that starts, µs. */
  readonly provisioningUs: Variate;
  /** undefined: nobody orders or gives back; the pools only cost. */
  readonly autoscaler?: NodeAutoscalerModel | KarpenterModel | undefined;
}

export interface NodeGroupModel {
  /** `centre/pool` */
  readonly name: string;
  readonly minSize: number;
  readonly maxSize: number;
  /** Machines there are from the start. */
  readonly count: number;
  /** All that there can be, those of the start first: node ids. */
  readonly nodes: readonly number[];
  /** The provider has no more than so many to give. */
  readonly stock: number;
  /** Of one machine for an hour. */
  readonly price: number;
}

export interface KarpenterModel {
  readonly by: "karpenter";
  /** consolidationPolicy WhenEmpty: nodes with pods stay. */
  readonly onlyEmpty: boolean;
  /** consolidateAfter: a node on which a pod came later than this stays. */
  readonly consolidateAfterUs: number;
  /** Share of the nodes that may be disrupted at a time. */
  readonly budget: number;
}

export interface NodeAutoscalerModel {
  readonly by: "cluster-autoscaler";
  /** --scan-interval */
  readonly scanIntervalUs: number;
  readonly scaleUp: ScaleUpOptions;
  /** undefined: nodes are never given back. */
  readonly scaleDown?: ScaleDownOptions;
  /** --scale-down-delay-after-add */
  readonly delayAfterAddUs: number;
}

export interface HorizontalModel {
  /** False: nothing scales, but what would is looked at all the same. */
  readonly enabled: boolean;
  readonly autoscalers: readonly HorizontalPodAutoscaler[];
  readonly flags: HorizontalFlags;
  /** --horizontal-pod-autoscaler-sync-period */
  readonly syncPeriodUs: number;
  /** What metrics of the autoscalers other than CPU and memory are, by name. */
  readonly metrics: ReadonlyMap<string, KnownMetric>;
}

export interface KnownMetric {
  /** Requests answered a second, or requests waiting and being served. */
  readonly is: "requests" | "waiting";
  /** `namespace/name` of the service, for metrics that are not of pods. */
  readonly service?: string;
}
