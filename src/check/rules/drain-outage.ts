import { subjectText } from "../../base/words.ts";
import { allowedDisruptions } from "../../kube/rules/disruption-budgets.ts";
import { isManagedByOperator } from "../../kube/rules/operator-managed.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { candidatesOf } from "../../remedies/workloads/candidates.ts";
import { budgetsOf, budgetTitle, limitField } from "../detection/budgets.ts";
import { causesOfDrops } from "../detection/changes.ts";
import { unluckyOrder } from "../detection/drain-order.ts";
import { causeSentence, lastPodText } from "../detection/outages.ts";
import { initialPods } from "../detection/workload-facts.ts";
import { outageTitle } from "../titles.ts";
import { ONE_DISRUPTION } from "./examples.ts";
import type { Explanation, Outage, Rule } from "./rule.ts";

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
