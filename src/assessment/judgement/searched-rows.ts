/**
 * Decides which rows of a recovery table the challenge has searched.
 *
 * The absence of a risk means something only where other placements were tried. The challenge leaves out the objectives that
 * the scenario's own runs miss anyway, and the runs that can have a failure with random times. For example, if `web` misses its
 * RTO objective and `api` meets another, only the row of `api` is searched. If the challenge has ended at a FAIL, no row is.
 */

import { isDeepEqual } from "../../base/units/plain-data.ts";
import type { TrialFacts } from "../../outages/trial-facts.ts";
import { REQUIREMENTS } from "../../outages/types.ts";
import type { PlacementFindings, RiskSearch, SubjectMiss } from "../challenge/risks.ts";
import { isMissed, type ObjectiveMeasurement, type SubjectBound } from "./judge.ts";

/** The search of one policy, as far as it concerns the runs of one failure. */
export interface SearchedRuns extends RiskSearch {
  /** The misses that only the search has found. */
  readonly foundMisses: readonly SubjectMiss[];
}

type RowSources = Pick<TrialFacts, "failures" | "separateFailures"> & {
  readonly placements?: PlacementFindings | undefined;
};

/** Returns undefined if the runs of `failure` were not searched at all. */
export function searchOf(
  { placements, failures = [], separateFailures = [] }: RowSources,
  policy: string,
  failure: string,
): SearchedRuns | undefined {
  const search = placements?.searches.find((candidate) => candidate.policy === policy);
  if (placements === undefined || search === undefined) return undefined;
  // A failure that does not take turns is part of every run, except those of an added one.
  const isAlone = failures.some(({ name, classified }) => name === failure && classified?.isAdded);
  const isInRuns = (name: string): boolean =>
    name === failure || separateFailures.length < 2 || !(isAlone || separateFailures.includes(name));
  if (failures.some(({ name, isRandom }) => isRandom && isInRuns(name))) return undefined;
  const misses = placements.risks.filter((risk) => risk.policy === policy).flatMap((risk) => risk.misses);
  return { ...search, foundMisses: misses.filter((miss) => isInRuns(miss.failure)) };
}

/** `bounds` are the objectives that apply to the row, and `verdicts` are those of its failure. */
export function wasSearched(
  search: SearchedRuns | undefined,
  bounds: readonly SubjectBound[],
  verdicts: readonly ObjectiveMeasurement[],
  hasRequirements: boolean,
): boolean {
  if (search === undefined || search.hasEndedAtFail) return false;
  const { missed: leftOut = [], foundMisses } = search;
  // `spec.requirements` applies to every row.
  if (hasRequirements && !leftOut.includes(REQUIREMENTS)) return true;
  if (bounds.length === 0) return leftOut.length === 0;
  return bounds.some(({ of, objective }) => {
    if (leftOut.some((omitted) => isDeepEqual(omitted, objective))) return false;
    const isMissedHere = verdicts.some(
      (verdict) => verdict.objective === objective && verdict.of === of && isMissed(verdict),
    );
    // The verdicts include the runs on chosen placements, so the miss can be one that the search has found.
    return (
      !isMissedHere || foundMisses.some((miss) => miss.of === of && isDeepEqual(miss.objective, objective))
    );
  });
}
