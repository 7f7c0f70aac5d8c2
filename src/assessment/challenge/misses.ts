/** Reads from the results of a run which objectives it has missed. */

import type { Objective } from "../../scenario/objectives.js";
import type { VersionResults } from "../version-results.js";
import type { MeasuredMiss, SubjectMiss } from "./risks.js";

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
  const needsRepair = results.table.failures.some(({ course }) => course === "untilRepair");
  return { miss, measured: { value, worst, unit, needsRepair } };
}
