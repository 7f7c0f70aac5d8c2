/** Finds the cheapest design that passes its trials, and also holds on the other placements of a new cluster. */

import type { Risk } from "../../assessment/challenge/risks.ts";
import { decidingMisses } from "../../assessment/challenge/risks.ts";
import { choose } from "../../assessment/choice/choose.ts";
import { present } from "../../base/assert.ts";
import type { PlanRisks } from "../risks.ts";
import type { Design } from "./design.ts";
import type { DesignSearch, DesignSearchResult, RatedDesign } from "./search.ts";
import { LAST_STAGE } from "./trial-runner.ts";

/** Returns the risks for which a design fails. */
export type ScreenDesign = (design: RatedDesign) => Promise<readonly Risk[]>;

/** Each needs all stages of its trials, and a weakness of the manifests is often common to all designs. */
const CHALLENGED_MAX = 4;

/** If none of the challenged designs holds, the cheapest is the answer, with its risks. */
export async function challengedChoice(
  search: DesignSearch,
  challenge: (design: RatedDesign) => Promise<PlanRisks | undefined>,
): Promise<DesignSearchResult & { readonly placements?: PlanRisks | undefined }> {
  const cheapest = () => search.cheapest(search.goal.objectives, LAST_STAGE);
  const first = await cheapest();
  let found = first;
  const assessed = await choose<Design, PlanRisks>(
    async ({ size }) => {
      if (size >= CHALLENGED_MAX) return [];
      if (found.best && search.refuted.has(found.best.design)) {
        const next = await cheapest();
        if (next.best !== undefined) found = next;
      }
      return found.best ? [found.best.design] : [];
    },
    async (design) => {
      const placements = await challenge(present(found.best, "a contender is the cheapest design"));
      const risk = placements?.risks.find((one) => decidingMisses(one).length > 0);
      if (risk !== undefined) search.refuted.set(design, risk);
      return placements;
    },
  );
  const holds = found.best !== undefined && !search.refuted.has(found.best.design);
  const best = holds ? found.best : first.best;
  if (best === undefined) return first;
  const placements = assessed.get(best.design);
  if (holds) return { ...found, placements };
  search.refuted.delete(best.design);
  return {
    best,
    placements,
    all: found.all.map((one) => (one.design === best.design ? best : search.unlessRefuted(one))),
  };
}

/** A design that is shown beside the answer must not pass by a lucky placement either. */
export async function challenged(
  one: RatedDesign,
  search: DesignSearch,
  screen: ScreenDesign,
): Promise<RatedDesign> {
  if (one.result === "passes" && !search.refuted.has(one.design)) {
    const [risk] = await screen(one);
    if (risk !== undefined) search.refuted.set(one.design, risk);
  }
  return search.unlessRefuted(one);
}
