/** Finds the cheapest design that passes its trials, and also holds on the other placements of a new cluster. */

import { present } from "../../base/assert.js";
import { decidingMisses, type PlanRisks } from "../risks.js";
import type { Assessment, DesignSearch, SearchResult } from "./search.js";
import { LAST_STAGE } from "./trial-runner.js";

export type ChallengeDesign = (design: Assessment) => Promise<PlanRisks>;

/** Each needs all stages of its trials, and a weakness of the manifests is often common to all designs. */
const CHALLENGED_MAX = 4;

/** If none of the challenged designs holds, the cheapest is the answer, with its risks. */
export async function challengedChoice(
  search: DesignSearch,
  challenge: ChallengeDesign,
): Promise<SearchResult & { readonly placements?: PlanRisks }> {
  let first: { readonly best: Assessment; readonly placements: PlanRisks } | undefined;
  let all: SearchResult["all"] = [];
  for (let count = 0; count < CHALLENGED_MAX; count++) {
    const found = await search.cheapest(search.goal.objectives, LAST_STAGE);
    const { best } = found;
    if (best === undefined && first === undefined) return found;
    if (best === undefined) break;
    const placements = await challenge(best);
    const risk = placements.risks.find((one) => decidingMisses(one).length > 0);
    if (risk === undefined) return { ...found, placements };
    first ??= { best, placements };
    search.refuted.set(best.design, risk);
    all = found.all.map((one) => search.unlessRefuted(one));
  }
  const { best, placements } = present(first, "a design was challenged");
  search.refuted.delete(best.design);
  return { best, placements, all: all.map((one) => (one.design === best.design ? best : one)) };
}

/** A design that is shown beside the answer must not pass by a lucky placement either. */
export async function challenged(
  one: Assessment,
  search: DesignSearch,
  challenge: ChallengeDesign,
): Promise<Assessment> {
  if (one.result === "passes" && !search.refuted.has(one.design)) {
    const risk = (await challenge(one)).risks.find((found) => decidingMisses(found).length > 0);
    if (risk !== undefined) search.refuted.set(one.design, risk);
  }
  return search.unlessRefuted(one);
}
