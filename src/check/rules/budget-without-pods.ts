import { listText, subjectText } from "../../base/words.ts";
import type { PodDisruptionBudget } from "../../kube/api/disruptions.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { isManagedByOperator } from "../../kube/rules/operator-managed.ts";
import { keepsRunning, ownersOf, type PodIndex, type PodSource } from "../../kube/rules/pod-index.ts";
import { isScalable, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { budgetDefect, podsOfBudget } from "../detection/budgets.ts";
import type { Defect } from "../trials/types.ts";
import type { Detected, Inspection, Rated, Rule } from "./rule.ts";

export const budgetWithoutPods: Rule = {
  summary: "A PodDisruptionBudget that selects no pod",
  help: {
    description:
      "The selector of a PodDisruptionBudget matches no pod in its namespace, so the budget limits no eviction. It is a warning if the budget seems meant for a workload that has no other budget. Otherwise it is info, because its pods may be defined outside the checked files.",
    remedy:
      "Give the budget the selector and the namespace of its workload, or delete it. If its pods are defined in other files, check those files too.",
  },
  detect: { inManifests: budgetsWithoutPods },
  title: ({ object }) => `PodDisruptionBudget ${object} protects no pod`,
  treatment: {
    candidates: [],
    advice: "Give the budget the selector and the namespace of its workload, or delete it.",
  },
  harmLabel: "not protected",
};

function budgetsWithoutPods({ budgets, objects, index, lacksSources }: Inspection): Detected<Defect>[] {
  const covered = new Set(
    ownersOf(objects.flatMap((one) => (one.kind === "PodDisruptionBudget" ? podsOfBudget(one, index) : []))),
  );
  return budgets
    .filter((budget) => podsOfBudget(budget, index).length === 0)
    .map((budget) => budgetDefect(budget, withoutPods(budget, index, covered, lacksSources)));
}

/** It is only a warning if the input has pods that need the budget, because its own pods may be defined elsewhere. */
function withoutPods(
  budget: PodDisruptionBudget,
  index: PodIndex,
  covered: ReadonlySet<KubernetesObject>,
  lacksSources: boolean,
): Rated {
  const { selector, metadata } = budget;
  const isUnprotected = (pod: PodSource): boolean =>
    keepsRunning(pod) && isScalable(pod.owner) && !covered.has(pod.owner) && !isManagedByOperator(pod.owner);
  const field = { object: subjectOf(budget), setting: "spec.selector" } as const;
  const [elsewhere] = index.matching(index.namespaces, selector).filter(isUnprotected);
  const candidates = index.inNamespace(metadata.namespace).filter(isUnprotected);
  const meant = mostSimilar(budget, candidates, lacksSources);
  if (meant === undefined && elsewhere !== undefined) {
    const workload = subjectOf(elsewhere.owner);
    // An object without a namespace is read as being in "default", but it may be applied to another one.
    const isCertain = metadata.namespace !== "default" && elsewhere.owner.metadata.namespace !== "default";
    const why = `A budget covers only its own namespace, and its selector matches ${subjectText(workload)} in another one.`;
    return { field, severity: isCertain ? "warning" : "info", workloads: [workload], why };
  }
  const cause = selector === undefined ? "It has no selector." : "Its selector matches no pod in the input.";
  if (meant === undefined) {
    const others = ownersOf(candidates).map((one) => subjectText(subjectOf(one)));
    const why = others.length === 0 ? cause : `${cause} No budget protects ${listText(others)}.`;
    return { field, severity: "info", workloads: [], why };
  }
  const workload = subjectOf(meant.owner);
  const labels = "selector" in meant.owner && isScalable(meant.owner) ? meant.owner.selector.matchLabels : {};
  const texts = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  const hint = texts.length === 0 ? "" : `, whose selector is ${texts.join(",")}`;
  const why = `${cause} It seems meant for ${subjectText(workload)}${hint}. No budget protects those pods, so drains can evict them all at once.`;
  return { field, severity: "warning", workloads: [workload], why };
}

/** Returns the pods whose workload the budget names, or else the only ones if they have the keys of its selector. */
function mostSimilar(
  { metadata, selector }: PodDisruptionBudget,
  candidates: readonly PodSource[],
  lacksSources: boolean,
): PodSource | undefined {
  const names = [metadata.name, ...Object.values(selector?.matchLabels ?? {})];
  const [named] = candidates
    .filter(({ owner }) => names.some((name) => `-${name}-`.includes(`-${owner.metadata.name}-`)))
    .sort((a, b) => b.owner.metadata.name.length - a.owner.metadata.name.length);
  const keys = Object.keys(selector?.matchLabels ?? {});
  const isAlike = ({ labels }: PodSource): boolean => keys.every((key) => key in labels);
  // A source that is missing may have further workloads.
  return named ?? (ownersOf(candidates).length === 1 && !lacksSources ? candidates.find(isAlike) : undefined);
}
