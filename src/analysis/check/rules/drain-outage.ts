import { durationText } from "../../../base/units/duration-text.js";
import { subjectText } from "../../../base/words.js";
import { isManagedByOperator } from "../../../kube/rules/operator-managed.js";
import { subjectOf } from "../../../kube/rules/workload-kinds.js";
import { budgetsOf, budgetTitle, limitField } from "../detection/budgets.js";
import { causeSentence, lastPodText } from "../detection/outages.js";
import { oneAtATime } from "../fixes/remedies/disruptions.js";
import { preferSpread } from "../fixes/remedies/placement.js";
import { readinessProbe } from "../fixes/remedies/pods.js";
import { oddMembers, secondReplica } from "../fixes/remedies/replicas.js";
import { outageTitle } from "../titles.js";
import { startedAt } from "../trials/setup.js";
import { fastestPaceOf, paceOf } from "../trials/upgrades.js";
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
    candidates: [
      [secondReplica, preferSpread, oneAtATime],
      [oneAtATime],
      [readinessProbe, oneAtATime],
      [oddMembers],
    ],
    advice: "Run at least two replicas, with a PodDisruptionBudget that allows one eviction at a time.",
  },
};

function unprotectedPods(impact: Outage): Explanation | undefined {
  const { setup, timed, target } = impact;
  if (timed.trial.kind !== "drain") return undefined;
  const workloads = target.backends;
  const [workload = ""] = workloads;
  const [budget] = budgetsOf(setup, workload);
  const order = unluckyOrder(impact);
  if (order !== "" && setup.job.selfProtecting.includes(workload)) return undefined;
  const assumesGap = !setup.managedPools.has(timed.trial.target) && ({ assumesGap: true } as const);
  const worst = order !== "" && ({ isWorstCase: true, ...assumesGap } as const);
  if (budget !== undefined) {
    const why = `${budgetTitle(budget)} does not keep enough pods Ready. ${causeSentence(impact)}${order}`;
    return { workloads, why, object: subjectOf(budget), field: limitField(budget), ...worst };
  }
  const object = setup.workloads.get(workload);
  if (object !== undefined && isManagedByOperator(object) && setup.job.scope !== "snapshot") return undefined;
  const why = `${subjectText(workload)} has no PodDisruptionBudget, so drains evict its pods without waiting for Ready replacements.${lastPodText(impact, workload)}${order}`;
  return { workloads, why, field: { object: workload, setting: "PodDisruptionBudget" }, ...worst };
}

/** Says under which condition the drains of several nodes add up to the outage. It is "" if one drain suffices. */
function unluckyOrder(impact: Outage): string {
  const { setup, timed, target, figures } = impact;
  const nodes = new Set(podsAtStart(impact, target.backends).map(({ node }) => node));
  const [first = ""] = nodes;
  const pool = setup.managedPools.get(first);
  if (nodes.size < 2 || figures.untilRepair || (pool ?? timed.nodes) === undefined) return "";
  const { atOnce, gapUs } = paceOf(setup, first);
  const gap = durationText(gapUs);
  if (pool === undefined)
    return ` It happens if their nodes are drained ${gap} apart, as a script without reboots can; \`provider\` in seatrial.yaml sets another pace.`;
  if (timed.nodes !== undefined && fastestPaceOf(setup, first).atOnce > atOnce)
    return ` ${pool.provider.title} drains expired nodes together, whatever the NodePool's budgets say.`;
  const pace = atOnce > 1 ? `drains ${atOnce} nodes at once` : `can start a drain ${gap} after the last`;
  return ` ${pool.provider.title} ${pace}, and may pick theirs together.`;
}

function podsAtStart({ setup, run }: Outage, workloads: readonly string[]) {
  return workloads.flatMap((workload) => startedAt(run.pods.get(workload), setup.warmUpUs));
}
