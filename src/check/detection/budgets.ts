/** Facts about PodDisruptionBudgets that several rules read. */
import { NO_HARM } from "../../base/check/result.ts";
import type { BudgetLimit } from "../../base/metrics/cause-facts.ts";
import { budgetText } from "../../base/words.ts";
import type { PodDisruptionBudget } from "../../kube/api/disruptions.ts";
import { compileLabelSelector } from "../../kube/api/selectors.ts";
import { budgetLimitOf } from "../../kube/rules/disruption-budgets.ts";
import type { PodIndex, PodSource } from "../../kube/rules/pod-index.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { BlamedField } from "../../outages/diagnosis/types.ts";
import type { Detected, Rated } from "../rules/rule.ts";
import type { TrialSetup } from "../trials/setup.ts";
import type { Defect } from "../trials/types.ts";
import { templateOf } from "./workload-facts.ts";

export function budgetsOf(setup: TrialSetup, workload: string): PodDisruptionBudget[] {
  const { namespace, labels } = templateOf(setup, workload);
  return (setup.objects.get("PodDisruptionBudget") ?? [])
    .filter((one) => one.kind === "PodDisruptionBudget")
    .filter(
      ({ metadata, selector }) => metadata.namespace === namespace && compileLabelSelector(selector)(labels),
    );
}

export function podsOfBudget(
  { metadata, selector }: PodDisruptionBudget,
  index: PodIndex,
): readonly PodSource[] {
  return index.matching([metadata.namespace], selector);
}

/** The weakness of a budget matters in a drain, even if the trials did not show it. */
export function budgetDefect(budget: PodDisruptionBudget, weakness: Rated): Detected<Defect> {
  const trial = { kind: "drain", target: "" } as const;
  return { ...weakness, trial, figures: NO_HARM, object: subjectOf(budget), involved: weakness.workloads };
}

export function limitField(budget: PodDisruptionBudget): BlamedField {
  const { of, field } = limitOf(budget);
  return { object: of, setting: field };
}

/** For example `PodDisruptionBudget shop/web (minAvailable: 2)`. */
export function budgetTitle(budget: PodDisruptionBudget): string {
  return `PodDisruptionBudget ${budgetText(limitOf(budget))}`;
}

function limitOf(budget: PodDisruptionBudget): BudgetLimit {
  return budgetLimitOf({ ...budget, ...budget.metadata });
}
