/** Explains what goes wrong in a drain or a rollout. */
import { lacksCapacity } from "../../../base/metrics/pending-reasons.js";
import { counted } from "../../../base/text-table.js";
import { listText, nameText, subjectText } from "../../../base/words.js";
import type { PodDisruptionBudget } from "../../../kube/api/disruptions.js";
import { type IntOrPercent, resolveIntOrPercent } from "../../../kube/api/int-or-percent.js";
import { compileLabelSelector } from "../../../kube/api/selectors.js";
import { isManagedByOperator } from "../../../kube/rules/operator-managed.js";
import { isWorkload, managedBy, subjectOf } from "../../../kube/rules/workload-kinds.js";
import { causesBetween } from "../trials/causes.js";
import { undrained } from "../trials/measure.js";
import { podsAt, type TrialSetup } from "../trials/setup.js";
import { quotaOf } from "./cluster.js";
import type { Explanation, Observation } from "./diagnose.js";
import { allPodsLost, causeText, lostOperator, lostQuorum, missingFailover, singlePoint } from "./outages.js";
import { pendingPods, reasonText } from "./replacements.js";
import { eligibleNodes, exclusiveClaims, initialPods, podField, podsOf, specOf } from "./workload-facts.js";

const STRATEGY = ["spec", "strategy"];

/** Explains a complete outage. One that any failure would also cause gets the same rule as there. */
export function outageInChange(observation: Observation): Explanation | undefined {
  const { application } = observation.target;
  const inherent =
    application && (lostQuorum(observation, application) ?? missingFailover(observation, application));
  return (
    inherent ??
    (observation.timed.trial.kind === "drain" ? outageInDrain(observation) : outageInRollout(observation))
  );
}

function outageInDrain(observation: Observation): Explanation | undefined {
  const { setup, target } = observation;
  const { application, backends } = target;
  const [workload = ""] = backends;
  const hasOneNode = eligibleNodes(setup, workload).length === 1;
  const lost =
    (hasOneNode ? allPodsLost(observation, backends) : undefined) ??
    singlePoint(observation, backends) ??
    (application && lostOperator(observation, application));
  if (lost !== undefined) return lost;
  const base = { rule: "drain-outage", workloads: backends } as const;
  const [budget] = budgetsOf(setup, workload);
  if (budget !== undefined) {
    const why = `${budgetText(budget)} does not keep enough pods Ready. ${causeText(observation)}`;
    return { ...base, why, object: subjectOf(budget), field: limitField(budget) };
  }
  const object = setup.workloads.get(workload);
  if (object !== undefined && isManagedByOperator(object) && setup.job.scope !== "snapshot") return undefined;
  const why = `${subjectText(workload)} has no PodDisruptionBudget, so drains evict its pods without waiting for Ready replacements.`;
  return { ...base, why, field: [] };
}

function outageInRollout(observation: Observation): Explanation {
  const { setup, timed, target } = observation;
  const { backends } = target;
  const workload = timed.trial.target;
  const object = setup.workloads.get(workload);
  const deployment = object && isWorkload(object) ? managedBy("Deployment", object) : undefined;
  const single = singlePoint(observation, backends);
  // A Deployment without a volume can start its new pod first, so its number of replicas is not the cause.
  if (single !== undefined && (deployment === undefined || single.rule === "single-volume")) return single;
  const base = { rule: "rollout-outage", workloads: [workload] } as const;
  if (deployment?.strategy.type === "Recreate") {
    const why = `${subjectText(workload)} has the strategy Recreate, which stops all old pods before it starts new ones.`;
    return { ...base, why, field: STRATEGY };
  }
  const [unlimited] = unlimitedRollout(observation);
  if (unlimited !== undefined) return unlimited;
  const unprobed = droppedRequests(observation).find(({ rule }) => rule === "missing-readiness-probe");
  return (
    unprobed ?? {
      ...base,
      why: causeText(observation),
      field: deployment ? STRATEGY : ["spec", "updateStrategy"],
    }
  );
}

/**
 * Finds a rollout that may terminate all pods at once. Even if they outlast the simulated start of the new ones, a
 * slower start is an outage, and so is any proxy that uses only Ready pods.
 */
export function unlimitedRollout({ setup, timed, target }: Observation): Explanation[] {
  const workload = timed.trial.target;
  const object = setup.workloads.get(workload);
  const strategy = object && isWorkload(object) ? managedBy("Deployment", object)?.strategy : undefined;
  if (strategy?.type !== "RollingUpdate" || target.service === undefined || target.backends.length > 1)
    return [];
  const replicas = initialPods(setup, workload).length;
  if (resolveIntOrPercent(strategy.maxUnavailable, replicas, "down") < replicas) return [];
  const why = `${subjectText(workload)} has maxUnavailable: ${limitText(strategy.maxUnavailable)} with ${counted(replicas, "replica")}, so a rollout terminates all its pods before a new one is Ready.`;
  return [
    {
      rule: "rollout-outage",
      workloads: [workload],
      why,
      field: [...STRATEGY, "rollingUpdate", "maxUnavailable"],
    },
  ];
}

/** Explains the few requests that fail in a rollout. The clients of a database or broker reconnect by themselves. */
export function droppedRequests({ setup, run, timed, target }: Observation): Explanation[] {
  const { service, application } = target;
  if (service === undefined || application !== undefined) return [];
  const workload = timed.trial.target;
  const name = subjectText(workload);
  const kinds = new Set(
    causesBetween(run.result, service, timed.fromUs, timed.untilUs).map(({ kind }) => kind),
  );
  const base = { workloads: [workload], field: podField(workload, "containers", 0) };
  const hasHook = specOf(setup, workload).containers.some(({ preStop }) => preStop !== undefined);
  const hook = hasHook ? `The preStop hook of ${name} is too short` : `${name} has no preStop hook`;
  const found: Explanation[] = [];
  if (kinds.has("noReadinessProbe")) {
    const why = `${name} has no readiness probe, so its new pods get requests before they listen.`;
    found.push({ ...base, rule: "missing-readiness-probe", why });
  }
  if (kinds.has("exitedEarly") || kinds.has("lateDeregistration")) {
    const isHeadless = setup.objects
      .get("Service")
      ?.some((one) => one.kind === "Service" && one.headless && subjectOf(one) === service);
    const sender = kinds.has("lateDeregistration")
      ? "the load balancer has"
      : isHeadless
        ? "clients with cached DNS answers have"
        : "the proxies have";
    const why = `${hook}. A pod that exits on SIGTERM is gone before ${sender} stopped sending to it.`;
    found.push({ ...base, rule: "missing-prestop", why });
  }
  return found;
}

export function stuckChange(observation: Observation): Explanation[] {
  const { run, timed, target } = observation;
  if (timed.trial.kind === "rollout") return [stuckRollout(observation, timed.trial.target)];
  return undrained(run, timed, target).flatMap((workload) => blockedDrain(observation, workload));
}

function blockedDrain(observation: Observation, workload: string): Explanation[] {
  const budgets = budgetsOf(observation.setup, workload);
  const [first] = budgets;
  if (first === undefined) return [];
  const explain = (budget: PodDisruptionBudget, why: string): Explanation[] => [
    {
      rule: "drain-blocked",
      workloads: [workload],
      why,
      object: subjectOf(budget),
      field: limitField(budget),
    },
  ];
  const name = subjectText(workload);
  if (budgets.length > 1) {
    const names = listText(budgets.map((budget) => nameText(subjectOf(budget))));
    return explain(
      first,
      `The PodDisruptionBudgets ${names} select the same pods of ${name}. The API server refuses to evict a pod with several budgets.`,
    );
  }
  const wait = newPodProblem(observation, workload);
  if (wait !== undefined) {
    const why = `${budgetText(first)} waits for the new pod of ${name}, but ${wait.text}.`;
    return explain(first, why).map((one) => ({
      ...one,
      ...(wait.needsWholeCluster && { needsWholeCluster: true }),
    }));
  }
  const { length } = podsOf(observation, [workload]).all;
  return explain(
    first,
    `${budgetText(first)} allows no disruption of ${name}, which has ${counted(length, "Ready replica")}.`,
  );
}

function stuckRollout(observation: Observation, workload: string): Explanation {
  const { text = "that never happens", ...place } = newPodProblem(observation, workload) ?? {};
  const why = `The rollout of ${subjectText(workload)} waits until its new pod is Ready, but ${text}.`;
  return { rule: "rollout-stuck", workloads: [workload], why, field: STRATEGY, ...place };
}

type NewPodProblem = { readonly text: string } & Partial<
  Pick<Explanation, "object" | "field" | "needsWholeCluster">
>;

/** Says why a new pod of the workload does not become Ready, as a clause. */
function newPodProblem(observation: Observation, workload: string): NewPodProblem | undefined {
  const { setup, run, timed } = observation;
  const [pending] = pendingPods(observation, workload);
  if (pending !== undefined) {
    const isFull = pending.reasons !== undefined && lacksCapacity(pending.reasons);
    return {
      text: `that pod stays Pending: ${reasonText(pending)}`,
      ...(isFull && { needsWholeCluster: true }),
    };
  }
  const refusal = run.result.conditions?.find(
    ({ condition, of, untilUs }) =>
      (condition === "overQuota" || condition === "refused") &&
      of === workload &&
      (untilUs ?? timed.untilUs) >= timed.untilUs,
  );
  if (refusal?.condition === "refused")
    return { text: `the admission webhook ${refusal.detail} does not answer` };
  if (refusal !== undefined) {
    const text = `a ResourceQuota rejects that pod: ${refusal.detail}`;
    return { text, ...quotaOf(refusal), needsWholeCluster: true };
  }
  const claim = exclusiveClaims(setup, workload).find(({ shared }) => shared !== undefined)?.shared;
  const isStarting = podsAt(run.pods.get(workload), timed.untilUs - 1).some(
    ({ readyUs }) => readyUs === null,
  );
  if (claim === undefined || !isStarting) return undefined;
  return {
    text: `on another node, that pod cannot attach the ReadWriteOnce claim ${nameText(claim)} while an old pod uses it`,
  };
}

function budgetsOf({ objects, workloads }: TrialSetup, workload: string): PodDisruptionBudget[] {
  const object = workloads.get(workload);
  if (object === undefined) return [];
  const labels = isWorkload(object) ? object.template.labels : object.metadata.labels;
  return (objects.get("PodDisruptionBudget") ?? [])
    .filter((one) => one.kind === "PodDisruptionBudget")
    .filter(
      ({ metadata, selector }) =>
        metadata.namespace === object.metadata.namespace && compileLabelSelector(selector)(labels),
    );
}

export function limitField({
  minAvailable,
}: PodDisruptionBudget): [string, "minAvailable" | "maxUnavailable"] {
  return ["spec", minAvailable === undefined ? "maxUnavailable" : "minAvailable"];
}

export function budgetText(budget: PodDisruptionBudget): string {
  const [, key] = limitField(budget);
  const limit = budget[key];
  return `PodDisruptionBudget ${nameText(subjectOf(budget))}${limit ? ` (${key}: ${limitText(limit)})` : ""}`;
}

function limitText(limit: IntOrPercent): string {
  return "absolute" in limit ? String(limit.absolute) : `${limit.percent}%`;
}
