/**
 * The API objects of the simulated cluster, with one record per object. All components read them, and only
 * the store changes them (through {@link Writable}).
 */

import type { PendingReasons } from "../../base/metrics/pending-reasons.ts";
import type { Micros } from "../../base/units/time.ts";
import type { IntOrPercent } from "../../kube/api/int-or-percent.ts";
import type { LabelSelector, Labels } from "../../kube/api/metadata.ts";
import type { PodPhase, PodTemplate } from "../../kube/api/pods.ts";
import type { ServiceRouting } from "../../kube/api/services.ts";
import type { Taint } from "../../kube/api/tolerations.ts";
import type { Job, StatefulMember } from "../../kube/api/workloads.ts";
import type { RolloutProgress } from "../controllers/deployment-progress.ts";
import type { EndpointDetails } from "../traffic/rules/endpoint-choice.ts";

export type NodeReady = "True" | "False" | "Unknown";

/** The controller that owns a pod. `id` is an index into the store's table of that kind. */
export type PodController =
  | { readonly kind: "ReplicaSet"; readonly id: number }
  | { readonly kind: "StatefulSet"; readonly id: number }
  | { readonly kind: "DaemonSet"; readonly id: number }
  | { readonly kind: "Job"; readonly id: number };

export type PodOwner = PodController | { readonly kind: "None" };

/** A pod object. The record is kept for the results after the object is removed. */
export interface PodRecord {
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  /**
   * The name of the pod's workload, such as `deployment/shop/web` or `arrival/batch`. Results and random
   * streams use this name.
   */
  readonly workload: string;
  /** The pod's labels, annotations and spec. They change only when the pod's scheduling gates are removed. */
  readonly template: PodTemplate;
  readonly owner: PodOwner;
  /**
   * The pod's number within its owner. This is the ordinal for a StatefulSet, the node id for a DaemonSet,
   * and the completion index for an indexed Job. For other pods it is a sequence number.
   */
  readonly ordinal: number;
  /** How many pods with this owner and ordinal were created before this one. */
  readonly incarnation: number;
  /** The revision of the owner's template. */
  readonly revision: number;
  /** The node that a DaemonSet pod is pinned to by node affinity, or -1 for other pods. */
  readonly onlyNode: number;
  /** How long the containers run once started, or Infinity if they do not exit. */
  readonly durationUs: Micros;
  /** The run time of an arrival that outlasts the run, whose `durationUs` is therefore Infinity. */
  readonly fullDurationUs?: Micros | undefined;
  readonly createdUs: Micros;
  /** The ids of the Services that select the pod. */
  readonly services: readonly number[];
  readonly phase: PodPhase;
  /** `spec.nodeName` as a node id, or -1. It is set at most once. */
  readonly node: number;
  readonly nominatedNode: number;
  readonly ready: boolean;
  /** When the Ready condition last changed, or -1. */
  readonly readyChangedUs: Micros;
  /** When deletion began, or -1. */
  readonly deletingUs: Micros;
  readonly gracePeriodUs: Micros;
  readonly disruptionReason: string;
  /** The object has been removed from the API. */
  readonly removed: boolean;
  readonly boundUs: Micros;
  /** When the pod first became Ready, or -1. */
  readonly readyUs: Micros;
  /** When the pod reached a terminal phase or was removed, or -1. */
  readonly endedUs: Micros;
  /** Whether the pod garbage collector set the phase to Failed. The containers then have no finish time. */
  readonly isFailedByPodGc: boolean;
  /** Why the last scheduling attempt found no node, or "". */
  readonly message: string;
  /** The reasons in `message` as structured data. */
  readonly reasons: PendingReasons;
  /** The number of container restarts (`restartCount`). */
  readonly restarts: number;
  /** Set only on the copies in the view of several clusters: the index of the pod's cluster, and its own record. */
  readonly cluster?: number;
  readonly original?: PodRecord;
}

export interface NodeRecord {
  readonly id: number;
  /** Whether the Node object exists. It is false until a node that joins later has registered. */
  readonly exists: boolean;
  readonly ready: NodeReady;
  readonly taints: readonly Taint[];
  /** The taints with which the kubelet registers the node. */
  readonly ownTaints: readonly Taint[];
  readonly unschedulable: boolean;
  /** Whether the MemoryPressure and DiskPressure conditions are True. */
  readonly memoryPressure: boolean;
  readonly diskPressure: boolean;
  /** The existing pods that are bound to this node, in order of binding. */
  readonly pods: ReadonlySet<PodRecord>;
}

export interface ServiceRecord {
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  /**
   * The compiled label selector. It is undefined for an ExternalName Service and for one without a selector.
   */
  readonly matches: ((labels: Labels) => boolean) | undefined;
  /** The pod ids of the ready endpoints in the Service's EndpointSlices, in ascending order. */
  readonly endpoints: readonly number[];
  readonly details?: EndpointDetails | undefined;
  /** The Service's traffic policies and zone preference; undefined if traffic may go to any endpoint. */
  readonly routing: ServiceRouting | undefined;
  /** A headless Service has no cluster IP, so clients connect to its pods directly. */
  readonly headless: boolean;
  /** If set, every pod with an address is a ready endpoint, even if it is not Ready or is terminating. */
  readonly publishNotReadyAddresses?: boolean;
  readonly isExternalName?: boolean;
  /** See `Service.externalStore`. */
  readonly externalStore?: string | undefined;
  /** Set on the stand-in for an invalid backend of a route. It says what is wrong with the backend. */
  readonly invalidBackend?: string | undefined;
  /** See `Service.unreachablePort`. */
  readonly unreachablePort?: string | undefined;
}

/**
 * The status that the ReplicaSet controller last wrote. The Deployment controller uses it instead of counting
 * pods.
 */
export interface ReplicaSetStatus {
  /** The number of pods that are neither terminating nor terminated. */
  readonly replicas: number;
  readonly readyReplicas: number;
  readonly availableReplicas: number;
  /** The `spec.replicas` that this status is based on. It stands in for `observedGeneration`. */
  readonly observedReplicas: number;
}

export const EMPTY_REPLICA_SET_STATUS: ReplicaSetStatus = {
  replicas: 0,
  readyReplicas: 0,
  availableReplicas: 0,
  observedReplicas: 0,
};

export interface ReplicaSetRecord {
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  readonly workload: string;
  /** The id of the owning Deployment, or -1. */
  readonly deployment: number;
  readonly template: PodTemplate;
  readonly revision: number;
  readonly minReadySeconds: number;
  readonly replicas: number;
  /**
   * The Deployment's replica count at the time when it last scaled this ReplicaSet (the
   * deployment.kubernetes.io/desired-replicas annotation), or -1.
   */
  readonly desiredReplicas: number;
  readonly status: ReplicaSetStatus;
  /** The ReplicaSet's existing pods, in order of creation. */
  readonly pods: ReadonlySet<PodRecord>;
}

export interface DeploymentRecord {
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  readonly workload: string;
  readonly template: PodTemplate;
  /** Identifies the current template. The ReplicaSet with the same revision is the new ReplicaSet. */
  readonly revision: number;
  readonly replicas: number;
  /** Set only in the view of several clusters, where `replicas` is the sum of these. */
  readonly replicasByCluster?: readonly number[];
  readonly recreate: boolean;
  /** The Deployment controller resolves a percentage here or in `maxUnavailable` against `replicas`. */
  readonly maxSurge: IntOrPercent;
  readonly maxUnavailable: IntOrPercent;
  readonly minReadySeconds: number;
  /** A paused Deployment is scaled but not rolled out. */
  readonly paused: boolean;
  /** The revision that `kubectl rollout undo` returns to, or 0 if there is none. */
  readonly previousRevision: number;
  /** A rollout fails if it makes no progress for this long. Infinity means no deadline. */
  readonly progressDeadlineUs: Micros;
  /** The Progressing condition as last written. */
  readonly progress: RolloutProgress | undefined;
  /** The ids of the Deployment's ReplicaSets, oldest first. */
  readonly replicaSets: readonly number[];
}

/**
 * The status of a StatefulSet. It determines which revision a pod is recreated with if a rollout has not
 * reached that pod yet (newVersionedStatefulSetPod).
 */
export interface StatefulSetStatus {
  /**
   * The revision that the pods had before the rollout. It changes to the new revision when the rollout is
   * complete.
   */
  readonly currentRevision: number;
  /** The number of pods of `currentRevision`. */
  readonly currentReplicas: number;
}

export interface StatefulSetRecord {
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  readonly workload: string;
  readonly template: PodTemplate;
  readonly revision: number;
  readonly replicas: number;
  /** Set only in the view of several clusters, where `replicas` is the sum of these. */
  readonly replicasByCluster?: readonly number[];
  /** The pods that have a name and a template of their own, by ordinal. */
  readonly members?: readonly StatefulMember[];
  readonly parallel: boolean;
  readonly onDelete: boolean;
  /**
   * A rolling update replaces only the pods with this or a higher ordinal. If undefined, it replaces all
   * pods, and {@link StatefulSetStatus} determines the revision of a pod that is recreated before the update
   * reaches it.
   */
  readonly partition: number | undefined;
  /**
   * How many pods a rolling update replaces at a time. It is undefined without the MaxUnavailableStatefulSet
   * feature gate, and pods are then replaced one at a time.
   */
  readonly maxUnavailable: IntOrPercent | undefined;
  readonly minReadySeconds: number;
  readonly status: StatefulSetStatus;
  readonly pods: ReadonlySet<PodRecord>;
}

export interface DaemonSetRecord {
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  readonly workload: string;
  readonly template: PodTemplate;
  readonly revision: number;
  readonly onDelete: boolean;
  readonly maxSurge: IntOrPercent;
  readonly maxUnavailable: IntOrPercent;
  readonly minReadySeconds: number;
  readonly pods: ReadonlySet<PodRecord>;
}

export interface JobRecord {
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  readonly workload: string;
  /** The Job as it was written. The Jobs of an arrival stream share it. */
  readonly manifest: Job;
  /** The Job's sequence number in its arrival stream; undefined if it existed from the start. */
  readonly arrival: number | undefined;
  /** The number that the Job has in the log from which it was imported. */
  readonly loggedId: string | undefined;
  readonly user: string | undefined;
  /** The run time that the user asked for. Unlike `durationUs`, a real scheduler knows it in advance. */
  readonly requestedUs: Micros | undefined;
  readonly template: PodTemplate;
  /** The template before Kueue added the node labels and tolerations of its flavors. */
  readonly submittedTemplate: PodTemplate;
  /** Whether Kueue keeps the Job suspended, because it has no quota. */
  readonly awaitsAdmission: boolean;
  /** How often the Job was stopped to run again, by Kueue or because it had lost a pod. */
  readonly requeues: number;
  /** Pods with a lower id belong to an earlier admission, or were given up by a requeue. */
  readonly firstPodSinceAdmission: number;
  readonly parallelism: number;
  /** The required number of completions, or -1 for a work-queue Job. */
  readonly completions: number;
  /** Whether `completionMode` is Indexed. A pod's completion index is then its ordinal. */
  readonly indexed: boolean;
  /** The completed indexes. Empty if the Job is not indexed. */
  readonly doneIndexes: ReadonlySet<number>;
  readonly backoffLimit: number;
  readonly replaceFailedOnly: boolean;
  /**
   * The `podFailurePolicy` action for pods with the DisruptionTarget condition. If undefined, they count as
   * failed.
   */
  readonly onDisruption?: "Ignore" | "FailJob";
  /** Set when a failed pod has matched a FailJob rule of the Job's `podFailurePolicy`. */
  readonly failedByRule?: true;
  /** A suspended Job runs no pods. */
  readonly suspended: boolean;
  /** The time after its start at which the Job fails and its pods are deleted. Infinity means no limit. */
  readonly activeDeadlineUs: Micros;
  /**
   * When the Job was submitted, from which its waiting time counts. It is -1 for a Job that is not due yet, such
   * as a future run of a CronJob.
   */
  readonly createdUs: Micros;
  /** `status.startTime`, or -1. */
  readonly startedUs: Micros;
  readonly durationUs: Micros;
  /** The run time of an arrival that outlasts the run, whose `durationUs` is therefore Infinity. */
  readonly fullDurationUs?: Micros | undefined;
  readonly pods: ReadonlySet<PodRecord>;
  readonly succeeded: number;
  readonly failed: number;
  /** Empty until the Job has finished. */
  readonly finished: "" | "Complete" | "Failed";
  /** Set if the Job controller marked the Job as Failed during the run. */
  readonly failure?: { readonly reason: JobFailureReason; readonly atUs: Micros };
}

/** The reasons of a Job's Failed condition. */
export type JobFailureReason = "BackoffLimitExceeded" | "DeadlineExceeded" | "PodFailurePolicy";

export interface PodDisruptionBudgetRecord {
  readonly id: number;
  readonly namespace: string;
  readonly name: string;
  readonly selector: LabelSelector | undefined;
  readonly minAvailable: IntOrPercent | undefined;
  readonly maxUnavailable: IntOrPercent | undefined;
  /** If set, pods that are not Ready may be evicted regardless of the health of the others. */
  readonly unhealthyPodEvictionPolicy?: "AlwaysAllow";
}

/** The mutable form of a record, for use inside the store. */
export type Writable<Record> = {
  -readonly [Field in keyof Record]: Record[Field] extends ReadonlySet<infer Member>
    ? Set<Member>
    : Record[Field];
};
