import { subjectText } from "../../base/words.js";
import { allowedDisruptions } from "../../kube/rules/disruption-budgets.js";
import { isManagedByOperator } from "../../kube/rules/operator-managed.js";
import { subjectOf } from "../../kube/rules/workload-kinds.js";
import { candidatesOf } from "../../remedies/workloads/candidates.js";
import { budgetsOf, budgetTitle, limitField } from "../detection/budgets.js";
import { causesOfDrops } from "../detection/changes.js";
import { unluckyOrder } from "../detection/drain-order.js";
import { causeSentence, lastPodText } from "../detection/outages.js";
import { initialPods } from "../detection/workload-facts.js";
import { outageTitle } from "../titles.js";
import { ONE_DISRUPTION } from "./examples.js";
import type { Explanation, Outage, Rule } from "./rule.js";

export const drainOutage: Rule = {
  summary: "A node drain that takes a Service down",
  help: {
    description:
      "A drain evicts all pods of a node at once, and does not wait for their replacements unless a PodDisruptionBudget makes it wait. If the Service has no other Ready pod, or loses its quorum, a routine node upgrade takes it down. That also happens to pods on several nodes, if these are drained at once or before the first replacement is Ready.",
    remedy: "Run at least two replicas, and add a PodDisruptionBudget that allows one disruption at a time.",
    example: ONE_DISRUPTION,
  },
  detect: { outage: unprotectedPods },
  title: outageTitle,
  treatment: {
    candidates: candidatesOf("budget"),
    advice: "Run at least two replicas, with a PodDisruptionBudget that allows one eviction at a time.",
  },
};

function unprotectedPods(impact: Outage): Explanation | undefined {
  const { setup, timed, target } = impact;
  if (timed.trial.kind !== "drain") return undefined;
  const workloads = target.backends;
  const [workload = ""] = workloads;
  const [budget] = budgetsOf(setup, workload);
  const { why: order = "", ...worst } = unluckyOrder(impact) ?? {};
  if (order !== "" && setup.job.selfProtecting.includes(workload)) return undefined;
  if (budget !== undefined) {
    // No budget can wait for a pod that is Ready before it listens.
    const replicas = initialPods(setup, workload).length;
    const keepsPods = allowedDisruptions(budget, replicas) < replicas;
    if (keepsPods && causesOfDrops(impact).has("noReadinessProbe")) return undefined;
    const why = `${budgetTitle(budget)} does not keep enough pods Ready. ${causeSentence(impact)}${order}`;
    return { workloads, why, object: subjectOf(budget), field: limitField(budget), ...worst };
  }
  const object = setup.workloads.get(workload);
  if (object !== undefined && isManagedByOperator(object) && setup.job.scope !== "snapshot") return undefined;
  const why = `${subjectText(workload)} has no PodDisruptionBudget, so drains evict its pods without waiting for Ready replacements.${lastPodText(impact, workload)}${order}`;
  return { workloads, why, field: { object: workload, setting: "PodDisruptionBudget" }, ...worst };
}
