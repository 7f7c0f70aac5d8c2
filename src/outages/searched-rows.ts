/** Says which rows of a recovery table the challenge has covered. Only for those does the absence of a risk mean something. */
import { isDeepEqual } from "../base/units/plain-data.js";
import { isMissed, type Measurement } from "./judgement/judge.js";
import type { Miss, PlacementFindings, Search } from "./risks.js";
import type { TrialFacts } from "./trial-facts.js";
import { REQUIREMENTS } from "./types.js";

export interface SearchedRuns extends Search {
  /** The misses that only the search has found. */
  readonly found: readonly Miss[];
}

/** `injected` are the failures of some runs. The challenge leaves out runs in which one has random times. */
export function searchOf(
  {
    placements,
    failures = [],
  }: Pick<TrialFacts, "failures"> & { readonly placements?: PlacementFindings | undefined },
  policy: string,
  injected: readonly string[],
): SearchedRuns | undefined {
  const search = placements?.searches?.find((one) => one.policy === policy);
  if (!placements || !search || failures.some((one) => one.isRandom && injected.includes(one.name)))
    return undefined;
  const misses = placements.risks.flatMap((risk) => (risk.policy === policy ? risk.misses : []));
  return { ...search, found: misses.filter(({ failure }) => injected.includes(failure)) };
}

/** `bounds` are the objectives that apply to the row, and `verdicts` those of its failure. */
export function wasSearched(
  search: SearchedRuns | undefined,
  bounds: readonly Pick<Measurement, "of" | "objective">[],
  verdicts: readonly Measurement[],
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
