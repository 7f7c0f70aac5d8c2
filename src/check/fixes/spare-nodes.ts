/** Finds how many more nodes remove a finding that no change to the manifests removes. */
import type { Finding } from "../../base/check/result.ts";
import { type AssessedState, type Evaluate, usesExcerpts } from "./rounds.ts";
import { regressions } from "./search.ts";
import { treatmentOf, workloadsThatNodesMayHelp } from "./treatments.ts";

export interface SpareNodes {
  readonly perZone: number;
  readonly evaluation: AssessedState;
}

/** Returns the fewest nodes for each finding that more nodes remove, by its id. `fixed` has the other fixes applied. */
export async function findSpareNodes(
  findings: readonly Finding[],
  fixed: AssessedState,
  evaluate: Evaluate,
): Promise<Map<string, SpareNodes>> {
  const found = new Map<string, SpareNodes>();
  const { knowsNodes, objects } = fixed.assessment.facts;
  // Estimated nodes always have enough free capacity. Karpenter would remove spare nodes, so its limits must change.
  if (!knowsNodes || objects.some(({ kind }) => kind === "NodePool")) return found;
  const evaluations = new Map<number, AssessedState>();
  const focus = new Set(workloadsThatNodesMayHelp(findings));
  const excerpts = new Map<number, AssessedState>();
  // Pods have more free capacity in an excerpt, so the nodes that do not help there do not help at all.
  const mayHelp = async ({ id, workloads }: Finding, spareNodesPerZone: number): Promise<boolean> => {
    if (!usesExcerpts(fixed) || workloads.length === 0 || evaluations.has(spareNodesPerZone)) return true;
    const excerpt =
      excerpts.get(spareNodesPerZone) ?? (await evaluate(fixed.changes, { spareNodesPerZone, focus }));
    excerpts.set(spareNodesPerZone, excerpt);
    return excerpt.findings.every((finding) => finding.id !== id);
  };
  for (const wanted of findings) {
    const { id } = wanted;
    const helps = async (perZone: number): Promise<boolean> => {
      if (!(await mayHelp(wanted, perZone))) return false;
      const evaluation =
        evaluations.get(perZone) ?? (await evaluate(fixed.changes, { spareNodesPerZone: perZone }));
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
