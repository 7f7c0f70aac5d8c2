/** Reports the Jobs that failed during the run. */
import type { CauseName, ConditionRow } from "../../base/metrics/conditions.ts";
import type { Model } from "../model/model.ts";
import { cronJobsByJob } from "../model/workload.ts";
import type { JobRecord } from "../store/records.ts";
import type { ClusterStore } from "../store/store.ts";

/** The Jobs of one CronJob or arrival stream share a row if they failed for the same cause. */
export function failedJobRows(
  { cronJobs }: Model,
  store: Pick<ClusterStore, "jobs" | "pods">,
): ConditionRow[] {
  const failed = store.jobs.flatMap((job) => (job.failure === undefined ? [] : { job, ...job.failure }));
  if (failed.length === 0) return [];
  const owners = cronJobsByJob(cronJobs);
  const disrupted = Map.groupBy(
    store.pods.filter(({ owner, disruptionReason }) => owner.kind === "Job" && disruptionReason !== ""),
    ({ owner }) => (owner.kind === "Job" ? owner.id : -1),
  );
  const described = failed
    .map(({ job, atUs }) => ({
      of: owners.get(job.workload) ?? job.workload,
      cause: causeOf(job, disrupted.get(job.id)?.length ?? 0),
      atUs,
    }))
    .sort((a, b) => a.atUs - b.atUs);
  return [...Map.groupBy(described, ({ of, cause }) => `${of} ${cause}`).values()].flatMap(
    ([first, ...others]): ConditionRow[] => {
      if (first === undefined) return [];
      const { of, cause, atUs } = first;
      const [amount, untilUs] = [1 + others.length, others.at(-1)?.atUs ?? atUs];
      return [
        { of, condition: "jobFailed", cause, amount, unit: "times", fromUs: atUs, untilUs, detail: "" },
      ];
    },
  );
}

function causeOf(job: JobRecord, disruptedPods: number): CauseName {
  const { failure, backoffLimit, onDisruption } = job;
  if (job.loggedId !== undefined) return "notRequeued";
  if (failure?.reason === "DeadlineExceeded") return "activeDeadline";
  if (failure?.reason === "PodFailurePolicy") return "failurePolicy";
  return onDisruption !== "Ignore" && disruptedPods > backoffLimit ? "disruptions" : "backoffLimit";
}
