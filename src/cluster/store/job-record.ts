import { type Micros, SECOND } from "../../base/units/time.ts";
import { userOf } from "../../kube/api/workloads.ts";
import { jobProgress } from "../../kube/rules/desired-pods.ts";
import { timeLimitSeconds } from "../../policies/kueue/jobs.ts";
import type { JobRecord, PodRecord, Writable } from "./records.ts";
import type { NewJob } from "./writes.ts";

/** Returns the record of a Job that is not suspended and has no pods yet. */
export function jobRecord(job: NewJob, id: number, createdUs: Micros): Writable<JobRecord> {
  const { manifest, name, workload, template, durationUs, awaitsAdmission, arrival, logged } = job;
  const { finished, parallelism, completions } = jobProgress(manifest);
  const requestedSeconds = logged?.requestedSeconds ?? timeLimitSeconds(manifest);
  return {
    id,
    namespace: manifest.metadata.namespace,
    name,
    workload,
    manifest,
    arrival,
    loggedId: logged?.id,
    user: logged?.user ?? userOf(manifest.metadata),
    requestedUs: Number.isFinite(requestedSeconds) ? Math.round(requestedSeconds * SECOND) : undefined,
    template,
    submittedTemplate: template,
    suspended: false,
    awaitsAdmission,
    requeues: 0,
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
    fullDurationUs: job.fullDurationUs,
    pods: new Set(),
    succeeded: 0,
    failed: 0,
  };
}

/** Whether the pod was stopped because its Job was suspended by Kueue, or requeued. Such a pod does not count as failed. */
export function wasSuspended(job: JobRecord, pod: PodRecord): boolean {
  return job.awaitsAdmission || pod.id < job.firstPodSinceAdmission;
}
