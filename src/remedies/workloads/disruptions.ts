/** Remedies for planned changes: disruption budgets for drains, and strategies for rollouts. */

import { valueAt } from "../../base/units/plain-data.ts";
import type { PodDisruptionBudget } from "../../kube/api/disruptions.ts";
import { type IntOrPercent, resolveIntOrPercent } from "../../kube/api/int-or-percent.ts";
import { compileLabelSelector } from "../../kube/api/selectors.ts";
import type { Mapping } from "../../kube/read/operators/manifest.ts";
import { allowedDisruptions } from "../../kube/rules/disruption-budgets.ts";
import { controllerOf } from "../../kube/rules/snapshot/controllers.ts";
import { isScalable, isWorkload, workloadSize } from "../../kube/rules/workload-kinds.ts";
import { keyOfManifest } from "../manifests/edits.ts";
import {
  DECLARE_INTERCHANGEABLE,
  hasOwnReadinessProbe,
  questionAboutSecondPod,
} from "../manifests/evidence.ts";
import {
  holdsData,
  isInterchangeable,
  votersOf,
  whyNoOverlap,
  whyVolumeIsExclusive,
} from "../manifests/replication.ts";
import { autoscalerOf, type FixTarget, writtenBeside } from "../manifests/targets.ts";
import { type Question, questionFor } from "../safety.ts";
import { ifChanged, type Remedy, type RemedyStep, selectorOf, setMembers } from "./remedy.ts";

/** Lets a drain evict one pod at a time, through the existing budget or a new one. */
export const oneAtATime: Remedy = (target) => {
  const { budgets, manifests, workload, name } = target;
  const [budget] = budgets;
  if (!isScalable(workload)) return undefined;
  if (budget === undefined) return newBudget(target);
  if (budgets.length > 1) {
    const names = budgets.map(({ metadata }) => metadata.name).join(" and ");
    return {
      obstacle: `The budgets ${names} select the same pods of ${name}, and the API refuses to evict a pod that has more than one. Delete all but one.`,
    };
  }
  const source = manifests.editable("policy", budget);
  if (source === undefined) return undefined;
  const field = budget.minAvailable === undefined ? "maxUnavailable" : "minAvailable";
  const old = valueAt(source.manifest, ["spec", field]);
  return ifChanged({
    summary: `PodDisruptionBudget ${budget.metadata.name}: ${old === undefined ? "" : `${field} ${old} -> `}maxUnavailable 1`,
    edits: setMembers(source, ["spec"], { maxUnavailable: 1, minAvailable: undefined }),
    question: questionAboutBudget(target, budget),
  });
};

/** Lets a drain evict the pods that are Running but not Ready, whatever their budget allows. */
export const evictUnhealthy: Remedy = (target) => {
  const { budgets, manifests, faults, name } = target;
  const [budget, other] = budgets;
  const source = budget && other === undefined && faults.length > 0 && manifests.editable("policy", budget);
  if (!source) return undefined;
  return ifChanged({
    summary: `PodDisruptionBudget ${budget.metadata.name}: unhealthyPodEvictionPolicy AlwaysAllow`,
    edits: setMembers(source, ["spec"], { unhealthyPodEvictionPolicy: "AlwaysAllow" }),
    caveat: "The broken pods stay broken. The field needs Kubernetes 1.27 or later.",
    question: holdsData(target)
      ? {
          text: `May a drain evict a pod of ${name} that is not Ready?`,
          detail: "It may be recovering data that no other pod has.",
        }
      : undefined,
  });
};

/** A budget that allows no disruption may be meant to make an administrator ask first. */
function questionAboutBudget(target: FixTarget, budget: PodDisruptionBudget): Question | undefined {
  const { workload, name, neighbours } = target;
  const { minAvailable, selector, metadata } = budget;
  const isSelected = compileLabelSelector(selector);
  const selected = neighbours
    .filter(isWorkload)
    .filter((one) => controllerOf(one.metadata) === undefined && isSelected(one.template.labels));
  const replicas = autoscalerOf(target)?.spec.minReplicas ?? workloadSize(workload) ?? 0;
  const question = `May a drain evict one pod of ${name} at any time?`;
  if (selected.length > 1)
    return {
      text: question,
      detail: `The PodDisruptionBudget ${metadata.name} also covers other workloads.`,
    };
  // With a fixed number of pods to keep, the budget blocks drains only because there are too few replicas.
  const isAccidental = minAvailable !== undefined && "absolute" in minAvailable;
  const othersServe = replicas > 1 && !holdsData(target) && hasOwnReadinessProbe(target);
  if (allowedDisruptions(budget, replicas) > 0 || (isAccidental && othersServe)) return undefined;
  // Kubernetes' guide "Specifying a Disruption Budget" recommends such a budget for a single instance, and for no other.
  const isProtective = replicas === 1 || (holdsData(target) && votersOf(target) === undefined);
  const sign = `The PodDisruptionBudget ${metadata.name} may forbid that on purpose.`;
  return questionFor(question, sign, isProtective);
}

function newBudget(target: FixTarget): ReturnType<Remedy> {
  const { source, workload, neighbours, manager, paths } = target;
  if (source === undefined) return undefined;
  const taken = neighbours.flatMap(({ kind, metadata }) =>
    kind === "PodDisruptionBudget" ? [metadata.name] : [],
  );
  const isRead = (one: Mapping): boolean => taken.some((name) => name === valueAt(one, ["metadata", "name"]));
  if (!writtenBeside(target, ["PodDisruptionBudget"]).every(isRead))
    return {
      obstacle: `A PodDisruptionBudget that is not simulated may already protect ${target.name}, and a second one would block every eviction.`,
    };
  const name = [workload.metadata.name, `${workload.metadata.name}-${workload.kind.toLowerCase()}`].find(
    (one) => !taken.includes(one),
  );
  if (name === undefined) return undefined;
  const namespace = valueAt(source.manifest, ["metadata", "namespace"]);
  const manifest = {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: namespace ? { name, namespace } : { name },
    spec: { maxUnavailable: 1, selector: selectorOf(target) },
  };
  return {
    summary: "a PodDisruptionBudget with maxUnavailable 1",
    edits: [{ op: "create", object: keyOfManifest(manifest), manifest, beside: source.key }],
    question:
      manager !== undefined && paths.pod === undefined
        ? {
            text: `Does the operator of the ${manager} create no PodDisruptionBudget itself?`,
            detail: "A pod with two cannot be evicted.",
          }
        : undefined,
  };
}

/** Starts a new pod before an old one stops. */
export const surgeFirst: Remedy = (target) => {
  const { workload } = target;
  if (workload.kind !== "Deployment") return undefined;
  const obstacle = whyNoOverlap(target);
  if (obstacle !== undefined) return { obstacle };
  const { strategy, replicas } = workload;
  // What speaks against a second pod also speaks against a surge pod.
  const singleton = replicas === 1 ? questionAboutSecondPod(target)?.objection : undefined;
  if (strategy.type === "Recreate") {
    const sign = "Its strategy Recreate suggests that they must not.";
    const asked = questionAboutSurge(target, sign, sign);
    const question = asked && { ...asked, isObjectionInDetail: true };
    return withStrategy(target, "strategy Recreate -> RollingUpdate", { type: "RollingUpdate" }, question);
  }
  if (resolveIntOrPercent(strategy.maxSurge, replicas, "up") === 0)
    return withLimits(
      target,
      { maxSurge: 1, maxUnavailable: 0 },
      questionAboutSurge(target, "Its maxSurge of 0 allows no additional pod.", singleton),
    );
  const doubt =
    replicas > 1
      ? undefined
      : questionAboutSurge(
          target,
          "The new pod may become Ready only after the old one has stopped.",
          singleton,
        );
  return withLimits(target, { maxUnavailable: 0 }, doubt);
};

function questionAboutSurge(
  target: FixTarget,
  doubt: string,
  objection: string | undefined,
): Question | undefined {
  if (isInterchangeable(target)) return undefined;
  const text = `Can an old and a new pod of ${target.name} run side by side?`;
  return { text, detail: `${doubt} ${DECLARE_INTERCHANGEABLE}`, objection };
}

/** Stops one old pod if the new one needs its place. */
export const replaceOne: Remedy = (target) => withOneUnavailable(target, {});

/** A surge pod that is waiting can block its own rollout, for example by using up a quota. */
export const replaceOneWithoutSurge: Remedy = (target) => withOneUnavailable(target, { maxSurge: 0 });

/**
 * The new pod can attach an exclusive volume only after the old ones have gone. The strategy Recreate would do that
 * too, but server-side apply keeps the defaulted `rollingUpdate` of a running Deployment, and the API server rejects
 * the two together (ValidateDeploymentStrategy).
 */
export const stopFirst: Remedy = (target) => {
  const { workload, name } = target;
  if (workload.kind !== "Deployment" || workload.strategy.type !== "RollingUpdate") return undefined;
  if (whyVolumeIsExclusive(target) === undefined) return undefined;
  const question = {
    text: `May ${name} be down in every rollout?`,
    detail: "The old pod then stops before the new one starts.",
  };
  return withLimits(target, { maxSurge: 0, maxUnavailable: workload.replicas > 1 ? "100%" : 1 }, question);
};

function withOneUnavailable(target: FixTarget, limits: Mapping): RemedyStep | undefined {
  const { workload, name } = target;
  if (workload.kind !== "Deployment" || workload.replicas < 2) return undefined;
  const { strategy, replicas } = workload;
  if (strategy.type !== "RollingUpdate") return undefined;
  const question =
    resolveIntOrPercent(strategy.maxUnavailable, replicas, "down") >= replicas
      ? questionAboutVersions(target)
      : isZero(strategy.maxUnavailable)
        ? {
            text: `Can ${name} do with one pod less during a rollout?`,
            detail: "Its maxUnavailable of 0 forbids that.",
          }
        : undefined;
  return withLimits(target, { ...limits, maxUnavailable: 1 }, question);
}

/** A rollout that stops all old pods at once, and starts no additional one, is the usual way to write Recreate. */
function questionAboutVersions(target: FixTarget): Question | undefined {
  const { workload } = target;
  const sign = "Its rollouts stop all old pods first.";
  const strategy = workload.kind === "Deployment" ? workload.strategy : undefined;
  return strategy?.type === "RollingUpdate" && isZero(strategy.maxSurge)
    ? questionAboutSurge(target, sign, sign)
    : undefined;
}

function isZero(limit: IntOrPercent): boolean {
  return ("absolute" in limit ? limit.absolute : limit.percent) === 0;
}

function withLimits(
  target: FixTarget,
  limits: Mapping,
  question: Question | undefined,
): RemedyStep | undefined {
  const old = valueAt(target.source?.manifest, ["spec", "strategy", "rollingUpdate"]) as Mapping | undefined;
  const changed = Object.entries(limits)
    .filter(([field, value]) => old?.[field] !== value)
    .map(([field, value]) => `${field} ${old?.[field] ?? "25%"} -> ${value}`);
  return withStrategy(target, changed.join(", "), { rollingUpdate: { ...old, ...limits } }, question);
}

function withStrategy(
  { source, manager }: FixTarget,
  summary: string,
  members: Mapping,
  question: Question | undefined,
): RemedyStep | undefined {
  if (source === undefined || manager !== undefined) return undefined;
  return ifChanged({ summary, edits: setMembers(source, ["spec", "strategy"], members), question });
}
