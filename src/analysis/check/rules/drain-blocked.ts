import { counted } from "../../../base/text-table.js";
import { listText, nameText, subjectText } from "../../../base/words.js";
import { subjectOf } from "../../../kube/rules/workload-kinds.js";
import { budgetsOf, budgetTitle, limitField } from "../detection/budgets.js";
import { newPodProblem } from "../detection/changes.js";
import { podsOf } from "../detection/workload-facts.js";
import { UNBLOCK } from "../fixes/remedies/candidates.js";
import { oneAtATime } from "../fixes/remedies/disruptions.js";
import { preferSpread } from "../fixes/remedies/placement.js";
import { oneMoreReplica, secondReplica } from "../fixes/remedies/replicas.js";
import { undrained } from "../trials/measure.js";
import { ONE_DISRUPTION } from "./examples.js";
import type { Impact, Rated, Rule } from "./rule.js";

export const drainBlocked: Rule = {
  summary: "A node drain that never finishes",
  help: {
    description:
      "A drain evicts pods only as far as their PodDisruptionBudgets allow. If a budget never allows a disruption, or if it waits for a replacement that cannot be scheduled, the drain never finishes. Cluster upgrades and the removal of nodes then stall, or the provider deletes the pods after a timeout.",
    remedy:
      "Let the budget allow one disruption, and run enough replicas to serve during it. Make sure that each pod is selected by only one budget.",
    example: ONE_DISRUPTION,
  },
  detect: { inTrial: blockedDrains },
  title: ({ name, trial, isSampled }) =>
    `draining ${isSampled ? "a node" : trial.target} never finishes because of ${name}`,
  treatment: {
    candidates: [[secondReplica, preferSpread], [oneAtATime], ...UNBLOCK, [oneMoreReplica]],
    spareNodesMax: 1,
    advice: "A drain needs a budget that allows one eviction, and a node for the replacement pod.",
  },
  isStall: true,
};

function blockedDrains(impact: Impact): Rated[] {
  const { run, timed, target, figures } = impact;
  if (timed.trial.kind !== "drain" || !figures.neverEnds) return [];
  return undrained(run, timed, target).flatMap((workload) => blockedDrain(impact, workload) ?? []);
}

function blockedDrain(impact: Impact, workload: string): Rated | undefined {
  const budgets = budgetsOf(impact.setup, workload);
  const [first] = budgets;
  if (first === undefined) return undefined;
  const base = {
    severity: "warning",
    workloads: [workload],
    object: subjectOf(first),
    field: limitField(first),
  } as const;
  const name = subjectText(workload);
  if (budgets.length > 1) {
    const names = listText(budgets.map((budget) => nameText(subjectOf(budget))));
    const why = `The PodDisruptionBudgets ${names} select the same pods of ${name}. The API server refuses to evict a pod with several budgets.`;
    return { ...base, why };
  }
  const wait = newPodProblem(impact, workload);
  if (wait !== undefined) {
    const why = `${budgetTitle(first)} waits for the new pod of ${name}, but ${wait.text}.`;
    return { ...base, why, ...(wait.needsWholeCluster && { needsWholeCluster: true }) };
  }
  const { length } = podsOf(impact, [workload]).all;
  const why = `${budgetTitle(first)} allows no disruption of ${name}, which has ${counted(length, "Ready replica")}.`;
  return { ...base, why };
}
