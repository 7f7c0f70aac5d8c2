import { counted } from "../../base/text-table.ts";
import { subjectText } from "../../base/words.ts";
import { intOrPercentText, resolveIntOrPercent } from "../../kube/api/int-or-percent.ts";
import { strategyOf } from "../../outages/diagnosis/blame.ts";
import { candidatesOf } from "../../remedies/workloads/candidates.ts";
import { causesOfDrops, rolledOutDeployment } from "../detection/changes.ts";
import { causeSentence } from "../detection/outages.ts";
import { initialPods } from "../detection/workload-facts.ts";
import { outageTitle } from "../titles.ts";
import { type Explanation, type Impact, type Outage, type Rule, rated } from "./rule.ts";

const LAGGING_TARGETS =
  "Pods that are its targets need its readiness gate, and a preStop sleep that outlasts its deregistration.";

export const rolloutOutage: Rule = {
  summary: "A rollout that takes a Service down",
  help: {
    description:
      "The rollout stops all old pods before a new one is Ready, so every release takes the Service down. This happens with the strategy `Recreate`, with a `maxUnavailable` that covers all replicas, and with a StatefulSet of one replica.",
    remedy:
      "Use a rolling update that keeps pods available. If two versions must never run at the same time, accept the finding.",
    example: `spec:
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }`,
  },
  detect: {
    outage: outageInRollout,
    inTrial: (impact, isOutage) => (isOutage ? [] : rated("warning", unlimitedRollout(impact))),
  },
  title: (parts) =>
    parts.figures.downSeconds < 1 ? `${parts.name} has no Ready pod ${parts.when}` : outageTitle(parts),
  treatment: {
    candidates: candidatesOf("rollout"),
    advice: "Keep an old pod until a new one is Ready.",
  },
};

function outageInRollout(impact: Outage): Explanation | undefined {
  const { kind, target: workload } = impact.timed.trial;
  if (kind !== "rollout") return undefined;
  const workloads = [workload];
  const deployment = rolledOutDeployment(impact);
  if (deployment?.strategy.type === "Recreate") {
    const why = `${subjectText(workload)} has the strategy Recreate, which stops all old pods before it starts new ones.`;
    return { workloads, why, field: strategyOf(workload) };
  }
  const unlimited = unlimitedRollout(impact);
  const causes = causesOfDrops(impact);
  if (unlimited !== undefined || causes.has("noReadinessProbe")) return unlimited;
  const lags = causes.has("lateDeregistration") || causes.has("pendingTarget");
  return { workloads, why: `${causeSentence(impact)}${lags ? ` ${LAGGING_TARGETS}` : ""}` };
}

/**
 * Finds a rollout that may terminate all pods at once. Even if they outlast the simulated start of the new ones, a
 * slower start is an outage, and so is any proxy that uses only Ready pods.
 */
function unlimitedRollout(impact: Impact): Explanation | undefined {
  const { setup, timed, target } = impact;
  const workload = timed.trial.target;
  const strategy = rolledOutDeployment(impact)?.strategy;
  if (strategy?.type !== "RollingUpdate" || target.service === undefined || target.backends.length > 1)
    return undefined;
  const replicas = initialPods(setup, workload).length;
  if (resolveIntOrPercent(strategy.maxUnavailable, replicas, "down") < replicas) return undefined;
  const why = `${subjectText(workload)} has maxUnavailable: ${intOrPercentText(strategy.maxUnavailable)} with ${counted(replicas, "replica")}, so a rollout terminates all its pods before a new one is Ready.`;
  return {
    workloads: [workload],
    why,
    field: strategyOf(workload),
    path: ["spec", "strategy", "rollingUpdate", "maxUnavailable"],
  };
}
