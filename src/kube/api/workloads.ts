/** The workload kinds, whose controllers create pods from a template, and CronJobs. */
import type { GangPolicy } from "./gangs.ts";
import { type IntOrPercent, resolveIntOrPercent } from "./int-or-percent.ts";
import type { LabelSelector, Labels, ObjectMeta } from "./metadata.ts";
import type { PodTemplate } from "./pods.ts";

export interface Deployment {
  readonly kind: "Deployment";
  readonly metadata: ObjectMeta;
  readonly replicas: number;
  readonly selector: LabelSelector;
  readonly template: PodTemplate;
  readonly strategy:
    | { readonly type: "Recreate" }
    | {
        readonly type: "RollingUpdate";
        readonly maxSurge: IntOrPercent;
        readonly maxUnavailable: IntOrPercent;
      };
  readonly minReadySeconds: number;
  /** A paused Deployment is still scaled, but not rolled out. */
  readonly paused: boolean;
  /** A rollout without progress for this long is reported as failed. It is not rolled back. */
  readonly progressDeadlineSeconds: number;
}

/** Whether a rollout of a single pod never runs two. A maxSurge of 0 is then another way to write Recreate. */
export function avoidsSecondPod({ strategy }: Deployment): boolean {
  return strategy.type === "Recreate" || resolveIntOrPercent(strategy.maxSurge, 1, "up") === 0;
}

export interface ReplicaSet {
  readonly kind: "ReplicaSet";
  readonly metadata: ObjectMeta;
  readonly replicas: number;
  readonly selector: LabelSelector;
  readonly template: PodTemplate;
  readonly minReadySeconds: number;
}

export interface ReplicationController {
  readonly kind: "ReplicationController";
  readonly metadata: ObjectMeta;
  readonly replicas: number;
  readonly selector: LabelSelector;
  readonly template: PodTemplate;
  readonly minReadySeconds: number;
}

export interface StatefulSet {
  readonly kind: "StatefulSet";
  readonly metadata: ObjectMeta;
  readonly replicas: number;
  readonly selector: LabelSelector;
  readonly template: PodTemplate;
  /**
   * The name and template of the pod for each ordinal. Only a StatefulSet that stands in for an absent
   * controller has them.
   */
  readonly members?: readonly StatefulMember[];
  readonly serviceName: string;
  readonly podManagementPolicy: "OrderedReady" | "Parallel";
  readonly updateStrategy: "RollingUpdate" | "OnDelete";
  /**
   * A rolling update changes only the pods from this ordinal on. The field is undefined if the manifest sets
   * the type RollingUpdate without `rollingUpdate`. All pods are then updated, but a pod that is lost before
   * the rollout reaches it is recreated from the old template (newVersionedStatefulSetPod).
   */
  readonly partition?: number;
  /** Only has an effect with the MaxUnavailableStatefulSet feature gate. */
  readonly maxUnavailable: IntOrPercent;
  readonly persistentVolumeClaimRetentionPolicy: {
    readonly whenDeleted: "Retain" | "Delete";
    readonly whenScaled: "Retain" | "Delete";
  };
  readonly minReadySeconds: number;
}

export interface StatefulMember {
  readonly name: string;
  readonly template: PodTemplate;
}

export interface DaemonSet {
  readonly kind: "DaemonSet";
  readonly metadata: ObjectMeta;
  readonly selector: LabelSelector;
  readonly template: PodTemplate;
  readonly updateStrategy: "RollingUpdate" | "OnDelete";
  /** The limit on unavailable pods during a rolling update. It is 0 if maxSurge is positive. */
  readonly maxUnavailable: IntOrPercent;
  readonly maxSurge: IntOrPercent;
  readonly minReadySeconds: number;
}

export interface Job {
  readonly kind: "Job";
  readonly metadata: ObjectMeta;
  readonly parallelism: number;
  /**
   * The number of pods that must succeed. If it is undefined, the Job is a work queue, which completes when
   * one pod has succeeded and all pods have terminated.
   */
  readonly completions?: number;
  readonly backoffLimit: number;
  readonly podReplacementPolicy: "TerminatingOrFailed" | "Failed";
  /**
   * The action that the Job's podFailurePolicy takes for evicted, preempted and otherwise disrupted pods. If
   * it is undefined, those pods count as failed.
   */
  readonly onDisruption?: "Ignore" | "FailJob";
  /** In an Indexed Job, each completion has its own index, which must succeed once. */
  readonly completionMode: "NonIndexed" | "Indexed";
  /** `spec.scheduling`, with which the Job controller puts the pods into a group of their own. */
  readonly gang?: GangPolicy;
  /** Set for a job of a log that starts again in full when it loses a pod. Kubernetes has no such field. */
  readonly requeue?: true;
  /** A suspended Job has no active pods. */
  readonly suspend: boolean;
  /** The time from the Job's start until all its pods are terminated; undefined means no limit. */
  readonly activeDeadlineSeconds?: number;
  readonly template: PodTemplate;
  /** The Job's status, as read from a cluster snapshot. A Job from a plain manifest has not started. */
  readonly status: {
    /**
     * The condition with which the Job finished. A finished Job creates no more pods (util.IsJobFinished).
     */
    readonly finished?: "Complete" | "Failed";
    /** The number of pods that have succeeded. */
    readonly succeeded: number;
    readonly failed: number;
    /** The completed indexes of an Indexed Job. */
    readonly completedIndexes?: readonly number[];
  };
}

const USER_KEY = "seatrial.dev/user";

/** Returns who submitted a Job, according to its annotation or label. */
export function userOf({
  annotations,
  labels,
}: Pick<ObjectMeta, "labels" | "annotations">): string | undefined {
  return annotations[USER_KEY] || labels[USER_KEY] || undefined;
}

export interface CronJob {
  readonly kind: "CronJob";
  readonly metadata: ObjectMeta;
  /** The cron expression from the manifest, already validated. */
  readonly schedule: string;
  /** The time zone of the schedule, already validated. */
  readonly timeZone: string;
  readonly concurrencyPolicy: "Allow" | "Forbid" | "Replace";
  /** A run that cannot start within this time of its schedule is skipped; undefined means no deadline. */
  readonly startingDeadlineSeconds?: number;
  readonly suspend: boolean;
  /** `spec.jobTemplate.metadata.labels`. The Jobs get these labels, and not those of the CronJob. */
  readonly jobLabels: Labels;
  readonly jobTemplate: Omit<Job, "kind" | "metadata" | "status">;
}

/** The kinds that create pods from a template. Each has an entry in `WORKLOAD_KINDS`. */
export type WorkloadObject = Deployment | ReplicaSet | ReplicationController | StatefulSet | DaemonSet | Job;
