/**
 * Expands CronJobs before the run starts. One suspended Job is created for each scheduled time that falls
 * within the run.
 */

import { MINUTE, type Micros } from "../../base/units/time.js";
import type { CronJobModel } from "../../cluster/model.js";
import type { CronJob, Job, KubernetesObject } from "../../kube/api/objects.js";
import { parseCron } from "../../kube/read/cron.js";
import { cronMinutes } from "../../kube/read/cron-times.js";
import { findTimeZone } from "../../kube/read/time-zones.js";

export interface CompiledCronJobs {
  readonly jobs: readonly Job[];
  readonly cronJobs: readonly CronJobModel[];
}

/** `startsAt` is the date and time at which the run begins, in RFC 3339 format. */
export function compileCronJobs(
  objects: readonly KubernetesObject[],
  startsAt: string,
  horizonUs: Micros,
): CompiledCronJobs {
  const from = Date.parse(startsAt) / 60_000;
  const found = objects
    .filter((object) => object.kind === "CronJob")
    .map((object) => runsOf(object, from, horizonUs));
  return { jobs: found.flatMap(({ jobs }) => jobs), cronJobs: found.map(({ cronJob }) => cronJob) };
}

function runsOf(object: CronJob, from: number, horizonUs: Micros): { jobs: Job[]; cronJob: CronJobModel } {
  const { metadata, schedule, timeZone, concurrencyPolicy, startingDeadlineSeconds, suspend, jobTemplate } =
    object;
  const parsed = parseCron(schedule);
  const to = from + horizonUs / MINUTE;
  const zone = findTimeZone(timeZone);
  const due =
    parsed === undefined || zone === undefined || suspend ? [] : cronMinutes(parsed, from, to, zone);
  const owner = {
    apiVersion: "batch/v1",
    kind: "CronJob",
    name: metadata.name,
    uid: metadata.uid,
    controller: true,
  };
  const jobs = due.map((minute): Job => {
    // The CronJob controller names a Job after its scheduled time, in minutes since the Unix epoch.
    const name = `${metadata.name}-${Math.floor(minute)}`;
    const jobMetadata = { ...metadata, name, ownerReferences: [owner] };
    return {
      kind: "Job",
      metadata: jobMetadata,
      ...jobTemplate,
      suspend: true,
      status: { succeeded: 0, failed: 0 },
    };
  });
  return {
    jobs,
    cronJob: {
      namespace: metadata.namespace,
      name: metadata.name,
      concurrencyPolicy,
      startingDeadlineUs: (startingDeadlineSeconds ?? Number.POSITIVE_INFINITY) * 1e6,
      runs: due.map((minute, i) => ({
        atUs: Math.round((minute - from) * MINUTE),
        job: jobs[i]?.metadata.name ?? "",
      })),
    },
  };
}
