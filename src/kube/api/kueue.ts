/** Kueue's objects (kueue.x-k8s.io/v1beta2), with their defaults applied. */
import type { Quantity } from "../../base/units/quantity.ts";
import type { LabelSelector, Labels, ObjectMeta, ResourceList } from "./metadata.ts";
import type { PodSpec } from "./pods.ts";
import type { Taint, Toleration } from "./tolerations.ts";

export const LABEL_QUEUE_NAME = "kueue.x-k8s.io/queue-name";
export const LABEL_WORKLOAD_PRIORITY_CLASS = "kueue.x-k8s.io/priority-class";
export const LABEL_MAX_EXECUTION_SECONDS = "kueue.x-k8s.io/max-exec-time-seconds";
export const ANNOTATION_MIN_PARALLELISM = "kueue.x-k8s.io/job-min-parallelism";
export const ANNOTATION_COMPLETIONS_EQUAL_PARALLELISM = "kueue.x-k8s.io/job-completions-equal-parallelism";
export const ANNOTATION_ADMISSION_GATED_BY = "kueue.x-k8s.io/admission-gated-by";

export interface ResourceFlavor {
  readonly kind: "ResourceFlavor";
  readonly metadata: ObjectMeta;
  readonly nodeLabels: Labels;
  readonly nodeTaints: readonly Taint[];
  readonly tolerations: readonly Toleration[];
}

export interface ResourceQuotas {
  readonly name: string;
  readonly nominalQuota: Quantity;
  readonly borrowingLimit: Quantity | undefined;
  readonly lendingLimit: Quantity | undefined;
}

/** Resources that a pod set must get from the same flavor. The flavors are in order of preference. */
export interface ResourceGroup {
  readonly coveredResources: readonly string[];
  readonly flavors: readonly { readonly name: string; readonly resources: readonly ResourceQuotas[] }[];
}

/** What ClusterQueues and Cohorts have in common. */
interface QuotaHolder {
  readonly metadata: ObjectMeta;
  /** A ClusterQueue's `cohortName`, or a Cohort's `parentName`. */
  readonly parent: string | undefined;
  readonly resourceGroups: readonly ResourceGroup[];
  /** `fairSharing.weight` */
  readonly weight: number;
}

export interface Cohort extends QuotaHolder {
  readonly kind: "Cohort";
}

export type PreemptionPolicy = "Never" | "LowerPriority" | "LowerOrNewerEqualPriority" | "Any";

export interface ClusterQueue extends QuotaHolder {
  readonly kind: "ClusterQueue";
  readonly queueingStrategy: "BestEffortFIFO" | "StrictFIFO";
  /** If undefined, no namespace matches. */
  readonly namespaceSelector: LabelSelector | undefined;
  readonly withinClusterQueue: PreemptionPolicy;
  readonly reclaimWithinCohort: PreemptionPolicy;
  /** Undefined if the policy is Never. The threshold is Infinity if the manifest has none. */
  readonly borrowWithinCohort: { readonly maxPriorityThreshold: number } | undefined;
  readonly flavorFungibility: {
    readonly whenCanBorrow: "MayStopSearch" | "TryNextFlavor";
    readonly whenCanPreempt: "MayStopSearch" | "TryNextFlavor";
    readonly preference: "BorrowingOverPreemption" | "PreemptionOverBorrowing";
  };
  readonly isStopped: boolean;
}

export interface LocalQueue {
  readonly kind: "LocalQueue";
  readonly metadata: ObjectMeta;
  readonly clusterQueue: string;
  readonly isStopped: boolean;
}

export interface WorkloadPriorityClass {
  readonly kind: "WorkloadPriorityClass";
  readonly metadata: ObjectMeta;
  readonly value: number;
}

export interface PodSet {
  readonly name: string;
  /** Pods that are no longer needed (`status.reclaimablePods`) are not included. */
  readonly count: number;
  /** The fewest pods with which the Workload may be admitted; undefined if it needs all. */
  readonly minCount: number | undefined;
  readonly spec: PodSpec;
  /**
   * What Kueue counted for one pod, according to the Workload's status. Unlike `spec`, this includes the defaults
   * of LimitRanges, the overhead, the devices and the transformations of the cluster's Configuration.
   */
  readonly countedRequests?: ResourceList | undefined;
}

/** The pods of a pod set that hold quota, and the flavor of each resource. */
export interface PodSetAssignment {
  readonly count: number;
  readonly flavors: Readonly<Record<string, string>>;
}

/** Kueue's Workload. The kind is renamed, because scheduling.k8s.io has a Workload too. */
export interface KueueWorkload {
  readonly kind: "KueueWorkload";
  readonly metadata: ObjectMeta;
  readonly queueName: string;
  readonly priority: number;
  readonly podSets: readonly PodSet[];
  /** False if the Workload is finished or deactivated. */
  readonly isActive: boolean;
  /** `status.admission`, with the pod sets in the order of `podSets`. */
  readonly admission?: {
    readonly clusterQueue: string;
    readonly podSets: readonly PodSetAssignment[];
    /** When the quota was reserved, in RFC 3339 format. */
    readonly time: string | undefined;
  };
}

export type FairSharingStrategy = "LessThanOrEqualToFinalShare" | "LessThanInitialShare";

/** When Kueue evicts a Workload whose pods do not become Ready, and when it tries that Workload again. */
export interface WaitForPodsReady {
  readonly timeoutSeconds: number;
  /** The timeout for a Workload whose pods were Ready before. Infinity means no limit. */
  readonly recoveryTimeoutSeconds: number;
  readonly requeuesByEvictionTime: boolean;
  readonly backoffBaseSeconds: number;
  readonly backoffMaxSeconds: number;
  /** Infinity means no limit. */
  readonly backoffLimitCount: number;
}

/** The Configuration of Kueue's controller manager (config.kueue.x-k8s.io). */
export interface KueueSettings {
  /** The preemption strategies of fair sharing. The list is empty if fair sharing is off. */
  readonly fairSharing: readonly FairSharingStrategy[];
  readonly waitForPodsReady: WaitForPodsReady | undefined;
  readonly manageJobsWithoutQueueName: boolean;
  readonly managedJobsNamespaceSelector: LabelSelector;
  readonly excludeResourcePrefixes: readonly string[];
  /** The name of the resource under which the devices of each DeviceClass count against quota. */
  readonly deviceClassResources: Readonly<Record<string, string>>;
}

export interface KueueConfiguration extends KueueSettings {
  readonly kind: "KueueConfiguration";
  readonly metadata: ObjectMeta;
}

/** From apis/config/v1beta2/defaults.go of Kueue v0.19. */
export const DEFAULT_WAIT_FOR_PODS_READY: WaitForPodsReady = {
  timeoutSeconds: 1800,
  recoveryTimeoutSeconds: 1800,
  requeuesByEvictionTime: true,
  backoffBaseSeconds: 60,
  backoffMaxSeconds: 3600,
  backoffLimitCount: Number.POSITIVE_INFINITY,
};

export const DEFAULT_KUEUE_SETTINGS: KueueSettings = {
  fairSharing: [],
  waitForPodsReady: DEFAULT_WAIT_FOR_PODS_READY,
  manageJobsWithoutQueueName: false,
  managedJobsNamespaceSelector: {
    matchLabels: {},
    matchExpressions: [
      { key: "kubernetes.io/metadata.name", operator: "NotIn", values: ["kube-system", "kueue-system"] },
    ],
  },
  excludeResourcePrefixes: [],
  deviceClassResources: {},
};

export type KueueObject =
  | ResourceFlavor
  | Cohort
  | ClusterQueue
  | LocalQueue
  | WorkloadPriorityClass
  | KueueWorkload
  | KueueConfiguration;

const KINDS: ReadonlySet<string> = new Set<KueueObject["kind"]>([
  "ResourceFlavor",
  "Cohort",
  "ClusterQueue",
  "LocalQueue",
  "WorkloadPriorityClass",
  "KueueWorkload",
  "KueueConfiguration",
]);

export function isKueueKind(kind: string): boolean {
  return KINDS.has(kind);
}

/** Kueue counts as installed if the objects include a ClusterQueue. */
export function hasKueue(objects: readonly { readonly kind: string }[]): boolean {
  return objects.some(({ kind }) => kind === "ClusterQueue");
}
