/** Karpenter's custom resources (karpenter.sh/v1), after the defaulting of their CustomResourceDefinitions. */
import type { Micros } from "../../base/units/time.ts";
import type { NodeSelectorRequirement } from "./affinity.ts";
import type { IntOrPercent } from "./int-or-percent.ts";
import type { Labels, ObjectMeta, ResourceList } from "./metadata.ts";
import type { Taint } from "./tolerations.ts";
import { TAINT_KEY_DISRUPTED } from "./well-known.ts";

export const LABEL_NODE_POOL = "karpenter.sh/nodepool";
export const LABEL_CAPACITY_TYPE = "karpenter.sh/capacity-type";
export const DO_NOT_DISRUPT = "karpenter.sh/do-not-disrupt";
/** Karpenter puts this taint on a node before it drains it. */
export const TAINT_DISRUPTED: Taint = { key: TAINT_KEY_DISRUPTED, value: "", effect: "NoSchedule" };

export interface NodePoolRequirement {
  readonly key: string;
  readonly operator: NodeSelectorRequirement["operator"] | "Gte" | "Lte";
  readonly values: readonly string[];
  /** The instance types of a NodeClaim must have at least this many different values of the label. */
  readonly minValues?: number;
}

export type DisruptionReason = "Empty" | "Underutilized" | "Drifted";

export interface NodePoolBudget {
  readonly nodes: IntOrPercent;
  /** An empty list means every reason. */
  readonly reasons: readonly DisruptionReason[];
  /** The budget is active for `durationUs` from each time of the cron schedule, in UTC. Default: always. */
  readonly window?: { readonly schedule: string; readonly durationUs: Micros };
}

export interface NodePool {
  readonly kind: "NodePool";
  readonly metadata: ObjectMeta;
  /** `spec.template.metadata.labels` */
  readonly labels: Labels;
  readonly requirements: readonly NodePoolRequirement[];
  readonly taints: readonly Taint[];
  readonly startupTaints: readonly Taint[];
  /** The API group of `nodeClassRef`, which identifies the cloud provider. */
  readonly nodeClassGroup: string;
  /** Undefined for `Never`. */
  readonly expireAfterUs: Micros | undefined;
  /** How long a drain may take before the remaining pods are deleted. Without it, a drain waits indefinitely. */
  readonly terminationGracePeriodUs?: Micros;
  readonly limits: ResourceList;
  readonly weight: number;
  readonly consolidationPolicy: "WhenEmpty" | "WhenEmptyOrUnderutilized";
  /** Undefined for `Never`. */
  readonly consolidateAfterUs: Micros | undefined;
  readonly budgets: readonly NodePoolBudget[];
  /** True if `spec.replicas` is set. Such a NodePool neither grows for pods nor is consolidated. */
  readonly isStatic: boolean;
  /** The Ready condition. It is true if the file has no conditions. */
  readonly ready: boolean;
}

export interface NodeClaim {
  readonly kind: "NodeClaim";
  readonly metadata: ObjectMeta;
  readonly taints: readonly Taint[];
  readonly startupTaints: readonly Taint[];
  /** Undefined for `Never`. */
  readonly expireAfterUs: Micros | undefined;
  /** Empty until the instance has been launched. */
  readonly providerId: string;
  readonly nodeName: string;
  readonly capacity: ResourceList;
  readonly allocatable: ResourceList;
  /** `status.lastPodEventTime`, or else the time of initialisation. Undefined if the status has neither. */
  readonly lastPodEventTime: string | undefined;
  /** The Drifted condition. */
  readonly isDrifted: boolean;
  /** The InstanceTerminating condition. */
  readonly isTerminating: boolean;
}
