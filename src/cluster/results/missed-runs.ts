/** Reports the CronJob runs that were due but never started. */
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import type { Micros } from "../../base/units/time.ts";
import type { Model } from "../model/model.ts";
import type { ClusterStore } from "../store/store.ts";
import { REPORT_MIN_US } from "./waiting-owners.ts";

/** `hadNoControllers` returns whether no controller manager was leading at a given time. */
export function missedRunRows(
  { cronJobs = [], horizonUs }: Model,
  { jobs }: Pick<ClusterStore, "jobs">,
  hadNoControllers: (atUs: Micros) => boolean,
): ConditionRow[] {
  if (cronJobs.length === 0) return [];
  const suspended = new Set(jobs.flatMap((job) => (job.suspended ? [`${job.namespace}/${job.name}`] : [])));
  return cronJobs.flatMap(({ namespace, name, runs, concurrencyPolicy }): ConditionRow[] => {
    const due = runs.filter(({ atUs }) => atUs <= horizonUs - REPORT_MIN_US);
    const missed = due.filter(({ job }) => suspended.has(`${namespace}/${job}`));
    const [first] = missed;
    if (first === undefined) return [];
    const withoutControllers = missed.map(({ atUs }) => hadNoControllers(atUs));
    const isForbidden = concurrencyPolicy === "Forbid" && !withoutControllers.includes(true);
    const cause = !withoutControllers.includes(false) ? "noControllers" : isForbidden ? "stillRunning" : null;
    return [
      {
        of: `cronjob/${namespace}/${name}`,
        condition: "missedRuns",
        cause,
        amount: missed.length,
        unit: "runs",
        fromUs: first.atUs,
        untilUs: missed.at(-1)?.atUs ?? null,
        detail: String(due.length),
      },
    ];
  });
}
