/** Namespaces, and the LimitRanges and ResourceQuotas that apply within them. */
import type { LabelSelectorRequirement, ObjectMeta, ResourceList } from "./metadata.ts";

export interface Namespace {
  readonly kind: "Namespace";
  readonly metadata: ObjectMeta;
}

/**
 * Defaults and bounds for the resources of containers and pods in a namespace. A resource that is not listed
 * has no bound.
 */
export interface LimitRangeItem {
  /** `Container`, `Pod`, or another type, which Seatrial ignores. */
  readonly type: string;
  readonly max: ResourceList;
  readonly min: ResourceList;
  /** Default limits. */
  readonly default: ResourceList;
  readonly defaultRequest: ResourceList;
  readonly maxLimitRequestRatio: ResourceList;
}

export interface LimitRange {
  readonly kind: "LimitRange";
  readonly metadata: ObjectMeta;
  readonly limits: readonly LimitRangeItem[];
}

export interface ResourceQuota {
  readonly kind: "ResourceQuota";
  readonly metadata: ObjectMeta;
  readonly hard: ResourceList;
  /** status.used, if the quota controller has set it. */
  readonly used?: ResourceList;
  /** The quota applies to the pods that match all these scopes, or to all pods if the list is empty. */
  readonly scopes: readonly QuotaScope[];
}

/** A ScopedResourceSelectorRequirement; `values` are names of PriorityClasses. */
export interface QuotaScope {
  readonly name:
    | "BestEffort"
    | "NotBestEffort"
    | "Terminating"
    | "NotTerminating"
    | "PriorityClass"
    | "CrossNamespacePodAffinity"
    | "VolumeAttributesClass";
  readonly operator: LabelSelectorRequirement["operator"];
  readonly values: readonly string[];
}
