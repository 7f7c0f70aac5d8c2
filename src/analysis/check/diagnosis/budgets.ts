/**
 * Finds PodDisruptionBudgets that protect nothing. The simulated upgrade drains one node at a time, so it shows the
 * lack of a budget only if pods start slowly. Real upgrades and autoscalers also drain several nodes at once.
 */
import { counted } from "../../../base/text-table.js";
import { listText, subjectText } from "../../../base/words.js";
import type { PodDisruptionBudget } from "../../../kube/api/disruptions.js";
import { resolveIntOrPercent } from "../../../kube/api/int-or-percent.js";
import type { KubernetesObject } from "../../../kube/api/objects.js";
import { isManagedByOperator } from "../../../kube/rules/operator-managed.js";
import { keepsRunning, ownersOf, type PodIndex, type PodSource } from "../../../kube/rules/pod-index.js";
import { isScalable, subjectOf } from "../../../kube/rules/workload-kinds.js";
import { minimumReplicas } from "../groups.js";
import type { Defect } from "../trials/types.js";
import { budgetText, limitField } from "./changes.js";
import { NO_HARM } from "./cluster.js";

type Weakness = Pick<Defect, "rule" | "severity" | "workloads" | "why" | "field">;

/** `budgets` are those to examine, and `objects` the whole input. */
export function ineffectiveBudgets(
  budgets: readonly PodDisruptionBudget[],
  objects: readonly KubernetesObject[],
  index: PodIndex,
): Defect[] {
  const selectedBy = ({ metadata, selector }: PodDisruptionBudget) =>
    index.matching([metadata.namespace], selector);
  const covered = new Set(
    ownersOf(objects.flatMap((one) => (one.kind === "PodDisruptionBudget" ? selectedBy(one) : []))),
  );
  const minimums = minimumReplicas(objects);
  const replicasOf = (owner: KubernetesObject): number =>
    isScalable(owner) && owner.replicas > 0 ? (minimums.get(subjectOf(owner)) ?? owner.replicas) : 0;
  return budgets.flatMap((budget): Defect[] => {
    const selected = selectedBy(budget);
    const weakness =
      selected.length === 0
        ? withoutPods(budget, index, covered)
        : withoutLimit(budget, selected, replicasOf);
    if (weakness === undefined) return [];
    const observation = { trial: { kind: "drain", target: "" }, figures: NO_HARM } as const;
    return [{ ...weakness, ...observation, object: subjectOf(budget), involved: weakness.workloads }];
  });
}

/** It is only a warning if the input has pods that need the budget, because its own pods may be defined elsewhere. */
function withoutPods(
  budget: PodDisruptionBudget,
  index: PodIndex,
  covered: ReadonlySet<KubernetesObject>,
): Weakness {
  const { selector, metadata } = budget;
  const isUnprotected = (pod: PodSource): boolean =>
    keepsRunning(pod) && isScalable(pod.owner) && !covered.has(pod.owner) && !isManagedByOperator(pod.owner);
  const base = { rule: "budget-without-pods", field: ["spec", "selector"] } as const;
  const [elsewhere] = index.matching(index.namespaces, selector).filter(isUnprotected);
  const candidates = index.inNamespace(metadata.namespace).filter(isUnprotected);
  const meant = mostSimilar(budget, candidates);
  if (meant === undefined && elsewhere !== undefined) {
    const workload = subjectOf(elsewhere.owner);
    // An object without a namespace is read as being in "default", but it may be applied to another one.
    const isCertain = metadata.namespace !== "default" && elsewhere.owner.metadata.namespace !== "default";
    const why = `A budget covers only its own namespace, and its selector matches ${subjectText(workload)} in another one.`;
    return { ...base, severity: isCertain ? "warning" : "info", workloads: [workload], why };
  }
  const cause = selector === undefined ? "It has no selector." : "Its selector matches no pod in the input.";
  if (meant === undefined) {
    const others = ownersOf(candidates).map((one) => subjectText(subjectOf(one)));
    const why = others.length === 0 ? cause : `${cause} No budget protects ${listText(others)}.`;
    return { ...base, severity: "info", workloads: [], why };
  }
  const workload = subjectOf(meant.owner);
  const labels = "selector" in meant.owner && isScalable(meant.owner) ? meant.owner.selector.matchLabels : {};
  const texts = Object.entries(labels).map(([key, value]) => `${key}=${value}`);
  const hint = texts.length === 0 ? "" : `, whose selector is ${texts.join(",")}`;
  const why = `${cause} It seems meant for ${subjectText(workload)}${hint}. No budget protects those pods, so drains can evict them all at once.`;
  return { ...base, severity: "warning", workloads: [workload], why };
}

/** Returns the pods whose workload the budget names, or else the only ones if they have the keys of its selector. */
function mostSimilar(
  { metadata, selector }: PodDisruptionBudget,
  candidates: readonly PodSource[],
): PodSource | undefined {
  const names = [metadata.name, ...Object.values(selector?.matchLabels ?? {})];
  const [named] = candidates
    .filter(({ owner }) => names.some((name) => `-${name}-`.includes(`-${owner.metadata.name}-`)))
    .sort((a, b) => b.owner.metadata.name.length - a.owner.metadata.name.length);
  const keys = Object.keys(selector?.matchLabels ?? {});
  const isAlike = ({ labels }: PodSource): boolean => keys.every((key) => key in labels);
  return named ?? (ownersOf(candidates).length === 1 ? candidates.find(isAlike) : undefined);
}

function withoutLimit(
  budget: PodDisruptionBudget,
  selected: readonly PodSource[],
  replicasOf: (owner: KubernetesObject) => number,
): Weakness | undefined {
  const owners = ownersOf(selected);
  if (!owners.every(isScalable)) return undefined;
  const replicas = owners.reduce((sum, owner) => sum + replicasOf(owner), 0);
  // A budget must let a single replica go, or it blocks every drain.
  if (replicas < 2 || !allowsAll(budget, replicas)) return undefined;
  const workloads = owners.map(subjectOf);
  const { maxUnavailable } = budget;
  const isRounded =
    maxUnavailable !== undefined && "percent" in maxUnavailable && maxUnavailable.percent < 100;
  return {
    rule: "budget-allows-all",
    severity: "warning",
    workloads,
    why: `${budgetText(budget)} requires no Ready pod among the ${counted(replicas, "replica")} of ${listText(workloads.map(subjectText))}${isRounded ? ", because a percentage is rounded up" : ""}. Drains of several nodes can evict them all before a replacement is Ready.`,
    field: limitField(budget),
  };
}

/** A budget with neither limit allows no disruption at all, which the drains find. */
function allowsAll({ minAvailable, maxUnavailable }: PodDisruptionBudget, replicas: number): boolean {
  if (maxUnavailable !== undefined) return resolveIntOrPercent(maxUnavailable, replicas, "up") >= replicas;
  return minAvailable !== undefined && resolveIntOrPercent(minAvailable, replicas, "up") === 0;
}
