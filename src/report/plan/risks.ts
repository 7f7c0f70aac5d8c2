/** What a plan says about the placements that its nodes can get. */

import { reportedFindings } from "../../assessment/challenge/reported-risks.ts";
import { decidingMisses, type Risk } from "../../assessment/challenge/risks.ts";
import { listText, nameText } from "../../base/words.ts";
import type { PlanRisks } from "../../capacity/risks.ts";
import { STATE_PHRASES } from "../state-text.ts";

/** For example `only on some placements of shop/web`. It is undefined unless a new cluster can miss what the plan promises. */
export function conditionText(placements: PlanRisks | undefined): string | undefined {
  if (placements === undefined || placements.inNewCluster === "met") return undefined;
  const deciding = placements.risks.filter((risk) => decidingMisses(risk).length > 0);
  const circumstances = circumstancesText(deciding);
  return deciding.some(({ state }) => state) ? `except ${circumstances}` : `only ${circumstances}`;
}

/** For example `on some placements of shop/web and at the lowest scale`. */
export function circumstancesText(risks: readonly Risk[]): string {
  const placed = risks.filter(({ kind }) => kind !== "anyPlacement");
  const isOfAllPods = placed.some(({ of }) => of === "cluster" || of === "");
  const names = new Set(isOfAllPods ? ["the pods"] : placed.map(({ of }) => nameText(of)));
  const states = new Set(risks.flatMap(({ state }) => (state ? STATE_PHRASES[state.name] : [])));
  return listText([...(names.size > 0 ? [`on some placements of ${listText([...names])}`] : []), ...states]);
}

/** For example `on a placement that a new cluster can get`, or `at the lowest scale`. */
export function refutingCircumstance(placements: PlanRisks | undefined): string {
  const state = placements?.risks.find((risk) => decidingMisses(risk).length > 0)?.state;
  return state ? STATE_PHRASES[state.name] : "on a placement that a new cluster can get";
}

/** The key `placements` of plan.json. */
export function placementsJson(placements: PlanRisks) {
  const { inNewCluster, needMoreNodes } = placements;
  return { ...reportedFindings(placements), inNewCluster, needMoreNodes };
}
