/** Says why the designs in the table of `seatrial plan --layouts` fail. */

import { kindOfMetric } from "../../assessment/judgement/harm-kind.ts";
import { present } from "../../base/assert.ts";
import type { FailedDesign } from "../../capacity/designs/failed-designs.ts";
import type { DesignPlan } from "../../capacity/designs/plan-designs.ts";
import type { Objective } from "../../scenario/objectives.ts";
import type { FailedCandidate } from "../comparison/failed-candidates.ts";
import { briefCause } from "../summary/explanation.ts";
import { explainHarm } from "../summary/summary.ts";
import { layoutName, metricValue, missText } from "./words.ts";

/** Today's design and those that are cheaper than the answer come first. A report lies in the plan's folder. */
export function failedDesignTexts(plan: DesignPlan, isInFolder: boolean): FailedCandidate[] {
  const priceOf = ({ assessment: { nodes, price } }: FailedDesign): number =>
    nodes === undefined ? Number.MAX_VALUE : price;
  const isCheaper = ({ assessment: { design, nodes, price } }: FailedDesign): boolean =>
    design.layout === "today" || nodes === undefined || price <= (plan.best?.price ?? Infinity);
  return plan.failed
    .toSorted((a, b) => Number(isCheaper(b)) - Number(isCheaper(a)) || priceOf(a) - priceOf(b))
    .map((failed) => ({
      name: layoutName(failed.assessment.design.layout, plan),
      miss: `${missText(failed.miss, plan)}${unstatedBoundText(failed, plan)}.`,
      cause: causeOf(failed, plan),
      command: isInFolder ? failed.scenario?.commandInFolder : failed.scenario?.command,
    }));
}

/** The clause about a miss has the bound only if it also has a value. */
function unstatedBoundText({ miss }: FailedDesign, plan: DesignPlan): string {
  if (miss.kind !== "objective" || miss.value !== null) return "";
  const objective = objectiveAt(miss.objective, plan);
  return objective.atMost === undefined ? "" : ` (objective: ${metricValue(objective.atMost, objective)})`;
}

function objectiveAt(index: number, { goal }: DesignPlan): Objective {
  return present(goal.objectives[index], "a miss is about an objective of the goal");
}

function causeOf({ miss, results }: FailedDesign, plan: DesignPlan): string | undefined {
  if (results === undefined) return undefined;
  if (miss.kind === "outage")
    return briefCause(explainHarm(results, { harm: "requests", of: miss.outage.of }));
  if (miss.kind !== "objective") return undefined;
  const { metric } = objectiveAt(miss.objective, plan);
  return briefCause(explainHarm(results, { harm: kindOfMetric(metric), of: miss.of }));
}
