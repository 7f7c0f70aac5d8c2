/** Says what the known fixes reach on the chosen design, or on the nearest one. */
import { listText } from "../../base/words.ts";
import type { DesignPlan } from "../../capacity/designs/plan-designs.ts";
import { type DesignAlternative, worstValue } from "../../capacity/designs/trade-offs.ts";
import { changeText } from "../../remedies/fixes/change-set.ts";
import { designPhrase, metricValue, monthlyPriceText, objectiveText } from "./words.ts";

/** The design for a stricter objective. That with fixes takes the place of one that is dearer and no better. */
export function stricterOf(
  index: number,
  { tradeOffs, improvement }: DesignPlan,
): DesignAlternative | null | undefined {
  const { stricter } = tradeOffs[index] ?? {};
  const { assessment, values = [] } = improvement?.reached ?? {};
  const value = values[index];
  if (stricter === undefined || assessment === undefined || value === undefined) return stricter;
  const isKept = stricter && (stricter.assessment.price <= assessment.price || (stricter.value ?? 0) < value);
  return isKept ? stricter : { assessment, value };
}

/** For a plan without an answer. */
export function improvedVerdict(plan: DesignPlan): string | undefined {
  const { reached } = plan.improvement ?? {};
  if (reached === undefined || reached.misses.length > 0) return undefined;
  const { assessment } = reached;
  return `With fixes, ${designPhrase(assessment.design, plan)} does: ${monthlyPriceText(assessment, plan)}.`;
}

export function improvementTexts(plan: DesignPlan): string[] {
  const { improvement, best, goal } = plan;
  if (improvement === undefined) return [];
  const { base, changes, reached } = improvement;
  const fixes = changes.map(changeText).join("; ");
  const design = base.design.layout === "today" ? "today's design" : designPhrase(base.design, plan);
  if (reached === undefined) return [`These fixes were tried on ${design} without success: ${fixes}.`];
  const isInTable = (index: number): boolean => stricterOf(index, plan)?.assessment === reached.assessment;
  const values = goal.objectives.flatMap((objective, index) => {
    const isMissed = reached.misses.some((miss) => miss.kind === "objective" && miss.objective === index);
    const value = isMissed ? worstValue(objective, reached.assessment) : reached.values[index];
    if (value === undefined || isInTable(index)) return [];
    return `${metricValue(value, objective)} (${isMissed ? "still misses " : ""}${objectiveText(objective, plan, true)})`;
  });
  const mark = best && goal.objectives.some((_, index) => isInTable(index)) ? "* " : "";
  return [
    `${mark}Fixes: ${fixes}.`,
    ...(values.length > 0 ? [`With them, ${design} reaches ${listText(values, Infinity)}.`] : []),
  ];
}
