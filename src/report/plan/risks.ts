/** What a plan says about the placements that its nodes can get. */

import { reportedFindings } from "../../assessment/challenge/reported-risks.js";
import { decidingMisses } from "../../assessment/plan/refutation.js";
import { listText, nameText } from "../../base/words.js";
import type { PlanRisks } from "../../capacity/risks.js";

/** For example `only on some placements of shop/web`. It is undefined unless a new cluster can miss what the plan promises. */
export function conditionText(placements: PlanRisks | undefined): string | undefined {
  if (placements === undefined || placements.inNewCluster === "met") return undefined;
  const deciding = placements.risks.filter((risk) => decidingMisses(risk).length > 0);
  const names = listText([...new Set(deciding.map(({ of }) => nameText(of) || "the pods"))]);
  return `only on some placements of ${names}`;
}

/** The key `placements` of plan.json. */
export function placementsJson(placements: PlanRisks) {
  const { inNewCluster, needMoreNodes } = placements;
  return { ...reportedFindings(placements), inNewCluster, needMoreNodes };
}
