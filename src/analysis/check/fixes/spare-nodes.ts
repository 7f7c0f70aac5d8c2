/** Finds how many more nodes remove a finding that no change to the manifests removes. */
import type { Finding } from "../../../base/check/result.js";
import { treatmentOf } from "./remedies/table.js";
import type { Evaluate, Evaluation } from "./rounds.js";
import { regressions } from "./search.js";

export interface SpareNodes {
  readonly perZone: number;
  readonly evaluation: Evaluation;
}

/** Returns the fewest nodes for each finding that more nodes remove, by its id. `fixed` has the other fixes applied. */
export async function findSpareNodes(
  findings: readonly Finding[],
  fixed: Evaluation,
  evaluate: Evaluate,
): Promise<Map<string, SpareNodes>> {
  const found = new Map<string, SpareNodes>();
  // Estimated nodes always have enough free capacity.
  if (!fixed.assessment.knowsNodes) return found;
  const evaluations = new Map<number, Evaluation>();
  for (const wanted of findings) {
    const { id } = wanted;
    const helps = async (perZone: number): Promise<boolean> => {
      const evaluation = evaluations.get(perZone) ?? (await evaluate(fixed.changes, perZone));
      evaluations.set(perZone, evaluation);
      return evaluation.findings.every((finding) => finding.id !== id);
    };
    const perZone = await fewest(helps, treatmentOf(wanted).spareNodesMax ?? 0);
    const evaluation = evaluations.get(perZone ?? 0);
    if (perZone !== undefined && evaluation && regressions(fixed.findings, evaluation.findings).length === 0)
      found.set(id, { perZone, evaluation });
  }
  return found;
}

/** Doubles the count until it helps, and then bisects. */
async function fewest(helps: (count: number) => Promise<boolean>, max: number): Promise<number | undefined> {
  let [tooFew, enough] = [0, 1];
  while (enough <= max && !(await helps(enough))) [tooFew, enough] = [enough, 2 * enough];
  if (enough > max) return undefined;
  while (enough - tooFew > 1) {
    const middle = (tooFew + enough) >> 1;
    if (await helps(middle)) enough = middle;
    else tooFew = middle;
  }
  return enough;
}
