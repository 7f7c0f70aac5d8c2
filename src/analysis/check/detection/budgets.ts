/** Facts about PodDisruptionBudgets that several rules read. */
import { NO_HARM } from "../../../base/check/result.js";
import type { BudgetLimit } from "../../../base/metrics/cause-facts.js";
import { nameText } from "../../../base/words.js";
import type { PodDisruptionBudget } from "../../../kube/api/disruptions.js";
import type { IntOrPercent } from "../../../kube/api/int-or-percent.js";
import { compileLabelSelector } from "../../../kube/api/selectors.js";
import type { PodIndex, PodSource } from "../../../kube/rules/pod-index.js";
import { subjectOf } from "../../../kube/rules/workload-kinds.js";
import type { BlamedField } from "../../diagnosis/types.js";
import type { Detected, Rated } from "../rules/rule.js";
import type { TrialSetup } from "../trials/setup.js";
import type { Defect } from "../trials/types.js";
import { templateOf } from "./workload-facts.js";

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

export function limitField(
  budget: PodDisruptionBudget,
): BlamedField & { readonly setting: BudgetLimit["field"] } {
  return {
    object: subjectOf(budget),
    setting: budget.minAvailable === undefined ? "maxUnavailable" : "minAvailable",
  };
}

export function budgetText(budget: PodDisruptionBudget): string {
  const key = limitField(budget).setting;
  const limit = budget[key];
  return `PodDisruptionBudget ${nameText(subjectOf(budget))}${limit ? ` (${key}: ${limitText(limit)})` : ""}`;
}

export function limitText(limit: IntOrPercent): string {
  return "absolute" in limit ? String(limit.absolute) : `${limit.percent}%`;
}
