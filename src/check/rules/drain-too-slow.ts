import { durationText } from "../../base/units/duration-text.ts";
import { subjectText } from "../../base/words.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { budgetsOf, budgetTitle, limitField } from "../detection/budgets.ts";
import { holdupsOf, limitOf, limitSentence } from "../detection/drain-limits.ts";
import { specOf } from "../detection/workload-facts.ts";
import type { Impact, Rated, Rule } from "./rule.ts";

export const drainTooSlow: Rule = {
  summary: "A node drain that takes longer than the provider allows",
  help: {
    description:
      "A provider waits only so long for the drain of one node. An upgrade fails after 15 minutes on EKS and after 30 minutes on AKS, and GKE deletes the remaining pods after an hour. A drain takes that long if a pod is slow to stop, or if a PodDisruptionBudget makes several pods on the node wait in turn for slow replacements.",
    remedy:
      "Shorten the preStop hook or `terminationGracePeriodSeconds`. If the drain waits for replacements, spread the pods over more nodes, or let the budget allow more disruptions. AKS can also be given a longer drain timeout.",
  },
  detect: { inTrial: slowDrains },
  title: ({ name, trial, isSampled, limit }) =>
    `draining ${isSampled ? "a node" : trial.target} takes longer than the ${durationText(limit?.us ?? 0)} that ${limit?.provider} allows, because of ${name}`,
  treatment: {
    candidates: [],
    advice: "Let the pods stop or start sooner, or run fewer of them on one node.",
  },
  isStall: true,
};

function slowDrains(impact: Impact): Rated[] {
  const holdups = holdupsOf(impact).filter(({ reason }) => reason !== "blocked");
  const limit = holdups.length > 0 ? limitOf(impact) : undefined;
  if (limit === undefined) return [];
  return holdups.map(({ workload, reason }): Rated => {
    const base = { severity: "warning", workloads: [workload], limit } as const;
    const [budget] = budgetsOf(impact.setup, workload);
    if (reason === "starting" && budget !== undefined) {
      const why = `${budgetTitle(budget)} makes each eviction of ${subjectText(workload)} wait until the replacement before it is Ready. ${limitSentence(limit)}`;
      return { ...base, why, object: subjectOf(budget), field: limitField(budget) };
    }
    const { terminationGracePeriodSeconds: seconds, containers } = specOf(impact.setup, workload);
    const why = `A pod of ${subjectText(workload)} is still stopping (terminationGracePeriodSeconds: ${seconds}). ${limitSentence(limit)}`;
    const hasHook = containers.some(({ preStop }) => preStop !== undefined);
    return { ...base, why, field: hasHook ? { object: workload, setting: "lifecycle.preStop" } : undefined };
  });
}
