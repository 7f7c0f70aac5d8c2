/** The compiled autoscaling settings of a scenario, as plain data. Times are in µs. */

import type { Variate } from "../../../base/units/variate.ts";
import type { HorizontalPodAutoscaler } from "../../../kube/api/autoscaling.ts";
import type { NodePool } from "../../../kube/api/karpenter.ts";
import type { ScaleDownOptions } from "./cluster-autoscaler/scale-down.ts";
import type { ScaleUpOptions } from "./cluster-autoscaler/scale-up.ts";
import type { HorizontalFlags } from "./horizontal/types.ts";
import type { KarpenterSettings } from "./karpenter/types.ts";

/** The autoscalers that can be disabled for one policy when a scenario compares several policies. */
export const AUTOSCALERS = ["horizontal", "nodes"] as const;

export interface AutoscalingModel {
  /** metrics-server's --metric-resolution: the scrape interval, over which usage is averaged. */
  readonly resolutionUs: number;
  /** Whether to report the VerticalPodAutoscaler's recommendations. */
  readonly vertical: boolean;
  readonly horizontal?: HorizontalModel;
  readonly nodes?: NodeAutoscalingModel;
}

/** The node pools that can be scaled, and their prices. */
export interface NodeAutoscalingModel {
  readonly groups: readonly NodeGroupModel[];
  /** The time from requesting a machine until its kubelet starts. */
  readonly provisioningUs: Variate;
  /**
   * The node autoscaler, or undefined if none runs. The node pools then keep their size, and only their cost
   * is reported.
   */
  readonly autoscaler?: NodeAutoscalerModel | KarpenterModel | undefined;
}

export interface NodeGroupModel {
  /** The name of the node group, in the form `centre/pool`. */
  readonly name: string;
  readonly minSize: number;
  readonly maxSize: number;
  /** The initial number of machines. */
  readonly count: number;
  /** The node ids of all machines that the group can ever have, with the initial ones first. */
  readonly nodes: readonly number[];
  /** The maximum number of machines that the provider can supply. */
  readonly stock: number;
  /** The hourly price of one machine. */
  readonly price: number;
  /** Takes the place of an unknown price in Karpenter's decisions. It is never reported. */
  readonly relativePrice?: number;
  /** The node that shows what a new machine looks like, if the initial ones can differ from it. */
  readonly template?: number;
  /** The node group of the cloud that this is one zone of, whose maximum size holds for all its zones together. */
  readonly parent?: {
    readonly name: string;
    readonly maxSize: number;
    /** Set if the provider chooses the zone of a new node: the centres that its description of a node can have. */
    readonly describedZones?: readonly number[];
  };
  /** Set if `maxSize` is only the number of node ids that the simulation has set aside. */
  readonly isOpenEnded?: true;
  /** Set if a request for a machine fails at once while the zone is down, and does not time out. */
  readonly avoidsFailedZone?: true;
  /** The node-template tags that the group lacks, as `label/KEY` or `taint/KEY`. */
  readonly missingTags?: readonly string[];
}

export interface KarpenterModel {
  readonly by: "karpenter";
  readonly settings: KarpenterSettings;
  /** The start of the run in µs since 1970, for the schedules of disruption budgets. */
  readonly startsAtUs: number;
  /** Each NodePool, with the names of the node groups that are its instance types. */
  readonly nodePools: readonly { readonly object: NodePool; readonly groups: readonly string[] }[];
  /** If false, no node is consolidated, expires or drifts. */
  readonly disrupts: boolean;
  /** The age of the initial nodes by id, where a snapshot shows it. */
  readonly agesUs: ReadonlyMap<number, number>;
  /** The names of the Nodes that have the annotation `karpenter.sh/do-not-disrupt`. */
  readonly protectedNodes: readonly string[];
  /** At each of these times, the nodes that a NodePool has then become drifted. */
  readonly drifts: readonly { readonly atUs: number; readonly nodePool: string }[];
}

export interface NodeAutoscalerModel {
  readonly by: "cluster-autoscaler";
  /** --scan-interval */
  readonly scanIntervalUs: number;
  readonly provisionLimits: ProvisionLimits;
  readonly scaleUp: ScaleUpOptions;
  /** Undefined if scale-down is disabled. */
  readonly scaleDown?: ScaleDownOptions;
  /** --scale-down-delay-after-add */
  readonly delayAfterAddUs: number;
  /** Set if a new node must be able to mount the pod's volumes. */
  readonly followsVolumes?: true;
}

/** When a request for a machine is given up, and how long its node group is avoided afterwards. */
export interface ProvisionLimits {
  /** --max-node-provision-time */
  readonly provisionMaxUs: number;
  /** The backoff doubles with each failure up to its maximum, and resets after a time without a failure. */
  readonly backoffInitialUs: number;
  readonly backoffMaxUs: number;
  readonly backoffResetUs: number;
}

export interface HorizontalModel {
  /** If false, nothing is scaled, but the replica counts of the targets are still reported. */
  readonly enabled: boolean;
  readonly autoscalers: readonly HorizontalPodAutoscaler[];
  readonly flags: HorizontalFlags;
  /** --horizontal-pod-autoscaler-sync-period */
  readonly syncPeriodUs: number;
  /** The custom and external metrics that the autoscalers use, by name. */
  readonly metrics: ReadonlyMap<string, KnownMetric>;
}

export interface KnownMetric {
  /** Whether the metric counts successful requests per second, or requests that are queued or in service. */
  readonly type: "requests" | "waiting";
  /** The Service as `namespace/name`, for Object and External metrics. */
  readonly service?: string;
}
