import { type Micros, SECOND } from "../../base/units/time.js";
import { JOB_USER_KEY } from "../../kube/api/well-known.js";
import type { Job } from "../../kube/api/workloads.js";
import { jobProgress } from "../../kube/rules/desired-pods.js";
import { maxExecutionSeconds } from "../../policies/kueue/jobs.js";
import type { JobRecord, PodRecord, Writable } from "./records.js";
import type { NewJob } from "./writes.js";

/** Returns the record of a Job that is not suspended and has no pods yet. */
export function jobRecord(job: NewJob, id: number, createdUs: Micros): Writable<JobRecord> {
  const { manifest, name, workload, template, durationUs, awaitsAdmission, arrival } = job;
  const { finished, parallelism, completions } = jobProgress(manifest);
  return {
    id,
    namespace: manifest.metadata.namespace,
    name,
    workload,
    manifest,
    arrival,
    user: job.user ?? userOf(manifest),
    requestedUs: job.requestedUs ?? timeLimitOf(manifest),
    template,
    submittedTemplate: template,
    suspended: false,
    awaitsAdmission,
    firstPodSinceAdmission: 0,
    finished,
    parallelism,
    completions,
    indexed: manifest.completionMode === "Indexed",
    doneIndexes: new Set(manifest.status.completedIndexes),
    backoffLimit: manifest.backoffLimit,
    replaceFailedOnly: manifest.podReplacementPolicy === "Failed",
    ...(manifest.onDisruption && { onDisruption: manifest.onDisruption }),
    createdUs,
    startedUs: -1,
    activeDeadlineUs: (manifest.activeDeadlineSeconds ?? Number.POSITIVE_INFINITY) * SECOND,
    durationUs,
    pods: new Set(),
    succeeded: 0,
    failed: 0,
  };
}

function userOf({ metadata }: Job): string | undefined {
  return metadata.annotations[JOB_USER_KEY] || metadata.labels[JOB_USER_KEY] || undefined;
}

function timeLimitOf({
  metadata,
  activeDeadlineSeconds = Number.POSITIVE_INFINITY,
}: Job): Micros | undefined {
  const seconds = Math.min(activeDeadlineSeconds, maxExecutionSeconds(metadata));
  return Number.isFinite(seconds) ? seconds * SECOND : undefined;
}

/** Whether the pod was stopped because Kueue suspended its Job. Such a pod does not count as failed. */
export function wasSuspended(job: JobRecord, pod: PodRecord): boolean {
  return job.awaitsAdmission || pod.id < job.firstPodSinceAdmission;
}
