/**
 * The simulated upgrade shows the lack of a limit only if it happens to drain the pods' nodes together. Other upgrades
 * and autoscalers can.
 */
import { counted } from "../../base/text-table.ts";
import { listText, subjectText } from "../../base/words.ts";
import type { PodDisruptionBudget } from "../../kube/api/disruptions.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { allowedDisruptions } from "../../kube/rules/disruption-budgets.ts";
import { ownersOf, type PodSource } from "../../kube/rules/pod-index.ts";
import { isScalable, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { oneAtATime } from "../../remedies/workloads/disruptions.ts";
import { budgetDefect, budgetTitle, limitField, podsOfBudget } from "../detection/budgets.ts";
import { minimumReplicas } from "../groups.ts";
import type { Defect } from "../trials/types.ts";
import type { Detected, Inspection, Rated, Rule } from "./rule.ts";

export const budgetAllowsAll: Rule = {
  summary: "A PodDisruptionBudget that allows the eviction of all replicas",
  help: {
    description:
      "A PodDisruptionBudget with `minAvailable: 0`, or with a `maxUnavailable` that covers all replicas, never delays an eviction. An upgrade or an autoscaler that drains several nodes at once can then take the Service down. A percentage is rounded up, and an autoscaled workload counts with its `minReplicas`. The budget of a single replica is not reported, because a stricter one would block every drain.",
    remedy: "Allow one disruption at a time.",
    example: "spec:\n  maxUnavailable: 1",
  },
  detect: { inManifests: budgetsWithoutLimit },
  title: ({ object }) => `PodDisruptionBudget ${object} lets drains evict all its pods at once`,
  treatment: {
    candidates: [[oneAtATime]],
    advice: "Set maxUnavailable to 1.",
  },
  harmLabel: "not protected",
  resolvedText: "drains evict one pod at a time, and still finish",
};

function budgetsWithoutLimit({ budgets, objects, index }: Inspection): Detected<Defect>[] {
  const minimums = minimumReplicas(objects);
  const replicasOf = (owner: KubernetesObject): number =>
    isScalable(owner) && owner.replicas > 0 ? (minimums.get(subjectOf(owner)) ?? owner.replicas) : 0;
  return budgets.flatMap((budget) => {
    const weakness = withoutLimit(budget, podsOfBudget(budget, index), replicasOf);
    return weakness === undefined ? [] : budgetDefect(budget, weakness);
  });
}

function withoutLimit(
  budget: PodDisruptionBudget,
  selected: readonly PodSource[],
  replicasOf: (owner: KubernetesObject) => number,
): Rated | undefined {
  const owners = ownersOf(selected);
  if (!owners.every(isScalable)) return undefined;
  const replicas = owners.reduce((sum, owner) => sum + replicasOf(owner), 0);
  // A budget must let a single replica go, or it blocks every drain.
  if (replicas < 2 || allowedDisruptions(budget, replicas) < replicas) return undefined;
  const workloads = owners.map(subjectOf);
  const { maxUnavailable } = budget;
  const isRounded =
    maxUnavailable !== undefined && "percent" in maxUnavailable && maxUnavailable.percent < 100;
  return {
    severity: "warning",
    workloads,
    why: `${budgetTitle(budget)} requires no Ready pod among the ${counted(replicas, "replica")} of ${listText(workloads.map(subjectText))}${isRounded ? ", because a percentage is rounded up" : ""}. Drains of several nodes can evict them all before a replacement is Ready.`,
    field: limitField(budget),
  };
}
