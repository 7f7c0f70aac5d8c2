/** Says which rows of a recovery table the challenge has covered. Only for those does the absence of a risk mean something. */
import { isDeepEqual } from "../../base/units/plain-data.js";
import type { TrialFacts } from "../../outages/trial-facts.js";
import { REQUIREMENTS } from "../../outages/types.js";
import type { PlacementFindings, RiskSearch, SubjectMiss } from "../challenge/risks.js";
import { isMissed, type ObjectiveMeasurement } from "./judge.js";

export interface SearchedRuns extends RiskSearch {
  /** The misses that only the search has found. */
  readonly found: readonly SubjectMiss[];
}

type RowSources = Pick<TrialFacts, "failures" | "separateFailures"> & {
  readonly placements?: PlacementFindings | undefined;
};

/** The challenge leaves out the runs that can have a failure with random times. */
export function searchOf(
  { placements, failures = [], separateFailures = [] }: RowSources,
  policy: string,
  failure: string,
): SearchedRuns | undefined {
  const isOwn = (name: string): boolean =>
    name === failure || separateFailures.length < 2 || !separateFailures.includes(name);
  const search = placements?.searches?.find((one) => one.policy === policy);
  if (!placements || !search || failures.some(({ name, isRandom }) => isRandom && isOwn(name)))
    return undefined;
  const misses = placements.risks.flatMap((risk) => (risk.policy === policy ? risk.misses : []));
  return { ...search, found: misses.filter((miss) => isOwn(miss.failure)) };
}

/** `bounds` are the objectives that apply to the row, and `verdicts` those of its failure. */
export function wasSearched(
  search: SearchedRuns | undefined,
  bounds: readonly Pick<ObjectiveMeasurement, "of" | "objective">[],
  verdicts: readonly ObjectiveMeasurement[],
  hasRequirements: boolean,
): boolean {
  if (search === undefined) return false;
  const { missed = [], found } = search;
  if (hasRequirements && !missed.includes(REQUIREMENTS)) return true;
  if (bounds.length === 0) return missed.length === 0;
  return bounds.some(
    ({ of, objective }) =>
      !missed.some((one) => isDeepEqual(one, objective)) &&
      (found.some((one) => one.of === of && isDeepEqual(one.objective, objective)) ||
        !verdicts.some((one) => one.objective === objective && one.of === of && isMissed(one))),
  );
}
