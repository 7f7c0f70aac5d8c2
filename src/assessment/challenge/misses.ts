/** Reads from the results of a run which objectives it has missed. */

import { failedIn } from "../../base/metrics/causes.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { VersionResults } from "../version-results.ts";
import type { MeasuredMiss, SubjectMiss } from "./risks.ts";

/** A failure that causes a smaller fraction of the failed requests is not named as the reason of a miss. */
const BLAMED_FRACTION_MIN = 0.02;

/** However many of `spec.requirements` are not met, they count as one miss of the cluster. */
export function missesIn({ verdicts, unmet = [] }: VersionResults, failure: string): SubjectMiss[] {
  const ofObjectives = verdicts
    .filter(({ met }) => !met)
    .map(({ of, objective }) => ({ failure, of, objective }));
  return unmet.length > 0 ? [...ofObjectives, { failure, of: "cluster" }] : ofObjectives;
}

/** Whether a single run can miss it, unlike an objective on the mean. `undefined` stands for `spec.requirements`. */
export function isOnEveryRun(objective: Objective | undefined): boolean {
  return objective === undefined || objective.runsFraction === 1;
}

export function measuredMiss(miss: SubjectMiss, results: VersionResults): MeasuredMiss {
  const verdict = results.verdicts.find(
    ({ of, objective }) => of === miss.of && objective === miss.objective,
  );
  // A miss of `spec.requirements` has no measured value.
  if (verdict === undefined) return { miss };
  const { value, worst, unit } = verdict;
  const needsRepair = lastsUntilRepair(miss.of, results);
  const isAnyway = failsAnyway(miss, results);
  return { miss, measured: { value, worst, unit, needsRepair, ...(isAnyway && { isAnyway }) } };
}

/** `subject` is a Service, or a workload behind one. */
function lastsUntilRepair(subject: string, { table, runs }: VersionResults): boolean {
  const isOfSubject = (service: string): boolean =>
    service === subject || runs.some(({ backends }) => backends?.[service]?.includes(subject));
  const outages = table.failures.flatMap(({ rows }) =>
    rows.flatMap(({ of, rto }) => (isOfSubject(of) && rto?.value ? rto : [])),
  );
  return outages.length > 0 && outages.every(({ course }) => course === "untilRepair");
}

function failsAnyway({ of, objective }: SubjectMiss, { runs }: VersionResults): boolean {
  if (objective?.metric !== "availability" && objective?.metric !== "requestsLost") return false;
  const causes = runs.flatMap((run) => run.causes).filter((cause) => cause.of === of);
  return failedIn(causes.filter(({ failure }) => failure)) < BLAMED_FRACTION_MIN * failedIn(causes);
}
