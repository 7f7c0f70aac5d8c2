/**
 * Expands CronJobs before the run starts. One suspended Job is created for each scheduled time that falls
 * within the run, and with `cronJobsInProgress` one for each earlier Job that has not ended.
 */

import { formatDuration, MINUTE, type Micros, SECOND } from "../../base/units/time.ts";
import type { CronJobModel } from "../../cluster/model/workload.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { DURATION_ANNOTATION } from "../../kube/api/well-known.ts";
import type { CronJob, Job } from "../../kube/api/workloads.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { SCENARIO_DEFAULTS } from "../defaults.ts";
import type { ScenarioSpec } from "../schema/scenario.ts";
import { addProblem, type Place } from "../shape.ts";
import { cronPeriods, dueMinutes, podCountOf } from "./cron-periods.ts";

export interface CompiledCronJobs {
  readonly jobs: readonly Job[];
  readonly cronJobs: readonly CronJobModel[];
}

/** Every run is a Job that stays in memory, and the controller looks at all earlier runs when one is due. */
const RUNS_MAX = 100_000;

/** A Job in progress starts this late, so that it does not take the nodes of the pods that were there before it. */
const RESUME_US = 10 * SECOND;

/** `place` is that of `spec`. */
export function compileCronJobs(
  objects: readonly KubernetesObject[],
  {
    startsAt = SCENARIO_DEFAULTS.startsAt,
    cronJobsInProgress = SCENARIO_DEFAULTS.cronJobsInProgress,
  }: Pick<ScenarioSpec, "startsAt" | "cronJobsInProgress">,
  horizonUs: Micros,
  place: Place,
  problems: Problems,
): CompiledCronJobs {
  const from = Date.parse(startsAt) / 60_000;
  const schedules: [CronJob, PlannedJob[]][] = [];
  let remaining = RUNS_MAX;
  for (const object of objects.filter((one) => one.kind === "CronJob")) {
    const span = { from, to: from + horizonUs / MINUTE, isNew: !cronJobsInProgress };
    const due = dueMinutes(object, span, remaining + 1);
    const planned = [
      ...(cronJobsInProgress ? jobsInProgress(object, from) : []),
      ...due.map((minute) => ({ dueMinute: minute, startMinute: minute, spec: object.jobTemplate })),
    ].sort((a, b) => a.startMinute - b.startMinute);
    remaining -= planned.length;
    if (remaining < 0) {
      const { namespace, name } = object.metadata;
      const message = `expected at most ${RUNS_MAX} CronJob runs within the horizon, but CronJob ${namespace}/${name} exceeds that; shorten the horizon or suspend the CronJob`;
      addProblem(place, ["horizon"], { message, value: formatDuration(horizonUs) }, problems);
      return { jobs: [], cronJobs: [] };
    }
    schedules.push([object, planned]);
  }
  const found = schedules.map(([object, planned]) => runsOf(object, from, planned));
  return { jobs: found.flatMap(({ jobs }) => jobs), cronJobs: found.map(({ cronJob }) => cronJob) };
}

/** A Job of a CronJob in the run. Its times are in minutes since the Unix epoch. */
interface PlannedJob {
  readonly dueMinute: number;
  readonly startMinute: number;
  readonly spec: CronJob["jobTemplate"];
}

function jobsInProgress(object: CronJob, from: number): PlannedJob[] {
  const active = cronPeriods(object, from, from).filter(({ untilMinute }) => untilMinute > from);
  // Of several Jobs that are due at once, the controller would start only the last.
  return active.map(({ dueMinute, untilMinute }, index) => ({
    dueMinute,
    startMinute: from + (RESUME_US + index * SECOND) / MINUTE,
    spec: remainderOf(object, Math.round((untilMinute - from) * MINUTE)),
  }));
}

/** One wave of pods stands for all that are left. */
function remainderOf({ jobTemplate: spec }: CronJob, remainingUs: Micros): CronJob["jobTemplate"] {
  const duration = formatDuration(Math.max(SECOND, remainingUs - RESUME_US));
  const annotations = { ...spec.template.annotations, [DURATION_ANNOTATION]: duration };
  return {
    ...spec,
    ...(spec.completions !== undefined && { completions: podCountOf(spec) }),
    template: { ...spec.template, annotations },
  };
}

function runsOf(
  object: CronJob,
  from: number,
  planned: readonly PlannedJob[],
): { jobs: Job[]; cronJob: CronJobModel } {
  const { metadata, concurrencyPolicy, startingDeadlineSeconds, jobLabels } = object;
  const owner = {
    apiVersion: "batch/v1",
    kind: "CronJob",
    name: metadata.name,
    uid: metadata.uid,
    controller: true,
  };
  const jobs = planned.map(({ dueMinute, spec }): Job => {
    // The CronJob controller names a Job after its scheduled time, in minutes since the Unix epoch.
    const name = `${metadata.name}-${Math.floor(dueMinute)}`;
    const jobMetadata = { ...metadata, name, labels: jobLabels, ownerReferences: [owner] };
    return {
      kind: "Job",
      metadata: jobMetadata,
      ...spec,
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
      runs: planned.map(({ startMinute }, i) => ({
        atUs: Math.round((startMinute - from) * MINUTE),
        job: jobs[i]?.metadata.name ?? "",
      })),
    },
  };
}
