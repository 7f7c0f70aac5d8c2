/** The writes that the API accepts, and the changes that its watchers receive. */

import type { PendingReasons } from "../../base/metrics/pending-reasons.ts";
import type { Micros } from "../../base/units/time.ts";
import type { PodPhase, PodTemplate } from "../../kube/api/pods.ts";
import type { Taint } from "../../kube/api/tolerations.ts";
import type { Job } from "../../kube/api/workloads.ts";
import type { LoggedJob } from "../../kube/traces/format.ts";
import type { RolloutProgress } from "../controllers/deployment-progress.ts";
import type { RevisionDefect } from "../model/workload.ts";
import type { EndpointDetails } from "../traffic/rules/endpoint-choice.ts";
import type {
  JobFailureReason,
  NodeReady,
  PodOwner,
  PodRecord,
  ReplicaSetStatus,
  StatefulSetStatus,
} from "./records.ts";

/** The fields from which a pod is created. */
export interface NewPod {
  readonly namespace: string;
  readonly name: string;
  readonly workload: string;
  readonly template: PodTemplate;
  readonly owner: PodOwner;
  readonly ordinal: number;
  readonly incarnation: number;
  readonly revision: number;
  readonly onlyNode: number;
  readonly durationUs: Micros;
  /** The run time of an arrival that outlasts the run, whose `durationUs` is therefore Infinity. */
  readonly fullDurationUs?: Micros | undefined;
}

/** The fields from which a Job is created. */
export interface NewJob {
  readonly manifest: Job;
  readonly name: string;
  readonly workload: string;
  readonly template: PodTemplate;
  readonly durationUs: Micros;
  readonly fullDurationUs?: NewPod["fullDurationUs"];
  readonly awaitsAdmission: boolean;
  readonly arrival?: number;
  readonly logged?: LoggedJob | undefined;
}

/** One write to the API. Objects are referred to by id, never by name. */
export type ApiWrite =
  | { readonly type: "createPod"; readonly pod: NewPod }
  | { readonly type: "bindPod"; readonly pod: number; readonly node: number }
  /**
   * The scheduler's status patch for an unschedulable pod. It sets the message of the PodScheduled condition
   * and the nominated node (-1 for none).
   */
  | {
      readonly type: "podUnschedulable";
      readonly pod: number;
      readonly message: string;
      readonly reasons: PendingReasons;
      readonly nominatedNode: number;
    }
  /** A scripted change that removes all scheduling gates of a pod. */
  | { readonly type: "removeGates"; readonly pod: number }
  /**
   * A kubelet registers its Node. The new Node is Ready, but has the not-ready:NoSchedule taint until the
   * node lifecycle controller removes it.
   */
  | { readonly type: "createNode"; readonly node: number }
  /** Deletes the Node object of a machine that is off. */
  | { readonly type: "deleteNode"; readonly node: number }
  /** A write to a Node that changes only its resource version. */
  | { readonly type: "touchNode"; readonly node: number }
  /**
   * Starts a graceful deletion. The pod is removed immediately if it is unbound or terminated, or if the
   * grace period is 0.
   */
  | { readonly type: "deletePod"; readonly pod: number; readonly gracePeriodUs: Micros }
  /**
   * The eviction API. It deletes the pod with its grace period, or fails with "conflict" (HTTP 429) if a
   * budget forbids that.
   */
  | { readonly type: "evictPod"; readonly pod: number }
  /** `kubectl cordon` or `kubectl uncordon`. */
  | { readonly type: "nodeUnschedulable"; readonly node: number; readonly unschedulable: boolean }
  /** Removes the pod object, either as the kubelet's final delete or by force. */
  | { readonly type: "removePod"; readonly pod: number }
  | { readonly type: "disruptionTarget"; readonly pod: number; readonly reason: string }
  /** A status update by the kubelet or a controller. Undefined fields are unchanged. */
  | {
      readonly type: "podStatus";
      readonly pod: number;
      readonly phase?: PodPhase;
      readonly ready?: boolean;
      readonly restarts?: number;
      /** Set if the pod garbage collector writes the status, instead of the kubelet. */
      readonly byPodGc?: true;
      /** The reason of a DisruptionTarget condition, which is added only together with a terminal phase. */
      readonly disruptionReason?: string;
    }
  /**
   * Sets a Node's Ready, MemoryPressure and DiskPressure conditions. If `ready` is Unknown, the other two are
   * cleared. Otherwise, one that is undefined stays unchanged.
   */
  | {
      readonly type: "nodeReady";
      readonly node: number;
      readonly ready: NodeReady;
      readonly memoryPressure?: boolean;
      readonly diskPressure?: boolean;
    }
  | {
      readonly type: "nodeTaints";
      readonly node: number;
      readonly add: readonly Taint[];
      readonly remove: readonly Taint[];
      /**
       * If set, the write fails with a conflict unless the Node is still at this version ({@link
       * ClusterStore.nodeVersion}).
       */
      readonly ifVersion?: number;
    }
  | {
      readonly type: "endpoints";
      readonly service: number;
      readonly pods: readonly number[];
      readonly details?: EndpointDetails | undefined;
    }
  /** `kubectl rollout undo`. It fails with a conflict unless the Deployment is still at revision `from`. */
  | { readonly type: "undoRollout"; readonly deployment: number; readonly from: number }
  /** `kubectl rollout restart`. It fails with a conflict unless the workload is still at revision `from`. */
  | {
      readonly type: "restartRollout";
      readonly kind: Exclude<ScalableKind, "ReplicaSet">;
      readonly id: number;
      readonly from: number;
    }
  | { readonly type: "createReplicaSet"; readonly deployment: number; readonly replicas: number }
  | {
      readonly type: "scaleReplicaSet";
      readonly replicaSet: number;
      readonly replicas: number;
      /** The replica count of the owning Deployment, which is stored as the desired-replicas annotation. */
      readonly desired?: number;
    }
  | { readonly type: "replicaSetStatus"; readonly replicaSet: number; readonly status: ReplicaSetStatus }
  | {
      readonly type: "statefulSetStatus";
      readonly statefulSet: number;
      readonly status: StatefulSetStatus;
    }
  | { readonly type: "createJob"; readonly job: NewJob }
  /** Kueue resumes a Job, with the template for its flavors and the parallelism that it has quota for. */
  | {
      readonly type: "admitJob";
      readonly job: number;
      readonly template: PodTemplate;
      readonly parallelism: number;
      /** -1 for a work-queue Job. */
      readonly completions: number;
    }
  /** Kueue suspends a Job that has lost its quota. */
  | { readonly type: "evictJob"; readonly job: number }
  /** Gives up the current pods of a Job. It is a conflict if the Job's `requeues` has changed. */
  | { readonly type: "requeueJob"; readonly job: number; readonly requeues: number }
  /** Resumes a suspended Job. */
  | { readonly type: "resumeJob"; readonly job: number }
  | { readonly type: "jobStarted"; readonly job: number }
  | {
      readonly type: "jobFinished";
      readonly job: number;
      readonly outcome: "Complete" | "Failed";
      /** A Job that its CronJob replaces has no reason. */
      readonly reason?: JobFailureReason;
    }
  /** Scripted changes that scale a workload or give it a new template revision. */
  | { readonly type: "scale"; readonly kind: ScalableKind; readonly id: number; readonly replicas: number }
  | {
      readonly type: "newRevision";
      readonly kind: ScalableKind;
      readonly id: number;
      readonly defect?: RevisionDefect;
    }
  /**
   * A request that counts against the client's rate limit and normally needs etcd, but changes nothing that
   * simulated watchers see. Examples are a read and the creation of an Event.
   */
  | {
      readonly type: "noop";
      /**
       * Marks a read that the API server's watch cache may serve (resourceVersion 0), which is fast and does
       * not need etcd.
       */
      readonly cached?: true;
      /** The Progressing condition of a Deployment's status, which is stored without notifying watchers. */
      readonly progress?: { readonly deployment: number; readonly is: RolloutProgress | undefined };
    };

export type ScalableKind = "Deployment" | "ReplicaSet" | "StatefulSet" | "DaemonSet";

/**
 * A watch event. Records are shared rather than copied, so a watcher sees their current state, which may be
 * newer than the event.
 */
export type ApiChange =
  | { readonly type: "podAdded"; readonly pod: PodRecord }
  | { readonly type: "podBound"; readonly pod: PodRecord }
  /** The pod's phase or readiness changed. */
  | { readonly type: "podStatus"; readonly pod: PodRecord }
  | { readonly type: "podNominated"; readonly pod: PodRecord }
  /** The pod's scheduling gates were removed. */
  | { readonly type: "podGates"; readonly pod: PodRecord }
  | { readonly type: "nodeAdded"; readonly node: number }
  | { readonly type: "nodeRemoved"; readonly node: number }
  | { readonly type: "podDeleting"; readonly pod: PodRecord }
  | { readonly type: "podRemoved"; readonly pod: PodRecord }
  | { readonly type: "nodeReady"; readonly node: number; readonly ready: NodeReady }
  /** The node's taints, `spec.unschedulable` or a pressure condition changed. */
  | { readonly type: "nodeTaints"; readonly node: number }
  | {
      readonly type: "endpoints";
      readonly service: number;
      readonly pods: readonly number[];
      readonly details?: EndpointDetails | undefined;
    }
  | { readonly type: "replicaSet"; readonly replicaSet: number }
  | { readonly type: "workload"; readonly kind: ScalableKind | "Job"; readonly id: number };

/**
 * The result of a write. `forbidden` means that admission rejected it, for example because of a
 * ResourceQuota.
 */
export type ApplyOutcome = "ok" | "notFound" | "conflict" | "forbidden";

/**
 * A listener that is called for every change at the moment it is applied, without the delay of a watch. It is
 * used for results, invariant checks and indexes.
 */
export type ChangeListener = (change: ApiChange) => void;

export interface TimedWrite {
  readonly atUs: Micros;
  readonly write: ApiWrite;
}
