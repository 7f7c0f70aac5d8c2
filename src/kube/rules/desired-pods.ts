/** How many pods a workload wants, and the names and labels that its controller gives them. */
import { unreachable } from "../../base/assert.ts";
import type { Labels } from "../api/metadata.ts";
import type { PodTemplate } from "../api/pods.ts";
import type { WorkloadObject } from "../api/workloads.ts";
import { type ManagedBy, withController } from "./workload-kinds.ts";

/**
 * Returns how many pods a workload wants when it is applied to a cluster that has none of its pods. Returns undefined
 * for a DaemonSet, whose pods depend on the nodes.
 */
export function initialPodCount(object: WorkloadObject): number | undefined {
  const managed = withController(object);
  switch (managed.controller) {
    case "Deployment":
      // A Deployment that is created paused gets no pods, because the controller creates no ReplicaSet while
      // it is paused (pkg/controller/deployment/sync.go).
      return managed.workload.paused ? 0 : managed.workload.replicas;
    case "ReplicaSet":
    case "StatefulSet":
      return managed.workload.replicas;
    case "Job":
      return desiredJobPods(jobProgress(managed.workload), 0);
    case "DaemonSet":
      return undefined;
    default:
      return unreachable(managed);
  }
}

/** The part of a Job's spec and status that determines how many pods it wants. */
export interface JobProgress {
  readonly suspended: boolean;
  /** The condition with which the Job finished, or "" if it has not finished. */
  readonly finished: "" | "Complete" | "Failed";
  readonly parallelism: number;
  /** The number of pods that must succeed. It is -1 for a work queue Job, which has no fixed number. */
  readonly completions: number;
  readonly succeeded: number;
}

/**
 * Returns whether a Job is meant to run as soon as it can. A suspended Job is so only if it waits for admission
 * by Kueue. A CronJob's suspended Job stands for a run that is not due yet.
 */
export function isSubmitted({ suspend, metadata }: ManagedBy<"Job">): boolean {
  const isScheduledRun = metadata.ownerReferences.some(({ kind }) => kind === "CronJob");
  return !suspend || (!isScheduledRun && metadata.labels["kueue.x-k8s.io/queue-name"] !== undefined);
}

export function jobProgress({ suspend, parallelism, completions, status }: ManagedBy<"Job">): JobProgress {
  return {
    suspended: suspend,
    finished: status.finished ?? "",
    parallelism,
    completions: completions ?? -1,
    succeeded: status.succeeded,
  };
}

/**
 * Returns how many pods of a Job should be active. `active` is the current number. In a work queue Job (one
 * without `completions`), once a pod has succeeded, the others keep running but are not replaced (manageJob
 * in pkg/controller/job).
 */
export function desiredJobPods(job: JobProgress, active: number): number {
  if (job.suspended || job.finished !== "") return 0;
  if (job.completions < 0) return job.succeeded > 0 ? active : job.parallelism;
  return Math.max(0, Math.min(job.completions - job.succeeded, job.parallelism));
}

/**
 * Returns a Job's template with the labels that the API server adds. Services and spread constraints can select them.
 * The pods of a Job with `spec.scheduling` join a group that is named after the Job.
 */
export function jobPodTemplate(job: ManagedBy<"Job">, name = job.metadata.name): PodTemplate {
  const { template, gang } = job;
  const { spec } = template;
  return {
    ...template,
    spec: gang === undefined ? spec : { schedulingGroup: { name, policy: gang }, ...spec },
    labels: { ...template.labels, "job-name": name, "batch.kubernetes.io/job-name": name },
  };
}

export function statefulPodName(setName: string, ordinal: number): string {
  return `${setName}-${ordinal}`;
}

/** The inverse of {@link statefulPodName}. Returns 0 for a name that does not end in an ordinal. */
export function statefulPodOrdinal(podName: string): number {
  return Number(/-(\d+)$/.exec(podName)?.[1] ?? 0);
}

/** Returns the template's labels and those that identify the pod (pkg/controller/statefulset, updateIdentity). */
export function statefulPodLabels(template: PodTemplate, podName: string, ordinal: number): Labels {
  return {
    ...template.labels,
    "statefulset.kubernetes.io/pod-name": podName,
    "apps.kubernetes.io/pod-index": String(ordinal),
  };
}
